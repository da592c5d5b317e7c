import { parseUnits } from "ethers";
import { Value } from "typebox/value";

import { Failure } from "../../base/failure.ts";
import type { PowerEvent } from "../../protocol/api/power.ts";
import { escrowAssets } from "../../protocol/power/amounts.ts";
import {
  EventSchema,
  ObjectIdSchema,
  UnusableEvent,
  reportOf,
  type OpenAdrProgram,
} from "../../protocol/power/openAdr.ts";
import { requestOf, type Agreed } from "../../protocol/power/request.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Plan } from "../invest/plans.ts";
import { eventIn, type PowerContext } from "./context.ts";
import {
  announcePlan,
  announcedAs,
  checkAnnouncement,
  epochsOf,
  ownProgramme,
  type Announcement,
  type Party,
} from "./plans.ts";
import type { Ven } from "./ven.ts";
import { wordsOf } from "./words.ts";

// Brings an OpenADR server's events to the chain, and the settled results back to the server.

export interface Fetching {
  readonly programmeId: bigint;
  /** The program's id or name at the server; by default the programme's name on the chain. */
  readonly program: string | undefined;
  readonly agreed: Agreed;
  /** The server decides what is announced, so the payer says how much of its money one run may take. */
  readonly budgetAssets: bigint;
}

/** Announces each of the server's events that the chain does not have, the earliest first. Says why others are not. */
export async function fetchedPlan(party: Party, ven: Ven, fetching: Fetching): Promise<Plan> {
  const programme = ownProgramme(party, fetching.programmeId);
  const program = await ven.program(fetching.program ?? programme.name);
  const skipped: { name: string; why: string }[] = [];
  const usable: Announcement[] = [];
  for (const event of await ven.events(program.id)) {
    const known = announcedAs(party, programme, event.id);
    try {
      const one = announcementOf(party, event, program, fetching.agreed);
      if (known !== undefined && !isSame(known, one)) throw new UnusableEvent("it has other terms");
      if (known !== undefined) skipped.push({ name: event.id, why: `it is event ${known.eventId} already` });
      else {
        checkAnnouncement(party, programme, one);
        usable.push(one);
      }
    } catch (error) {
      if (!(error instanceof UnusableEvent || error instanceof Refusal)) throw error;
      const why = error instanceof Refusal ? wordsOf(error, party.asset) : error.message;
      const changed = known && `it was announced as event ${known.eventId}, which stays as it is, but now ${why}`;
      skipped.push({ name: event.id, why: changed ?? why });
    }
  }
  let leftAssets = fetching.budgetAssets;
  const chosen: Announcement[] = [];
  for (const one of usable.sort((a, b) => Number(a.startEpoch - b.startEpoch))) {
    const assets = escrowAssets(one.wantedWh, one.mwhPriceAssets);
    if (assets > leftAssets) skipped.push({ name: one.name, why: "it costs more than is left of --budget" });
    else {
      leftAssets -= assets;
      chosen.push(one);
    }
  }
  const { calls, preview } = await announcePlan(party, programme, chosen);
  return { calls, preview: { ...preview, skipped } };
}

function announcementOf({ asset }: PowerContext, event: object, program: OpenAdrProgram, agreed: Agreed): Announcement {
  if (!Value.Check(EventSchema, event)) {
    const [first] = Value.Errors(EventSchema, event);
    throw new UnusableEvent(`it is not an event of OpenADR 3.1: ${first?.instancePath} ${first?.message}`);
  }
  if (event.programID !== program.id) throw new UnusableEvent(`it belongs to the program ${event.programID}`);
  const { priceUsdPerMWh, ...request } = requestOf(event, program, agreed);
  const mwhPriceAssets = parseUnits(priceUsdPerMWh.toFixed(Math.min(asset.decimalCount, 6)), asset.decimalCount);
  return { ...request, name: event.id, mwhPriceAssets };
}

function isSame(known: PowerEvent, { startEpoch, hourCount, wantedWh, mwhPriceAssets }: Announcement): boolean {
  const hours = epochsOf(known);
  const isSameTime = hours.startEpoch === startEpoch && hours.endEpoch === startEpoch + hourCount;
  return isSameTime && BigInt(known.wantedWh) === wantedWh && BigInt(known.mwhPriceAssets) === mwhPriceAssets;
}

/** The report on an event whose commitments are settled. The baseline is the lower one, by which the lot was paid. */
export function settledReport(context: PowerContext, eventId: bigint, clientName: string) {
  const event = eventIn(context, eventId);
  const refuse = (why: string) => new Failure("Power_NoReport", `event ${eventId} cannot be reported: ${why}`);
  if (event.kind === "Mining") throw refuse("mining has no baseline");
  if (!Value.Check(ObjectIdSchema, event.name)) throw refuse("its name is not the id of an OpenADR event");
  const all = context.book.commitments.filter((one) => one.eventId === event.eventId);
  const waiting = all.find(({ state }) => state === "Committed");
  if (waiting !== undefined) throw refuse(`commitment ${waiting.commitmentId} is not settled; settle it first`);
  const lots = all
    .filter(({ state }) => state === "Settled")
    .map(({ lotId, sameDayWh, likeDaysWh, usedWh }) => {
      const [oneWh, otherWh] = [BigInt(sameDayWh!), BigInt(likeDaysWh!)];
      return { lotId: BigInt(lotId), baselineWh: oneWh < otherWh ? oneWh : otherWh, usedWh: BigInt(usedWh!) };
    });
  if (lots.length === 0) throw refuse("no lot was settled for it");
  const { startEpoch, endEpoch } = epochsOf(event);
  const reportName = `rackbond-${context.deployment.chainId}-event-${eventId}`;
  const hours = { startAt: Number(event.fromAt), hourCount: Number(endEpoch - startEpoch) };
  return { lots, report: reportOf({ ...hours, eventID: event.name, reportName, clientName, lots }) };
}
