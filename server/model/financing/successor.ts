import { min, minus, sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { jsonFields } from "../../protocol/eventJson.ts";
import { ownershipOf } from "../../protocol/financing/ownershipOf.ts";
import { lotValueOf } from "../../protocol/lotValue.ts";
import { BPS } from "../../protocol/units.ts";
import * as model from "../facility.ts";
import { distribute } from "../payment.ts";
import type { SettingsJson } from "../settings.ts";
import { fundedFacility, lettingOf } from "./price.ts";
import { leaseRents } from "./rents.ts";

// What a refinancing leaves in the old facility, and how the successor then stands. Only views are read, because a move
// must work on a node that cannot search the whole history.

/** A refinancing that is planned. */
export interface Move {
  readonly from: string;
  readonly to: string;
  readonly movedIds: readonly bigint[];
  /** The lots on which the successor has drawn already. */
  readonly ownIds: readonly bigint[];
  /** Undefined if it draws all that it raises for lots. */
  readonly drawAssets: bigint | undefined;
}

/**
 * The cash of a facility, and what its close would pay the equity of it once the senior classes are redeemed.
 * `leftAssets` is what their price leaves, of which the equity gets `surplusAssets`. Fees come first, and the recourses
 * of sold lots rank behind the equity's principal.
 */
export async function readClosingCash({ facility: at, leases }: Contracts, address: string, leftAssets = 0n) {
  const facility = at(address);
  const asset = await facility.asset();
  const [reserveAssets, trappedAssets, collectedAssets, principalAssets, waitingAssets, waiting, fees, { ownership }] =
    await Promise.all([
      facility.reserveAssets(),
      facility.trappedAssets(),
      facility.collectionsAssets(),
      facility.principalAssets(),
      leases.collectableAssets(address, asset),
      leases.collectableOf(address, asset),
      facility.fees(),
      ownershipOf(facility),
    ]);
  // Only a loan or a purchase pays the fees' part of its last rent.
  const rentAssets = ownership === null ? 0n : collectedAssets - principalAssets + waiting.rentAssets;
  const feeAssets = sum([...fees].map(({ dueAssets, terms }) => dueAssets + (rentAssets * terms.collectionsBps) / BPS));
  const otherAssets = collectedAssets + waitingAssets;
  const cashAssets = reserveAssets + trappedAssets + otherAssets;
  const [netCashAssets, netLeftAssets] = [
    minus(cashAssets, feeAssets),
    minus(leftAssets, minus(feeAssets, cashAssets)),
  ];
  const openAssets = await answerOr(facility.recourseAssets(), 0n);
  const { outstandingAssets } = await facility.classAt((await facility.classCount()) - 1n);
  const recourseAssets = min(openAssets, minus(netCashAssets + netLeftAssets, outstandingAssets));
  const cashRecourseAssets = min(recourseAssets, netCashAssets);
  return {
    reserveAssets,
    trappedAssets,
    otherAssets,
    feeAssets,
    recourseAssets,
    cashRecourseAssets,
    equityAssets: netCashAssets - cashRecourseAssets,
    surplusAssets: netLeftAssets - (recourseAssets - cashRecourseAssets),
  };
}

/** The successor just after the move, and the cover of its first test if all fixed rent is paid on time. */
export async function projectSuccessor(contracts: Contracts, move: Move, nowAt: bigint) {
  const onChain = contracts.facility(move.to);
  const [asset, state, drawnAssets] = await Promise.all([onChain.asset(), onChain.state(), onChain.totalDrawnAssets()]);
  const advance = { facility: move.to, state: FACILITY_STATES[Number(state)]! };
  const facility = await fundedFacility(contracts, { ...(await readSettings(onChain)), advance, nowAt });
  const budgetAssets = minus(facility.escrowAssets, facility.terms.initialReserveAssets);
  const drawAssets = move.drawAssets === undefined ? budgetAssets : drawnAssets + move.drawAssets;
  model.draw(facility, "all", 0n, min(drawAssets, facility.escrowAssets)); // no date reads a lot's id or cost
  model.startPerforming(facility, nowAt);
  const owedAssets = model.seniorOwedAssets(facility, nowAt);
  const valueAssets = facility.reserveAssets + (await estimateLotsValue(contracts, move, asset));

  const lettings = await Promise.all([...move.movedIds, ...move.ownIds].map((id) => lettingOf(contracts, id, asset)));
  for (const { assets, belongsAt } of lettings.flatMap((one) => (one === undefined ? [] : leaseRents(one, nowAt))))
    model.collect(facility, assets, belongsAt);
  const { dscrPeriodCount } = facility.terms.covenants;
  while (facility.nextIndex < dscrPeriodCount) distribute(facility, model.paymentAt(facility, facility.nextIndex));
  const dscrBps = model.dscrBps(facility);
  const cover = dscrBps === undefined ? undefined : { dscrBps, dueAt: model.paymentAt(facility, dscrPeriodCount - 1) };
  const isRentFixed = lettings.every((one) => one?.isFixed === true);
  return { owedAssets, valueAssets, cover, isRentFixed, lackingAssets: minus(drawAssets, budgetAssets) };
}

/**
 * An appraisal counts a lease only for the facility that it pays. So the moving lots are appraised for the old one, and
 * their rent is scaled down if the successor's fees leave less of it.
 */
async function estimateLotsValue(contracts: Contracts, { from, to, movedIds, ownIds }: Move, asset: string) {
  const lotValue = await lotValueOf(contracts.valuation);
  const readNetBps = async (address: string) =>
    minus(BPS, sum([...(await contracts.facility(address).fees())].map(({ terms }) => terms.collectionsBps)));
  const [moved, own, oldBps, newBps] = await Promise.all([
    lotValue.appraise(from, asset, [...movedIds]),
    ownIds.length === 0 ? undefined : lotValue.appraise(to, asset, [...ownIds]),
    readNetBps(from),
    readNetBps(to),
  ]);
  const lostAssets = newBps < oldBps ? (moved.contractedAssets * (oldBps - newBps)) / oldBps : 0n;
  return minus(moved.exitAssets, lostAssets) + (own === undefined ? 0n : own.exitAssets + own.owedAssets);
}

/**
 * The settings that decide the first payment dates. No view has the initial reserve, so it is taken to be the target, as
 * in a deal file by default. A margin is the highest of its table, which applies until a lower one is shown.
 */
async function readSettings(facility: ReturnType<Contracts["facility"]>) {
  const read = async <Value>(name: "classAt" | "fees" | "covenants" | "steps", ...args: number[]) => {
    const method = facility.getFunction(name) as (...given: number[]) => Promise<unknown>;
    const { outputs } = facility.interface.getFunction(name);
    return Object.values(jsonFields(outputs, [await method(...args)]))[0] as Value;
  };
  const list = <Value>(count: bigint | string, at: (index: number) => Promise<Value>) =>
    Promise.all(Array.from({ length: Number(count) }, (_, index) => at(index)));
  const covenants = await read<SettingsJson["covenants"]>("covenants");
  const datesAt = await list(BigInt(covenants.dscrPeriodCount) + 1n, (index) => facility.paymentAt(index));
  const reserveAssets = String(await answerOr(facility.reserveTargetAssets(), 0n));
  const settings: SettingsJson = {
    sponsor: await facility.sponsor(),
    firstPaymentAt: String(datesAt[0]),
    anticipatedRepaymentAt: "0",
    callableAt: "0",
    reserveTargetAssets: reserveAssets,
    initialReserveAssets: reserveAssets,
    classes: await list(await facility.classCount(), (index) => read("classAt", index)),
    fees: (await read<{ terms: SettingsJson["fees"][number] }[]>("fees")).map(({ terms }) => terms),
    covenants,
    ratchet: [{ maxPueE4: "0", marginBps: String(await facility.marginBps(1)) }],
    auction: { startBps: "0", floorBps: "0", durationSec: "0" },
    performingSteps: await read("steps", 0),
    amortisationSteps: await read("steps", 1),
    enforcementSteps: await read("steps", 2),
  };
  return { settings, datesAt };
}
