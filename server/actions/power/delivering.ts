import { isOlder } from "../../older/marks.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { PROGRAMME_KINDS, type PowerEvent } from "../../schemas/power.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { earnedAssets, mostOfferedWh } from "../../protocol/power/amounts.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { filingCall } from "../../protocol/telemetry/report.ts";
import { defineAction, stepOf, type ActionContext, type Plan } from "../action.ts";
import { wholeField } from "../fields.ts";
import { amount } from "../figures.ts";
import { countField, period } from "../quantities.ts";
import { leading } from "../ranks.ts";
import { COMMITMENT, EVENT, eventsIn, itemOf, lotIn, powerOf, PROGRAMME, readProgrammes } from "./book.ts";
import { energy, energyField, KIND, KIND_NAMES, SITE } from "./terms.ts";

// How a site takes part in a programme: joining, its lessees' consent, committing a lot or taking it back, and being paid.

const LOT = { en: "Lot", ja: "ロット" };
const ALLOWED = { en: "Hours still allowed", ja: "許可の残り時間数" };
const HOURS = { en: "Hours", ja: "時間帯" };
const JOINED = { en: "Joined", ja: "参加中" };
const NOT_JOINED = { en: "Not joined", ja: "未参加" };

function membership(isJoined: boolean) {
  const title = isJoined
    ? { en: "Join a programme", ja: "プログラムに参加" }
    : { en: "Leave a programme", ja: "プログラムから脱退" };
  const leaving = {
    en: "What is committed already is still settled. No further lot can be committed.",
    ja: "応募済みのロットは引き続き精算されます。新たな応募はできなくなります。",
  };
  return defineAction({
    group: "power",
    name: isJoined ? "join" : "leave",
    title,
    about: isJoined
      ? "join a programme that is offered to your site"
      : "leave a programme; what is committed is still settled",
    fields: { programme: PROGRAMME },
    async plan(context, { programme: { programmeId, name, mwhCapAssets } }) {
      const { terms, payer } = await powerOf(context).programmeOf(programmeId);
      const [siteId, kind] = [String(terms.siteId), PROGRAMME_KINDS[Number(terms.kind)]!];
      const [before, after] = isJoined ? [NOT_JOINED, JOINED] : [JOINED, NOT_JOINED];
      return {
        steps: [await stepOf(title, powerOf(context)[isJoined ? "join" : "quit"].populateTransaction(programmeId))],
        effects: [
          { label: KIND, after: KIND_NAMES[kind] },
          { label: { en: "Payer", ja: "支払者" }, after: payer },
          { label: { en: `${SITE.en} ${siteId}`, ja: `${SITE.ja} ${siteId}` }, before, after },
        ],
        warnings: isJoined ? [] : [leaving],
        preview: { programmeId, name, siteId, payer, kind, mwhCapAssets, isJoined },
      };
    },
  });
}

export const JOIN = membership(true);
export const LEAVE = membership(false);

export const ALLOW = defineAction({
  group: "power",
  name: "allow",
  title: { en: "Allow hours", ja: "時間数を許可" },
  about: "say for how many more hours the lot of your lease can be committed",
  fields: {
    lease: wholeField({ en: "Lease", ja: "リース" }, "id of the lease", "id"),
    hours: countField(ALLOWED, "number of hours; 0 for none", 0, 1_000_000),
  },
  async plan(context, { lease: leaseId, hours: hourCount }): Promise<Plan> {
    const power = powerOf(context);
    const formerHourCount = await power.allowedHourCount(leaseId);
    const warning = {
      en: "The operator chooses the hours. Your work may be stopped in them, and the lease's fixed rent is still due.",
      ja: "時間帯はGPU事業者が選びます。その間は処理が止まることがあり、固定賃料は通常どおり発生します。",
    };
    return {
      steps: [await stepOf(ALLOW.title, power.allow.populateTransaction(leaseId, hourCount))],
      effects: [{ label: ALLOWED, before: String(formerHourCount), after: String(hourCount) }],
      warnings: hourCount === 0n ? [] : [warning],
      preview: { leaseId, formerHourCount, hourCount },
    };
  },
});

