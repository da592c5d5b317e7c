import { expect } from "chai";
import { ZeroAddress, ZeroHash, makeError } from "ethers";

import { Postponed, type KeeperAction } from "../../../server/keeper/action.ts";
import { bondsKeeper } from "../../../server/keeper/bonds.ts";
import { currencyKeeper } from "../../../server/keeper/currencies.ts";
import { feedKeeper } from "../../../server/keeper/feed.ts";
import { keeperHealth } from "../../../server/keeper/health.ts";
import { observer } from "../../../server/keeper/observe.ts";
import { outageGrace } from "../../../server/keeper/outage.ts";
import { powerKeeper } from "../../../server/keeper/power.ts";
import { isUnaffordable, openRetries } from "../../../server/keeper/retries.ts";
import { valueKeeper } from "../../../server/keeper/values.ts";
import { INTERFACES, answerOrRefusal } from "../../../server/protocol/contracts.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import {
  DAY,
  DEPLOYMENT,
  HOUR,
  LACKING,
  NOW,
  at,
  by,
  casesOf,
  refused,
  since,
  stateOf,
  type Answers,
  type Scripted,
} from "../../worlds/scripted.ts";

const dustAssets = () => Promise.resolve(100n);

/** Takes a turn, and another one for each of the changes in the answer `later`. */
async function takeTurns({ answers, said, turn }: Scripted, keep: (given: typeof turn) => Promise<unknown>) {
  await keep(turn);
  for (const changes of (answers["later"] ?? []) as Answers[]) {
    Object.assign(answers, changes);
    said.push("then");
    await keep(turn);
  }
}
const after = (...seconds: bigint[]) => ({ later: seconds.map((sec) => ({ nowAt: NOW + sec })) });

