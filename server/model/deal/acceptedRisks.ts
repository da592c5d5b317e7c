import type { AcceptedRisk } from "../../schemas/prospectus.ts";
import { describeGap } from "../debtLimits.ts";
import { signOf } from "../risk/figureWords.ts";
import { money, percent } from "./figureTexts.ts";
import type { Deal } from "./types.ts";

/**
 * What a deal's prospectus must state first. The words follow only from the figures that the file accepts, so that the
 * sponsor's program and the server arrive at the same ones.
 */
export function listAcceptedRisks(deal: Deal): AcceptedRisk[] {
  const { ownership, acceptedGap, acceptedYieldToWorstBps, callableMonth } = deal;
  const gap = `${signOf(deal.currency?.code)}${money(acceptedGap ?? "0")}`;
  const worst = percent(acceptedYieldToWorstBps ?? 0);
  return [
    ownership === "loan" && acceptedGap !== undefined && describeGap(gap),
    ownership === "purchase" &&
      callableMonth !== undefined &&
      acceptedYieldToWorstBps !== undefined && {
        en: `The equity's yield to worst is as low as ${worst} a year, although all rent is paid. From month ${callableMonth} the sponsor can buy the equity out, at call prices that are below those that Rackbond proposes.`,
        ja: `賃料がすべて支払われても、劣後持分の最低利回りは年${worst}まで下がります。${callableMonth}か月目以降、スポンサーはRackbondの提案より低い償還価格で劣後持分を買い取れます。`,
      },
  ].filter((risk) => risk !== false);
}
