import { FREE_CURTAILED_SEC } from "../../model/invoice.ts";
import { isOlder } from "../../older/marks.ts";
import { addMonths, utcText } from "../../protocol/calendar.ts";
import { tokenNamed } from "../../protocol/currencies.ts";
import { NO_NOTICE_SEC } from "../../protocol/leaseTerms.ts";
import {
  earliestWindowAt,
  leftHourCount,
  MAINTENANCE_REASON_WORDS,
  MAINTENANCE_REASONS,
  MAX_MAINTENANCE_HOUR_COUNT,
  WINDOW_FAULT_WORDS,
  windowFaultText,
  windowFrom,
  type MaintenanceWindow,
} from "../../protocol/leasing/maintenance.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { EPOCH_SEC, epochEndAt, epochOf } from "../../protocol/units.ts";
import { demandTyped } from "../../wording/typed.ts";
import { typedAddress } from "../../wording/typedAddress.ts";
import { typedTime } from "../../wording/typedTime.ts";
import { chainTimeAt, defineAction, stepOf, type Field } from "../action.ts";
import { choiceField, optional, textField, wholeField } from "../fields.ts";
import { change, time } from "../figures.ts";
import { leading } from "../ranks.ts";
import { walletEffect } from "../stablecoin/wallet.ts";
import { bothLanguages, coveringHolding, inCents, formatterOf, namedUnitOf } from "./amounts.ts";
import { reportingWarnings } from "./reportingCovenant.ts";

// What the two parties do in a lease that is on the chain: invoices, rent, notice and maintenance.

export const LEASE = { en: "Lease", ja: "リース" };
export const LEASE_CONTRACT = { en: "the lease contract", ja: "リースコントラクト" };

const FREE_HOUR_COUNT = FREE_CURTAILED_SEC / EPOCH_SEC;

const WORDS = {
  settle: { en: "Make the invoice", ja: "請求書を発行" },
  periods: { en: "Months invoiced", ja: "請求済みの月数" },
  declare: { en: "Declare a default", ja: "債務不履行を宣言" },
  deposit: { en: "Deposit that pays the debts", ja: "債務に充当されるリース保証金" },
  declareWarning: {
    en: "This ends the lease for good. Only a court can make the lessee pay more than its deposit and escrow.",
    ja: "リースは終了し、元に戻せません。リース保証金と前払残高を超える額の回収には裁判が必要です。",
  },
  olderWarning: {
    en: "These contracts are from before version 0.3.0: a default frees the lessee from its firm months.",
    ja: "このコントラクトはバージョン0.3.0より前のものです。債務不履行により、リース先は最短契約期間の賃料を免れます。",
  },
  terminate: { en: "Give notice", ja: "解約を予告" },
  endsAt: { en: "Ends", ja: "終了日" },
  exitFee: { en: "Fee per remaining month", ja: "残りの月あたりの解約金" },
  wholeFee: { en: "Fee invoiced now", ja: "直ちに請求される解約金" },
  collect: { en: "Collect the rent", ja: "賃料を受け取る" },
  waiting: { en: "In the lease contract", ja: "リースコントラクト内" },
  agree: { en: "Agree", ja: "同意" },
  hoursAYear: { en: "Hours a year", ja: "年間の時間数" },
  hoursAMonth: { en: "Hours a month", ja: "月間の時間数" },
  agreeCurtailment: { en: "Agree to curtailment", ja: "需要抑制（下げDR）に同意" },
  excusedHours: {
    en: `With the ${FREE_HOUR_COUNT} hours that every lease excuses`,
    ja: `すべてのリースで免除される${FREE_HOUR_COUNT}時間との合計`,
  },
  curtailmentWarning: {
    en: "You get no credit for these hours if the operator reports them as curtailed. They can never be lowered.",
    ja: "GPU事業者が需要抑制として報告した場合、この時間分の減額はありません。時間数を後から減らすことはできません。",
  },
  agreeWarning: {
    en: "You can raise the hours later, but never lower them.",
    ja: "時間数は後から増やせますが、減らすことはできません。",
  },
  announce: { en: "Announce", ja: "予告" },
  from: { en: "From", ja: "開始" },
  until: { en: "Until", ja: "終了" },
  reason: { en: "Reason", ja: "理由" },
  hoursLeft: { en: "Hours left in that year", ja: "その年度の残り時間" },
  announceWarning: {
    en: "A window cannot be taken back. Its hours count whether or not it is used.",
    ja: "予告は取り消せません。使用したかどうかにかかわらず、時間数に数えられます。",
  },
};

