import type { Interface } from "ethers";

import { interfacesOf } from "../../protocol/contracts.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import type { ActionContext, Call } from "../action.ts";
import type { Text } from "../figures.ts";

// A proposal is public for a day or more. Whoever reads of a markdown can borrow at the old value until then.

type Chain = Pick<ActionContext, "contracts" | "deployment" | "provider">;

const LOWER = {
  en: "This proposal can lower values. Until it is executed, markets lend at the old ones. The guardian can stop that with `rackbond govern call markets.pauseBorrowing MARKET`.",
  ja: "この提案は評価額を下げる可能性があります。実行までは、従来の評価額で市場の貸付が続きます。ガーディアンは `rackbond govern call markets.pauseBorrowing MARKET` で停止できます。",
};
const OLDER_VAULT = {
  en: "If a vault of this deployment has depositors, those who read the proposal can leave within an hour, at the cost of those who stay. From version 0.4.0 on, the guardian can stop that for three days with `rackbond govern call vault.suspend`.",
  ja: "このデプロイのボールトに預入者がいる場合、提案を見た預入者は1時間以内に償還でき、損失は残る預入者が負担します。バージョン0.4.0以降では、ガーディアンが `rackbond govern call vault.suspend` で3日間停止できます。",
};
export const WITHDRAWAL = {
  en: "Without a rating, this lessee's dark or unattested lots count as nothing in every facility, except that listed lots stay in doubt on contracts from 0.5.0 on. Withdraw a rating because the lessee fails, not to end the doubt about a lot whose rent is paid.",
  ja: "格付けがなくなると、このリース先の停止中または未証明のロットは、すべての案件でゼロと評価されます（0.5.0以降のコントラクトでは、条件に記載されたロットは疑義のままです）。撤回はリース先が支払えない場合に限ってください。",
};

/** Says what the guardian can pause before a markdown. */
export function markdownAdvice({ deployment }: Pick<Chain, "deployment">): Text[] {
  return isOlderSystem(deployment.addresses) ? [LOWER, OLDER_VAULT] : [LOWER];
}

/** Whether a call makes any input of the values worse than it is now. */
export async function isMarkdown(chain: Chain, { to, data }: Call): Promise<boolean> {
  const { valuation, currencies } = chain.contracts;
  const kind = (["valuation", "currencies"] as const).find(
    (one) => chain.deployment.addresses[one]?.toLowerCase() === to.toLowerCase(),
  );
  if (kind === undefined) return false;
  const code: Interface = interfacesOf(chain.deployment.addresses)[kind];
  const { name, args } = code.parseTransaction({ data })!;
  const values: unknown[] = args.toArray(true);
  switch (name) {
    case "setCurve": {
      const [modelId, , , dayAt, residualBps] = values as [string, bigint, bigint, bigint, bigint[]];
      return await isLowerCurve(chain, modelId, dayAt, residualBps);
    }
    case "setHaircuts": {
      const [evidenceBps, receivablesBps] = values as [bigint[], bigint[]];
      return (
        (await isAnyHigher(evidenceBps, (index) => valuation.evidenceHaircutBps(index))) ||
        (await isAnyHigher(receivablesBps, (index) => valuation.receivablesHaircutBps(index)))
      );
    }
    case "setDiscount": {
      // Other currencies have base rates of their own, so a lower base rate does not make up for a higher spread.
      const [rateBps, spreadBps] = values as [bigint, bigint[]];
      return (
        rateBps > (await valuation.baseRateBps()) ||
        (await isAnyHigher(spreadBps, (index) => valuation.spreadBps(index)))
      );
    }
    case "rate": {
      const [lessee, [asOfAt, maxAgeSec, bucket]] = values as [string, [bigint, bigint, bigint]];
      const old = await valuation.ratingOf(lessee);
      const endsSooner = maxAgeSec === 0n || asOfAt + maxAgeSec < old.asOfAt + old.maxAgeSec;
      return old.maxAgeSec > 0n && (endsSooner || bucket > old.lesseeBucket);
    }
    case "list": {
      const old = await currencies!.currencyOf(values[0] as string);
      return BigInt(old.code) !== 0n && (values[4] as bigint) > old.baseRateBps;
    }
    default:
      return false;
  }
}

async function isAnyHigher(values: readonly bigint[], presentOf: (index: number) => Promise<bigint>): Promise<boolean> {
  for (const [index, value] of values.entries()) if (value > (await presentOf(index))) return true;
  return false;
}

/** Compares two curves year by year, each with its factor of today's index. A curve stays flat after its last point. */
async function isLowerCurve(
  { contracts: { valuation, computeIndex } }: Chain,
  modelId: string,
  dayAt: bigint,
  residualBps: readonly bigint[],
): Promise<boolean> {
  const old = await valuation.curve(modelId);
  // The factor of a curve without a reference is 1, as if today's rate were its reference.
  const todayWad = (await computeIndex.newest(modelId)).newestWad || 1n;
  const oldWad = old.referenceWad || todayWad;
  const newWad = (await computeIndex.rateWad(modelId, dayAt)) || todayWad;
  const pointOf = (points: readonly bigint[], year: number) => points[year] ?? points.at(-1) ?? 0n;
  const oldBps = [...old.residualBps];
  return [...oldBps.keys(), ...residualBps.keys()].some(
    (year) => pointOf(residualBps, year) * oldWad < pointOf(oldBps, year) * newWad,
  );
}
