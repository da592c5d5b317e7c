import { parseUnits } from "ethers";
import { Value } from "typebox/value";

import type { ActionContext, Plan } from "../../actions/action.ts";
import { EVENT, itemOf, readProgrammes, type Programmes } from "../../actions/power/book.ts";
import {
  announcedAs,
  announcePlan,
  checkAnnouncement,
  demandPayer,
  type Announcement,
} from "../../actions/power/paying.ts";
import { codeOf, Failure } from "../../base/failure.ts";
import type { PowerEvent, Programme } from "../../schemas/power.ts";
import { escrowAssets } from "../../protocol/power/amounts.ts";
import {
  EventSchema,
  ObjectIdSchema,
  UnusableEvent,
  type OpenAdrEvent,
  type OpenAdrProgram,
} from "../../protocol/power/openAdr.ts";
import { reportOf } from "../../protocol/power/openAdrReport.ts";
import { overriding, requestOf, type Agreed } from "../../protocol/power/request.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { POWER_REFUSALS } from "../../wording/refusals/power.ts";
import { sentenceOf } from "../../wording/refusals/telling.ts";
import { epochStartAt } from "../../protocol/units.ts";
import type { Ven } from "./ven.ts";
import { epochsOf } from "./windows.ts";

// Brings an OpenADR server's events to the chain, and the settled results back to the server.

export interface Fetching {
  readonly programme: Programme;
  /** The program's id or name at the server; by default the programme's name on the chain. */
  readonly program: string | undefined;
  readonly agreed: Agreed;
  /** The server decides what is announced, so the payer says how much of its money one run may take. */
  readonly budgetAssets: bigint;
}

/** Announces each of the server's events that the chain does not have, the earliest first. Says why others are not. */
export async function fetchedPlan(context: ActionContext, ven: Ven, fetching: Fetching): Promise<Plan> {
  demandNewBusiness(context.deployment);
  const { programme } = fetching;
  demandPayer(context, programme);
  const book = await readProgrammes(context);
  const program = await ven.program(fetching.program ?? programme.name);
  const skipped: { name: string; why: string }[] = [];
  const usable: Announcement[] = [];
  const events = await ven.events(program.id);
  const rivals = events.filter((one) => Value.Check(EventSchema, one)).filter((one) => one.programID === program.id);
  for (const event of events) {
    const known = announcedAs(book, programme, event.id);
    try {
      const given = checked(event);
      const one = announcementOf(context, given, program, fetching.agreed);
      const winner = overriding(given, one, rivals);
      if (winner !== undefined) throw new UnusableEvent(`${winner.id} has priority in its hours`);
      if (known !== undefined && !isSame(known, one)) throw new UnusableEvent("it has other terms");
      if (known !== undefined) skipped.push({ name: event.id, why: `it is event ${known.eventId} already` });
      else {
        checkAnnouncement(book, programme, one);
        usable.push(one);
      }
    } catch (error) {
      if (!(error instanceof UnusableEvent || error instanceof Refusal)) throw error;
      const sentence = error instanceof Refusal ? sentenceOf(POWER_REFUSALS, error, context) : undefined;
      const why = sentence === undefined ? error.message : `${sentence} (${codeOf(error)})`;
      const changed = known && `it was announced as event ${known.eventId}, which stays as it is, but now ${why}`;
      skipped.push({ name: event.id, why: changed ?? why });
    }
  }
  let leftAssets = fetching.budgetAssets;
  const chosen: Announcement[] = [];
  for (const one of usable.sort((a, b) => Number(a.fromAt - b.fromAt))) {
    const assets = escrowAssets(one.wantedWh, one.mwhPriceAssets);
    if (assets > leftAssets) skipped.push({ name: one.name, why: "it costs more than is left of --budget" });
    else {
      leftAssets -= assets;
      chosen.push(one);
    }
  }
  const plan = await announcePlan(context, programme, chosen);
  const warnings = skipped.map(({ name, why }) => ({ en: `${name} is left out: ${why}`, ja: `${name}: ${why}` }));
  return { ...plan, warnings, preview: { ...plan.preview, skipped } };
}

function checked(event: object): OpenAdrEvent {
  if (Value.Check(EventSchema, event)) return event;
  const [first] = Value.Errors(EventSchema, event);
  throw new UnusableEvent(`it is not an event of OpenADR 3.1: ${first?.instancePath} ${first?.message}`);
}

function announcementOf(
  { asset }: ActionContext,
  event: OpenAdrEvent,
  program: OpenAdrProgram,
  agreed: Agreed,
): Announcement {
  if (event.programID !== program.id) throw new UnusableEvent(`it belongs to the program ${event.programID}`);
  const { priceUsdPerMWh, startEpoch, hourCount, wantedWh } = requestOf(event, program, agreed);
  const mwhPriceAssets = parseUnits(priceUsdPerMWh.toFixed(Math.min(asset.decimalCount, 6)), asset.decimalCount);
  const [fromAt, untilAt] = [epochStartAt(startEpoch), epochStartAt(startEpoch + hourCount)];
  return { name: event.id, fromAt, untilAt, wantedWh, mwhPriceAssets };
}

function isSame(known: PowerEvent, one: Announcement): boolean {
  const terms = ["fromAt", "untilAt", "wantedWh", "mwhPriceAssets"] as const;
  return terms.every((name) => BigInt(known[name]) === one[name]);
}

/** The report on an event whose commitments are settled. The baseline is the lower one, by which the lot was paid. */
export async function settledReport(book: Programmes, ven: Ven, chainId: number, eventId: bigint, clientName: string) {
  const event = itemOf(book.events, EVENT.label, eventId);
  const refuse = (why: string) => new Failure("Power_NoReport", `event ${eventId} cannot be reported: ${why}`);
  if (event.kind === "Mining") throw refuse("mining has no baseline; choose a curtailment event");
  if (!Value.Check(ObjectIdSchema, event.name))
    throw refuse("its name is not the id of an OpenADR event; choose one that was announced with --vtn");
  const all = book.commitments.filter((one) => one.eventId === event.eventId);
  const waiting = all.find(({ state }) => state === "Committed");
  if (waiting !== undefined) throw refuse(`commitment ${waiting.commitmentId} is not settled; settle it first`);
  const lots = all
    .filter(({ state }) => state === "Settled")
    .map(({ lotId, sameDayWh, likeDaysWh, usedWh }) => {
      const [oneWh, otherWh] = [BigInt(sameDayWh!), BigInt(likeDaysWh!)];
      return { lotId: BigInt(lotId), baselineWh: oneWh < otherWh ? oneWh : otherWh, usedWh: BigInt(usedWh!) };
    });
  if (lots.length === 0) throw refuse("no lot was settled for it; choose an event to which a lot was committed");
  const { startEpoch, endEpoch } = epochsOf(event);
  const reportName = `rackbond-${chainId}-event-${eventId}`;
  const hours = { startAt: Number(event.fromAt), hourCount: Number(endEpoch - startEpoch) };
  try {
    const asked = checked(await ven.event(event.name));
    return { lots, ...reportOf({ ...hours, event: asked, reportName, clientName, lots }) };
  } catch (error) {
    throw error instanceof UnusableEvent ? refuse(error.message) : error;
  }
}