export const leaseField = wholeField(LEASE, "id of the lease", "id");
export const monthField = wholeField({ en: "Month", ja: "月" }, "month of the lease; the first is 1");

/** The index of the period that people call by this number. */
export function periodOf(month: bigint): bigint {
  demand(month > 0n, "Config_Month", {
    en: "The months of a lease count from 1. Give 1 for the first month.",
    ja: "リースの月は1から数えます。最初の月は1と指定してください。",
  });
  return month - 1n;
}

export const settleLease = defineAction({
  group: "lease",
  name: "settle",
  title: { en: "Invoice the past month", ja: "終了した月の請求書を発行" },
  about: "invoice the next month, once it is over and final; anyone may",
  fields: { lease: leaseField },
  async plan({ contracts: { leases } }, { lease: leaseId }) {
    const { settledCount } = (await leases.lease(leaseId)).status;
    return {
      steps: [await stepOf(WORDS.settle, leases.settle.populateTransaction(leaseId, settledCount))],
      effects: [{ label: WORDS.periods, before: String(settledCount), after: String(settledCount + 1n) }],
      preview: { leaseId, month: Number(settledCount) + 1, settled: false },
      outcome: () => ({ settled: true }),
    };
  },
});

export const terminateLease = defineAction({
  group: "lease",
  name: "terminate",
  title: WORDS.terminate,
  about: "give notice as the lessee; the termination fee falls due",
  fields: { lease: leaseField },
  async plan(context, { lease: leaseId }) {
    const { leases } = context.contracts;
    const { terms, status } = await leases.lease(leaseId);
    const { exit, asset } = terms;
    demand(exit.noticeSec < NO_NOTICE_SEC, "Config_NoNotice", {
      en: `The terms of lease ${leaseId} allow no notice. It runs to its end, unless you use an option to buy the lot. Check its terms for such an option.`,
      ja: `リース${leaseId}の条件では解約できません。購入オプションを行使しない限り、満了まで続きます。購入オプションの有無は契約条件で確認してください。`,
    });
    const endAt = epochEndAt(epochOf((await chainTimeAt(context)) + exit.noticeSec));
    const starts = Array.from({ length: Number(status.endCount) }, (_, index) => addMonths(terms.startAt, index));
    const cutCount = BigInt(starts.filter((startAt) => startAt >= endAt).length);
    const unit = await namedUnitOf(context, asset);
    return {
      steps: [await stepOf(WORDS.terminate, leases.terminate.populateTransaction(leaseId))],
      effects: [
        { label: WORDS.endsAt, before: null, after: time(endAt) },
        { label: WORDS.exitFee, after: inCents(exit.terminationFeeAssets, unit) },
        leading({ label: WORDS.wholeFee, after: inCents(cutCount * exit.terminationFeeAssets, unit) }),
      ],
      preview: { leaseId, terminated: false },
      outcome: () => ({ terminated: true }),
    };
  },
});

