import { expect } from "chai";
import { getAddress, type Interface } from "ethers";
import { sum } from "../../server/protocol/bigints.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { jsonFields } from "../../server/protocol/eventJson.ts";
import { checkPayout } from "../../server/model/payout/check.ts";
import { replayPayouts } from "../../server/model/payout/payouts.ts";
import { ledgerOf, moneyRules, replay, type FacilityEvent } from "../../server/model/replay.ts";
import { principalAssets } from "../../server/model/facility.ts";
import { MAX_STANDSTILL_SEC } from "../../server/model/standstill.ts";
import { isAccelerated } from "../../server/model/steps.ts";
import { booksFrom as booksOfRows } from "../../server/readmodel/facility/books.ts";
import { FacilityPlayer, openStage, openWorld } from "./facilityPlayer.ts";
import { playHistory } from "./history.ts";
import { Random } from "./random.ts";
import { openRateSources } from "./rates.ts";

// Random lives of facilities, played by the contracts, are replayed from their events alone.

/** Histories are played until each kind of event was seen. */
const MOST_SEEDS = 40;
const MONTH_COUNT = 30;
const UNSEEN = { dates: 0, closes: 0, traps: 0, losses: 0, prepayments: 0, tables: 0, recoveries: 0, freed: 0 };
const WORKOUT_EVENTS = ["CoverLow", "StandstillSet", "PaidOff", "LossSettled", "Unwound"];

