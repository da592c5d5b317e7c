import { Type } from "typebox";

import { openApart } from "../../base/apart.ts";
import { RetryLater } from "../../base/retryLater.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { CollateralQuerySchema } from "../../schemas/papers.ts";
import { clientOf, type Api } from "../http.ts";
import { answers } from "../openapi.ts";
import type { PapersJobs } from "../papers/papersThread.ts";
import { WORKBOOK_TYPE } from "../tables/workbook.ts";
import { openFairTurns } from "../turns.ts";
import { addressOf } from "./parameters.ts";

const FORMS = [
  { ending: "zip", form: "Zip", type: "application/zip", has: "the PDF, the workbook, CSV files and proofs" },
  { ending: "pdf", form: "Pdf", type: "application/pdf", has: "the PDF alone" },
  { ending: "xlsx", form: "Workbook", type: WORKBOOK_TYPE, has: "the workbook alone" },
] as const;

// A report reads all readings of its period. So clients take turns, in threads, and few may wait.
const LIMITS = { madePerMinute: 12 };
const MAX_WAITING_COUNT = 6;
const RETRY_MS = 10_000;
const MAKING_MS = 600_000;
const BUSY = "the server is making other collateral reports; try again in a moment";

/** The collateral report of a lien holder or a lot. */
export function collateralRoutes(app: Api, sources: Pick<Sources, "collateral">): void {
  const inTurn = openFairTurns(MAX_WAITING_COUNT, () => new RetryLater("Papers_Busy", BUSY, false, RETRY_MS));
  const thread = openApart<PapersJobs>(new URL("../papers/papersThread.ts", import.meta.url));
  app.addHook("onClose", () => thread.stop());

  for (const { ending, form, type, has } of FORMS)
    app.get(
      `/v1/collateral.${ending}`,
      {
        config: { isPaper: true, ...LIMITS },
        // A large fleet's month takes longer than a connection may otherwise be silent.
        preHandler(_request, reply, done) {
          reply.raw.setTimeout(MAKING_MS, () => reply.raw.destroy());
          done();
        },
        schema: {
          operationId: `getCollateral${form}`,
          summary: `The collateral report of a lien holder or a lot: ${has}`,
          description:
            "The header `x-exception-count` says how many of its checks failed, and `x-final` whether all hours of the period are Final.",
          tags: ["lots"],
          querystring: CollateralQuerySchema,
          response: answers(
            {
              200: Type.Unsafe<Buffer>({
                description: has,
                content: { [type]: { schema: Type.String({ description: has }) } },
              }),
            },
            422,
          ),
        },
      },
      async (request, reply) => {
        const { holder, lot } = request.query;
        const query = { ...request.query, ...(holder !== undefined && { holder: addressOf(holder, "holder") }) };
        const { report, file } = await inTurn(clientOf(request), async () => {
          const made = await sources.collateral(query);
          return { report: made, file: Buffer.from(await thread.run(`collateral${form}`, made)) };
        });
        const name = `collateral-report-${lot === undefined ? "" : `lot-${lot}-`}${report.fromDay}-to-${report.toDay}`;
        reply.type(type).headers({
          "content-disposition": `attachment; filename="${name}.${ending}"`,
          "x-block-number": String(report.block.number),
          "x-exception-count": String(report.exceptionCount),
          "x-final": String(report.isFinal),
        });
        return file;
      },
    );
}