export const defaultLease = defineAction({
  group: "lease",
  name: "default",
  title: WORDS.declare,
  about: "end a lease whose invoice is unpaid after its grace period, and invoice damages; anyone may",
  fields: { lease: leaseField, month: monthField },
  async plan(context, { lease: leaseId, month }) {
    const period = periodOf(month);
    const { leases } = context.contracts;
    const { terms, status } = await leases.lease(leaseId);
    return {
      steps: [await stepOf(WORDS.declare, leases.declareDefault.populateTransaction(leaseId, period))],
      effects: [
        leading({
          label: WORDS.deposit,
          after: inCents(status.depositAssets, await namedUnitOf(context, terms.asset)),
        }),
      ],
      warnings: [WORDS.declareWarning, ...((await isOlder("leases", leases)) ? [WORDS.olderWarning] : [])],
      preview: { leaseId, defaulted: false },
      outcome: () => ({ defaulted: true }),
    };
  },
});

export const collectRent = defineAction({
  group: "operator",
  name: "collect",
  title: WORDS.collect,
  about: "collect the rent and other income that wait for this key in the lease contract",
  fields: {
    asset: optional(
      textField(
        { en: "Token", ja: "トークン" },
        "token of the rent, or its currency such as JPY; default: the settlement asset",
        "address",
      ),
    ),
  },
  isRepeatable: true,
  async plan(context, { asset: named = context.deployment.addresses.asset }) {
    const given = /^[a-z]{3}$/i.test(named)
      ? (await tokenNamed(context.provider, context.deployment, named)).token
      : named;
    const { leases } = context.contracts;
    const asset = demandTyped(typedAddress, given, "Config_Asset");
    const [held, waitingAssets] = await Promise.all([
      coveringHolding(context, asset, 0n),
      leases.collectableAssets(context.account, asset),
    ]);
    return {
      steps: waitingAssets === 0n ? [] : [await stepOf(WORDS.collect, leases.collect.populateTransaction(asset))],
      effects: [
        { label: WORDS.waiting, ...change(waitingAssets, -waitingAssets, held) },
        { ...walletEffect(held, waitingAssets), tone: "good" },
      ],
      preview: { asset, waitingAssets, collected: false },
      outcome: () => ({ collected: waitingAssets > 0n }),
    };
  },
});

export const agreeToMaintenance = defineAction({
  group: "lease",
  name: "agree",
  title: { en: "Agree to maintenance", ja: "メンテナンスに同意" },
  about: "agree to hours of announced maintenance in each year, as the lessee; they can never be lowered",
  fields: {
    lease: leaseField,
    hours: wholeField(WORDS.hoursAYear, `hours a year, at most ${MAX_MAINTENANCE_HOUR_COUNT}`, "count"),
  },
  isRepeatable: true,
  async plan({ contracts }, { lease: leaseId, hours }) {
    const maintenance = demandContract(contracts, "maintenance");
    const agreed = await maintenance.agreedHourCount(leaseId);
    return {
      steps: agreed === hours ? [] : [await stepOf(WORDS.agree, maintenance.agree.populateTransaction(leaseId, hours))],
      effects: [{ label: WORDS.hoursAYear, before: String(agreed), after: String(hours) }],
      warnings: [WORDS.agreeWarning],
      preview: { leaseId, agreedHourCount: Number(hours) },
    };
  },
});

export const agreeToCurtailment = defineAction({
  group: "lease",
  name: "agree-curtailment",
  title: WORDS.agreeCurtailment,
  about: "agree to hours of curtailment in each month, as the lessee, for a power programme that is not on the chain",
  fields: { lease: leaseField, hours: wholeField(WORDS.hoursAMonth, "hours a month, at most 744", "count") },
  isRepeatable: true,
  async plan({ contracts }, { lease: leaseId, hours }) {
    const maintenance = demandContract(contracts, "maintenance");
    demand(!(await isOlder("leases", contracts.leases)), "Lease_CurtailmentNotCapped", { leaseId });
    const agreed = await maintenance.curtailedHourCount(leaseId);
    const call = () => maintenance.agreeCurtailment.populateTransaction(leaseId, hours);
    return {
      steps: agreed === hours ? [] : [await stepOf(WORDS.agreeCurtailment, call())],
      effects: [
        { label: WORDS.hoursAMonth, before: String(agreed), after: String(hours) },
        { label: WORDS.excusedHours, before: String(FREE_HOUR_COUNT + agreed), after: String(FREE_HOUR_COUNT + hours) },
      ],
      warnings: [WORDS.curtailmentWarning],
      preview: { leaseId, curtailedHourCount: Number(hours) },
    };
  },
});

