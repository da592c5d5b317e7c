import { AbiCoder, type Provider, type TransactionRequest } from "ethers";
import { keepFacility } from "../../../server/actions/due/duties.ts";
import type { Caller } from "../../../server/actions/due/call.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { ANYTHING } from "../chain/chain.ts";
import { placeOf } from "../chain/contracts.ts";
import { demand } from "../demand.ts";
import type { Counts } from "../history.ts";
import { one } from "../move.ts";
import { refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { sum } from "../worth.ts";
import { Lot } from "./lot.ts";
import type { LifeStage, Raised } from "./stage.ts";

// The raise of a guarded deal is full, and its listed leases begin. The sponsor starts the funding only when it draws,
// and has each month invoiced and paid as early as possible. The keeper does the product's own duties of a raise.

/** The day of the draw, counted from the start of the leases, and the lots that wait for it. */
export type LateDraw = readonly [day: number, which: "all lots" | "the last lot"];

export const LATE_DRAW = "draw late";
export const REFUNDED = "late draw is refunded";
/**
 * In a loan, the borrower can keep the one month's rent that is invoiced in its 31 days to draw. The equity that lacks
 * it is the borrower's own, and the senior classes must not lose by it.
 */
export const KEPT_RISK = "risk: loan keeps a rent";
/** Every file starts on 1 February, so its first invoice can come on day 29. */
export const drawDay = one(5, 20, 27, 28, 29, 29, 30, 31, 32, 45, 61, 71, 88);
export const lateLots = one("all lots", "all lots", "the last lot");

/**
 * Plays the latest draw first, and goes back after each that is refused. If all are, the sponsor draws on time. Returns
 * the listed rent that the operators have kept.
 */
export async function drawLate(stage: LifeStage, raised: Raised, draws: readonly LateDraw[], counts: Counts) {
  const back = await stage.clock.mark();
  for (const draw of draws.toSorted(([day], [otherDay]) => otherDay - day)) {
    const keptAssets = await drawOn(stage, raised, draw).catch(refused);
    counts.add(keptAssets === undefined ? "refused" : "done", LATE_DRAW);
    if (keptAssets !== undefined) return keptAssets;
    await checkRefunds(stage, raised);
    counts.add("done", REFUNDED);
    await back();
  }
  await demand("draw on the first day of the leases", () => drawOn(stage, raised, [0, "all lots"]));
  return 0n;
}

async function drawOn(stage: LifeStage, raised: Raised, [day, which]: LateDraw): Promise<bigint> {
  const { clock, leases, asset, people } = stage;
  const { deal, raiseUntilAt, listings, operators } = raised;
  const facility = raised.facility.connect(people.operator);
  const lots = listings.map((_, i) => new Lot(stage, raised, i));
  const earlyCount = which === "all lots" ? 0 : lots.length - 1;
  const draw = async (from: number, until: number) => {
    if (from < until) await facility.startFunding().catch(refused);
    for (let i = from; i < until; ++i) await raised.draw(i);
  };
  // The keeper looks once an hour, and here always at the worst moment. It has nothing to do in a day's other hours.
  let turnAt = raiseUntilAt + HOUR;
  const waitUntil = async (timeAt: number) => {
    for (; turnAt <= timeAt; turnAt += turnAt === raiseUntilAt + HOUR ? HOUR : DAY) {
      await clock.pass(turnAt - clock.now());
      await keepRaise(stage, raised);
    }
    await clock.pass(timeAt - clock.now());
  };

  await waitUntil(raised.fundedAt);
  await draw(0, earlyCount);
  const drawAt = raised.fundedAt + day * DAY;
  for (let index = 0; ; ++index) {
    const { fromAt, untilAt } = await leases.periodAt(listings[0]!.leaseId, index);
    // The meters of a month are Final a day after its end.
    if (Number(untilAt) + DAY > drawAt) break;
    await waitUntil(Number(untilAt) + DAY);
    for (const lot of lots) {
      await lot.meter(Number(fromAt), Number(untilAt));
      await leases.settle(lot.listedLeaseId, index);
      const { assets } = await leases.receivable(lot.listedLeaseId, index);
      await leases.connect(people.lessee).pay(lot.listedLeaseId, index, assets);
    }
  }
  await waitUntil(drawAt);
  await draw(earlyCount, lots.length);
  await facility.startPerforming();

  const rents = [];
  for (const who of new Set(operators)) rents.push(await leases.collectableAssets(people[who], asset));
  const keptAssets = sum(rents);
  const mostAssets = deal.ownership === "loan" ? sum(lots.slice(earlyCount).map((lot) => lot.rentAssets)) : 0n;
  hold(keptAssets <= mostAssets, `the sponsor drew on day ${day}, and kept ${money(keptAssets)} of listed rent`);
  return keptAssets;
}

/** An answer has whole words, and an error has a selector before them. */
const isRevert = (answer: string) => answer.length % 64 !== 2;

/** One turn of the keeper, with the duties that the product lists for a raise. */
async function keepRaise({ clock, admin, guarded }: LifeStage, { facility, addresses }: Raised): Promise<void> {
  const from = admin.address;
  const call = async (request: TransactionRequest) => {
    const [to, data] = [request.to as string, request.data!];
    const answer = await clock.call((request.from as string | undefined) ?? from, to, data, ANYTHING, true);
    if (isRevert(answer)) throw AbiCoder.getBuiltinCallException("call", { to, data }, answer);
    return answer;
  };
  const caller: Caller = {
    contracts: contractsAt(addresses, { call, provider: { call } as Provider }),
    nowAt: BigInt(clock.now()),
    dustAssets: () => Promise.resolve(1n),
    async attempt({ method, args, verb, notDue = [] }) {
      if (guarded!.tools.omittedVerb === verb) return "Omitted";
      const { to, data } = await method.populateTransaction(...args);
      const answer = await clock.call(from, to, data, ANYTHING, true);
      const reason = isRevert(answer) ? (facility.interface.parseError(answer)?.name ?? answer) : undefined;
      hold(reason === undefined || notDue.includes(reason), `the keeper's ${verb} failed: ${reason}`);
      if (reason === undefined) await clock.send(from, to, data);
      return reason;
    },
  };
  const watched = { address: placeOf(facility), isOlder: false, lotIds: () => Promise.resolve([]) };
  await keepFacility(caller, watched, ({ kind }) => kind === "raise");
}

/** If the sponsor comes too late, every subscriber gets all its money back. */
async function checkRefunds({ asset, people }: LifeStage, { facility, classes }: Raised): Promise<void> {
  for (const holder of new Set(classes.map((held) => held.holder))) {
    const hadAssets = await asset.balanceOf(people[holder]);
    const ownAssets = sum(classes.filter((other) => other.holder === holder).map((other) => other.targetAssets));
    await demand("take a subscription back", () => facility.connect(people[holder]).refund(people[holder]));
    const lostAssets = hadAssets + ownAssets - (await asset.balanceOf(people[holder]));
    hold(lostAssets === 0n, `${holder} lost ${money(lostAssets)} in a raise that failed`);
  }
}
