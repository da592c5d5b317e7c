import { ZeroAddress } from "ethers";
import * as model from "../../server/model/facility.ts";
import { claimableAssets } from "../../server/model/shares.ts";
import { ANYONE, FIRST_HOLDER, HOLDERS, SPONSOR, type Both, type FacilityPlayer } from "./facilityPlayer.ts";
import { MIN_EVIDENCE_CLASS } from "./settings.ts";

// What the token's issuer and the auditor do to a running facility. The model knows neither, so the facility's books
// must go on as if nothing had happened. The valuation is a mock here; test/coalition plays both on the real one.

/** A pledged lot's evidence falls below the deal's class, and stays there until a refinancing needs it. */
export function letEvidenceLapse(player: FacilityPlayer, both: Both): void {
  const lotIds = [...both.facility.lots.keys()];
  if (lotIds.length === 0) return;
  setEvidence(player, both, player.side.pick(lotIds), player.side.whole(0, MIN_EVIDENCE_CLASS - 1));
  player.count("evidence lapses");
}

export function hasLapsedLot({ lapsedLotIds }: FacilityPlayer, { facility }: Both): boolean {
  return [...facility.lots.keys()].some((lotId) => lapsedLotIds.has(lotId));
}

export function renewEvidence(player: FacilityPlayer, both: Both): void {
  for (const lotId of both.facility.lots.keys()) setEvidence(player, both, lotId, MIN_EVIDENCE_CLASS);
}

function setEvidence(player: FacilityPlayer, { facility, address }: Both, lotId: string, evidenceClass: number): void {
  const { costAssets } = facility.lots.get(lotId)!;
  player.queue(ANYONE, player.world.pledges, "setLot", [lotId, costAssets, evidenceClass, address]);
  if (evidenceClass < MIN_EVIDENCE_CLASS) player.lapsedLotIds.add(lotId);
  else player.lapsedLotIds.delete(lotId);
}

/**
 * The token blocklists an account for a step, while a unit of rent waits in the leases. If it is the facility or the
 * leases, the classes have no price and no date can be run.
 */
export async function blocklist(player: FacilityPlayer, both: Both): Promise<void> {
  const { side, stage, world } = player;
  const { facility, address } = both;
  const source = await deployPriceSource(player, both, side.whole(0, both.tokens.length - 1));
  const whom = side.pick(["facility", "leases", "sponsor"] as const);
  const account = { facility: address, leases: world.settings.leases, sponsor: stage.actors[SPONSOR] }[whom];
  const isStopped = whom !== "sponsor";
  player.queue(ANYONE, world.rent, "pay", [world.settings.asset, address, 1n]);
  both.waiting.push({ assets: 1n, kind: "rent", dayIndex: model.dayOf(player.nowAt) });

  player.queue(ANYONE, world.asset, "setBlacklisted", [account, true]);
  player.queue(ANYONE, source, "price", [], isStopped);
  if (isStopped) for (const verb of ["collect", "distribute"]) player.act(ANYONE, both, verb, [], true);
  if (whom === "facility" && claimableAssets(facility.classes[0]!.shares, HOLDERS[0]) > 0n) {
    player.ask(FIRST_HOLDER, both, 0, "claim", [stage.actors[FIRST_HOLDER]], true);
    player.count("claim held by a blocklisting");
  }
  await player.step();

  player.queue(ANYONE, world.asset, "setBlacklisted", [account, false]);
  player.queue(ANYONE, source, "price", []);
  player.count(`${whom} blocklisted`);
}

/** A real `ClassPrice` over a valuation that always has a price. It takes two blocks. */
async function deployPriceSource(player: FacilityPlayer, { address }: Both, classIndex: number) {
  const { ethers, networkHelpers } = player.world;
  const takeSecond = () => networkHelpers.time.setNextBlockTimestamp(player.nowAt++);
  await takeSecond();
  const valuation = await ethers.deployContract("MockValuation");
  player.queue(ANYONE, valuation, "setAssets", [address, classIndex, 1n, 1n]);
  player.queue(ANYONE, valuation, "setPrice", [address, classIndex, 1n]);
  await takeSecond();
  return ethers.deployContract("ClassPrice", [valuation, address, classIndex, ZeroAddress]);
}
