import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import type { JsonRpcProvider } from "ethers";

import type { DrawnHour } from "../../../server/audit/sample.ts";
import { headBlock, insertEvents, type EventRow, type View } from "../../../server/chain/events.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import { checkPayout, type PayoutCheck } from "../../../server/model/payout/check.ts";
import { checkInvoices } from "../../../server/model/payout/invoices.ts";
import type { Payout } from "../../../server/model/payout/payouts.ts";
import { OLDER_RENT_RULES } from "../../../server/older/rent.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { invoiceTable } from "../../../server/readmodel/audit/invoiceTable.ts";
import { assetsIn } from "../../../server/readmodel/audit/paperTable.ts";
import { createdAt } from "../../../server/readmodel/facility/deals.ts";
import { paymentBasisAt } from "../../../server/readmodel/facility/paymentBasis.ts";
import { paymentHoursAt } from "../../../server/readmodel/facility/paymentHours.ts";
import type { PaymentBasis } from "../../../server/schemas/paymentBasis.ts";
import type { Store } from "../../../server/store/store.ts";
import {
  BASE,
  ENDS,
  ethers,
  FULL_CLAUSES,
  GPU_COUNT,
  LINKED_CLAUSES,
  networkHelpers,
  stage,
  type Terms,
} from "../../contracts/leasesStage.ts";
import { openStoreIn } from "../../worlds/database.ts";

// The real leases invoice one month of eight lots, each in another way. The reports and the payee's two payment dates are
// written into the store, with the meters that the leases were given.

const [HOUR, DAY] = [3600, 86_400];
const HOUR_COUNT = (ENDS[1] - ENDS[0]) / HOUR;
const FIRST_EPOCH = ENDS[0] / HOUR;
const LOTS = { down: 1n, late: 2n, maintained: 3n, linked: 4n, curtailed: 5n, ended: 6n, retired: 7n, metered: 8n };
/** Hours of the month, each from the first until before the second. */
const SKIPPED = [300, 310] as const;
const OUTAGE = [100, 120] as const;
const CURTAILED = [400, 480] as const;
const RETIRED_HOUR = 660;
/** The lease that ends early is invoiced while the oracles have filed only this many hours. */
const METERED_HOUR = 600;
/** It says that a lot was committed for 16 hours of every 256, which are 48 in this month. */
const POWER_CODE = "0x61ffff60005260206000f3";

const hour = (index: number) => ENDS[0] + index * HOUR;
const within = (index: number, [from, until]: readonly [number, number]) => Math.max(0, Math.min(index, until) - from);

/** A lot's counters after so many hours. They do not begin at zero, so that a difference is not the same as a sum. */
function countersOf(lotId: bigint, given: number) {
  const index = lotId === LOTS.retired ? Math.min(given, RETIRED_HOUR) : given;
  const downCount = lotId === LOTS.down || lotId === LOTS.maintained ? within(index, OUTAGE) : 0;
  const curtailedCount = lotId === LOTS.curtailed ? within(index, CURTAILED) : 0;
  const gpuSec = (index - within(index, SKIPPED) - downCount - curtailedCount) * GPU_COUNT * HOUR;
  return {
    available: 11 + gpuSec,
    allocated: 7 + gpuSec / 4,
    curtailed: 5 + curtailedCount * GPU_COUNT * HOUR,
    itEnergyWh: 10_000 * index,
    facilityEnergyWh: 12_000 * index,
  };
}

function reportOf(index: number) {
  const meters = Object.values(LOTS)
    .filter((lotId) => lotId !== LOTS.retired || index <= RETIRED_HOUR)
    .map((lotId) => {
      const { available, allocated, curtailed, itEnergyWh, facilityEnergyWh } = countersOf(lotId, index);
      const isSilent = lotId === LOTS.down && index > OUTAGE[0] && index <= OUTAGE[1];
      return packMeter(lotId, 700n, {
        ...emptyMeter(BigInt(GPU_COUNT)),
        reportingCount: BigInt(isSilent ? 0 : GPU_COUNT),
        availableGpuSec: BigInt(available),
        allocatedGpuSec: BigInt(allocated),
        curtailedGpuSec: BigInt(curtailed),
        itEnergyWh: BigInt(itEnergyWh),
        facilityEnergyWh: BigInt(facilityEnergyWh),
      });
    });
  return { meterWords: meterWordsOf(meters) };
}

