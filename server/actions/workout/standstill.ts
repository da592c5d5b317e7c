import { minus } from "../../protocol/bigints.ts";
import { MAX_STANDSTILL_DAYS, PAYING_STATES } from "../../protocol/deal.ts";
import { idsUpTo, readInPages } from "../../protocol/pages.ts";
import { demand } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { chainTimeAt, defineAction, stepOf, type ActionContext, type CallStep } from "../action.ts";
import { unpaidOf } from "../due/arrears.ts";
import { wholeField } from "../fields.ts";
import { amount, figureText, time, type Text } from "../figures.ts";
import { FACILITY, facilityField, ONLY_ONE } from "../operator/financing.ts";
import { lenderNamed } from "../operator/lenders.ts";
import { demandRole, demandState, demandWorkout } from "./access.ts";

const WORDS = {
  grant: { en: "Grant a standstill", ja: "スタンドスティル（猶予）を付与" },
  end: { en: "End the standstill", ja: "スタンドスティルを終了" },
  days: { en: "Days from now (0 ends it)", ja: "今からの日数（0で終了）" },
  until: { en: "Standstill until", ja: "猶予の期限" },
  left: { en: `Days left of ${MAX_STANDSTILL_DAYS}`, ja: `${MAX_STANDSTILL_DAYS}日のうち残りの日数` },
  agent: { en: "the security agent", ja: "担保エージェント" },
  older: { en: "Only a payment holds back a default there.", ja: "債務不履行を避けるには支払いが必要です。" },
  granted: {
    en: "Until then nobody can start early amortisation, enforcement or an auction, or declare a lessee's default. Running auctions keep their prices, and anyone can still buy. Interest, late fees, payment dates and cure periods go on, and the hardware loses value.",
    ja: "期限までは、早期償還、担保権の実行、競売の開始、リース先の債務不履行の宣言ができません。進行中の競売は価格が止まりますが、購入はできます。利息、遅延損害金、分配日、治癒期間は進行し、ハードウェアの価値は下がります。",
  },
  doubt: {
    en: "Overdue rent stays in doubt until it is paid, the lease is in default or the lessee's rating is withdrawn. Meanwhile tranches that are not covered without it have no price.",
    ja: "延滞賃料の疑義は、支払い、債務不履行、格付けの撤回まで続きます。その間、その賃料なしでは保全されないトランシェには価格がありません。",
  },
  uncured: (leaseId: bigint) => ({
    en: `Lease ${leaseId} has arrears whose cure period is over. Its default would end it for good, so have them paid first.`,
    ja: `リース${leaseId}には治癒期間を過ぎた延滞があります。債務不履行になるとリースは終了するため、先に支払いを受けてください。`,
  }),
  ended: {
    en: "Anyone can then declare each default whose cure period is over, and the keeper does so at once.",
    ja: "治癒期間を過ぎた債務不履行は誰でも宣言できるようになり、キーパーは直ちに宣言します。",
  },
};

const days = (sec: bigint) => amount((sec * 100n) / DAY_SEC, { symbol: "", decimalCount: 2 });

export const standstill = defineAction({
  group: "workout",
  name: "standstill",
  title: WORDS.grant,
  about: "hold back a facility's defaults, early amortisation and auctions, as its security agent",
  fields: {
    facility: facilityField(ONLY_ONE),
    days: wholeField(WORDS.days, "days from now, in place of any earlier end; 0 ends the standstill"),
  },
  async plan(context, { facility: named, days: dayCount }) {
    const { address, name } = await lenderNamed(context, named);
    const facility = context.contracts.facility(address);
    await demandWorkout(facility, WORDS.older);
    await demandState(context, address, PAYING_STATES);
    const [nowAt, formerUntilAt, grantedSec] = await Promise.all([
      chainTimeAt(context),
      facility.standstillUntilAt(),
      facility.standstillSec(),
    ]);
    const [durationSec, isEnding] = [dayCount * DAY_SEC, dayCount === 0n];
    const step = await stepOf(isEnding ? WORDS.end : WORDS.grant, facility.standstill.populateTransaction(durationSec));
    await demandRole(context, step, WORDS.agent);
    const runningSec = minus(formerUntilAt, nowAt);
    const unusedSec = BigInt(MAX_STANDSTILL_DAYS) * DAY_SEC - grantedSec + runningSec;
    const unused = figureText(days(unusedSec));
    demand(durationSec <= unusedSec, "Facility_StandstillSpent", {
      en: `Only ${unused} of the facility's ${MAX_STANDSTILL_DAYS} days of standstill are left. Grant no more than that.`,
      ja: `${MAX_STANDSTILL_DAYS}日の猶予のうち、残りは${unused}日です。それ以下の日数を指定してください。`,
    });
    demand(!isEnding || runningSec > 0n, "Workout_NoStandstill", {
      en: `${name} is not in a standstill, so there is none to end. No action is needed.`,
      ja: `${name}は猶予中ではないため、終了できません。対応は不要です。`,
    });
    const [untilAt, leftSec] = [nowAt + durationSec, unusedSec - durationSec];
    return {
      steps: [step],
      effects: [
        { label: FACILITY, after: `${name} (${address})` },
        { label: WORDS.until, before: runningSec > 0n ? time(formerUntilAt) : null, after: time(untilAt) },
        { label: WORDS.left, before: days(unusedSec - runningSec), after: days(leftSec) },
      ],
      warnings: isEnding ? (await planStandstillEnd(context, address)).warnings : [WORDS.granted, WORDS.doubt],
      preview: { facility: address, untilAt, leftSec },
    };
  },
});

/** The step that ends a facility's standstill, and what follows from it. */
export async function planStandstillEnd(
  context: ActionContext,
  address: string,
): Promise<{ steps: CallStep[]; warnings: Text[] }> {
  const uncuredIds = await uncuredLeaseIds(context, address, await chainTimeAt(context));
  return {
    steps: [await stepOf(WORDS.end, context.contracts.facility(address).standstill.populateTransaction(0))],
    warnings: [WORDS.ended, ...uncuredIds.map(WORDS.uncured)],
  };
}

/** The leases that pay a facility, and have an invoice unpaid beyond its cure period. */
async function uncuredLeaseIds({ contracts }: ActionContext, address: string, nowAt: bigint): Promise<bigint[]> {
  const uncured = await readInPages(idsUpTo(await contracts.leases.leaseCount()), async (leaseId) => {
    const { terms, status } = await contracts.leases.lease(leaseId);
    if (status.payee !== address || status.isInDefault) return [];
    const [oldest] = await unpaidOf(contracts, leaseId);
    return oldest !== undefined && nowAt >= oldest.dueAt + terms.payment.cureSec ? [leaseId] : [];
  });
  return uncured.flat();
}
