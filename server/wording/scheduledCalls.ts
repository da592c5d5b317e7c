import type { AgentCall, AgentFunction, Verdict } from "../protocol/scheduledCalls.ts";
import type { ScheduledCall } from "../schemas/workout.ts";

// The agent's scheduled calls in words, for notices, commands and the portal.

type Text = Readonly<Record<"en" | "ja", string>>;

/** No price is this high, and the facility lowers a floor to the price. */
const BEYOND_ANY_ASSETS = 2n ** 128n;

/** What a call would do, as a sentence. `call` is undefined if its arguments do not decode. */
export function describeAgentCall(
  name: AgentFunction,
  call: AgentCall | undefined,
  money: (assets: bigint) => string,
): Text {
  switch (call?.name) {
    case "offerLot":
      if (call.floorAssets >= BEYOND_ANY_ASSETS)
        return {
          en: `Hold the price of lot ${call.lotId} for one auction, or offer it at the top price if none runs. A sale can end a lease that is not listed.`,
          ja: `ロット${call.lotId}の価格を1回のオークションの間据え置きます。オークション中でなければ開始価格で売りに出します。売却されると、対象リース以外のリースは終了することがあります。`,
        };
      return {
        en: `Offer lot ${call.lotId} in a public auction whose price falls no lower than ${money(call.floorAssets)}. A sale can end a lease that is not listed.`,
        ja: `ロット${call.lotId}を下限価格${money(call.floorAssets)}で公開オークションにかけます。売却されると、対象リース以外のリースは終了することがあります。`,
      };
    case "accelerate":
      return {
        en: "Accelerate the loan. That starts enforcement for good, and its lots are then sold.",
        ja: "ローンの期限の利益を喪失させます。担保権の実行が始まり、元には戻らず、ロットは売却されます。",
      };
    case "releaseLost":
      return {
        en: `Release lot ${call.lotId} as lost, against a payment of at most ${money(call.maxAssets)}. It is then no longer collateral.`,
        ja: `ロット${call.lotId}を滅失として、最大${money(call.maxAssets)}の支払いと引き換えに担保から外します。`,
      };
    case undefined:
      return {
        en: `Call ${name} with arguments that cannot be read.`,
        ja: `読み取れない引数で${name}を呼び出します。`,
      };
  }
}

/** The same for a call as the API gives it. */
export function describeScheduledCall({ name, lotId, assets }: ScheduledCall, money: (assets: string) => string): Text {
  const describe = (call?: AgentCall) => describeAgentCall(name, call, (units) => money(String(units)));
  if (name === "accelerate") return describe({ name });
  if (lotId === null || assets === null) return describe();
  const [id, units] = [BigInt(lotId), BigInt(assets)];
  return describe(
    name === "offerLot" ? { name, lotId: id, floorAssets: units } : { name, lotId: id, maxAssets: units },
  );
}

/** Why a call may stay or should be cancelled. `code` is that of the facility's refusal. */
export function describeVerdict(kind: Verdict["kind"], code?: string | null): Text {
  return {
    Passes: { en: "The facility would accept it today.", ja: "現時点で案件はこの呼び出しを受け付けます。" },
    Standstill: {
      en: "A standstill holds it back today, which the agent can end at once.",
      ja: "現時点ではスタンドスティルにより実行できませんが、担保エージェントは直ちにこれを終了できます。",
    },
    StaleValue: {
      en: "The breach has outlasted its cure period. The next appraisal decides whether the facility accepts the call.",
      ja: "違反は治癒期間を過ぎています。案件がこの呼び出しを受け付けるかどうかは、次の評価で決まります。",
    },
    TooFar: {
      en: "It is due in more than eight days, so it could later be used without fresh notice.",
      ja: "実行可能になるのが8日より先のため、後に改めて予告されることなく使われるおそれがあります。",
    },
    Malformed: { en: "No facility would accept it.", ja: "どの案件もこの呼び出しを受け付けません。" },
    NoRole: {
      en: "Its proposer may not make this call today, but could use it without notice once it has the role.",
      ja: "提案者には現在この権限がありませんが、役割を得れば予告なしに使えます。",
    },
    Refused: {
      en: `The facility would refuse it today (${code}), so it could be used without notice once that changes.`,
      ja: `現時点で案件はこの呼び出しを拒否します（${code}）。状況が変われば予告なしに使われるおそれがあります。`,
    },
    Unknown: {
      en: "Whether the facility would accept it is not known, because it was not tried or the chain node could not try it.",
      ja: "試行していないか、チェーンのノードで試行できなかったため、案件が受け付けるかどうかは不明です。",
    },
  }[kind];
}
