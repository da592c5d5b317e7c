import { PROGRAMME_KINDS, type Programme, type ProgrammeKind } from "../../schemas/power.ts";
import { escrowAssets } from "../../protocol/power/amounts.ts";
import { demand } from "../../protocol/refusal.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { formatAssets, DAY_SEC, HOUR_SEC } from "../../protocol/units.ts";
import { demandTyped } from "../../wording/typed.ts";
import { typedNumber } from "../../wording/typedAmount.ts";
import { bpsIn } from "../../wording/typedRate.ts";
import { defineAction, stepOf, type ActionContext, type Field, type Plan } from "../action.ts";
import { amountField, choiceField, optional, textField, wholeField } from "../fields.ts";
import { amount, figureText, percent, type Text } from "../figures.ts";
import { countField, hourField, period, receiverField } from "../quantities.ts";
import { leading } from "../ranks.ts";
import { approvalSteps, demandHeld, holdingOf, walletEffect } from "../stablecoin/wallet.ts";
import { EVENT, eventsIn, powerOf, PROGRAMME, readProgrammes, type Programmes } from "./book.ts";
import { energy, energyField, KIND, KIND_NAMES, SITE } from "./terms.ts";

// What the payer of a programme does.

const KINDS = {
  "demand-response": "DemandResponse",
  "energy-sale": "EnergySale",
  mining: "Mining",
} as const satisfies Record<string, ProgrammeKind>;

const NAME = { en: "Name", ja: "名称" };

/** A decimal number in a range, times `scale`. */
function scaledField(kind: string, label: Text, about: string, least: number, most: number, scale: bigint) {
  const read = (text: string) => {
    const rate = kind === "percent" ? bpsIn(text) : undefined;
    const number = rate?.kind === "amount" ? formatAssets(rate.units, 2) : text;
    return BigInt(Math.round(demandTyped((one) => typedNumber(one, least, most), number) * Number(scale)));
  };
  return { kind, label, about, read } satisfies Field<bigint>;
}

const TERMS = {
  site: wholeField(SITE, "id of the site", "id"),
  kind: choiceField(KIND, "what is paid for", Object.keys(KINDS) as (keyof typeof KINDS)[]),
  cap: amountField(
    { en: "Highest price for a MWh", ja: "上限単価（MWhあたり）" },
    "highest price of an event, for a MWh",
  ),
  name: { ...textField(NAME, "name of the programme, such as that of its OpenADR program"), byDefault: "" },
  evidenceClass: {
    ...countField(
      { en: "Lowest evidence class", ja: "必要な検証レベル" },
      "lowest evidence class of a lot; 3 has an independent meter",
      1,
      4,
      "class",
    ),
    byDefault: "3",
  },
  tolerance: {
    ...scaledField(
      "percent",
      { en: "Tolerance", ja: "許容差" },
      "baselines that differ by more are flagged",
      0,
      100,
      100n,
    ),
    byDefault: "20",
  },
  utcOffset: {
    ...scaledField(
      "hours",
      { en: "Hours ahead of UTC", ja: "UTCとの時差" },
      "the site's clock against UTC, which says what a weekend is",
      -14,
      14,
      HOUR_SEC,
    ),
    byDefault: "0",
  },
};

export const OPEN = defineAction({
  group: "power",
  name: "open",
  title: { en: "Offer a programme", ja: "プログラムを提示する" },
  about: "offer a programme to a site",
  fields: TERMS,
  async plan(context, input): Promise<Plan> {
    const { site: siteId, name, cap, evidenceClass, tolerance: toleranceBps, utcOffset: utcOffsetSec } = input;
    const power = powerOf(context);
    const maxAssetsPerMWh = await power.maxAssetsPerMWh();
    demand(cap <= maxAssetsPerMWh, "Power_BadTerms", { maxAssetsPerMWh });
    const kind = KINDS[input.kind];
    const offer = {
      siteId,
      kind,
      name,
      mwhCapAssets: cap,
      minEvidenceClass: evidenceClass,
      toleranceBps,
      utcOffsetSec,
    };
    const terms = { ...offer, kind: PROGRAMME_KINDS.indexOf(kind), capAssetsPerMWh: cap };
    return {
      steps: [await stepOf(OPEN.title, power.open.populateTransaction(terms, name))],
      effects: [
        { label: SITE, after: String(siteId) },
        { label: KIND, after: KIND_NAMES[kind] },
        { label: NAME, after: name || null },
        { label: TERMS.cap.label, after: amount(cap, context.asset) },
        { label: TERMS.evidenceClass.label, after: String(evidenceClass) },
        { label: TERMS.tolerance.label, after: percent(toleranceBps) },
        { label: TERMS.utcOffset.label, after: String(Number(utcOffsetSec) / Number(HOUR_SEC)) },
      ],
      preview: offer,
      outcome: (receipts) => ({
        programmeId: eventsIn(context, receipts).find((one) => one.name === "ProgrammeOpened")?.args.programmeId,
      }),
    };
  },
});

/** An event that is to be announced. */
export interface Announcement {
  readonly name: string;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  readonly wantedWh: bigint;
  readonly mwhPriceAssets: bigint;
}

/** The contract's limits for an event. They are checked here too, because one approval is sent before all events. */
const MAX_AHEAD_SEC = 31n * DAY_SEC;
const MAX_NAME_BYTES = 128;
const MAX_WH = 2n ** 64n - 1n;

/** Refuses an account that cannot announce events of a programme. */
export function demandPayer({ account }: ActionContext, { programmeId, payer, isJoined }: Programme): void {
  demand(payer === account, "Power_NotAllowed", { allowed: payer });
  demand(isJoined, "Power_NotJoined", { programmeId });
}