/** The GPUs of a lot that are sold in an event's hours, and whose power is therefore not offered. */
async function soldGpuCount({ contracts: { compute } }: ActionContext, lotId: bigint, event: PowerEvent) {
  return (await compute?.mostSoldGpuCount(lotId, event.fromAt, event.untilAt, event.kind !== "Mining")) ?? 0n;
}

export const COMMIT = defineAction({
  group: "power",
  name: "commit",
  title: { en: "Commit a lot", ja: "ロットで応募" },
  about: "commit a lot to an event that has not begun",
  fields: {
    event: EVENT,
    lot: wholeField(LOT, "id of the lot", "id"),
    kwh: energyField(
      { en: "Offered, in kWh", ja: "応募量（kWh）" },
      "most energy for which the lot is paid, over all hours",
    ),
  },
  async plan(context, { event: given, lot: lotId, kwh: askedWh }): Promise<Plan> {
    const power = powerOf(context);
    // A page has the event from the API, so its terms are read again.
    const { terms, openWh } = await power.eventOf(given.eventId);
    const kind = PROGRAMME_KINDS[Number((await power.programmeOf(terms.programmeId)).terms.kind)]!;
    const [fromAt, untilAt, mwhPriceAssets] = [String(terms.fromAt), String(terms.untilAt), String(terms.assetsPerMWh)];
    const event = { ...given, kind, fromAt, untilAt, mwhPriceAssets };
    const { eventId } = event;
    const [{ gpuCount, tdpW }, open] = [await lotIn(context, lotId), { ...event, openWh: String(openWh) }];
    const maxWh = mostOfferedWh({ gpuCount, tdpW }, open);
    demand(askedWh <= maxWh, "Power_BadEnergy", { maxWh });
    const soldCount = await soldGpuCount(context, lotId, event);
    demand(soldCount < gpuCount, "Power_NothingIdle", { lotId });
    const unsoldWh = mostOfferedWh({ gpuCount: gpuCount - soldCount, tdpW }, open);
    const offeredWh = askedWh < unsoldWh ? askedWh : unsoldWh;
    const lowered = {
      en: `${soldCount} of the lot's GPUs are sold in these hours, so it offers only the power of the others.`,
      ja: `この時間帯はGPU ${soldCount}基が販売済みのため、残りのGPUの電力だけで応募します。`,
    };
    const taking = {
      en: "The lot's hours cannot be let or sold while they are committed. You can withdraw until the event begins.",
      ja: "応募中の時間帯は、ロットのリースも販売もできません。イベントの開始まで取り消せます。",
    };
    const mostAssets = earnedAssets(offeredWh, BigInt(mwhPriceAssets));
    const mining = {
      en: "Only GPUs that stay available and idle are paid for. Do not switch them off.",
      ja: "支払の対象は、稼働可能なまま使われていないGPUだけです。電源を切らないでください。",
    };
    const curtailing = {
      en: `Stop the work in these hours, but leave the hosts on: time that is not reported counts as three times the rated power. For the agents' file of committed hours, run: rackbond power windows --lots ${lotId}`,
      ja: `この時間帯は処理を止め、ホストの電源は入れたままにしてください。報告のない時間は定格電力の3倍として扱われます。エージェント用の時間帯ファイルは次のコマンドで作成します: rackbond power windows --lots ${lotId}`,
    };
    const earning = { en: "The lot earns at most", ja: "ロットの収益の上限" };
    return {
      steps: [await stepOf(COMMIT.title, power.commit.populateTransaction(eventId, lotId, offeredWh))],
      effects: [
        { label: LOT, after: String(lotId) },
        { label: HOURS, after: period(event) },
        {
          label: { en: "Still wanted", ja: "残りの募集量" },
          before: energy(openWh),
          after: energy(openWh - offeredWh),
        },
        leading({ label: earning, after: amount(mostAssets, context.asset), tone: "good" }),
      ],
      warnings: [kind === "Mining" ? mining : curtailing, ...(offeredWh < askedWh ? [lowered] : []), taking],
      preview: { eventId, lotId, kind, fromAt, untilAt, offeredWh, mwhPriceAssets, mostAssets },
      outcome: (receipts) => ({
        commitmentId: eventsIn(context, receipts).find((one) => one.name === "LotCommitted")?.args.commitmentId,
      }),
    };
  },
});

