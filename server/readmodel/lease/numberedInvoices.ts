import { eventSql } from "../../chain/eventFields.ts";
import { inTurn, type View } from "../../chain/events.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import { invoiceNumber } from "../../protocol/leasing/invoiceNumber.ts";
import { shownName } from "../../protocol/profile.ts";
import type { NumberedInvoice } from "../../schemas/invoices.ts";
import { listedIn } from "../currencies.ts";
import { createdAt } from "../facility/deals.ts";
import { answerOrNull } from "../markets/markets.ts";
import type { PageAfter } from "../pages.ts";
import { lotsWith } from "../registry/lots.ts";
import { PROFILE_KEY } from "../registry/profiles.ts";
import type { Tokens } from "../tokens.ts";
import { invoiceOf, receivableRows, type ReceivableFilter } from "./invoices.ts";
import { leasesAfter } from "./leases.ts";

// Invoices with their parties as they were at the issue, so that a sale of the lot or a new name changes no old invoice.

const owned = eventSql("registry", ["LotRegistered", "LotPassed"], "e");
const profileSet = eventSql("profiles", "ProfileSet", "e");

const newestName = (account: string, condition: string) => `(select ${profileSet.text("name")} from events e
  where ${profileSet.is} and ${PROFILE_KEY} = lower(${account}) and ${condition}
  order by e.block desc, e.log_index desc limit 1)`;

/** An account's name at the invoice `q`. One that had set none by then has its present name. */
const nameOf = (account: string) =>
  `coalesce(${newestName(account, "e.block <= q.block")}, ${newestName(account, "e.block > q.block")})`;

// A lessee that buys the lot can own it before the last invoice, which is still the seller's.
const PARTIES = `select o.lessor, ${nameOf("o.lessor")} "lessorName", ${nameOf("q.lessee")} "lesseeName",
    ${nameOf("q.payee")} "payeeName"
  from unnest($1::int8[], $2::text[], $3::text[], $4::text[]) with ordinality q (block, lot, lessee, payee, place),
    lateral (select ${owned.text("operator")} lessor from events e
      where ${owned.is} and ${owned.text("lotId")} = q.lot and e.block <= q.block
      order by ${owned.text("operator")} = q.lessee, e.block desc, e.log_index desc limit 1) o
  order by q.place`;

/** ERC-20 does not require decimals. */
const BASE_UNITS = { symbol: "base units", decimalCount: 0 };

type Parties = Pick<NumberedInvoice, "lessor" | "lessorName" | "lesseeName" | "payeeName">;

type Issue = Pick<NumberedInvoice, "lotId" | "lessee" | "payee"> & { readonly block: bigint };

/** The parties of invoices, in the same order. The names are as the accounts gave them. */
export async function readParties({ db }: View, issues: readonly Issue[]): Promise<Parties[]> {
  const fields = ["block", "lotId", "lessee", "payee"] as const;
  const columns = fields.map((field) => issues.map((issue) => String(issue[field])));
  return (await db.query<Parties>(PARTIES, columns)).rows;
}

/** Invoices by lease and period, also those that the escrow paid at once. `asset` is the settlement token. */
export async function numberedInvoicesAfter(
  view: View,
  { tokens, asset }: { readonly tokens: Tokens; readonly asset: string },
  page: PageAfter<string>,
  filter: ReceivableFilter,
): Promise<NumberedInvoice[]> {
  const rows = await receivableRows(view, page, { ...filter, hasPrepaid: true });
  const [lotIds, payees] = [rows.map(({ terms }) => terms.lotId), rows.map(({ args }) => args.payee)];
  const issues = rows.map(({ block, terms: { lotId, lessee }, args: { payee } }) => ({ block, lotId, lessee, payee }));
  const parties = await readParties(view, issues);
  const lots = await lotsWith(view, [...new Set(lotIds)]);
  const leases = await leasesAfter(view, { limit: page.limit }, { leaseIds: rows.map(({ leaseId }) => leaseId) });
  const facilities = await inTurn([...new Set(payees)], (payee) => createdAt(view, payee));
  const listed = await listedIn(view, asset);
  const shown = (name: string | null) => shownName(name ?? "") ?? null;

  return await inTurn([...rows.entries()], async ([place, row]) => {
    const { terms, state } = row;
    const { lessor, lessorName, lesseeName, payeeName } = parties[place]!;
    const invoice = invoiceOf(row);
    const facility = facilities.find((one) => one?.address === invoice.payee);
    const token = (await answerOrNull(tokens.factsOf(terms.asset, view.head))) ?? BASE_UNITS;
    const canDefault = state !== "Paid" && !leases.find(({ leaseId }) => leaseId === row.leaseId)!.isInDefault;
    return {
      number: invoiceNumber(row.leaseId, row.periodIndex),
      state,
      lessee: terms.lessee,
      lesseeName: shown(lesseeName),
      lessor,
      lessorName: shown(lessorName),
      payeeName: facility ? facilityNameOf(facility.settings.classes.map(({ name }) => name)) : shown(payeeName),
      isPayeeFacility: facility !== undefined,
      lotId: terms.lotId,
      modelName: lots.find(({ lotId }) => lotId === terms.lotId)!.modelName,
      asset: terms.asset,
      assetSymbol: token.symbol.replace(/\p{C}/gu, " ").slice(0, 40),
      assetDecimalCount: token.decimalCount,
      currency: listed.find((one) => one.token === terms.asset)?.code ?? null,
      lateFeeBps: Number(terms.payment.lateFeeBps),
      defaultAt: canDefault ? String(BigInt(invoice.dueAt) + BigInt(terms.payment.cureSec)) : null,
      ...invoice,
    };
  });
}
