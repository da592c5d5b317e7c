import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { id } from "ethers";

import { audit } from "../../../server/cli/audit/command.ts";
import { startKeeper, type Keeper } from "../../../server/keeper/keeper.ts";
import { INTERFACES, contractsAt, send } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { waitText } from "../../../server/protocol/waits.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { actorsOf } from "../../../world/actors.ts";
import { facilitySettings } from "../../../world/facility.ts";
import { createLoan } from "../../worlds/loans.ts";
import { fixDay } from "../../../world/quotes.ts";
import { cashOf } from "../../../world/statement.ts";
import {
  FIRST_EPOCH,
  FIRST_PAYMENT_AT,
  payer,
  readingOf,
  startStage,
  wire,
  type SignedReading,
  type Stage,
} from "../../worlds/withOracles.ts";
import { isValuing } from "../../worlds/valuing.ts";

const LAST = FIRST_EPOCH + 743n;
const DAY_SEC = 86_400;
const FEBRUARY_AT = Date.UTC(2026, 1, 1) / 1000;

describe("keeper", function () {
  let stage: Stage;
  let keeper: Keeper;
  let monthSnapshot: string;

  // The lots are reported in the last three hours of January only: before, their meters stand at zero.
  before(async () => {
    stage = await startStage(LAST - 2n);
    const oracles = await stage.startOracles();
    keeper = startKeeper(stage.contracts, stage.world.deployment);
    let hours: SignedReading[] = [];
    for (let epoch = LAST - 2n; epoch <= LAST; epoch++) {
      hours = [0, 1, 2].map((n) => readingOf(stage, n, epoch, { before: hours[n] }));
      await Promise.all(oracles.map((oracle) => oracle.ingest(hours.map(wire), (epoch + 1n) * 3600n)));
      const { report } = await stage.close(oracles);
      expect(report.devicesReportingCount).to.equal(3n);
    }
    await stage.stopOracles();
    monthSnapshot = (await stage.provider.send("evm_snapshot", [])) as string;
  });
  after(() => stage.stop());
  afterEach(async () => {
    await stage.provider.send("evm_revert", [monthSnapshot]);
    monthSnapshot = (await stage.provider.send("evm_snapshot", [])) as string;
  });

  const verbs = async (at: number) => {
    await stage.advanceTo(at);
    const { actions } = await keeper.run(BigInt(at));
    // Valuing has its own test below, and the telemetry feed has its own file.
    const isOfRent = (place: number) => actions[place + 1]?.verb === "settle";
    const own = actions.filter((action, place) => (!isValuing(action) || isOfRent(place)) && action.verb !== "update");
    return own.map(({ verb, subject }) => `${verb} ${subject}`);
  };
  const place = () => stage.world.deployment.facilities[0]!;
  /** The lessees pay what is invoiced: a payment date waits for it. */
  const payRent = () => actorsOf(stage.world, stage.fleet, stage.provider).payRent();

  it("does nothing while the period's last meters can be challenged, and all of it once they are final", async () => {
    expect(await verbs(FEBRUARY_AT + DAY_SEC - 60)).to.deep.equal([]);
    const done = await verbs(FEBRUARY_AT + DAY_SEC + 60);
    expect(done).to.deep.equal([
      `record lots 1, 2, epoch ${LAST}`,
      "settle lease 1, period 0",
      "settle lease 2, period 0",
      `collect ${place().address}`,
    ]);
    expect(await verbs(FEBRUARY_AT + DAY_SEC + 60)).to.deep.equal([]);
  });

  it("distributes at the payment date and not a minute before, once", async () => {
    await verbs(FIRST_PAYMENT_AT - 90);
    await payRent();
    expect(await verbs(FIRST_PAYMENT_AT - 60)).to.deep.equal([`collect ${place().address}`]);
    expect(await verbs(FIRST_PAYMENT_AT - 30)).to.deep.equal([]);
    expect(await verbs(FIRST_PAYMENT_AT)).to.deep.equal([`distribute ${place().address}`]);
    expect(await verbs(FIRST_PAYMENT_AT + 60)).to.deep.equal([]);
    expect(await stage.contracts.facility(place().address).paymentCount()).to.equal(1n);
  });

  it("does all of it when it comes late, as soon as the rent is there, which is where the books say", async () => {
    const done = await verbs(FIRST_PAYMENT_AT + DAY_SEC);
    expect(done.map((action) => action.split(" ")[0])).to.deep.equal(["record", "settle", "settle", "collect"]);
    await payRent();
    expect(await verbs(FIRST_PAYMENT_AT + DAY_SEC + 60)).to.deep.equal([
      `collect ${place().address}`,
      `distribute ${place().address}`,
    ]);
    const { received, fees, claimable, claimed, reserve, collections } = await cashOf(stage.contracts, place());
    expect(received).to.be.greaterThan(0n);
    expect(fees + claimable + claimed + reserve + collections).to.equal(received);
    expect(claimed).to.equal(0n);
  });

  it("does not repeat what somebody else has done", async () => {
    await stage.advanceTo(FEBRUARY_AT + DAY_SEC + 60);
    const filing = (await stage.contracts.telemetry.queryFilter(stage.contracts.telemetry.filters.Submitted(LAST)))[0]!;
    const { reportHash, submittedAt, report } = filing.args;
    const meterWords = [...report.meterWords];
    await send(stage.contracts.telemetry.record(LAST, { reportHash, submittedAt, meterWords }, [0, 1]));
    await send(stage.contracts.leases.settle(1, 0));
    expect(await verbs(FEBRUARY_AT + DAY_SEC + 90)).to.deep.equal([
      "settle lease 2, period 0",
      `collect ${place().address}`,
    ]);
  });

  it("lets a lease wait for its index, and its payee's payment date with it; the others' periods go on", async () => {
    const { leases } = stage.contracts;
    const settle = async (leaseId: bigint, period: bigint) => {
      if (leaseId === 1n) throw new Refusal("Lease_IndexNotFixed", { leaseId, periodIndex: period });
      return await leases.settle(leaseId, period);
    };
    const waiting = new Proxy(leases, {
      get: (target, name) => (name === "settle" ? settle : (Reflect.get(target, name) as unknown)),
    });
    keeper = startKeeper({ ...stage.contracts, leases: waiting }, stage.world.deployment);
    expect(await verbs(FIRST_PAYMENT_AT)).to.deep.equal([
      `record lots 1, 2, epoch ${LAST}`,
      "settle lease 2, period 0",
    ]);
    keeper = startKeeper(stage.contracts, stage.world.deployment);
    expect((await verbs(FIRST_PAYMENT_AT + 60)).map((action) => action.split(" ")[0])).to.deep.equal([
      "settle",
      "collect",
    ]);
    await payRent();
    expect((await verbs(FIRST_PAYMENT_AT + 120)).at(-1)).to.equal(`distribute ${place().address}`);
  });

  it("a payment date waits for the meters of its month, and is run without that rent after 15 days", async () => {
    // Two months on the clock, one of them with meters.
    const done = await verbs(Date.UTC(2026, 2, 4) / 1000);
    expect(done.filter((action) => !action.startsWith("record"))).to.deep.equal([
      "settle lease 1, period 0",
      "settle lease 1, period 1", // a base rent needs no meters, unlike the rent by the hour of lease 2
      "settle lease 2, period 0",
      `collect ${place().address}`,
      `distribute ${place().address}`, // January's
    ]);
    const marchAt = Date.UTC(2026, 2, 1) / 1000;
    expect(await verbs(marchAt + 15 * DAY_SEC - 60)).to.deep.equal([]);
    expect(await verbs(marchAt + 15 * DAY_SEC)).to.deep.equal([`distribute ${place().address}`]);
  });

  describe("the value of the lots", () => {
    const appraised = async (at: number) => {
      await stage.advanceTo(at);
      return (await keeper.run(BigInt(at))).actions.some(({ verb }) => verb === "appraise");
    };
    const HALF_LIFE_SEC = DAY_SEC;

    it("is renewed when half of its life is over, and not before", async () => {
      keeper = startKeeper(stage.contracts, stage.world.deployment);
      await fixDay(stage.contracts.computeIndex, stage.world.cast.publishers, stage.fleet, FEBRUARY_AT - DAY_SEC);
      expect(await appraised(FEBRUARY_AT + 600)).to.equal(true);
      const { computedAt } = await stage.contracts.valuation.facilityValue(place().address);
      expect(computedAt).to.equal(BigInt(FEBRUARY_AT));
      expect(await appraised(FEBRUARY_AT + HALF_LIFE_SEC - 600)).to.equal(false);
      expect(await appraised(FEBRUARY_AT + HALF_LIFE_SEC + 600)).to.equal(true);
    });

    it("is made although the deployment file names no lots, as after `rackbond deploy`", async () => {
      keeper = startKeeper(stage.contracts, { ...stage.world.deployment, identities: [] });
      expect(await appraised(FEBRUARY_AT + 600)).to.equal(true);
    });

    it("that an input keeps stale is retried twice a day, no more", async () => {
      keeper = startKeeper(stage.contracts, stage.world.deployment);
      // The newest day of the index is a month old.
      expect(await appraised(FEBRUARY_AT + 600)).to.equal(true);
      const { computedAt } = await stage.contracts.valuation.facilityValue(place().address);
      expect(computedAt).to.be.lessThan(BigInt(FEBRUARY_AT - 2 * DAY_SEC));
      expect(await appraised(FEBRUARY_AT + HALF_LIFE_SEC / 2 - 600)).to.equal(false);
      expect(await appraised(FEBRUARY_AT + HALF_LIFE_SEC / 2 + 1200)).to.equal(true);
    });

    it("that fails for a lot without a rate stops nothing else", async () => {
      const { valuation } = stage.contracts;
      const appraise = () => Promise.reject(new Refusal("Valuation_IndexOutOfRange", {}));
      const refusing = new Proxy(valuation, {
        get: (target, name) => (name === "appraise" ? appraise : (Reflect.get(target, name) as unknown)),
      });
      keeper = startKeeper({ ...stage.contracts, valuation: refusing }, stage.world.deployment);
      await stage.advanceTo(FIRST_PAYMENT_AT);
      await keeper.run(BigInt(FIRST_PAYMENT_AT));
      await payRent();
      const { actions } = await keeper.run(BigInt(FIRST_PAYMENT_AT));
      expect(actions.at(-1)?.verb).to.equal("distribute");
    });
  });

  describe("says what waits:", () => {
    /** What waits after a turn, except valuations, which are always old in this world. */
    const waits = async (at: number, by = startKeeper(stage.contracts, stage.world.deployment)) => {
      await stage.advanceTo(at);
      const { waiting } = await by.run(BigInt(at));
      return waiting.map(waitText).filter((text) => !text.startsWith("value of "));
    };
    const payment = () => `payment 0 of ${place().address}`;
    const SETTLED_AT = FEBRUARY_AT + DAY_SEC + 60;

    /** Stops the telemetry as the contract of faults does. */
    const halt = async (epoch: bigint) => {
      const { faults: from, telemetry: to } = stage.world.deployment.addresses;
      await stage.provider.send("anvil_setBalance", [from, "0xde0b6b3a7640000"]);
      await stage.provider.send("anvil_impersonateAccount", [from]);
      const data = INTERFACES.telemetry.encodeFunctionData("halt", [epoch]);
      const hash = (await stage.provider.send("eth_sendTransaction", [{ from, to, data }])) as string;
      // waitForTransaction waits for a higher block than it has seen, which may never come after a snapshot was restored.
      while ((await stage.provider.send("eth_getTransactionReceipt", [hash])) === null) await sleep(20);
      expect(await stage.contracts.telemetry.haltedFromEpoch()).to.equal(epoch);
    };

    it("an hour that can be challenged, and until when", async () => {
      const { submittedAt } = (
        await stage.contracts.telemetry.queryFilter(stage.contracts.telemetry.filters.Submitted(LAST))
      )[0]!.args;
      expect(Number(submittedAt)).to.be.within(FEBRUARY_AT, FEBRUARY_AT + 59);
      const minute = Number(submittedAt) === FEBRUARY_AT ? "00" : "01";
      expect(await waits(FEBRUARY_AT + DAY_SEC - 60)).to.deep.equal([
        `${payment()}: lease 1, period 0: the report of hour ${LAST} can still be challenged; it is final at 2026-02-02 00:${minute} UTC`,
        `${payment()}: lease 2, period 0: the report of hour ${LAST} can still be challenged; it is final at 2026-02-02 00:${minute} UTC`,
      ]);
    });

    it("an hour that is not on-chain", async () => {
      const epoch = BigInt(Date.UTC(2026, 2, 1) / 3_600_000) - 1n;
      expect(await waits(Date.UTC(2026, 2, 3, 12) / 1000)).to.deep.equal([
        `payment 1 of ${place().address}: lease 1, period 1: the report of hour ${epoch} is not on the chain yet`,
        `payment 1 of ${place().address}: lease 2, period 1: the report of hour ${epoch} is not on the chain yet`,
      ]);
    });

    it("only rent by the hour, three days after a month without oracles; the audit agrees with the base rent", async () => {
      const said = await waits(Date.UTC(2026, 2, 4) / 1000);
      expect(said).to.have.length(1);
      expect(said[0]).to.contain("lease 2, period 1: the report of hour");
      const { leases } = stage.contracts;
      const [invoiced] = await leases.queryFilter(leases.filters.Invoiced(1, 1));
      expect(invoiced!.args.statement.dueAssets).to.equal(await leases.rentAt(1, 1));
      const { differences, income } = await audit({
        deployment: stage.world.deployment,
        rpcUrl: stage.chain.url,
        sources: [],
        isPrivateAllowed: true,
        maxDifferences: 100,
        onProgress: () => undefined,
      });
      expect(income).to.include({ invoiceCount: 3 });
      expect(differences).to.deep.equal([]);
    });

    it("telemetry that is halted, which is a failure too", async () => {
      await halt(LAST);
      const failures: string[] = [];
      const onFailure = (subject: string) => failures.push(subject);
      keeper = startKeeper(stage.contracts, stage.world.deployment, { onFailure });
      expect(await waits(SETTLED_AT, keeper)).to.deep.equal([
        `${payment()}: lease 1, period 0: telemetry is halted from hour ${LAST} on, until the halt is resolved`,
        `${payment()}: lease 2, period 0: telemetry is halted from hour ${LAST} on, until the halt is resolved`,
      ]);
      expect(failures).to.deep.equal(["lease 1", "lease 2"]);
    });

    it("telemetry that takes no report of an earlier hour, as a later one is halted", async () => {
      await halt(LAST + 5_000n);
      expect((await waits(Date.UTC(2026, 2, 3, 12) / 1000))[0]).to.equal(
        `payment 1 of ${place().address}: lease 1, period 1: telemetry is halted from hour ${LAST + 5_000n} on, until the halt is resolved`,
      );
    });

    it("a payment date that has not come, then an invoice that is not paid, then nothing", async () => {
      expect(await waits(SETTLED_AT)).to.deep.equal([`${payment()}: it is due at 2026-02-03 00:00 UTC`]);
      // The first lessee has paid a month ahead.
      const { dueAt } = await stage.contracts.leases.receivable(2, 0);
      expect(new Date(Number(dueAt) * 1000).toISOString()).to.match(/^2026-02-12T00:01/);
      expect(await waits(FIRST_PAYMENT_AT)).to.deep.equal([
        `${payment()}: lease 2, period 0: the lessee has not paid the invoice; the payment date waits for it until 2026-02-12 00:02 UTC`,
      ]);
      await payRent();
      expect(await waits(FIRST_PAYMENT_AT + 60)).to.deep.equal([
        `payment 1 of ${place().address}: it is due at 2026-03-03 00:00 UTC`,
      ]);
    });

    it("rent that nobody has settled, where nothing is sent", async () => {
      const trial = startKeeper(stage.contracts, stage.world.deployment, { isDryRun: true });
      expect(await waits(FIRST_PAYMENT_AT, trial)).to.deep.equal([
        `${payment()}: lease 1, period 0: its invoice is not made yet; anyone can make it, and the keeper does`,
        `${payment()}: lease 2, period 0: its invoice is not made yet; anyone can make it, and the keeper does`,
      ]);
    });

    it("a facility that is still raising money", async () => {
      const { cast, deployment } = stage.world;
      const settings = facilitySettings(deployment.addresses, cast, {
        name: "Rackbond Two",
        symbol: "RB2",
        seniorAssets: 10n ** 9n,
        costAssets: 2n * 10n ** 9n,
        raiseUntilAt: FEBRUARY_AT + 9 * DAY_SEC,
        firstPaymentAt: FEBRUARY_AT + 40 * DAY_SEC,
      });
      const admin = contractsAt(deployment.addresses, cast.admin.connect(stage.provider));
      const { facility: address, classTokens } = await createLoan(admin, settings, cast.equity);
      const facilities = [{ address, classTokens, prices: [], markets: [] }];
      const said = await waits(SETTLED_AT, startKeeper(stage.contracts, { ...deployment, facilities }));
      expect(said).to.deep.equal([`payment 0 of ${address}: the facility makes no payments in the state Raising`]);
    });

    it("a value that an input keeps old, or that its contract refuses, until it is tried again", async () => {
      keeper = startKeeper(stage.contracts, stage.world.deployment);
      const values = async (at: number) => {
        await stage.advanceTo(at);
        const { waiting } = await keeper.run(BigInt(at));
        return waiting.map(waitText).filter((text) => text.startsWith("value of "));
      };
      const old = [
        `value of ${place().address}: the value cannot be renewed: its oldest input is valid only until 2026-01-04 00:00 UTC, and a newer one is needed`,
      ];
      expect(await values(FEBRUARY_AT + 600)).to.deep.equal(old);
      expect(await values(FEBRUARY_AT + 1200)).to.deep.equal(old);
      const { valuation } = stage.contracts;
      const appraise = () => Promise.reject(new Refusal("Valuation_IndexOutOfRange", {}));
      const refusing = new Proxy(valuation, {
        get: (target, name) => (name === "appraise" ? appraise : (Reflect.get(target, name) as unknown)),
      });
      keeper = startKeeper({ ...stage.contracts, valuation: refusing }, stage.world.deployment);
      expect(await values(FEBRUARY_AT + 1800)).to.deep.equal([
        `value of ${place().address}: a contract refuses it (Valuation_IndexOutOfRange)`,
      ]);
      await fixDay(stage.contracts.computeIndex, stage.world.cast.publishers, stage.fleet, FEBRUARY_AT - DAY_SEC);
      keeper = startKeeper(stage.contracts, stage.world.deployment);
      expect(await values(FEBRUARY_AT + 2400)).to.deep.equal([]);
    });

    // This test comes last, because it has the oracles close an hour.
    it("the index of the day on which a period starts", async () => {
      const { deployment, cast } = stage.world;
      const { addresses } = deployment;
      const operator = contractsAt(addresses, cast.operator.connect(stage.provider));
      const { modelId } = await operator.registry.lot(1);
      await send(operator.registry.registerLot(1, modelId, 1, 1n, FEBRUARY_AT - DAY_SEC, id("root")));
      const lessee = await payer(stage, "index");
      const terms = {
        lotId: 3,
        lessee: lessee.address,
        payee: cast.operator.address,
        asset: addresses.asset,
        pricing: 2,
        startAt: FEBRUARY_AT,
        periodCount: 2,
        baseRentAssets: 0n,
        gpuHourRateAssets: 0n,
        ...NO_CLAUSES,
        index: { source: addresses.computeIndex, participationBps: 10_000n, floorAssets: 1n, capAssets: 10n ** 9n },
        documentHash: id("terms"),
        salt: id("salt"),
      };
      const { types } = structOf(Leases__factory.abi, "open", "terms");
      const domain = domainOf(await operator.leases.eip712Domain());
      await send(operator.leases.open(terms, await lessee.signTypedData(domain, types, terms)));
      await send(contractsAt(addresses, lessee).leases.terminate(3)); // with this hour
      await stage.close(await stage.startOracles());
      await stage.stopOracles(); // the chain is set back after this test, and their next report would never be mined

      const said =
        "lease 3, period 0: the compute rate of its first day is not set yet; without one, the lease's lowest rate applies from 2026-02-11 01:00 UTC";
      const trial = startKeeper(stage.contracts, deployment, { isDryRun: true });
      expect(await waits(SETTLED_AT + 3600, trial)).to.include(said);
      expect((await trial.run(BigInt(SETTLED_AT + 3600))).actions).to.not.deep.include({
        verb: "settle",
        subject: "lease 3, period 0",
      });
      expect(await waits(SETTLED_AT + 3600)).to.include(said);
      await fixDay(stage.contracts.computeIndex, cast.publishers, stage.fleet, FEBRUARY_AT);
      expect(await waits(SETTLED_AT + 7200)).to.deep.equal([`${payment()}: it is due at 2026-02-03 00:00 UTC`]);
    });
  });
});