describe("the limits of the keeper's duties", () => {
  describe("for bonds and disputes", () => {
    /** An event with these arguments, and zeros for the others. */
    const event = (contract: "registry" | "bonds" | "disputes", name: string, args: Answers) => {
      const { inputs } = INTERFACES[contract].getEvent(name as never);
      const zeros: Answers = { address: ZeroAddress, bytes32: ZeroHash, bool: false };
      return [contract, name, inputs.map((input) => args[input.name] ?? zeros[input.type] ?? 0n)];
    };
    const check = casesOf({}, (chain) => takeTurns(chain, bondsKeeper(chain.contracts, DEPLOYMENT, dustAssets)));

    const disputed = event("disputes", "Disputed", { disputeId: 4n });
    const dispute = (state: bigint, deadlineAt = NOW) => ({
      events: [disputed],
      "disputes.disputes": { state, deadlineAt },
    });
    check("closes an open dispute at its deadline", dispute(1n), "close(4)");
    check("closes an answered one too", dispute(2n), "close(4)");
    check("closes none before it", dispute(1n, NOW + 1n), "");
    check("closes none that is decided", dispute(3n), "");
    check(
      "looks again after half an hour",
      { ...dispute(1n, NOW + 1n), ...after(1_799n, 1_800n) },
      "then, then, close(4)",
    );
    check(
      "looks in each turn for ten minutes after an action",
      { ...dispute(1n), ...after(599n, 1_199n) },
      "close(4), then, close(4), then",
    );

    const credit = (name: string, ofBonds: bigint, ofDisputes: bigint) => ({
      events: [event("bonds", "Credited", { account: at(name) })],
      "bonds.claimableAssets": ofBonds,
      "disputes.claimableAssets": ofDisputes,
    });
    check("claims for a facility from dust on", credit("facility", 100n, 100n), "claim(facility), claim(facility)");
    check("leaves dust", credit("facility", 99n, 99n), "");
    check("claims nothing without a credit to a facility", credit("stranger", 100n, 100n), "");
  });

  describe("for power commitments", () => {
    const commitment = (offeredWh: bigint, isSettled = false) => ({
      "power.commitmentOf": { eventId: 1n, offeredWh, isSettled },
    });
    const usual = {
      ...commitment(1_000_000n),
      "power.commitmentCount": 1n,
      "power.eventOf": {
        terms: { programmeId: 1n, fromAt: NOW - 4n * HOUR, untilAt: NOW - 3n * HOUR, assetsPerMWh: 100n },
      },
      "power.programmeOf": { terms: { kind: 0n } },
    };
    const recorder = { prepare: (ask: () => Promise<unknown>) => answerOrRefusal(ask()) } as never;
    const check = casesOf(usual, (chain) => takeTurns(chain, powerKeeper(chain.contracts, recorder, dustAssets)));
    check("settles three hours after the event, from dust on", {}, "settle(1)");
    check("waits until then", { nowAt: NOW - 1n, ...after(0n) }, "then, settle(1)");
    check(
      "settles mining at its end",
      { nowAt: NOW - 3n * HOUR, "power.programmeOf": { terms: { kind: 2n } } },
      "settle(1)",
    );
    check("leaves dust", commitment(999_999n), "");
    check("settles nothing twice", commitment(1_000_000n, true), "");
    check("settles until the commitment lapses", { nowAt: NOW + 60n * DAY - 3n * HOUR - 1n }, "settle(1)");
    check("leaves a lapsed one", { nowAt: NOW + 60n * DAY - 3n * HOUR }, "");
    check("settles each commitment, the oldest first", { "power.commitmentCount": 2n }, "settle(1), settle(2)");
    const unrecorded = (lotId: bigint) => refused("Telemetry_NotRecorded", { lotId, epoch: 7n });
    casesOf(
      { ...usual, "power.commitmentCount": 2n, "power.settle": unrecorded },
      async ({ contracts, turn, said }) => {
        const several = {
          isFinal: () => Promise.resolve(true),
          recordSeveral: (lotIds: bigint[], at: bigint) =>
            Promise.resolve(said.push(`lots ${lotIds.join(" ")} at ${at}`)),
          prepare: () => Promise.resolve({ kind: "Alone" }),
        };
        await powerKeeper(contracts, several as never, dustAssets)(turn);
      },
    )("first records together what several ask for", {}, `lots 1 2 at ${8n * HOUR}, waits: Alone, waits: Alone`);
    const later = [{ nowAt: NOW + 599n, "power.settle": undefined }, { nowAt: NOW + 600n }];
    check(
      "rests for ten minutes after a refusal",
      { "power.settle": refused("No"), later },
      "waits: No, then, waits: No, then, settle(1)",
    );
    const mended = [{ nowAt: NOW + 599n, "power.programmeOf": usual["power.programmeOf"] }, { nowAt: NOW + 600n }];
    check(
      "rests as long after a failure",
      { "power.programmeOf": refused("No"), later: mended },
      "failed: No: , then, then, settle(1)",
    );
    check(
      "looks again after an hour, in case of a re-org",
      after(HOUR - 1n, HOUR, 2n * HOUR),
      "settle(1), then, then, settle(1), then",
    );
  });

  describe("for working shares", () => {
    const usual = {
      "valuation.observationOf": by({ 1: { dayAt: NOW } }, { dayAt: NOW - DAY }),
      "valuation.workingShareBps": 1n,
      "telemetry.firstEpoch": 1n,
      "facility.paymentCount": 0n,
      "facility.periodStartAt": NOW - 7n * DAY + 1n,
    };
    const check = casesOf(usual, async ({ contracts, turn, said }) => {
      const recordAll = (lotIds: bigint[], timeAt: bigint) =>
        lotIds.length > 0 && said.push(`${(NOW - timeAt) / DAY} days ago`);
      const recorder = { newestDayAt: () => Promise.resolve(NOW), recordAll } as never;
      if (await observer(contracts, recorder)(at("facility"), [1n, 2n], turn)) said.push("changed");
    });
    const RECORDED = "0 days ago, 28 days ago";
    const OBSERVED = `${RECORDED}, observe(2 ${NOW})`;
    check("observes the lots whose day is new, over 28 days", {}, OBSERVED);
    check(
      "says if a share has changed",
      { "valuation.workingShareBps": since("observe", 1n, 2n) },
      `${OBSERVED}, changed`,
    );
    const silent = { "telemetry.firstEpoch": 0n, "registry.evidenceClass": 1n, "telemetry.reportedUntilAt": NOW };
    check("gives a new lot a week for its first report", silent, "");
    check("gives it no longer", { ...silent, "facility.periodStartAt": NOW - 7n * DAY }, OBSERVED);
    check(
      "waits longer only if no report could have named it",
      { ...silent, "facility.periodStartAt": NOW - 7n * DAY, "telemetry.reportedUntilAt": 0n },
      "",
    );
    check("gives no such week after a payment date", { ...silent, "facility.paymentCount": 1n }, OBSERVED);
    check(
      "says nothing if another caller was first",
      { "valuation.observe": refused("Valuation_DayObserved") },
      RECORDED,
    );
    const unrecorded = { "valuation.observe": refused("Telemetry_NotRecorded") };
    check("names any other refusal", unrecorded, `${RECORDED}, waits: Telemetry_NotRecorded`);
    const dryRefusal = { "valuation.observe": refused("No"), isDryRun: true };
    check("names it in a dry run too", dryRefusal, `${RECORDED}, waits: No`);
    check("expects missing meters in a dry run", { ...unrecorded, isDryRun: true }, `${RECORDED}, would observe`);
  });

  describe("for an appraisal", () => {
    const value = (ageSec: bigint) => ({ computedAt: NOW - ageSec, maxAgeSec: 400n });
    const usual = {
      "valuation.workingShareBps": LACKING,
      "valuation.facilityValue": since("appraise", value(200n), value(0n)),
      "valuation.maxAgeSec": 400n,
      "facility.lotCount": 1n,
      "facility.isPledged": true,
      "facility.state": stateOf("Performing"),
      "registry.lotCount": 1n,
      "leases.leaseOf": 0n,
    };
    const check = casesOf(usual, (chain) => {
      const keep = valueKeeper(chain.contracts, {} as never);
      return takeTurns(chain, (turn) => keep(at("facility"), turn));
    });
    const APPRAISED = "appraise(facility [1])";
    check("renews it when half of its life is over", {}, APPRAISED);
    check("does not renew it a second earlier", { nowAt: NOW - 1n }, "");
    const OLD = `${APPRAISED}, waits: InputOld`;
    const stale = { "valuation.facilityValue": value(200n), ...after(99n, 100n) };
    check("tries again after a quarter of that life", stale, `${OLD}, then, waits: InputOld, then, ${OLD}`);
    check(
      "waits for an input that the valuation refuses",
      { "valuation.appraise": refused("Valuation_NoCurve") },
      "waits: Valuation_NoCurve",
    );
    check("fails for any other refusal", { "valuation.appraise": refused("Other") }, /^failed: Other/);
  });

  describe("for a fresh appraisal", () => {
    const appraisal = (computedAt: bigint, exitAssets = 9_000n) => {
      const figures = { computedAt, exitAssets, owedAssets: 1_000n };
      return { "valuation.appraisal": Object.assign(Object.values(figures), figures) };
    };
    /** What an appraisal would find now. A model of 1 marks rent in doubt. */
    const worth = ({ exitAssets = 9_000n, owedAssets = 1_000n, knownAt = NOW, modelId = 0n }) => ({
      "lotValue.appraise(address,address,uint64[])": [
        0n,
        exitAssets,
        0n,
        0n,
        0n,
        0n,
        0n,
        owedAssets,
        0n,
        knownAt,
        modelId,
      ],
    });
    const usual = {
      ...appraisal(NOW),
      ...worth({}),
      "valuation.lotValue": at("lotValue"),
      "valuation.facilityValue": { computedAt: NOW, maxAgeSec: 400n },
      "valuation.maxAgeSec": 400n,
      "valuation.observationOf": { dayAt: NOW },
      "valuation.workingShareBps": 1n,
      "telemetry.firstEpoch": 1n,
      "facility.asset": at("asset"),
      "facility.classCount": 2n,
      "facility.lotCount": 1n,
      "facility.isPledged": by({ 1: true }, false),
      "facility.state": stateOf("Performing"),
      "registry.lotCount": 3n,
      "leases.leaseOf": 0n,
    };
    const check = casesOf(usual, (chain) => {
      const recorder = { newestDayAt: () => Promise.resolve(NOW), recordAll: () => undefined } as never;
      const keep = valueKeeper(chain.contracts, recorder);
      return takeTurns(chain, (turn) => keep(at("facility"), turn));
    });
    const APPRAISED = "appraise(facility [1])";
    for (const exitAssets of [8_900n, 9_100n]) check(`keeps it at ${exitAssets} after 9000`, worth({ exitAssets }), "");
    for (const exitAssets of [8_899n, 9_101n]) check(`renews it at ${exitAssets}`, worth({ exitAssets }), APPRAISED);
    check("counts what is owed too", worth({ owedAssets: 899n }), APPRAISED);
    check("sets the two off against each other", worth({ exitAssets: 10_000n, owedAssets: 0n }), "");
    check("renews it if an input expires earlier than it did", worth({ knownAt: NOW - 1n }), APPRAISED);
    const doubted = { "valuation.exitPriceWad": refused("Valuation_RentInDoubt") };
    check("renews it when a doubt begins", worth({ modelId: 1n }), APPRAISED);
    check("renews it when a doubt ends", doubted, APPRAISED);
    check("keeps it while a doubt lasts", { ...doubted, ...worth({ modelId: 1n }) }, "");
    check("takes no unknown model for a doubt", worth({ modelId: 2n }), "");
    check(
      "reads the doubt again after its own appraisal",
      { "valuation.exitPriceWad": since("appraise", doubted["valuation.exitPriceWad"], 1n), ...after(1n) },
      `${APPRAISED}, then`,
    );
    check(
      "reads the doubt again after another's",
      { later: [{ ...doubted, ...appraisal(NOW, 9_001n) }] },
      `then, ${APPRAISED}`,
    );
    const unobserved = { "valuation.observationOf": { dayAt: 0n } };
    check(
      "renews it after a working share has changed",
      { ...unobserved, "valuation.workingShareBps": since("observe", 1n, 2n) },
      `observe(1 ${NOW}), ${APPRAISED}`,
    );
    const listed = {
      ...unobserved,
      "facility.listedCount": 3n,
      "facility.isListed": true,
      "facility.paymentCount": 1n,
      "telemetry.firstEpoch": by({ 3: 0n }, 1n),
    };
    for (const state of ["Raising", "Funding"] as const)
      check(
        `observes the listed lots that report in ${state}`,
        { ...listed, "facility.state": stateOf(state) },
        `observe(2 ${NOW}), observe(1 ${NOW})`,
      );
    check("observes only pledged lots afterwards", listed, `observe(1 ${NOW})`);

    const invoiced = (dueAt: bigint, reportedUntilAt = NOW) => ({
      ...appraisal(NOW - 200n),
      ...worth({ knownAt: NOW - 200n }),
      "valuation.facilityValue": { computedAt: NOW - 200n, maxAgeSec: 400n },
      "telemetry.reportedUntilAt": reportedUntilAt,
      "leases.leaseOf": 4n,
      "leases.lease": { status: { owedAssets: 1n, periodCount: 1n } },
      "leases.receivable": { assets: 1n, lateFeeAssets: 0n, dueAt },
    });
    const [OPEN, paid] = [`${APPRAISED}, waits: InvoiceOpen`, { later: [worth({})] }];
    check("blames no invoice that is due at another time", invoiced(NOW), `${APPRAISED}, waits: InputOld`);
    check(
      "waits for the invoice that ends its life",
      { ...invoiced(NOW + 200n), ...after(1n) },
      `${OPEN}, then, waits: InvoiceOpen`,
    );
    check("renews it at once when that is paid", { ...invoiced(NOW + 200n), ...paid }, `${OPEN}, then, ${OPEN}`);
    check(
      "does not before a newer report",
      { ...invoiced(NOW + 200n, NOW - 200n), ...paid },
      `${OPEN}, then, waits: InvoiceOpen`,
    );

    const [OLD, WAITS] = [`${APPRAISED}, waits: InputOld`, "waits: InputOld"];
    const valued = (computedAt: bigint) => ({ "valuation.facilityValue": { computedAt, maxAgeSec: 400n } });
    const reported = (untilAt: bigint) => ({ "telemetry.reportedUntilAt": untilAt });
    const outage = { ...appraisal(NOW - 900n), ...valued(NOW - 900n), ...reported(NOW - 900n) };
    const then = (title: string, before: object, change: object, expected: string) =>
      check(title, { ...outage, ...before, later: [change] }, `${OLD}, then, ${expected}`);
    then("renews it at once after an outage", {}, reported(NOW - 400n), OLD);
    then("does not while the reports are still too old", {}, reported(NOW - 401n), WAITS);
    const oldCurve = worth({ knownAt: NOW - 900n });
    then("does not while another input stays old", oldCurve, reported(NOW), WAITS);
    then("renews it when that has come too", { ...oldCurve, ...reported(NOW) }, { ...worth({}), ...valued(0n) }, OLD);
    then("does not for each input that voids it during an outage", {}, valued(0n), WAITS);
    check(
      "tries again at once after a failure of the node",
      { ...outage, ...reported(NOW), "valuation.appraise": new Error("away"), later: [{ "valuation.appraise": 0n }] },
      `failed: away, then, ${OLD}`,
    );

    const empty = { ...worth({ exitAssets: 0n }), "facility.lotCount": 0n };
    const closed = { ...empty, "facility.state": stateOf("Closed") };
    const EMPTIED = "appraise(facility [])";
    check("values a facility without lots while it pays", empty, EMPTIED);
    check("does not after its close", closed, "");
  });

  describe("for the feed", () => {
    const LAST_EPOCH = NOW / HOUR - 1n;
    const usual = {
      "telemetry.haltedFromEpoch": 0n,
      "telemetry.firstEpoch": 1n,
      "telemetry.skippedCount": 0n,
      "lotFeed.latest": { updatedAt: NOW - DAY },
      lotIds: [1n, 2n],
      curtailedGpuSec: 0n,
    };
    const check = casesOf(usual, (chain) => {
      const { answers } = chain;
      const filingOf = (epoch: bigint) => {
        const curtailedGpuSec = 5n + (epoch === LAST_EPOCH ? (answers["curtailedGpuSec"] as bigint) : 0n);
        const meter = { ...emptyMeter(2n), curtailedGpuSec };
        const meters = (answers["lotIds"] as bigint[]).map((lotId) => packMeter(lotId, 700n, meter));
        return Promise.resolve({ reportHash: ZeroHash, submittedAt: 1n, meters });
      };
      const newestDayAt = (nowAt: bigint, maxAgeSec: bigint) =>
        Promise.resolve(nowAt > NOW + maxAgeSec ? undefined : (answers["dayAt"] ?? NOW));
      const recorder = { newestDayAt, filingOf } as never;
      return takeTurns(chain, feedKeeper(chain.contracts, recorder, answers["chosen"] as bigint[] | undefined));
    });
    const BOTH = `update(${NOW} [1 2])`;
    const stored = { updatedAt: NOW };
    check("stores a new day of all lots", {}, BOTH);
    check("sends nothing during a halt", { "telemetry.haltedFromEpoch": 1n }, "");
    check("stores a day for a week", { nowAt: NOW + 7n * DAY }, BOTH);
    check("stores no older one", { nowAt: NOW + 7n * DAY + 1n }, "");
    check("keeps to the chosen lots", { chosen: [2n] }, `update(${NOW} [2])`);
    check(
      "leaves out a lot that has the day",
      { "lotFeed.latest": by({ 1: stored }, { updatedAt: 0n }) },
      `update(${NOW} [2])`,
    );
    check("looks at a day again after an hour", after(HOUR - 1n, HOUR), `${BOTH}, then, then, ${BOTH}`);
    check("takes the next day at once", { later: [{ dayAt: NOW + DAY }] }, `${BOTH}, then, update(${NOW + DAY} [1 2])`);
    const unattested = (other: object) => ({ "lotFeed.latest": by({ 1: refused("Feed_NoEvidence") }, other) });
    check("takes a lot without evidence along", unattested({ updatedAt: 0n }), BOTH);
    check("sends nothing for that lot alone", unattested(stored), "");

    const noDay = (updatedAt: bigint) => ({
      "lotFeed.latest": refused("Feed_NoRecentDay", { updatedAt: String(updatedAt) }),
    });
    const curtailed = (hourCount: bigint, moreSec = 0n) => ({ curtailedGpuSec: 2n * hourCount * HOUR + moreSec });
    const skipped = (count: bigint) => ({ "telemetry.skippedCount": by({ [String(LAST_EPOCH)]: 3n + count }, 3n) });
    check("stores a day of which one hour was not curtailed", { ...noDay(0n), ...curtailed(23n) }, BOTH);
    check("does not repeat an emptier one", { ...noDay(0n), ...curtailed(23n, 1n) }, "");
    check("replaces an old day by it", { ...noDay(1n), ...curtailed(24n) }, BOTH);
    check("stores a day of which one hour was not skipped", { ...noDay(0n), ...skipped(23n) }, BOTH);
    check("does not repeat one that was all skipped", { ...noDay(0n), ...skipped(24n) }, "");
    const first = { ...noDay(0n), "telemetry.firstEpoch": LAST_EPOCH };
    check("stores a new lot's first hour", first, BOTH);
    check("counts no hour before it", { ...first, ...curtailed(0n, 1n) }, "");
  });

  describe("for currencies", () => {
    const listed = (name: string, code: string) => [
      "currencies",
      "CurrencyListed",
      [at(name), new TextEncoder().encode(code), 6, ZeroAddress, 0, 0],
    ];
    const usual = {
      events: [listed("asset", "USD"), listed("yen", "JPY"), listed("euro", "EUR")],
      "currencies.isFixable": true,
      "currencies.convertedIndexOf": at("converted"),
    };
    const check = casesOf(usual, ({ contracts, turn }) => currencyKeeper(contracts, DEPLOYMENT)(turn));
    check("fixes the rate of each token that is no dollar", {}, "fix(yen), fix(euro)");
    check("fixes none that is not due", { "currencies.isFixable": by({ yen: false }, true) }, "fix(euro)");
    check("goes on after one that fails", { "currencies.fix": by({ yen: refused("No") }) }, "failed: No: , fix(euro)");
    check(
      "gives a token without an index one, also while its rate is not due",
      { "currencies.isFixable": false, "currencies.convertedIndexOf": ZeroAddress },
      "convertIndex(computeIndex yen), convertIndex(computeIndex euro)",
    );
  });

  describe("after a failure in a block", () => {
    /** The times at which a call that ends in this way is sent, if the keeper tries it at each of the given times. */
    async function sentAt(verb: KeeperAction["verb"], timesAt: number[], error?: Error) {
      const [send, sent] = [openRetries(), [] as string[]];
      for (const timeAt of timesAt) {
        const sending = (doublingCount?: number) => {
          sent.push(`${timeAt} ×${2 ** doublingCount!}`);
          return error ? Promise.reject(error) : Promise.resolve();
        };
        await send({ verb, subject: "it" }, sending, BigInt(timeAt)).catch((thrown: unknown) => {
          expect(thrown instanceof Postponed || thrown === error).to.equal(true);
        });
      }
      return sent;
    }
    const reverted = refused("Transaction_Reverted");

    it("rests four times as long each time, up to an hour, and doubles the gas up to six times", async () => {
      const dueAt = [0, 60, 300, 1_260, 4_860, 8_460, 12_060, 15_660];
      const sent = await sentAt("takeBack", dueAt.flatMap((one) => [one - 1, one]).slice(1), reverted);
      expect(sent).to.deep.equal(dueAt.map((one, place) => `${one} ×${Math.min(2 ** place, 64)}`));
    });

    it("lets a settlement rest for up to 23 hours", async () => {
      const dueAt = [0, 60, 300, 1_260, 5_100, 20_460, 81_900, 164_700];
      const sent = await sentAt("settle", dueAt.flatMap((one) => [one - 1, one]).slice(1), reverted);
      expect(sent.map((one) => parseInt(one))).to.deep.equal(dueAt);
    });

    it("does not rest after a refusal that cost no gas", async () => {
      expect(await sentAt("settle", [0, 1], refused("Other"))).to.deep.equal(["0 ×1", "1 ×1"]);
    });

    it("sends a call that strangers can provoke twelve times a day, and then once an hour", async () => {
      const timesAt = [...Array<number>(13).fill(0), 3_599, 3_600, 3_601, 86_399, 86_400, 86_401];
      for (const verb of ["collect", "sync", "pay", "claim"] as const)
        expect((await sentAt(verb, timesAt)).slice(11).map((one) => parseInt(one))).to.deep.equal([
          0, 3_600, 86_399, 86_400, 86_401,
        ]);
      expect(await sentAt("distribute", timesAt)).to.have.length(timesAt.length);
    });

    it("lowers the gas to what it can pay, and forgets the failures after a success", async () => {
      const [send, action, counts] = [openRetries(), { verb: "settle", subject: "it" } as const, [] as unknown[]];
      await send(action, () => Promise.reject(reverted), 0n).catch(() => undefined);
      const tooDear = makeError("no money", "INSUFFICIENT_FUNDS", {} as never);
      const sending = (count?: number) => (counts.push(count) === 1 ? Promise.reject(tooDear) : Promise.resolve());
      for (const nowAt of [60n, 61n]) await send(action, sending, nowAt);
      expect(counts).to.deep.equal([1, 0, 0]);
      expect([refused("Send_FeesTooHigh"), reverted].map(isUnaffordable)).to.deep.equal([true, false]);
    });
  });

  it("holds back each penalty for a day after three hours without a block, and no other call", async () => {
    const heldUntilAt = (verb: KeeperAction["verb"], gapSec: number, sinceSec = 0) => {
      const timesAt = [...Array.from({ length: 30 }, (_, hour) => hour * 3_600), 104_400 + gapSec];
      for (let left = sinceSec; left > 0; left -= 3_600) timesAt.push(timesAt.at(-1)! + Math.min(left, 3_600));
      const getBlock = (tag: number | "latest") => {
        const number = tag === "latest" ? timesAt.length - 1 : tag;
        return Promise.resolve({ number, timestamp: timesAt[number]! });
      };
      return outageGrace({ getBlock }, 1)({ verb, subject: "it" });
    };
    const penalties = [
      "default",
      "declareAmortisation",
      "declareInterestDefault",
      "declareMaturityDefault",
      "startAuction",
      "declareSilence",
    ] as const;
    for (const verb of penalties) expect(await heldUntilAt(verb, 10_800, 86_399), verb).to.equal(201_600n);
    expect(await heldUntilAt("default", 10_799)).to.equal(undefined);
    expect(await heldUntilAt("default", 10_800, 86_400)).to.equal(undefined);
    expect(await heldUntilAt("distribute", 10_800)).to.equal(undefined);
  });

  it("counts as stuck half an hour after a turn was due, and not before", async () => {
    let nowMs = 0;
    const health = keeperHealth({ everyMs: 1_000, isLocal: true, gasHourCount: () => 1, elapsedMs: () => nowMs });
    await health.during(() => Promise.resolve({ blockAt: 0n, actionCount: 0, alertCount: 0 }));
    nowMs = 1_801_000;
    expect(health.obstacle()).to.equal(null);
    nowMs += 1;
    expect(health.obstacle()).to.equal("stuck");
  });
});