describe("the invoices behind a payout", () => {
  let folder: string;
  let store: Store;
  let view: View;
  let payee: string;
  let money: { asset: string; oneAssets: bigint };
  /** For each of the two dates: its basis, and what the leases had paid to the payee for it. */
  const dates: { basis: PaymentBasis; paidAssets: bigint }[] = [];

  before(async () => {
    const world = await stage();
    const { leases, lots, meters, lessee, coin } = world;
    const { time } = networkHelpers;
    payee = world.payee.address;
    money = { asset: await coin.getAddress(), oneAssets: 1_000_000n };
    const maintenance = await ethers.deployContract("Maintenance", [leases, lots, meters]);
    const index = await ethers.deployContract("MockIndex");
    const power = ethers.toBeHex(0xbeef, 20);
    await networkHelpers.setCode(power, POWER_CODE);
    await leases.link(ethers.ZeroAddress, power, maintenance);
    const rateWad = 25n * 10n ** 17n;
    await index.setRate(ethers.ZeroHash, ENDS[0], rateWad);
    const metered = { pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: 2_220_001n };
    const payment = { ...FULL_CLAUSES.payment, prepaidMonthCount: 0n, depositAssets: 0n };
    const clauses: Record<keyof typeof LOTS, Partial<Terms>> = {
      down: FULL_CLAUSES,
      late: { payment },
      maintained: {},
      linked: {
        ...LINKED_CLAUSES,
        index: { ...LINKED_CLAUSES.index, source: await index.getAddress(), capAssets: 9_000_000n },
      },
      curtailed: {},
      ended: { exit: FULL_CLAUSES.exit },
      retired: {},
      metered,
    };
    for (const [name, lotId] of Object.entries(LOTS)) {
      if (lotId !== LOTS.retired) {
        await world.addLot(lotId);
        await lots.connect(world.payee).takeLien(lotId);
      }
      await world.open({ ...clauses[name as keyof typeof LOTS], lotId });
      for (const at of [0, HOUR_COUNT, ...(lotId === LOTS.maintained ? OUTAGE : [])])
        await world.record(hour(at), countersOf(lotId, at), lotId);
    }
    for (let at: number = SKIPPED[0]; at < SKIPPED[1]; at++) await meters.skip(FIRST_EPOCH + at);
    await maintenance.connect(lessee).agree(LOTS.maintained, 48);
    await maintenance.announce(LOTS.maintained, 0, hour(OUTAGE[0]), hour(OUTAGE[1]), 0);
    await maintenance.connect(lessee).agreeCurtailment(LOTS.curtailed, 8);

    const pay = async (leaseId: bigint, periodIndex: number, assets: bigint) =>
      (await leases.connect(lessee).pay(leaseId, periodIndex, assets)).blockNumber!;
    const collectable = () => leases.collectableAssets(payee, coin);
    await time.increaseTo(ENDS[1]);
    for (const leaseId of Object.values(LOTS)) if (leaseId !== LOTS.ended) await leases.settle(leaseId, 0);
    await time.increase(3 * DAY);
    await world.record(hour(METERED_HOUR), countersOf(LOTS.ended, METERED_HOUR), LOTS.ended);
    await meters.setFiledUntil(hour(METERED_HOUR));
    await leases.settle(LOTS.ended, 0);
    for (const leaseId of Object.values(LOTS)) if (leaseId !== LOTS.late) await pay(leaseId, 0, 2n * BASE);
    const firstBlock = await pay(LOTS.late, 0, BASE / 4n);
    const firstAssets = await collectable();
    await time.increaseTo(ENDS[1] + 20 * DAY);
    await leases.connect(lessee).terminate(LOTS.ended);
    await pay(LOTS.late, 0, BASE / 4n);
    await time.increase(DAY);
    const secondBlock = await pay(LOTS.late, 0, BASE / 4n);
    const secondAssets = (await collectable()) - firstAssets;

    folder = mkdtempSync(join(tmpdir(), "rackbond-basis-"));
    store = await openStoreIn(join(folder, "data"));
    const addresses = {
      ...Object.fromEntries([...SYSTEM_CONTRACTS, "asset", "rateModel"].map((name) => [name, ethers.ZeroAddress])),
      leases: await leases.getAddress(),
      maintenance: await maintenance.getAddress(),
    };
    const chainId = Number((await ethers.provider.getNetwork()).chainId);
    const id = "00000000-0000-0000-0000-000000000000";
    const deployment = { id, chainId, startBlock: 0, addresses, facilities: [] } as unknown as Deployment;
    const follower = startFollower({ store, provider: ethers.provider as unknown as JsonRpcProvider, deployment });
    await follower.catchUp();
    await follower.stop();

    const { blockNumber: openedBlock } = (await leases.queryFilter(leases.filters.Opened()))[0]!;
    const told: [block: number, contract: string, name: string, args: object][] = [];
    const tell = (contract: string, name: string, args: object, block = openedBlock) =>
      told.push([block, contract, name, args]);
    tell("facilities", "FacilityCreated", { facility: payee, classTokens: [], settings: { asset: money.asset } });
    for (const lotId of Object.values(LOTS).map(String))
      tell("registry", "LotRegistered", { lotId, lot: { gpuCount: "8", modelId: ethers.ZeroHash, operator: payee } });
    tell("computeIndex", "Fixed", { modelId: ethers.ZeroHash, dayAt: String(ENDS[0]), rateWad: String(rateWad) });
    const committed = { fromAt: String(hour(CURTAILED[0])), untilAt: String(hour(CURTAILED[0] + 48)) };
    tell("power", "EventAnnounced", { eventId: "1", terms: committed });
    tell("power", "LotCommitted", { commitmentId: "1", eventId: "1", lotId: String(LOTS.curtailed) });
    for (let at = -1; at < HOUR_COUNT; at++) {
      const filed = { epoch: String(FIRST_EPOCH + at), submittedAt: "1" };
      if (at >= SKIPPED[0] && at < SKIPPED[1]) tell("telemetry", "Skipped", filed);
      else tell("telemetry", "Submitted", { ...filed, report: reportOf(at + 1) });
    }
    tell("facility", "PaymentMade", { paymentIndex: "0", dueAt: String(ENDS[1]) }, firstBlock);
    tell("facility", "PaymentMade", { paymentIndex: "1", dueAt: String(ENDS[2]) }, secondBlock);
    await insertEvents(
      store.db,
      told.map(([block, contract, name, args], place) => {
        const where = { block: BigInt(block), logIndex: 100 + place, txHash: ethers.ZeroHash, address: payee };
        return { ...where, contract, name, args } as EventRow;
      }),
    );
    view = { db: store.db, head: (await headBlock(store.db))! };
    for (const [date, paidAssets] of [firstAssets, secondAssets].entries())
      dates.push({ basis: (await paymentBasisAt(view, payee, BigInt(date), await index.getAddress()))!, paidAssets });
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  interface Changes {
    readonly basis?: (basis: PaymentBasis) => unknown;
    readonly payout?: Partial<Payout>;
    readonly isOlder?: boolean;
  }

  /** Checks a date whose facility has booked as rent all that it was paid, and keeps it. */
  function check(date: number, changes: Changes = {}): PayoutCheck {
    const { paidAssets } = dates[date]!;
    const basis = structuredClone(dates[date]!.basis);
    changes.basis?.(basis);
    const figures = ["reserveAssets", "trappedAssets"].map((name) => ({ name, modelled: 0n, onChain: 0n }));
    const payout = {
      date: { cashAssets: paidAssets, steps: [], figures, isSameList: true, state: {} },
      rentAssets: paidAssets,
      accountAssets: 0n,
      reserveAssets: 0n,
      trappedAssets: 0n,
      shares: [],
      ...changes.payout,
    } as unknown as Payout;
    const { isOlder = false } = changes;
    const invoices = checkInvoices(basis, money, isOlder ? OLDER_RENT_RULES : undefined);
    return checkPayout(payout, { invoices, incomes: basis.incomes }, isOlder);
  }
  const statesOf = ({ states }: PayoutCheck) => `${states.invoices}, ${states.rent}`;
  const invoiceOf = ({ sources }: PayoutCheck, lotId: bigint) => sources.find((one) => one.lotId === lotId)!.invoice!;
  const eventOf = ({ events }: PaymentBasis, name: string, leaseId: bigint) =>
    events.find((one) => one.name === name && one.args["leaseId"] === String(leaseId))!.args;
  const givenOf = (basis: PaymentBasis, leaseId: bigint) => {
    const invoiced = basis.events.find(({ name, args }) => name === "Invoiced" && args["leaseId"] === String(leaseId));
    return basis.invoices.find(({ eventId }) => eventId === invoiced!.eventId)!;
  };
  const without = (name: string) => (basis: PaymentBasis) =>
    (basis.events = basis.events.filter((one) => one.name !== name));

  it("are all made again, and add up to what the leases paid", () => {
    const checked = check(0);
    expect(checked.first).to.equal(undefined);
    expect(statesOf(checked)).to.equal("checked, checked");
    expect(checked.sources).to.have.length(8);
    expect(checked.rent.modelledAssets).to.equal(dates[0]!.paidAssets);
    const statementOf = (lotId: bigint) => invoiceOf(checked, lotId).rent!.statement;
    const cut = Object.values(LOTS).filter((lotId) => statementOf(lotId).slaCreditAssets > 0n);
    expect(cut).to.deep.equal([LOTS.down, LOTS.retired]);
    expect(statementOf(LOTS.down).bonusAssets).to.be.above(0n);
    expect(statementOf(LOTS.linked).rateAssets).to.equal(2_250_000n);
    expect(invoiceOf(checked, LOTS.late)).to.include({ leftAssets: (3n * BASE) / 4n, isLate: false });
  });

  for (const name of ["Announced", "CurtailmentAgreed", "LotCommitted", "MetersMissed"])
    it(`depend on ${name}`, () => expect(check(0, { basis: without(name) }).first?.step).to.equal("invoices"));

  it("follow late rent with its fees into the next date, and keep a termination fee apart from the rent", () => {
    const feeAssets = BASE / 4n;
    const checked = check(1, { payout: { rentAssets: dates[1]!.paidAssets - feeAssets, accountAssets: feeAssets } });
    expect(checked.first).to.equal(undefined);
    expect(statesOf(checked)).to.equal("checked, checked");
    expect(checked.sources.map(({ invoice, isRent, assets }) => [invoice?.kind, isRent, assets])).to.deep.equal([
      ["rent", true, BASE / 2n],
      ["fee", false, feeAssets],
    ]);
    const late = invoiceOf(checked, LOTS.late);
    expect(late).to.include({ isLate: true, earlierAssets: BASE / 4n, leftAssets: BASE / 4n + late.lateFeeAssets });
    expect(late.lateFeeAssets).to.be.above(0n);
  });

  for (const field of [
    "dueAssets",
    "baseAssets",
    "slaCreditAssets",
    "availabilityBps",
    "allocatedGpuSec",
    "rateAssets",
  ])
    it(`differ at the step of the invoices if ${field} is changed by one`, () => {
      const checked = check(0, {
        basis(basis) {
          const { statement } = eventOf(basis, "Invoiced", LOTS.metered) as { statement: Record<string, string> };
          statement[field] = String(BigInt(statement[field]!) + 1n);
        },
      });
      expect(statesOf(checked)).to.equal("differs, unchecked");
      expect(checked.first?.key).to.equal(`invoice ${LOTS.metered} 0`);
    });

  it("differ there if a meter is changed", () => {
    const basis = (changed: PaymentBasis) => (givenOf(changed, LOTS.metered).meters[0]!.allocatedGpuSec = "3607");
    expect(check(0, { basis }).first).to.deep.include({ step: "invoices", key: `invoice ${LOTS.metered} 0` });
  });

  it("differ at the step of the rent if a payment or a late fee is changed, or the facility booked less", () => {
    type Paid = { reduction: Record<string, string> };
    const less = (basis: PaymentBasis) =>
      ((eventOf(basis, "Paid", LOTS.maintained) as Paid).reduction["paidAssets"] = "1");
    expect(check(0, { basis: less }).first).to.deep.include({ step: "rent", key: `invoice ${LOTS.maintained} 0` });
    expect(check(0, { payout: { rentAssets: dates[0]!.paidAssets - 1n } }).first?.key).to.equal("rent");
    const dearer = (basis: PaymentBasis) => {
      const { terms } = eventOf(basis, "Opened", LOTS.late) as { terms: { payment: Record<string, string> } };
      terms.payment["lateFeeBps"] = "1900";
    };
    expect(check(1, { basis: dearer }).first).to.deep.include({ step: "rent", key: `invoice ${LOTS.late} 0` });
  });

  it("are not checked, and no difference, where something is missing", () => {
    const noMeters = (basis: PaymentBasis) => (givenOf(basis, LOTS.metered).meters = []);
    for (const [basis, states] of [
      [noMeters, "partly, checked"],
      [without("Fixed"), "partly, checked"],
      [without("Paid"), "partly, partly"],
      [without("Opened"), "unchecked, unchecked"],
      [(changed: PaymentBasis) => changed.invoices.pop(), "partly, partly"],
    ] as const) {
      const checked = check(0, { basis });
      expect([statesOf(checked), checked.first]).to.deep.equal([states, undefined]);
    }
  });

  it("are left out if one of their payments of this date is missing", () => {
    const basis = (changed: PaymentBasis) => givenOf(changed, LOTS.maintained).receiptIds.push("missing");
    expect(statesOf(check(0, { basis }))).to.equal("partly, partly");
  });

  const paymentOf = ({ events }: PaymentBasis, leaseId: bigint) =>
    events.find(({ name, args }) => name === "Paid" && args["leaseId"] === String(leaseId))!;

  it("count no payment for another period of their lease", () => {
    const basis = (changed: PaymentBasis) => {
      const own = paymentOf(changed, LOTS.late);
      const other = { ...own, eventId: "1", args: { ...own.args, periodIndex: "1" } };
      changed.events.splice(changed.events.indexOf(own), 0, other);
    };
    expect(invoiceOf(check(0, { basis }), LOTS.late)).to.deep.equal(invoiceOf(check(0), LOTS.late));
  });

  it("count a payment from the escrow like any other", () => {
    const basis = (changed: PaymentBasis) => (paymentOf(changed, LOTS.late).name = "PaidFromEscrow");
    expect(invoiceOf(check(0, { basis }), LOTS.late)).to.deep.equal(invoiceOf(check(0), LOTS.late));
  });

  it("are damages and no fee after a default", () => {
    const basis = ({ events }: PaymentBasis) => (events.find(({ name }) => name === "Terminated")!.name = "Defaulted");
    expect(invoiceOf(check(1, { basis }), LOTS.ended).kind).to.equal("damages");
  });

  it("are late from the second after they were due", () => {
    const isLateAfter = (sec: bigint) => {
      const basis = (changed: PaymentBasis) => {
        const { payment } = eventOf(changed, "Invoiced", LOTS.late) as { payment: { dueAt: string } };
        paymentOf(changed, LOTS.late).blockAt = String(BigInt(payment.dueAt) + sec);
      };
      return invoiceOf(check(0, { basis }), LOTS.late).isLate;
    };
    expect([0n, 1n].map(isLateAfter)).to.deep.equal([false, true]);
  });

  it("are not checked if only the first of their meters is missing", () => {
    const checked = check(0, { basis: (changed) => givenOf(changed, LOTS.metered).meters.shift() });
    expect([statesOf(checked), checked.first]).to.deep.equal(["partly, checked", undefined]);
  });

  it("leave other income and proceeds unchecked", () => {
    const [assets, { paidAssets }] = [5n, dates[0]!];
    const basis = ({ incomes }: PaymentBasis) => incomes.push({ lotId: "9", category: "spot", assets: String(assets) });
    expect(statesOf(check(0, { basis, payout: { rentAssets: paidAssets + assets } }))).to.equal("partly, checked");
    expect(statesOf(check(0, { payout: { accountAssets: assets } }))).to.equal("partly, checked");
  });

  it("are not blamed if an older facility gave its date less rent", () => {
    const checked = check(0, { isOlder: true, payout: { rentAssets: BASE } });
    expect([statesOf(checked), checked.first]).to.deep.equal(["unchecked, unchecked", undefined]);
  });

  it("have their hours, with the skipped ones and those in which GPUs were silent", async () => {
    const { lots, hours } = (await paymentHoursAt(view, payee, 0n))!;
    const reportedCount = HOUR_COUNT - (SKIPPED[1] - SKIPPED[0]);
    const signedOf = (lotId: bigint) =>
      Number(lots.find((lot) => lot.lotId === String(lotId))!.signedCount) / GPU_COUNT;
    expect([LOTS.metered, LOTS.down, LOTS.retired].map(signedOf)).to.deep.equal([
      reportedCount,
      reportedCount - (OUTAGE[1] - OUTAGE[0]),
      reportedCount - (HOUR_COUNT - RETIRED_HOUR),
    ]);
    expect(hours).to.have.length(HOUR_COUNT);
    expect(hours[0]).to.deep.equal({
      epoch: String(FIRST_EPOCH),
      gpuCount: 64,
      reportingCount: 64,
      allocatedGpuSec: "57600",
    });
    expect([hours[OUTAGE[0]]!.reportingCount, hours[SKIPPED[0]]!.reportingCount]).to.deep.equal([56, null]);
  });

  it("lead working papers from each sampled hour to the money of its date", async () => {
    const drawn = (drawIndex: number, lotId: bigint, hourIndex: number) =>
      ({ drawIndex, lotId, epoch: BigInt(FIRST_EPOCH + hourIndex) }) as DrawnHour;
    const draws = [drawn(1, LOTS.down, 0), drawn(2, LOTS.down, HOUR_COUNT - 1), drawn(3, LOTS.down, HOUR_COUNT)];
    const { rows } = await invoiceTable(view, (await createdAt(view, payee))!, [{ index: 0, dueAt: 0n }], draws);
    expect(rows.map(({ cells }) => [cells[1], cells[2]])).to.deep.equal([
      ["RB-1-001", "#1 #2"],
      [`${dates[0]!.basis.invoices.length - 1} invoices without a draw`, null],
      ["Received for the date", null],
      ["None paid for these dates", "#3"],
    ]);
    const [sampled, others, total] = rows.map(({ cells }) => assetsIn(cells[9]!));
    expect([sampled! + others!, total]).to.deep.equal([dates[0]!.paidAssets, dates[0]!.paidAssets]);
  });

  it("are unknown for a date that was not run", async () => {
    expect([await paymentBasisAt(view, payee, 2n, payee), await paymentHoursAt(view, payee, 2n)]).to.deep.equal([
      undefined,
      undefined,
    ]);
  });
});