/** Refuses an event that the contract would refuse. */
export function checkAnnouncement({ nowAt }: Programmes, programme: Programme, one: Announcement): void {
  const [{ fromAt, untilAt }, latestAt] = [one, nowAt + MAX_AHEAD_SEC];
  const isInTime = nowAt < fromAt && fromAt <= latestAt && fromAt < untilAt && untilAt <= fromAt + DAY_SEC;
  demand(isInTime, "Power_BadHours", { latestAt });
  const capAssetsPerMWh = BigInt(programme.mwhCapAssets);
  demand(one.mwhPriceAssets > 0n && one.mwhPriceAssets <= capAssetsPerMWh, "Power_BadPrice", { capAssetsPerMWh });
  demand(one.wantedWh > 0n && one.wantedWh <= MAX_WH, "Power_BadEnergy", { maxWh: MAX_WH });
  const byteCount = new TextEncoder().encode(one.name).length;
  demand(byteCount <= MAX_NAME_BYTES, "Power_NameTooLong", { byteCount, maxCount: MAX_NAME_BYTES });
}

/** The event of a programme that has this name. The contract takes a name twice, so this is what prevents it. */
export function announcedAs({ events }: Programmes, { programmeId }: Programme, name: string) {
  return name === "" ? undefined : events.find((one) => one.programmeId === programmeId && one.name === name);
}

/** Announces events that were checked, with one approval for all of them. */
export async function announcePlan(context: ActionContext, { programmeId }: Programme, all: readonly Announcement[]) {
  demandNewBusiness(context.deployment);
  const events = all.map((one) => ({ ...one, escrowAssets: escrowAssets(one.wantedWh, one.mwhPriceAssets) }));
  const paidAssets = events.reduce((sum, event) => sum + event.escrowAssets, 0n);
  const held = await holdingOf(context);
  demandHeld(held, paidAssets, "Wallet_NotEnough");
  const spender = { en: "the power programmes", ja: "電力プログラム" };
  const steps = await approvalSteps(context, held, paidAssets, context.deployment.addresses.power!, spender);
  const effects = [];
  for (const { name, mwhPriceAssets, ...event } of all) {
    const terms = { ...event, programmeId, assetsPerMWh: mwhPriceAssets };
    steps.push(await stepOf(ANNOUNCE.title, powerOf(context).announce.populateTransaction(terms, name)));
    const [wanted, price] = [energy(event.wantedWh), amount(mwhPriceAssets, context.asset)].map(figureText);
    effects.push({ label: period(event), after: `${wanted} × ${price}/MWh ${name}`.trim() });
  }
  return {
    steps,
    effects: [...effects, walletEffect(held, -paidAssets)],
    preview: { programmeId, paidAssets, events },
    outcome: (receipts) => ({
      eventIds: eventsIn(context, receipts).flatMap((one) => (one.name === "EventAnnounced" ? one.args.eventId : [])),
    }),
  } satisfies Plan;
}

export const ANNOUNCE = defineAction({
  group: "power",
  name: "announce",
  title: { en: "Announce an event", ja: "イベントを告知する" },
  about: "announce and pay for an event, or for those of an OpenADR server",
  fields: {
    programme: PROGRAMME,
    price: amountField(
      { en: "Price for a MWh", ja: "単価（MWhあたり）" },
      "price of a MWh; with --vtn, for events that have none",
    ),
    from: hourField({ en: "Start", ja: "開始" }, "first hour, such as 2026-08-17T21:00Z"),
    hours: countField({ en: "Hours", ja: "時間数" }, "number of hours", 1, 24),
    kwh: energyField({ en: "Wanted, in kWh", ja: "募集量（kWh）" }, "energy that is wanted over all hours"),
    name: { ...textField(NAME, "name of the event; a name is announced only once"), byDefault: "" },
  },
  async plan(context, { programme, price, from: fromAt, hours, kwh, name }): Promise<Plan> {
    const event = { name, fromAt, untilAt: fromAt + hours * HOUR_SEC, wantedWh: kwh, mwhPriceAssets: price };
    demandPayer(context, programme);
    const book = await readProgrammes(context);
    const known = announcedAs(book, programme, name);
    demand(known === undefined, "Power_Announced", {
      en: `Event ${known?.eventId} has this name already. Give a new event another name.`,
      ja: `イベント${known?.eventId}が同じ名称です。別の名称にしてください。`,
    });
    checkAnnouncement(book, programme, event);
    return await announcePlan(context, programme, [event]);
  },
});

const RECEIVER = receiverField("address that gets the money instead of the key's own");

export const RECLAIM = defineAction({
  group: "power",
  name: "reclaim",
  title: { en: "Take back an event's escrow", ja: "イベントの預託金を回収する" },
  about: "take back the escrow that no lot can earn; this closes the event",
  fields: { event: EVENT, to: optional(RECEIVER) },
  isRepeatable: true,
  async plan(context, { event: { eventId, reclaimableAssets, state }, to = context.account }): Promise<Plan> {
    const closing = { en: "This closes the event for further lots.", ja: "このイベントの募集は終了します。" };
    return {
      steps: [await stepOf(RECLAIM.title, powerOf(context).reclaim.populateTransaction(eventId, to))],
      effects: [
        leading({ label: { en: "Taken back", ja: "回収額" }, after: amount(BigInt(reclaimableAssets), context.asset) }),
        { label: RECEIVER.label, after: to },
      ],
      warnings: state === "Open" ? [closing] : [],
      preview: { eventId, to, reclaimedAssets: reclaimableAssets, closesEvent: state === "Open" },
    };
  },
});

export const PAYING_ACTIONS = [OPEN, ANNOUNCE, RECLAIM];
