import { MaxUint256, ZeroAddress } from "ethers";
import { roleCalls } from "../../server/deploy/governance.ts";
import { drawLimit, type OfferedLot } from "../../server/model/collateral.ts";
import * as model from "../../server/model/facility.ts";
import type { FacilityTerms } from "../../server/model/types.ts";
import { min } from "../../server/protocol/bigints.ts";
import { PAYEES, SHARE_ASSETS } from "./deal.ts";
import {
  ADMIN,
  AGENT,
  ANYONE,
  FIRST_HOLDER,
  HOLDERS,
  LOTS,
  OPERATOR,
  SPONSOR,
  type Both,
  type FacilityPlayer,
} from "./facilityPlayer.ts";
import { openLease } from "./lettings.ts";
import { max } from "./player.ts";
import { debtTermsOf, moveRates, withRandomDebtTerms } from "./rates.ts";
import { settingsOf } from "./settings.ts";
import { watched, watchedLots, type Watched } from "./watched.ts";

// A facility's way to the start of performing.

const DAY = 86_400n;
/** The holder that borrows in a loan. It subscribes last, and so takes what is left. */
const BORROWER = OPERATOR - FIRST_HOLDER;

/** Creates a facility that lists the leases of its listed lots, and watches it; costs no time in the history. */
export async function create(player: FacilityPlayer, deal: FacilityTerms, raiseUntilAt: bigint): Promise<Both> {
  const { world } = player;
  const terms = player.rateSources === undefined ? deal : withRandomDebtTerms(player.random, deal);
  const { actors } = player.stage;
  const payeeOf = (payee: string) => actors[player.payeeActor(PAYEES.findIndex((name) => name === payee))]!;
  const settings = settingsOf(terms, { ...world.settings, sponsor: actors[SPONSOR]! }, raiseUntilAt, payeeOf);
  await world.networkHelpers.time.setNextBlockTimestamp(player.nowAt);
  const { datesAt = [], listedLotIds = [], ownership } = terms;
  const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
  const listings = listedLotIds.map((lotId) => ({ lotId, leaseId: player.leases.get(lotId)?.leaseId ?? 0 }));
  const given = { letting, listings, datesAt: [...datesAt], bonds: ZeroAddress };
  const borrower = ownership === "loan" ? actors[OPERATOR]! : ZeroAddress;
  await world.facilities.createWithOwnership(settings, given, debtTermsOf(terms), ownership === "purchase", borrower);
  const [created] = await world.facilities.queryFilter(world.facilities.filters.FacilityCreated(), "latest");
  const { facility: address, classTokens } = created!.args;
  const facility = { ...model.openFacility(terms), rates: player.rates };
  const { random } = player;
  const doomIndex = random.chance(0.35) ? random.whole(0, 24) : Infinity;
  const tokens = [...classTokens];
  const listedBookBps = new Map<string, bigint>();
  for (const lotId of listedLotIds) {
    const { costAssets } = await world.pledges.lot(lotId);
    const bookAssets = player.bookValues.get(lotId) ?? costAssets;
    if (bookAssets < costAssets) listedBookBps.set(lotId, (bookAssets * 10_000n) / costAssets);
  }
  const both: Both = {
    facility,
    listedBookBps,
    address,
    tokens,
    newDates: [],
    waiting: [],
    lostLotIds: [],
    listedLeaseIds: new Set(listings.map(({ leaseId }) => leaseId)),
    stock: [],
    mood: random.whole(0, 3),
    doomIndex,
  };
  await player.stage.watch(watched(viewOf(player, both)));
  player.nowAt += 2n;
  player.queue(ADMIN, world.manager, "multicall", [roleCalls("facility", address)]);
  player.queue(AGENT, world.asset, "approve", [address, MaxUint256]);
  return both;
}

/** Subscribes to every class, in full or in part. */
export function subscribe(player: FacilityPlayer, both: Both, isWhole: boolean): void {
  const { random, world } = player;
  for (const index of HOLDERS.keys())
    player.queue(FIRST_HOLDER + index, world.asset, "approve", [both.address, 2n ** 256n - 1n]);
  for (const [classIndex, { kind, targetAssets }] of both.facility.terms.classes.entries()) {
    // The first class raises more than the reserve that draws must leave.
    const isNeeded = classIndex === 0 && both.facility.terms.initialReserveAssets > SHARE_ASSETS;
    let left = isWhole || isNeeded || random.chance(0.5) ? targetAssets : max(random.part(targetAssets), SHARE_ASSETS);
    for (const [holderIndex, holder] of HOLDERS.entries()) {
      const assets = holderIndex === HOLDERS.length - 1 ? left : random.part(left);
      if (assets === 0n) continue;
      const isRefused = kind === "Residual" && both.facility.terms.ownership === "loan" && holderIndex !== BORROWER;
      player.act(FIRST_HOLDER + holderIndex, both, "subscribe", [classIndex, assets], isRefused);
      if (isRefused) continue;
      left -= assets;
      model.subscribe(both.facility, classIndex, holder, assets);
    }
  }
}

