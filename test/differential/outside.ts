import { ZeroAddress } from "ethers";
import * as model from "../../server/model/facility.ts";
import { claimableAssets } from "../../server/model/shares.ts";
import { ANYONE, FIRST_HOLDER, HOLDERS, SPONSOR, type Both, type FacilityPlayer } from "./facilityPlayer.ts";
import { DELAY_SEC } from "./leaseBook.ts";
import { monthlyService, payOut } from "./money.ts";
import { max } from "./player.ts";
import { MIN_EVIDENCE_CLASS } from "./settings.ts";

// What the token's issuer and the auditor do to a running facility. The valuation is a mock here; test/coalition plays
// both on the real one.

/** A pledged lot's evidence falls below the deal's class, and stays there until a refinancing needs it. */
export function letEvidenceLapse(player: FacilityPlayer, both: Both): void {
  const lotIds = [...both.facility.lots.keys()];
  if (lotIds.length === 0) return;
  setEvidence(player, both, player.side.pick(lotIds), player.side.whole(0, MIN_EVIDENCE_CLASS - 1));
  player.count("evidence lapses");
}

export function hasLapsedLot({ evidenceClasses }: FacilityPlayer, { facility }: Both): boolean {
  return [...facility.lots.keys()].some((lotId) => (evidenceClasses.get(lotId) ?? Infinity) < MIN_EVIDENCE_CLASS);
}

export function renewEvidence(player: FacilityPlayer, both: Both): void {
  for (const lotId of both.facility.lots.keys()) setEvidence(player, both, lotId, MIN_EVIDENCE_CLASS);
}

function setEvidence(player: FacilityPlayer, { facility, address }: Both, lotId: string, evidenceClass: number): void {
  const { costAssets } = facility.lots.get(lotId)!;
  player.queue(ANYONE, player.world.pledges, "setLot", [lotId, costAssets, evidenceClass, address]);
  player.evidenceClasses.set(lotId, evidenceClass);
}

/**
 * The token blocklists an account for a step, while rent waits in the leases. If it is the facility or the leases, the
 * shares have no lending price and the dates wait: for the leases 15 days, which are often over by a second, or not yet.
 */
export async function blocklist(player: FacilityPlayer, both: Both): Promise<void> {
  const { side, stage, world } = player;
  const { facility, address } = both;
  const classIndex = side.pick([0, 0, 0, both.tokens.length - 1]);
  const source = await deployPriceSource(player, both, classIndex);
  const mayLend = () =>
    classIndex === 0 && both.tokens.length > 1 && facility.state === "Performing" && facility.lots.size > 0;
  const whom = side.pick(["facility", "leases", "leases", "sponsor"] as const);
  const account = { facility: address, leases: world.settings.leases, sponsor: stage.actors[SPONSOR] }[whom];
  const isStopped = whom !== "sponsor";
  const lateAt = model.paymentAt(facility, facility.nextIndex) + DELAY_SEC;
  if (side.chance(0.7)) player.nowAt = max(player.nowAt, lateAt - side.pick([0n, 0n, 1n]));
  leaveRent(player, both);

  player.queue(ANYONE, world.asset, "setBlacklisted", [account, true]);
  player.queue(ANYONE, source, "price", [], isStopped || !mayLend());
  if (isStopped) {
    player.frozen = whom;
    player.act(ANYONE, both, "collect", [], true);
    while (payOut(player, both));
  }
  if (whom === "facility" && claimableAssets(facility.classes[0]!.shares, HOLDERS[0]) > 0n) {
    player.ask(FIRST_HOLDER, both, 0, "claim", [stage.actors[FIRST_HOLDER]], true);
    player.count("claim held by a blocklisting");
  }
  await player.step();

  player.frozen = undefined;
  player.queue(ANYONE, world.asset, "setBlacklisted", [account, false]);
  player.queue(ANYONE, source, "price", [], !mayLend());
  player.count(`${whom} blocklisted`);
}

/** Pays a rent that nobody collects. */
export function leaveRent(player: FacilityPlayer, both: Both): void {
  const { rent, settings } = player.world;
  const assets = 1n + player.side.part(monthlyService(both.facility));
  player.queue(ANYONE, rent, "pay", [settings.asset, both.address, assets]);
  both.waiting.push({ assets, kind: "rent", dayIndex: model.dayOf(player.nowAt) });
}

/** Creates a contract that answers every call with the word 1, and then zeros. */
const ANSWERS_ONE = "0x6860015f526101005ff35f5260096017f3";

/** A real `ClassPrice` over a valuation that always has a price. It takes two blocks. */
async function deployPriceSource(player: FacilityPlayer, { address }: Both, classIndex: number) {
  const { ethers, networkHelpers } = player.world;
  const takeSecond = () => networkHelpers.time.setNextBlockTimestamp(player.nowAt++);
  await takeSecond();
  const valuation = await new ethers.ContractFactory([], ANSWERS_ONE, await ethers.provider.getSigner(0)).deploy();
  await takeSecond();
  return ethers.deployContract("ClassPrice", [valuation, address, classIndex, ZeroAddress]);
}