describe("Differential: replay", () => {
  /** Replays histories until each of the wanted kinds of event was seen. */
  async function replayHistories(wanted: readonly (keyof typeof UNSEEN)[], hasDebtTerms: boolean) {
    const world = await openWorld();
    const { facility, ethers } = world;
    const stage = await openStage(world);
    const rateSources = hasDebtTerms ? await openRateSources(world) : undefined;
    await stage.keep();

    const logsOf = async (filter: object): Promise<ChainLog[]> => {
      const logs: unknown = await ethers.provider.send("eth_getLogs", [{ fromBlock: "0x0", ...filter }]);
      return logs as ChainLog[];
    };
    const seen = { ...UNSEEN };
    const unseen = new Set(hasDebtTerms ? [] : WORKOUT_EVENTS);
    for (let seed = 1; seed <= MOST_SEEDS && (unseen.size > 0 || wanted.some((name) => seen[name] === 0)); seed++) {
      const player = new FacilityPlayer(stage, new Random(seed), world, rateSources);
      player.hasPurchases = false;
      await playHistory(player, MONTH_COUNT);
      const made = await logsOf({ topics: [INTERFACES.facilities.getEvent("FacilityCreated").topicHash] });
      for (const creation of made.slice(1)) {
        const created = eventOf(INTERFACES.facilities, "facilities", creation);
        const address = String(created.args["facility"]);
        const tokens = created.args["classTokens"] as string[];
        const logs = await logsOf({ address: [address, ...tokens] });
        const own = logs.map((log) => {
          const isOwn = log.address.toLowerCase() === address.toLowerCase();
          return eventOf(isOwn ? INTERFACES.facility : INTERFACES.classToken, isOwn ? "facility" : "classToken", log);
        });
        const tables = await logsOf({ topics: INTERFACES.facilities.encodeFilterTopics("DatesSet", [address]) });
        const debts = await logsOf({ topics: INTERFACES.facilities.encodeFilterTopics("DebtTermsSet", [address]) });
        const owners = await logsOf({ topics: INTERFACES.facilities.encodeFilterTopics("OwnershipSet", [address]) });
        const rates = await logsOf({ topics: INTERFACES.referenceRates.encodeFilterTopics("RatePublished", []) });
        own.unshift(
          ...[...tables, ...debts, ...owners].map((log) => eventOf(INTERFACES.facilities, "facilities", log)),
          ...rates.map((log) => eventOf(INTERFACES.referenceRates, "referenceRates", log)),
        );
        // After each payment, the read model has the same collections and principal account.
        let coverLowAt: unknown = "0";
        const played = replay([created, ...own], (event, now) => {
          unseen.delete(event.name);
          if (event.name === "StandstillSet")
            expect(String(MAX_STANDSTILL_SEC - now.standstillSec)).to.equal(event.args["leftSec"]);
          if (event.name === "CoverLow") coverLowAt = event.args["sinceAt"];
          if (event.name !== "PaymentMade") return;
          if (!isAccelerated(now)) expect(String(now.coverLowAt)).to.equal(coverLowAt);
          expect(booksFrom(own.slice(0, own.indexOf(event) + 1))).to.include({
            collections: now.collectionsAssets,
            principal: principalAssets(now),
          });
        });
        expect(played.dates.filter(({ differenceCount }) => differenceCount > 0)).to.deep.equal([]);
        expect(played.differenceCount).to.equal(0);
        expectCheckedPayouts([created, ...own]);
        const held = Object.values(ledgerOf(played.facility)).reduce((sum, assets) => sum + assets, 0n);
        const onChain: unknown = await facility.attach(address).getFunction("ledgerAssets").staticCall();
        expect(held).to.equal(onChain);
        seen.tables += tables.length;
        seen.prepayments += own.filter(({ name }) => name === "ClassPrepaid").length;
        seen.recoveries += own.filter(({ name }) => name === "RecoveryPaid").length;
        seen.freed += own.filter(({ name }) => name === "ReserveFreed").length;
        seen.dates += played.dates.length;
        seen.closes += played.dates.filter(({ kind }) => kind === "close").length;
        seen.traps += played.dates.filter(({ state }) => state.onChain === "CashTrap").length;
        seen.losses += played.facility.classes.filter(({ lossAssets }) => lossAssets > 0n).length;
        // A changed event must be reported as a difference, with its place.
        const paid = own.findIndex(({ name, args }) => name === "StepPaid" && args["paidAssets"] !== "0");
        if (paid < 0) continue;
        const changed = own.with(paid, { ...own[paid]!, args: { ...own[paid]!.args, paidAssets: "1" } });
        const other = replay([created, ...changed]);
        expect(other.differenceCount).to.equal(1);
        expect(other.dates[Number(own[paid]!.args["paymentIndex"])]!.differenceCount).to.equal(1);
      }
      await stage.restart();
    }
    for (const name of wanted) expect(seen[name], name).to.be.greaterThan(0);
    expect([...unseen]).to.deep.equal([]);
  }

  it("computes every payment date of random histories from events alone, and the ledger to the unit", () =>
    replayHistories(["dates", "closes", "traps", "losses", "prepayments", "tables", "recoveries"], false));

  it("does so with debt terms", () => replayHistories(["dates", "closes", "freed"], true));

  it("must begin with the facility's creation", () => {
    expect(() => replay([])).to.throw("Replay_NoCreation");
  });
});

/** Each payout agrees with the chain down to one share, and what came in equals what went out or was kept. */
function expectCheckedPayouts(events: readonly FacilityEvent[]): void {
  for (const payout of replayPayouts(events, moneyRules()).payouts) {
    const { first, states, sources, uses } = checkPayout(payout, undefined, false);
    const name = `payout ${payout.date.index}`;
    expect([payout.isWhole, first], name).to.deep.equal([true, undefined]);
    expect(states.shares, name).to.be.oneOf(["checked", "none"]);
    expect(sum(sources.map(({ assets }) => assets)), name).to.equal(sum(uses.map(({ assets }) => assets)));
  }
}

function booksFrom(events: readonly FacilityEvent[]) {
  return booksOfRows(
    events.filter(({ contract }) => contract === "facility") as unknown as Parameters<typeof booksOfRows>[0],
  );
}

type ChainLog = Record<"address" | "data" | "blockTimestamp" | "transactionHash", string> & { topics: string[] };

function eventOf(calls: Interface, contract: string, log: ChainLog): FacilityEvent {
  const { name, args, fragment } = calls.parseLog(log)!;
  return {
    contract,
    name,
    address: getAddress(log.address),
    args: jsonFields(fragment.inputs, args),
    blockAt: String(BigInt(log.blockTimestamp)),
    transactionHash: log.transactionHash,
  };
}