/** Creates a facility and takes it through subscription and draws until it performs. */
export async function raise(player: FacilityPlayer, terms: FacilityTerms): Promise<Both> {
  const { random } = player;
  const fundedAt = terms.firstPaymentAt - random.big(1, 100) * DAY - random.big(0, 3_600);
  moveRates(player);
  for (const lotId of terms.listedLotIds ?? [])
    if (terms.ownership === "purchase" || random.chance(0.5))
      openLease(player, lotId, player.stage.actors[OPERATOR]!, terms.classes[0]!.targetAssets);
  await player.step();
  const both = await create(player, terms, fundedAt - random.big(1, 5 * 86_400));
  subscribe(player, both, false);
  await player.step();

  player.nowAt = fundedAt;
  moveRates(player);
  player.act(ANYONE, both, "startFunding");
  model.startFunding(both.facility, player.nowAt);
  await player.step();

  player.nowAt += random.chance(0.7) ? random.big(1, 86_400) : random.big(0, 60) * DAY + 1n;
  moveRates(player);
  draw(player, both);
  completePool(player, both);
  await perform(player, both);
  return both;
}

export async function perform(player: FacilityPlayer, both: Both): Promise<void> {
  player.act(SPONSOR, both, "startPerforming");
  model.startPerforming(both.facility, player.nowAt);
  await player.step();
  const around = () => player.around(both);
  await player.stage.watch(watchedLots(viewOf(player, both), player.world.settings.asset, around));
  player.nowAt += 1n;
}

/** Draws one unit on each listed lot that is missing. Until then the facility must refuse to perform. */
function completePool(player: FacilityPlayer, both: Both): void {
  const { facility, address } = both;
  for (const lotId of facility.terms.listedLotIds ?? []) {
    if (facility.lots.has(lotId)) continue;
    player.act(SPONSOR, both, "startPerforming", [], model.missingLotCount(facility) > 0);
    player.count("listed lot missing");
    // Equal lots have equal book values, which the mock does not ensure. So no two costs are equal.
    const costAssets = facility.escrowAssets + 10n * BigInt(lotId);
    player.queue(SPONSOR, player.world.pledges, "setLot", [lotId, costAssets, 4, address]);
    player.act(SPONSOR, both, "draw", [lotId, 1n]);
    model.draw(facility, lotId, costAssets, 1n);
  }
}

function viewOf(player: FacilityPlayer, both: Both): Watched {
  const { facility, senior } = player.world;
  const calls = { calls: facility.interface, tokenCalls: senior.interface };
  return { ...both, ...calls, ...player.accounts(), nowAt: () => player.nowAt };
}

/** A loan refuses a listed lot that its borrower does not operate. */
function drawForOther(player: FacilityPlayer, both: Both, lot: OfferedLot): void {
  const { stage, world } = player;
  if (drawLimit(both.facility, { ...lot, hasOtherOperator: true }, player.around(both)) > 0n) return;
  player.queue(ANYONE, world.pledges, "setOperator", [stage.actors[ANYONE]]);
  player.act(SPONSOR, both, "draw", [lot.lotId, 1n], true);
  player.queue(ANYONE, world.pledges, "setOperator", [stage.actors[OPERATOR]]);
  player.count("lot of another operator refused");
}

/** Draws most of the escrow on one to three lots, as far as the rules allow. One unit more must be refused. */
function draw(player: FacilityPlayer, both: Both): void {
  const { random, world } = player;
  const { facility } = both;
  const { escrowAssets } = facility;
  let left = escrowAssets - random.part(escrowAssets / 3n);
  const lotIds = LOTS.slice(0, random.whole(1, LOTS.length));
  for (const [index, lotId] of lotIds.entries()) {
    const wanted = index === lotIds.length - 1 ? left : left / 2n;
    const costAssets = wanted + random.part(wanted);
    player.queue(SPONSOR, world.pledges, "setLot", [lotId, costAssets, 4, both.address]);
    // The book value is at the edge of nine tenths of the cost, or well below.
    const edge = (costAssets * 9n) / 10n + random.big(-1, 1);
    if (random.chance(0.5)) player.setBookValue(lotId, random.chance(0.6) ? edge : edge / 2n);
    const bookAssets = player.bookValues.get(lotId) ?? costAssets;
    const limit = drawLimit(facility, { lotId, costAssets, bookAssets }, player.around(both));
    player.act(SPONSOR, both, "draw", [lotId, limit + 1n], true);
    if (limit > 0n && random.chance(0.3)) drawForOther(player, both, { lotId, costAssets, bookAssets });
    if (limit === 0n) player.count("lot that cannot be drawn on");
    if (limit === bookAssets && limit < costAssets) player.count("draw limited by the book value");
    // A unit stays for each other listed lot.
    const room = facility.escrowAssets - facility.terms.initialReserveAssets - BigInt(model.missingLotCount(facility));
    const assets = min(random.chance(0.3) ? limit : min(wanted, limit), room);
    if (assets <= 0n) continue;
    left -= min(assets, left / 2n);
    player.act(SPONSOR, both, "draw", [lotId, assets]);
    model.draw(facility, lotId, costAssets, assets);
  }
}
