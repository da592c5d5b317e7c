import { answerOr } from "../../protocol/contracts.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";

const NOT_EXCUSED = {
  en: "The lot's facility counts the GPUs that report at each midnight (UTC), and excuses no maintenance. Two dark midnights in a week give 71 %, and a rate below its reporting covenant traps its cash. Keep the hosts reporting at midnight.",
  ja: "このロットの案件は、毎日0時（UTC）に報告のあるGPUを数え、メンテナンスも除外しません。1週間に2回報告がないと報告率は71%になり、コベナンツの基準を下回ると資金が留保されます。0時にはホストの報告を止めないでください。",
};

/** A warning for maintenance of a lot whose facility has a reporting covenant, or is too old to tell. */
export async function reportingWarnings({ contracts }: ActionContext, lotId: bigint): Promise<Text[]> {
  const holder = await contracts.registry.lienHolder(lotId);
  if (!(await contracts.facilities.isFacility(holder))) return [];
  const covenants = await answerOr(contracts.facility(holder).covenants(), undefined);
  return covenants?.minCoverageBps === 0n ? [] : [NOT_EXCUSED];
}