const fromField: Field<bigint | "earliest"> = {
  kind: "time",
  label: WORDS.from,
  about: 'its start at a full hour, such as 2026-03-14T02:00 (UTC), or "earliest"',
  read(text) {
    if (text === "earliest") return text;
    return BigInt(demandTyped(typedTime, text, "Config_Hours"));
  },
};

const REASON_NAMES = MAINTENANCE_REASONS.map((reason) => reason.toLowerCase());

export const announceMaintenance = defineAction({
  group: "lease",
  name: "announce",
  title: { en: "Announce maintenance", ja: "メンテナンスを予告" },
  about: "announce a window of maintenance, at least two days ahead; it cannot be taken back",
  fields: {
    lease: leaseField,
    from: fromField,
    hours: wholeField({ en: "Hours", ja: "時間数" }, "its length", "count"),
    reason: { ...choiceField(WORDS.reason, "why the lot will be down", REASON_NAMES), suggested: "firmware" },
  },
  isRepeatable: ({ from }) => from !== "earliest",
  async plan(context, { lease: leaseId, from, hours, reason }) {
    const maintenance = demandContract(context.contracts, "maintenance");
    const { terms, status } = await context.contracts.leases.lease(leaseId);
    const [nowAt, endCount] = [await chainTimeAt(context), Number(status.endCount)];
    const fromAt = from === "earliest" ? earliestWindowAt(terms.startAt, nowAt) : from;
    const untilAt = fromAt + hours * EPOCH_SEC;
    const periods = Array.from({ length: endCount }, async (_, periodIndex): Promise<MaintenanceWindow[]> => {
      const found = await maintenance.windowsOf(leaseId, periodIndex);
      return [...found].map((one) => ({ periodIndex, fromAt: one.fromAt, untilAt: one.untilAt }));
    });
    const windows = (await Promise.all(periods)).flat();
    const effects = [
      { label: WORDS.from, after: time(fromAt) },
      { label: WORDS.until, after: time(untilAt) },
    ];
    const preview = () => ({ leaseId, from: utcText(fromAt), until: utcText(untilAt) });
    if (windows.some((one) => one.fromAt === fromAt && one.untilAt === untilAt))
      return { steps: [], effects, preview: preview() };
    const agreedHourCount = Number(await maintenance.agreedHourCount(leaseId));
    const lease = { startAt: terms.startAt, endCount, agreedHourCount, windows };
    const window = windowFrom(lease, fromAt, Number(hours), nowAt);
    if ("code" in window) {
      const why = bothLanguages((to) =>
        windowFaultText(window, WINDOW_FAULT_WORDS[to], formatterOf(context.asset).time),
      );
      throw new Refusal("Maintenance_BadWindow", why);
    }
    const reasonIndex = REASON_NAMES.indexOf(reason);
    const leftCount = leftHourCount(lease, window.periodIndex);
    const call = maintenance.announce.populateTransaction(leaseId, window.periodIndex, fromAt, untilAt, reasonIndex);
    return {
      steps: [await stepOf(WORDS.announce, call)],
      effects: [
        ...effects,
        { label: WORDS.reason, after: MAINTENANCE_REASON_WORDS[MAINTENANCE_REASONS[reasonIndex]!] },
        { label: WORDS.hoursLeft, before: String(leftCount), after: String(leftCount - Number(hours)) },
      ],
      warnings: [WORDS.announceWarning, ...(await reportingWarnings(context, terms.lotId))],
      preview: preview(),
    };
  },
});
