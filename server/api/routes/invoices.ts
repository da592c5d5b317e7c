import { create } from "content-disposition";
import type { FastifyRequest } from "fastify";
import type { Static } from "typebox";
import type { Config } from "../../base/config.ts";
import { invoiceNamed } from "../../protocol/leasing/invoiceNumber.ts";
import { demand } from "../../protocol/refusal.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  InvoiceParamsSchema,
  InvoicePdfQuerySchema,
  InvoicesFileQuerySchema,
  NumberedInvoiceSchema,
  type NumberedInvoice,
} from "../../schemas/invoices.ts";
import { ReceivablesQuerySchema } from "../../schemas/leases.ts";
import { invoiceRows, type InvoicePlace } from "../../wording/papers/invoice.ts";
import { csvOfRows } from "../csv.ts";
import { clientOf, type Api } from "../http.ts";
import { answers, document } from "../openapi.ts";
import { openDocumentTurns, type Documents } from "../papers/documentTurns.ts";
import { unknown } from "../problems.ts";
import { addressOf, givenNumber, pageOf } from "./parameters.ts";

const MAX_ROW_COUNT = 5_000;
/** Without it, Excel reads names in another encoding than UTF-8. */
const BYTE_ORDER_MARK = "\uFEFF";

/** Invoices as documents. They are as public as their leases, because all that they say is on the chain. */
export function invoiceRoutes(
  app: Api,
  sources: Sources,
  documents: Documents,
  { publicUrl }: Pick<Config, "publicUrl">,
): void {
  const inTurn = openDocumentTurns();
  const placeOf = ({ protocol, host }: FastifyRequest): InvoicePlace => {
    const { chainId, addresses } = sources.deployment();
    const portalUrl = (publicUrl ?? `${protocol}://${host}`).replace(/\/$/, "");
    return { portalUrl, chainId: String(chainId), leases: addresses.leases };
  };
  const fileHeaders = (name: string) => ({ "content-disposition": create(name) });

  const invoiceWith = async (number: string): Promise<NumberedInvoice> => {
    const { leaseId = 0n, periodIndex = 0 } = invoiceNamed(number) ?? {};
    const after = periodIndex === 0 ? undefined : `${leaseId}-${periodIndex - 1}`;
    const [found] = await sources.numberedInvoices({ limit: 1, after }, { leaseId });
    if (found?.periodIndex !== periodIndex) throw unknown("Invoice", { number });
    return found;
  };

  app.get(
    "/v1/invoices",
    {
      schema: {
        operationId: "listNumberedInvoices",
        summary: "All invoices with their numbers and parties, by lease and period",
        tags: ["leases"],
        querystring: ReceivablesQuerySchema,
        response: answers({ 200: pageSchemaOf(NumberedInvoiceSchema) }),
      },
    },
    ({ query }) =>
      pageOf(
        query.limit,
        (limit) => sources.numberedInvoices({ limit, after: query.after }, filterOf(query)),
        ({ leaseId, periodIndex }) => `${leaseId}-${periodIndex}`,
      ),
  );

  app.get(
    "/v1/invoices.csv",
    {
      config: { isPaper: true },
      schema: {
        operationId: "getInvoicesCsv",
        summary: "Invoices for an accounting program, in whole tokens (CSV)",
        tags: ["leases"],
        querystring: InvoicesFileQuerySchema,
        response: answers({ 200: document<string>("text/csv", "One line per invoice, at most 5,000") }, 422),
      },
    },
    async (request, reply) => {
      const text = await inTurn(clientOf(request), async () => {
        const invoices = await sources.numberedInvoices({ limit: MAX_ROW_COUNT + 1 }, filterOf(request.query));
        demand(invoices.length <= MAX_ROW_COUNT, "Invoice_TooMany", {
          maxCount: MAX_ROW_COUNT,
          remedy: "ask for the invoices of one lease",
        });
        return csvOfRows(invoiceRows(invoices, placeOf(request)));
      });
      reply.type("text/csv; charset=utf-8; header=present").headers(fileHeaders("invoices.csv"));
      return BYTE_ORDER_MARK + text;
    },
  );

  app.get(
    "/v1/invoices/:number",
    {
      schema: {
        operationId: "getInvoice",
        summary: "One invoice, by its number",
        tags: ["leases"],
        params: InvoiceParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: NumberedInvoiceSchema }, 404),
      },
    },
    ({ params }) => invoiceWith(params.number),
  );

  app.get(
    "/v1/invoices/:number.pdf",
    {
      config: { isPaper: true },
      schema: {
        operationId: "getInvoicePdf",
        summary: "One invoice as a printable document (PDF), in English or Japanese",
        tags: ["leases"],
        params: InvoiceParamsSchema,
        querystring: InvoicePdfQuerySchema,
        response: answers({ 200: document<Buffer>("application/pdf", "A4 pages") }, 404),
      },
    },
    async (request, reply) => {
      const { number, pdf } = await inTurn(clientOf(request), async () => {
        const invoice = await invoiceWith(request.params.number);
        return {
          number: invoice.number,
          pdf: await documents.run("invoicePdf", invoice, placeOf(request), request.query.language ?? "en"),
        };
      });
      reply.type("application/pdf").headers(fileHeaders(`${number}.pdf`));
      return Buffer.from(pdf);
    },
  );
}

function filterOf({ payee, lessee, lease, state }: Static<typeof InvoicesFileQuerySchema>) {
  return {
    payee: payee && addressOf(payee, "payee"),
    lessee: lessee && addressOf(lessee, "lessee"),
    leaseId: givenNumber(lease, "lease"),
    state,
  };
}
