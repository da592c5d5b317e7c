import type { Facility } from "../schemas/api.ts";

// What a subscriber must know about the time until a raise ends (contracts/facility/Raise.sol).

export const RAISE_WORDS = {
  waiting: (deadline: string | undefined) => ({
    en: `Your money earns nothing and cannot be withdrawn until the raise ends: when all tranches are full, or else after ${deadline ?? "its deadline"}.`,
    ja: `募集が終了するまで、申込金に利息や分配金は付かず、引き出すこともできません。募集は、全トランシェが満額になるか、${deadline ?? "申込期限"}を過ぎた後に終了します。`,
  }),
  full: (deadline: string) => ({
    en: `This raise is full, but has not been ended, so subscriptions earn nothing yet. Anyone can end it now. The keeper does so after ${deadline}.`,
    ja: `この募集は満額ですが、まだ終了していないため、申込金に利息は付きません。誰でも今すぐ終了できます。${deadline}を過ぎるとキーパーが終了します。`,
  }),
  overdue: (deadline: string) => ({
    en: `Subscriptions closed at ${deadline}, but nobody has ended the raise. They earn nothing meanwhile, and the sponsor's time to draw does not run. Rent that is invoiced before the draw does not go to the facility. Anyone can end the raise.`,
    ja: `申込は${deadline}に締め切られましたが、募集はまだ終了していません。その間、申込金に利息は付かず、スポンサーの引出期間も始まりません。引き出し前に請求された賃料は案件に入りません。募集は誰でも終了できます。`,
  }),
  end: { en: "End the raise", ja: "募集を終了" },
  refund: {
    en: "You can take it back in full, without interest, if a tranche misses its minimum, the raise is cancelled, or the GPUs are not pledged in time.",
    ja: "いずれかのトランシェが最低額に届かない場合、募集が中止された場合、期限までにGPUが担保に入らない場合は、全額の返金を受けられます（無利息）。",
  },
};

/** Why a raise waits for somebody to end it, if it does. */
export function waitingRaiseOf(
  { state, raiseUntilAt, classes }: Pick<Facility, "state" | "raiseUntilAt" | "classes">,
  nowAt: string,
): "full" | "overdue" | undefined {
  if (state !== "Raising") return undefined;
  if (BigInt(nowAt) > BigInt(raiseUntilAt)) return "overdue";
  return classes.every((one) => BigInt(one.totalShares) >= BigInt(one.targetAssets)) ? "full" : undefined;
}
