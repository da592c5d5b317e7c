import { expect } from "chai";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getAddress, id, makeError, ZeroHash } from "ethers";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { insertBlocks, insertEvents, type EventRow } from "../../../server/chain/events.ts";
import type { EventName } from "../../../server/chain/eventFields.ts";
import type { ContractName } from "../../../server/protocol/contracts.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { readModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import type { Store } from "../../../server/store/store.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { silentContracts, silentParts } from "./silent.ts";
import type { ToldArgs } from "./told.ts";
import { openStoreIn } from "../../worlds/database.ts";

// What takes months on a chain, told by the events alone.

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const account = (n: number) => getAddress(`0x${n.toString(16).padStart(40, "0")}`);
const [asset = "", facility = "", senior = "", residual = "", operator = "", lessee = ""] = [1, 2, 3, 4, 5, 6].map(
  account,
);

describe("read model out of events", () => {
  let folder: string;
  let store: Store;
  let model: Sources;
  let isCurrent = true;
  let block = 0n;

  /** One event a block, an hour apart. */
  const tell = async <Name extends ContractName, Event extends EventName<Name>>(
    contract: Name,
    address: string,
    name: Event,
    args: ToldArgs<Name, Event>,
  ) => {
    block += 1n;
    await insertBlocks(store.db, [{ number: block, hash: word(Number(block)), time: block * 3600n }]);
    const place = { block, logIndex: 0, txHash: word(Number(block)), address };
    const event: EventRow = { ...place, contract, name, args: args as Record<string, Json> };
    await insertEvents(store.db, [event]);
  };
  const lease = <Event extends EventName<"leases">>(name: Event, args: ToldArgs<"leases", Event>) =>
    tell("leases", account(9), name, args);
  const fund = <Event extends EventName<"facility">>(name: Event, args: ToldArgs<"facility", Event>) =>
    tell("facility", facility, name, args);
  const paid = (paidAssets: string, prepaidAssets: string) => {
    return { paidAssets, leftAssets: "0", dueAt: "0", prepaidAssets };
  };
  const reduced = (payee: string, paidAssets: string, prepaidAssets: string) => ({
    payee,
    paidAssets,
    prepaidAssets,
    lateFeeAssets: "0",
    lateFeeLeftAssets: "0",
    leftAssets: "0",
  });
  const noClauses = JSON.parse(
    JSON.stringify(NO_CLAUSES, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value)),
  ) as Record<string, Json>;
  const cash = async () => (await model.summary()).cash;
  const leaseOne = async () => (await model.leases({ limit: 10 })).find(({ leaseId }) => leaseId === "1");
  const meterOf = (availableGpuSec: bigint, reportingCount: bigint) => {
    return meterWordsOf([packMeter(1n, 700n, { ...emptyMeter(2n), availableGpuSec, reportingCount })]);
  };
  const report = (epoch: number, count: number, meter: string[]) => ({
    epoch: String(epoch),
    reportHash: word(900 + epoch),
    submittedAt: String(block * 3600n),
    signerBitmap: "7",
    report: {
      epoch: String(epoch),
      readingsRoot: word(1),
      dataHash: word(2),
      prevReportHash: word(3),
      configDigest: word(4),
      methodologyHash: word(5),
      periodStartAt: "0",
      periodEndAt: "0",
      devicesRegisteredCount: "2",
      devicesReportingCount: String(count),
      meterWords: meter,
    },
  });

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-events-"));
    store = await openStoreIn(join(folder, "data"));
    model = readModel({
      ...silentParts,
      store,
      follower: { isCurrent: () => isCurrent, version: () => 0, afterEach: () => undefined },
      deployment: { chainId: 1, addresses: { asset } } as Deployment,
    });
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("is not ready without a block, nor while the follower is behind", async () => {
    expect(await model.ready()).to.equal(undefined);
    await insertBlocks(store.db, [{ number: 0n, hash: word(7), time: 0n }]);
    expect(await model.ready()).to.deep.equal({ status: "ready", chainId: "1", blockCount: "1", lastEpoch: null });
    isCurrent = false;
    expect(await model.ready()).to.equal(undefined);
    isCurrent = true;
  });

  describe("leases", () => {
    before(async () => {
      const notes = {
        principalKind: "3",
        termMonthCount: "60",
        callPremiumBps: "0",
        targetAssets: "36000000",
        minimumAssets: "0",
        balloonAssets: "0",
        scheduledWad: [],
      };
      const terms = {
        lotId: "1",
        lessee,
        payee: facility,
        asset,
        pricing: "0",
        startAt: "0",
        periodCount: "2",
        baseRentAssets: "1000",
        gpuHourRateAssets: "0",
        ...noClauses,
        relatedParty: true,
        sla: [{ availabilityBps: "9900", creditBps: "1000" }],
        documentHash: word(1),
        salt: word(0),
      };
      const lot = {
        siteId: "1",
        operator,
        gpuCount: "2",
        tdpW: "700",
        modelId: word(8),
        costAssets: "1",
        commissionedAt: "1",
        identityRoot: word(9),
      };
      const settings = {
        asset,
        sponsor: operator,
        firstPaymentAt: "86400",
        raiseUntilAt: "1",
        reserveTargetAssets: "9",
        anticipatedRepaymentAt: "0",
        callableAt: "5",
        fees: [],
        covenants: { dscrPeriodCount: "1", countries: ["0x4649"] },
        ratchet: [{ maxPueE4: "12000", marginBps: "50" }],
        classes: [
          { name: "Fund One A", symbol: "A", terms: { ...notes, kind: "0", dayCount: "1", couponBps: "1000" } },
          { name: "Fund One Residual", symbol: "R", terms: { ...notes, kind: "1", dayCount: "0", couponBps: "0" } },
        ],
      };
      const registry = <Event extends EventName<"registry">>(name: Event, args: ToldArgs<"registry", Event>) =>
        tell("registry", account(8), name, args);
      await registry("ModelAdded", { modelId: word(8), name: "GPU", tdpW: "700" });
      await registry("SiteRegistered", { siteId: "1", operator, country: "0x4649", gridZone: word(0) });
      await registry("LotRegistered", { lotId: "1", siteId: "1", operator, lot });
      await registry("Attested", { lotId: "1", level: "1", expiresAt: "36000", auditor: operator });
      await tell("facilities", account(7), "FacilityCreated", { facility, classTokens: [senior, residual], settings });
      await lease("Opened", { leaseId: "1", lotId: "1", lessee, operator, terms });
      await lease("Opened", { leaseId: "2", lotId: "2", lessee, operator, terms: { ...terms, payee: operator } });
    });

    it("follow prepayment, invoice, payment, escrow, collection and refund", async () => {
      await lease("Prepaid", { leaseId: "1", payer: lessee, assets: "300", prepaidAssets: "300" });
      expect(await leaseOne()).to.include({ prepaidAssets: "300", paidAssets: "0", settledCount: 0 });
      expect(await cash()).to.include({ received: "0", collections: "0" });
      const statement = { dueAssets: "900", slaCreditAssets: "100", baseAssets: "1000" };
      await lease("Invoiced", {
        leaseId: "1",
        periodIndex: "0",
        payee: facility,
        statement,
        payment: paid("300", "0"),
      });
      expect(await leaseOne()).to.include({
        invoicedAssets: "900",
        slaCreditAssets: "100",
        paidAssets: "300",
        owedAssets: "600",
        prepaidAssets: "0",
      });
      await lease("Paid", {
        leaseId: "1",
        periodIndex: "0",
        payer: lessee,
        assets: "500",
        reduction: reduced(facility, "450", "50"),
      });
      await lease("PaidFromEscrow", {
        leaseId: "1",
        periodIndex: "0",
        reduction: { ...reduced(facility, "20", "30"), lateFeeAssets: "3" },
      });
      await lease("Paid", {
        leaseId: "2",
        periodIndex: "0",
        payer: lessee,
        assets: "7",
        reduction: reduced(operator, "7", "0"),
      });
      expect(await leaseOne()).to.include({
        paidAssets: "770",
        lateFeeAssets: "3",
        owedAssets: "130",
        prepaidAssets: "30",
        settledCount: 1,
      });
      expect(await cash()).to.include({ received: "773", collections: "773" });
      expect(await model.lot(1n)).to.include({ leaseId: "1" });

      await lease("Collected", { payee: facility, asset, assets: "773" });
      await lease("Collected", { payee: lessee, asset, assets: "5" });
      await fund("Collected", { assets: "773", rentAssets: "773", collectionsAssets: "773" });
      expect(await cash()).to.include({ received: "773", collections: "773" });

      await lease("Invoiced", {
        leaseId: "1",
        periodIndex: "1",
        payee: facility,
        statement: { dueAssets: "0", slaCreditAssets: "0" },
        payment: paid("0", "30"),
      });
      await lease("Refunded", { leaseId: "1", lessee, assets: "30" });
      expect(await leaseOne()).to.include({ prepaidAssets: "0", settledCount: 2, relatedParty: true });
      expect(await model.lot(1n), "an ended lease").to.include({ leaseId: null });
    });

    it("leave a lot where it was moved to, and with whom it was sold to", async () => {
      expect(await model.lot(1n)).to.include({ siteId: "1", operator, country: "FI" });
      await tell("registry", account(8), "SiteRegistered", { siteId: "2", operator, country: "0x4e4f" });
      await tell("registry", account(8), "LotMoved", { lotId: "1", siteId: "2" });
      expect(await model.lot(1n)).to.include({ siteId: "2", country: "NO", operator });
      await tell("registry", account(8), "LotPassed", { lotId: "1", operator: lessee, seller: facility });
      expect(await model.lot(1n)).to.include({ siteId: "2", operator: lessee });
    });
  });

  describe("facility", () => {
    it("goes through its states; cash sums up with surplus and with money that was not drawn", async () => {
      const one = async () => (await model.facility(facility))!;
      const step = (stepIndex: string, kind: string, subjectIndex: string, dueAssets: string, paidAssets: string) =>
        fund("StepPaid", { paymentIndex: "0", stepIndex, step: { kind, subjectIndex }, dueAssets, paidAssets });
      await fund("Subscribed", { account: lessee, classIndex: "0", assets: "36000000", raisedAssets: "36000000" });
      await fund("Subscribed", { account: lessee, classIndex: "1", assets: "4000000", raisedAssets: "4000000" });
      expect(await one()).to.include({ state: "Raising", nextPaymentAt: "86400" });
      await fund("FundingStarted", { startedAt: String((block + 1n) * 3600n), escrowAssets: "40000000" });
      await fund("Pledged", { lotId: "1", costAssets: "1", evidenceClass: "3" });
      expect((await one()).lotIds).to.deep.equal(["1"]);
      // An hour at 10 % on 36,000,000, actual/360: 416.66 rounded down.
      expect((await one()).classes.map(({ owedAssets }) => owedAssets)).to.deep.equal(["36000416", "0"]);

      await fund("PerformingStarted", { startedAt: "0", returnedAssets: "1000", reserveAssets: "7" });
      const scheduled = { returnedAssets: "900", levelPaymentAssets: "1", interestDueAssets: "1" };
      await fund("ClassScheduled", { classIndex: "0", ...scheduled });
      await tell("classToken", senior, "Accrued", { accrualIndex: "1", interestAssets: "0", principalAssets: "900" });
      await tell("classToken", residual, "Accrued", { accrualIndex: "1", interestAssets: "0", principalAssets: "100" });
      await fund("SurplusBooked", { assets: "30", collectionsAssets: "800" });
      const raised = { received: "1810", fees: "0", claimable: "1000", claimed: "0", reserve: "7", collections: "800" };
      expect(await cash()).to.deep.equal(raised);

      await step("0", "0", "0", "50", "50");
      await step("1", "1", "0", "500", "400");
      await step("2", "2", "0", "350", "350");
      await step("3", "5", "0", "7", "7");
      await fund("CoverTested", { paymentIndex: "0", netAssets: "675", serviceAssets: "500" });
      await fund("PaymentMade", {
        paymentIndex: "0",
        dueAt: String((block + 1n) * 3600n),
        collectionsAssets: "800",
        reserveAssets: "350",
        trappedAssets: "7",
      });
      await tell("classToken", senior, "Accrued", { accrualIndex: "2", interestAssets: "400", principalAssets: "0" });
      await tell("classToken", senior, "Claimed", { holder: lessee, to: lessee, assets: "1200" });
      expect(await cash()).to.deep.equal({
        received: "1810",
        fees: "50",
        claimable: "200",
        claimed: "1200",
        reserve: "350",
        collections: "7",
      });
      const [a] = (await one()).classes;
      // Two hours' interest on 35,999,100 since the payment date, and 100 left over from it.
      // at 10 % and the margin of the table's last row, as nobody showed the PUE.
      expect(a).to.include({ outstandingAssets: "35999100", owedAssets: String(35_999_100 + 100 + 874) });
      expect(await one()).to.include({ state: "Performing", paymentCount: 1, nextPaymentAt: String(32 * 86_400) });
      expect((await model.summary()).months).to.equal(1);
      const [payment] = (await model.payments(facility, { limit: 5 }))!;
      expect(payment!.steps.map(({ kind, paidAssets }) => [kind, paidAssets])).to.deep.equal([
        ["Fee", "50"],
        ["Interest", "400"],
        ["Reserve", "350"],
        ["Trap", "7"],
      ]);
      expect(payment).to.include({ trappedAssets: "7", netAssets: "675", serviceAssets: "500" });
      expect(await model.payments(facility, { limit: 5, before: 0n })).to.deep.equal([]);

      await fund("BreachOpened", { trigger: "2", subjectId: "1", openedAt: "5" });
      await fund("BreachOpened", { trigger: "1", subjectId: "0", openedAt: "6" });
      await fund("StateChanged", { from: "2", to: "3" });
      await fund("MarginSet", { periodIndex: "1", pueE4: "12001", marginBps: "25" });
      expect(await one()).to.include({ state: "CashTrap", trappedAssets: "7", dscrBps: 13_500, marginBps: 25 });
      await fund("BreachCured", { trigger: "1", subjectId: "0" });
      expect((await one()).breaches).to.deep.equal([{ trigger: "Coverage", subjectId: "1", openedAt: "5" }]);
      await fund("StateChanged", { from: "3", to: "5" });
      await lease("Purchased", { leaseId: "1", purchaser: lessee, payee: facility, assets: "40" });
      await fund("Collected", { assets: "40", rentAssets: "0", collectionsAssets: "40" }); // the price of a lot
      await fund("LotPurchased", { lotId: "2", purchaser: lessee, leaseId: "1" });
      await fund("LotSold", { lotId: "1", buyer: lessee, priceAssets: "60", collectionsAssets: "100" });
      expect(await one()).to.include({ state: "Enforcement", collectionsAssets: "100", nextPaymentAt: "2764800" });
      await lease("Collected", { payee: facility, asset, assets: "40" });
      expect(await cash()).to.include({ received: "1910", collections: "107", reserve: "350" });
      expect((await one()).lotIds).to.deep.equal([]);
      await fund("FacilityClosed", { closedAt: "0" });
      await fund("ClassWrittenOff", { classIndex: "0", lossAssets: "35999000" });
      await tell("classToken", senior, "LossAccrued", { lossAssets: "35999000", lossPerShareRay: "1" });
      expect(await one()).to.include({ state: "Closed", nextPaymentAt: null });
      const loss = { outstandingAssets: "100", owedAssets: "100", lossAssets: "35999000" };
      expect((await one()).classes[0]).to.include(loss);
    });
  });

  describe("a purchase of a lot", () => {
    it("is shown until it is undone", async () => {
      expect(await leaseOne()).to.include({ state: "Bought", purchaser: lessee });
      expect(await model.lot(1n)).to.include({ leaseId: "1" });
      const received = BigInt((await cash()).received);
      await lease("PurchaseUndone", { leaseId: "1", lessee });
      expect(received - BigInt((await cash()).received)).to.equal(40n); // the price goes back
      expect(await leaseOne()).to.include({ state: "Ended", purchaser: null });
      expect(await model.lot(1n)).to.include({ leaseId: null });
    });
  });

  describe("epochs", () => {
    before(async () => {
      await tell("telemetry", account(10), "Opened", { epoch: "100", challengeSec: "7200", maxDelaySec: "1" });
      const submit = (args: ToldArgs<"telemetry", "Submitted">) => tell("telemetry", account(10), "Submitted", args);
      await submit(report(100, 2, meterOf(7200n, 2n)));
      const submittedAt = String(block * 3600n);
      await tell("telemetry", account(10), "Skipped", {
        epoch: "101",
        skipHash: word(101),
        submittedAt,
        reasonHash: word(1),
      });
      await submit(report(102, 1, meterOf(10_800n, 1n)));
    });

    it("are final when the challenge window has passed, and a skipped one moves no counter", async () => {
      const shown = await model.epochs({ limit: 10 });
      expect(
        shown.map(({ epoch, state, devicesReportingCount }) => [epoch, state, devicesReportingCount]),
      ).to.deep.equal([
        ["102", "Submitted", "1"],
        ["101", "Skipped", "0"],
        ["100", "Final", "2"],
      ]);
      expect(shown[1]).to.include({ reportHash: word(101), devicesRegisteredCount: "2" });
      expect(await model.epoch(101n)).to.include({ report: null, readings: null });
      const meters = (await model.meters(1n, { fromEpoch: 101n, toEpoch: 102n, limit: 10 }))!;
      expect(meters.map(({ meter }) => [meter.availableGpuSec, meter.reportingCount])).to.deep.equal([
        ["7200", 0],
        ["10800", 1],
      ]);
      expect(meters[0]!.ratios).to.include({ coverageBps: 0, allocationBps: 0 });
      expect(await model.meters(77n, { fromEpoch: 0n, toEpoch: 200n, limit: 1 })).to.equal(undefined);
      expect(await model.summary()).to.include({ lastEpoch: "102", finalEpoch: "101" });
    });

    it("are not final while they are halted, and final again when they are upheld", async () => {
      await tell("telemetry", account(10), "Halted", { epoch: "100" });
      expect((await model.epochs({ limit: 1, before: 101n }))[0]!.state).to.equal("Submitted");
      expect((await model.summary()).finalEpoch).to.equal(null);
      await tell("telemetry", account(10), "Resolved", { epoch: "100", rolledBack: false });
      expect((await model.epochs({ limit: 1, before: 101n }))[0]!.state).to.equal("Final");
    });

    it("are gone when they are rolled back, and their meters with them; what is filed again is shown", async () => {
      const range = { fromEpoch: 100n, toEpoch: 102n, limit: 10 };
      const shown = async () => (await model.epochs({ limit: 10 })).map(({ epoch, state }) => [epoch, state]);
      await tell("telemetry", account(10), "Resolved", { epoch: "102", rolledBack: false });
      expect((await shown()).length).to.equal(3);
      await tell("telemetry", account(10), "Resolved", { epoch: "101", rolledBack: true });
      expect(await shown()).to.deep.equal([["100", "Final"]]);
      expect(await model.epoch(101n)).to.equal(undefined);
      expect(await model.summary()).to.include({ lastEpoch: "100", finalEpoch: "100" });
      expect((await model.meters(1n, range))!.length).to.equal(1);
      await tell("telemetry", account(10), "Submitted", report(101, 1, meterOf(9_000n, 1n)));
      expect((await shown()).at(0)).to.deep.equal(["101", "Submitted"]);
      expect((await model.epoch(101n))!.report!.meters.length).to.equal(1);
      expect((await model.meters(1n, range))!.map(({ meter }) => meter.availableGpuSec)).to.deep.equal([
        "7200",
        "9000",
      ]);
    });
  });

  describe("a month's report", () => {
    it("has the month's last hour, which is reported and becomes Final after the month", async () => {
      await fund("Pledged", { lotId: "1", costAssets: "1", evidenceClass: "3" });
      const telemetry = async () => (await model.report(facility, "1970-01"))!.telemetry;
      block = 744n; // the next one is of 1 February
      await tell("telemetry", account(10), "Submitted", report(743, 2, meterOf(20_000n, 2n)));
      expect(await telemetry()).to.include({ toEpoch: "743", reportingCount: "2", isFinal: false });
      block += 2n;
      await tell("telemetry", account(10), "Submitted", report(744, 1, meterOf(20_000n, 1n)));
      expect(await telemetry()).to.include({ toEpoch: "743", reportingCount: "2", isFinal: true });
    });
  });

  describe("a facility with a table of dates and a principal account", () => {
    const [second = "", notes = "", rest = ""] = [21, 22, 23].map(account);
    const datesAt = ["8640000", "16502400", "24364800"];
    const own = <Event extends EventName<"facility">>(name: Event, args: ToldArgs<"facility", Event>) =>
      tell("facility", second, name, args);

    before(async () => {
      const { settings } = (await model.history(facility, { limit: 1 }))![0]!.args as unknown as Required<
        ToldArgs<"facilities", "FacilityCreated">
      >;
      const [first, last] = settings.classes!;
      const scheduledWad = ["800000000000000000", "400000000000000000", "0"];
      const terms = { ...first!.terms, principalKind: "1", termMonthCount: "3", scheduledWad };
      await lease("Assigned", { leaseId: "71", from: lessee, to: second });
      await lease("Assigned", { leaseId: "72", from: lessee, to: notes });
      await tell("facilities", account(7), "FacilityCreated", {
        facility: second,
        classTokens: [notes, rest],
        settings: { ...settings, firstPaymentAt: datesAt[0]!, classes: [{ ...first, terms }, last!] },
      });
      const place = { block, logIndex: 1, txHash: word(Number(block)), address: account(7) };
      const args = { facility: second, datesAt };
      await insertEvents(store.db, [{ ...place, contract: "facilities", name: "DatesSet", args }]);
      await own("Subscribed", { account: lessee, classIndex: "0", assets: "1000" });
      await own("FundingStarted", { startedAt: "0" });
      await own("PerformingStarted", { returnedAssets: "0", reserveAssets: "0" });
      await lease("Purchased", { leaseId: "1", purchaser: lessee, payee: second, assets: "600" });
      await own("Collected", { assets: "650", rentAssets: "0", collectionsAssets: "650" });
      await own("PrincipalBooked", { priceAssets: "600", foundAssets: "50" });
      const paymentIndex = "0";
      await own("ClassPrepaid", { paymentIndex, classIndex: "0", assets: "400", scaleRay: String(5n * 10n ** 26n) });
      await own("StepPaid", {
        paymentIndex,
        step: { kind: "3", subjectIndex: "0" },
        dueAssets: "600",
        paidAssets: "600",
      });
      await own("PrincipalUsed", { paymentIndex, priceAssets: "600", foundAssets: "0" });
      const left = { reserveAssets: "0", trappedAssets: "0" };
      await own("PaymentMade", { paymentIndex, dueAt: datesAt[0]!, collectionsAssets: "600", ...left });
      await tell("classToken", notes, "Accrued", { accrualIndex: "1", interestAssets: "0", principalAssets: "600" });
    });

    it("names a lease that was assigned to it before its creation, and no other", async () => {
      await lease("Assigned", { leaseId: "73", from: lessee, to: second });
      expect((await model.facility(second))!.plantedLeaseIds).to.deep.equal(["71"]);
    });

    it("names a listed lot's former lease up to 0.9.0, while it lacks an invoice or owes the facility", async () => {
      const [third, before] = [account(70), block];
      const lotIds = { 80: "8", 81: "8", 82: "8", 83: "9", 84: "10" };
      for (const [leaseId, lotId] of Object.entries(lotIds)) {
        await lease("Opened", { leaseId, lotId, terms: { asset: leaseId === "82" ? lessee : asset } });
        await lease("Defaulted", { leaseId, endCount: "1" });
      }
      const created = (await model.history(facility, { limit: 1 }))![0]!.args;
      await tell("facilities", account(7), "FacilityCreated", { ...created, facility: third });
      const place = {
        block,
        txHash: word(Number(block)),
        address: account(7),
        contract: "facilities",
        name: "LotListed",
      } as const;
      await insertEvents(store.db, [
        { ...place, logIndex: 1, args: { facility: third, lotId: "8", leaseId: "85" } },
        { ...place, logIndex: 2, args: { facility: third, lotId: "9", leaseId: "0" } },
      ]);
      expect((await model.facility(third))!.formerLeases).to.deep.equal([]);
      const older = readModel({
        ...silentParts,
        store,
        deployment: { chainId: 1, addresses: { asset } } as Deployment,
        provider: { ...silentParts.provider, send: () => Promise.resolve("0x00") },
      });
      const former = async () => (await older.facility(third))!.formerLeases;
      expect(await former()).to.deep.equal(["80", "81"].map((leaseId) => ({ leaseId, isOwing: false })));
      const payment = { ...paid("0", "0"), leftAssets: "9" };
      await lease("Invoiced", { leaseId: "80", payee: operator, payment });
      await lease("Invoiced", { leaseId: "81", payee: third, payment });
      await lease("Paid", { leaseId: "81", reduction: reduced(operator, "9", "0") });
      expect(await former()).to.deep.equal([{ leaseId: "81", isOwing: true }]);
      await lease("Paid", { leaseId: "81", reduction: reduced(third, "9", "0") });
      expect(await former()).to.deep.equal([]);
      await store.db.query("delete from events where block > $1", [before]);
    });

    it("is exposed to faked downtime unless each lot has a listed lease without credits", async () => {
      const before = block;
      const created = (await model.history(facility, { limit: 1 }))![0]!.args;
      const [none, free, credit] = [[], [{ creditBps: "0" }], [{ creditBps: "0" }, { creditBps: "1" }]];
      const cases = { 0: [none, "0"], 91: [none, "0"], 92: [free, "0"], 93: [credit, "0"], 94: [none, "1"] } as const;
      const found = [];
      for (const [leaseId, [sla, maxBps]] of Object.entries(cases)) {
        const address = account(100 + Number(leaseId));
        await lease("Opened", { leaseId, lotId: "8", terms: { sla: [...sla], efficiency: { maxBps } } });
        await tell("facilities", account(7), "FacilityCreated", { ...created, facility: address });
        const place = { block, logIndex: 1, txHash: word(Number(block)), address: account(7) };
        const args = { facility: address, lotId: "8", leaseId };
        await insertEvents(store.db, [{ ...place, contract: "facilities", name: "LotListed", args }]);
        found.push((await model.facility(address))!.knownIssues.filter((number) => [4, 6, 7].includes(number)));
      }
      expect(found).to.deep.equal([[6, 7], [], [], [6], [6]]);
      expect((await model.facility(second))!.knownIssues).to.include.members([4, 6, 7, 16]);
      await store.db.query("delete from events where block > $1", [before]);
    });

    it("is marked for its undeclared owner, and on contracts of 0.3.0 for these too", async () => {
      const reverted = Object.assign(makeError("reverted", "CALL_EXCEPTION"), { data: "0x" });
      const call = ({ data }: { data: string }) =>
        data.startsWith(id("standstillUntilAt()").slice(0, 10)) ? Promise.reject(reverted) : Promise.resolve(ZeroHash);
      const lacking = (address: string) => Object.assign(silentContracts.facility(address), { runner: { call } });
      const released = readModel({
        ...silentParts,
        store,
        deployment: { chainId: 1, addresses: { asset } } as Deployment,
        contractsAfter: () => ({ ...silentContracts, facility: lacking }),
      });
      const [today, then] = [(await model.facility(second))!, (await released.facility(second))!];
      expect(today.cautions.map(({ code }) => code))
        .to.include("NoOwner")
        .and.not.include("NoWorkout");
      expect(then.cautions.map(({ code }) => code)).to.include.members(["NoWorkout", "NoOwner"]);
      expect(then).to.include({ isOlder: false, hasWorkout: false, ownership: null, standstill: null });
    });

    it("shows the account, what it paid, and the table's next date", async () => {
      expect(await model.facility(second)).to.deep.include({
        datesAt,
        nextPaymentAt: datesAt[1],
        principalAssets: "50",
      });
      expect(await model.facility(facility)).to.deep.include({ datesAt: [], principalAssets: "0" });
      const [payment] = (await model.payments(second, { limit: 1 }))!;
      expect(payment).to.include({ principalAssets: "600", prepaidAssets: "400" });
    });

    it("expects the scaled schedule on the table's dates", async () => {
      const calendar = (await model.calendar(second))!;
      expect(calendar.map(({ dueAt }) => dueAt)).to.deep.equal(datesAt);
      expect(calendar.map(({ classes }) => classes[0]!.leftAssets)).to.deep.equal(["400", "200", "0"]);
      // 91 days at 10.5 % on 400, by actual/360.
      expect(calendar[1]!.classes[0]).to.include({ interestDueAssets: "10", principalDueAssets: "200" });
    });

    it("has the table and the purchases of its lots among its events, once on all pages", async () => {
      const first = (await model.history(second, { limit: 3 }))!;
      const more = (await model.history(second, { limit: 50, after: BigInt(first.at(-1)!.eventId) }))!;
      const foreign = [...first, ...more].filter(({ address }) => address !== second && address !== notes);
      expect(foreign.map(({ name }) => name)).to.deep.equal(["FacilityCreated", "DatesSet", "Purchased"]);
      expect(foreign[2]!.args).to.include({ leaseId: "1", lotId: "1" });
    });
  });
});
