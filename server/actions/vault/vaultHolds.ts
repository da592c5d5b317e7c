import { lacksWorkout } from "../../older/marks.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { isAppraisedInDoubt } from "../due/doubt.ts";
import { figureText, time, type Text } from "../figures.ts";
import { unitOf } from "../stablecoin/wallet.ts";

const WORDS = {
  suspended: (until: string) => ({
    en: `The guardian has suspended redemptions until ${until}, as it does ahead of a markdown. Your shares bear any loss until they are redeemed.`,
    ja: `ガーディアンが${until}まで償還を停止しています。通常、この後に評価額が引き下げられます。支払いまでに生じた損失は、申請中の持分にも及びます。`,
  }),
  undrawn: (symbol: string) => ({
    en: `The vault holds ${symbol} at par. Your request waits until that facility has ended its draws, up to 31 days after its raise, and the tranche may be worth less then.`,
    ja: `ボールトは${symbol}を額面で保有しています。申請は、その案件の資金の実行が終わるまで（募集終了から最長31日）待機し、その時点で価値が下がっていることがあります。`,
  }),
  inDoubt: (symbol: string) => ({
    en: `${symbol} has no price while its rent or a lot is in doubt. Your request waits until that ends, for example by a payment, a repair or the lot's sale.`,
    ja: `${symbol}は賃料またはロットに疑義があるため価格を算出できません。申請は、支払い、復旧、ロットの売却などで疑義が解消するまで待機します。`,
  }),
};

/** Warns a depositor of a running suspension, because deposits are still made at the old values. */
export async function suspensionWarnings(context: ActionContext): Promise<Text[]> {
  const untilAt = await answerOr(context.contracts.vault.suspendedUntilAt(), 0n);
  return (await chainTimeAt(context)) < untilAt ? [WORDS.suspended(figureText(time(untilAt)))] : [];
}

/** What would hold up a new request for redemption. `isOpenEnded` says that the end of some hold is not known. */
export async function holdsOf(context: ActionContext, nowAt: bigint) {
  const { contracts } = context;
  const { vault } = contracts;
  const warnings: Text[] = [];
  if (await lacksWorkout("vault", vault)) return { untilAt: 0n, isOpenEnded: false, warnings };
  for (const token of await vault.classTokens()) {
    const { facility: address, classIndex, shares } = await vault.holdingOf(token);
    if (shares === 0n) continue;
    const facility = contracts.facility(address);
    const state = FACILITY_STATES[Number(await facility.state())];
    const isUndrawn = (state === "Raising" || state === "Funding") && (await answerOr(facility.paysSurplus(), false));
    if (isUndrawn || (await isAppraisedInDoubt(contracts, address, classIndex)))
      warnings.push(WORDS[isUndrawn ? "undrawn" : "inDoubt"]((await unitOf(context, token)).symbol));
  }
  const isOpenEnded = warnings.length > 0;
  const untilAt = await vault.suspendedUntilAt();
  if (nowAt < untilAt) warnings.push(WORDS.suspended(figureText(time(untilAt))));
  return { untilAt, isOpenEnded, warnings };
}