export const UNCOMMIT = defineAction({
  group: "power",
  name: "uncommit",
  title: { en: "Withdraw a commitment", ja: "応募を取り消す" },
  about: "withdraw a commitment of your lot before its event begins",
  fields: { commitment: COMMITMENT },
  async plan(context, { commitment }): Promise<Plan> {
    const power = powerOf(context);
    const { commitmentId, eventId, lotId, fromAt, untilAt, offeredWh } = commitment;
    demand(!(await isOlder("power", power)), "Power_NoUncommit", {
      en: "Version 0.2.0 made this deployment, and its commitments cannot be withdrawn. Delivering less costs no penalty. Deliver what you can.",
      ja: "バージョン0.2.0で構築された環境のため、応募は取り消せません。供出量が応募量に届かなくても違約金はありません。可能な範囲で削減してください。",
    });
    const warning = {
      en: `Hours that a lessee allowed are not given back. Renew the agents' file of committed hours: rackbond power windows --lots ${lotId}`,
      ja: `リース先が許可した時間数は戻りません。エージェント用の時間帯ファイルを更新してください: rackbond power windows --lots ${lotId}`,
    };
    return {
      steps: [await stepOf(UNCOMMIT.title, power.uncommit.populateTransaction(commitmentId))],
      effects: [
        { label: LOT, after: lotId },
        { label: HOURS, after: period(commitment) },
        { label: { en: "Offered", ja: "応募量" }, before: energy(BigInt(offeredWh)), after: energy(0n) },
      ],
      warnings: [warning],
      preview: { commitmentId, eventId, lotId, fromAt, untilAt, offeredWh },
    };
  },
});

/** Records the meters that are missing, and settles. */
export const SETTLE = defineAction({
  group: "power",
  name: "settle",
  title: { en: "Settle a commitment", ja: "応募を精算する" },
  about: "measure a commitment and pay it; anyone can, and the keeper does",
  fields: { commitment: COMMITMENT },
  isRepeatable: true,
  async plan(context, { commitment: { commitmentId, eventId, lotId, offeredWh } }): Promise<Plan> {
    const power = powerOf(context);
    const { telemetry } = context.contracts;
    const tried = await answerOrRefusal(power.settle.staticCall(commitmentId));
    if (tried instanceof Refusal && !tried.code.startsWith("Telemetry_")) throw tried;
    const paidAssets = tried instanceof Refusal ? null : tried;
    // The newest comes first: if it is not Final yet, nothing is sent.
    const epochs = [...new Set(await power.meterEpochs(commitmentId))].sort((a, b) => Number(b - a));
    demand(paidAssets !== null || epochs[0]! <= (await telemetry.lastEpoch()), "Power_NotReported", {
      en: "The oracles have not reported all hours that are measured. Try again later.",
      ja: "計測対象の時間がまだすべて報告されていません。後でやり直してください。",
    });
    const records = [];
    for (const epoch of paidAssets === null ? epochs : []) {
      if (!((await answerOrRefusal(telemetry.meterAt(lotId, epoch))) instanceof Refusal)) continue;
      const filing = await filingAt(telemetry, epoch);
      const place = filing.meters.findIndex((meter) => meter.lotId === BigInt(lotId));
      const label = { en: `Record the meter of epoch ${epoch}`, ja: `エポック${epoch}のメーターを記録` };
      if (place !== -1)
        records.push(await stepOf(label, telemetry.record.populateTransaction(epoch, filingCall(filing), [place])));
    }
    return {
      steps: [...records, await stepOf(SETTLE.title, power.settle.populateTransaction(commitmentId))],
      effects: [
        { label: LOT, after: lotId },
        leading({
          label: { en: "Income", ja: "収益" },
          after: paidAssets === null ? null : amount(paidAssets, context.asset),
        }),
      ],
      preview: { commitmentId, eventId, lotId, offeredWh, recordedMeterCount: records.length, paidAssets },
      outcome: async () => ({
        commitment: itemOf((await readProgrammes(context)).commitments, COMMITMENT.label, BigInt(commitmentId)),
      }),
    };
  },
});

export const DELIVERING_ACTIONS = [JOIN, LEAVE, ALLOW, COMMIT, UNCOMMIT, SETTLE];
