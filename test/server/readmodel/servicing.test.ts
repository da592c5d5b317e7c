import { join } from "node:path";

import { expect } from "chai";
import { id, ZeroAddress, type Wallet } from "ethers";

import { servicingSheet } from "../../../server/actions/sponsor/servicingSheet.ts";
import { buildApp } from "../../../server/api/app.ts";
import { apiAt } from "../../../server/base/apiClient.ts";
import { openOracleHost } from "../../../server/oracle/oracleHost.ts";
import { openReadModel } from "../../../server/readmodel/readmodel.ts";
import { contractsAt, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Payment } from "../../../server/schemas/facilities.ts";
import type { EquityOutcomes } from "../../../server/schemas/outcomes.ts";
import type { FacilityPool } from "../../../server/schemas/pool.ts";
import type { FacilityValue } from "../../../server/schemas/values.ts";
import type { DateForecast, Servicing } from "../../../server/schemas/servicing.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { headAt } from "../../../world/blockTime.ts";
import { createdIn, facilitySettings, PLAIN_DEBT } from "../../../world/facility.ts";
import { fund, openLease } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { storeIn } from "../../worlds/database.ts";
import {
  advanceTo,
  HOUR_SEC,
  outsideReading,
  postReading,
  runHour,
  SEED,
  START_AT,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";
import { FACTORS } from "../../worlds/withOracles.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";

// Each forecast is compared with what the contracts then pay. The dates are on the first of each month. Lease 1 is
// take-or-pay with one month prepaid, and lease 2 is metered.

const USD = 10n ** 6n;
const at = (day: string) => Date.parse(`2026-${day}T12:00Z`) / 1000;

/** An API without oracles, which would go on filing hours while a test skips weeks. */
async function startApi({ deployment, rpcUrl, folder, provider }: RunningWorld) {
  const host = await openOracleHost({
    deployment,
    rpcUrl,
    store: await storeIn(join(folder, "store")),
    filesFolder: join(folder, "files"),
    methodology: { factors: FACTORS, exceptions: new Map() },
    peers: () => [],
  });
  const app = await buildApp({ config: testConfig(), sources: sampleSources(openReadModel(host, deployment)) });
  return {
    apiUrl: await app.listen({ host: "127.0.0.1", port: 0 }),
    contracts: contractsAt(deployment.addresses, provider),
    follow: () => host.follower.catchUp(),
    async stop() {
      await app.close();
      await host.close();
    },
  };
}

describe("a running facility, as its sponsor sees it", () => {
  let world: RunningWorld;
  let program: Awaited<ReturnType<typeof startApi>>;
  let address: string;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const facility = () => as(world.cast.sponsor).facility(address);
  const goTo = (day: string) => advanceTo(world.provider, at(day));
  const get = async <T>(path = "") => {
    await program.follow();
    return await apiAt(program.apiUrl).request<T>("GET", `v1/facilities/${address}${path}`);
  };
  const servicing = () => get<Servicing>("/servicing");
  /** In whole dollars: what each scenario leaves to the equity, less what the senior class loses. */
  const outcomes = async () =>
    (await get<EquityOutcomes>("/outcomes")).outcomes.map(
      ({ payments, seniorLossAssets }) =>
        payments.reduce((sum, { assets }) => sum + BigInt(assets), -BigInt(seniorLossAssets)) / USD,
    );
  const forecast = async () => (await servicing()).forecast!;
  const keep = async () =>
    startKeeper(as(world.cast.sponsor), world.deployment).run(BigInt(await headAt(world.provider)));
  const give = (wallet: Wallet, assets: bigint) =>
    fund(
      { provider: world.provider, addresses: world.deployment.addresses },
      wallet,
      world.deployment.addresses.leases,
      assets,
    );

  async function pay(leaseId: number, periodIndex: number, part?: bigint) {
    const lessee = world.cast.lessees[0]!;
    const assets = part ?? (await as(lessee).leases.receivable(leaseId, periodIndex)).assets;
    await give(lessee, assets);
    await send(as(lessee).leases.pay(leaseId, periodIndex, assets));
    return assets;
  }

  async function donate(assets: bigint) {
    await give(world.cast.sponsor, assets);
    await send(as(world.cast.sponsor).classToken(world.deployment.addresses.asset).transfer(address, assets));
    await send(facility().sync());
  }

  async function status() {
    await program.follow();
    const { code, out, said } = await runHere(world.folder, {}, [
      "sponsor",
      "status",
      "--facility",
      address.toLowerCase(),
      "--api",
      program.apiUrl,
    ]);
    expect(code, said).to.equal(0);
    return out;
  }

  /** Runs the next date, which must pay what each of these forecasts said. */
  async function expectPaid(...forecasts: DateForecast[]) {
    await send(facility().distribute());
    const [paid, after] = [(await get<Page<Payment>>("/payments")).items[0]!, await get<Facility>()];
    const figures = ({ steps }: Payment | DateForecast) =>
      steps.map((one) => [one.kind, one.dueAssets, one.paidAssets]);
    for (const expected of forecasts) {
      expect(figures(expected)).to.deep.equal(figures(paid));
      expect(expected).to.include({ dueAt: paid.dueAt, state: after.state });
      expect([expected.reserve.afterAssets, expected.principalAccount.afterAssets]).to.deep.equal([
        after.reserveAssets,
        after.principalAssets,
      ]);
      expect(expected.dscr).to.include({ ratioBps: after.cover!.ratioBps, isTested: after.dscrBps !== null });
    }
  }

  function inWorld(given: Parameters<typeof startWorld>[0]) {
    before(async () => {
      world = await startWorld(given);
      program = await startApi(world);
      address = world.deployment.facilities[0]!.address;
    });
    after(async () => {
      await program.stop();
      await world.stop();
    });
  }

  describe("as a purchase", () => {
    inWorld({ isPurchase: true, covenants: { trapDscrBps: 6_000, amortiseDscrBps: 1_000 } });

    it("has the same outcomes for its equity before and after rent is collected", async () => {
      await goTo("03-05");
      await keep();
      await pay(1, 1);
      const waiting = await outcomes();
      await send(facility().collect());
      const moves = (await outcomes()).map((dollars, place) => Math.abs(Number(dollars - waiting[place]!)));
      expect(
        moves.map((dollars) => dollars < 10),
        "rent counts once, wherever it is",
      ).to.deep.equal([true, true, true, true]);
    });
  });

  describe("without reports", () => {
    inWorld({ covenants: { trapDscrBps: 6_000, amortiseDscrBps: 1_000 } });

    it("forecasts a date without rent, and one that is a month away", async () => {
      const empty = await forecast();
      expect(await status()).to.match(/Left unpaid\n[^]*needs 3 payment dates/);
      await goTo("01-01");
      await expectPaid(empty);
      const ahead = await forecast();
      expect(ahead.estimatedRentAssets).to.equal(String(await program.contracts.leases.rentAt(1, 0)));
      await goTo("02-05");
      await keep();
      await goTo("02-17");
      await expectPaid(ahead, await forecast());
    });

    it("names the least rent that avoids a cash trap, to the unit", async () => {
      await goTo("03-05");
      await keep();
      const leastAssets = BigInt((await forecast()).dscr!.trapRentAssets);
      const states = [];
      for (const assets of [leastAssets - 1n, leastAssets]) {
        const snapshot: unknown = await world.provider.send("evm_snapshot", []);
        await pay(1, 1, assets);
        await goTo("03-17");
        await send(facility().distribute());
        states.push(await facility().breachCount());
        await world.provider.send("evm_revert", [snapshot]);
      }
      expect(states).to.deep.equal([1n, 0n]);
    });

    it("follows rent from its invoice to its collection", async () => {
      const invoiced = await servicing();
      expect(await status())
        .to.contain("RB-1-002")
        .and.not.contain("(overdue)");
      const assets = String(await pay(1, 1));
      expect(invoiced.forecast).to.include({ invoicedRentAssets: assets, paidRentAssets: "0" });
      const paid = await servicing();
      expect(paid).to.deep.include({ unpaid: [], uncollectedAssets: assets, collectedAssets: "0" });
      expect((await get<FacilityValue>("/value")).parts.uncollectedAssets).to.equal(assets);
      expect((await get<EquityOutcomes>("/outcomes")).defaulter).to.include({ rentBps: 10_000, isOverdue: false });
      await send(facility().collect());
      expect(await servicing()).to.include({ uncollectedAssets: "0", collectedAssets: assets });
      await goTo("03-17");
      await expectPaid(invoiced.forecast!, paid.forecast!);
    });

    it("counts neither overdue rent, nor money that came too late for the date", async () => {
      await donate(100n * USD);
      await goTo("04-05");
      await keep();
      await goTo("04-17");
      const overdue = await forecast();
      const lessee = world.cast.lessees[0]!.address;
      expect((await get<EquityOutcomes>("/outcomes")).defaulter).to.include({ lessee, isOverdue: true });
      const { largestLots } = await get<FacilityPool>("/pool");
      expect(largestLots[0]).to.nested.include({
        "lease.lessee": lessee,
        invoiceCount: 3,
        paidCount: 2,
        overdueCount: 1,
      });
      expect(await status()).to.match(
        /In arrears since[^]*From the principal account +100\.00 [^]*RB-1-003.*\(overdue\)[^]*Run: rackbond lessee pay[^]*2026-04\.pdf/,
      );
      await pay(1, 2);
      await donate(50n * USD);
      const late = await forecast();
      expect(late.steps).to.deep.equal(overdue.steps);
      await expectPaid(late);
    });

    it("shows amounts that add up, in and out", async () => {
      const [shown, answer] = [await get<Facility>(), await servicing()];
      for (const assetDecimalCount of [0, 3, 4, 5, 6]) {
        const tables = servicingSheet({ ...shown, assetDecimalCount }, answer)[0]!.tables;
        const cents = tables.map(({ rows }) => rows.map(({ cells }) => BigInt(cells[1]!.replace(/\D/g, ""))));
        const sums = cents.flatMap((all) => [all.at(-1), all.slice(0, -1).reduce((sum, one) => sum + one)]);
        expect(new Set(sums).size).to.equal(1);
      }
    });

    it("leaves the rent after a cut-off to the following date", async () => {
      const { cast, provider, fleet } = world;
      const { addresses } = world.deployment;
      const lot = { ...fleet[0]!, lotId: 3n };
      const [costAssets, seniorAssets] = [50_000n * USD, 40_000n * USD];
      await send(as(cast.operator).registry.registerLot(1, id(lot.model.name), 2, costAssets, at("04-17"), id("lot")));
      await send(as(cast.auditor).registry.attest(lot.lotId, 3, at("12-31"), id("inventory")));
      const dates = { raiseUntilAt: at("04-30"), firstPaymentAt: at("07-12") };
      const creation = as(cast.admin).facilities.createWithOwnership(
        facilitySettings(addresses, cast, { name: "Late", symbol: "L", seniorAssets, costAssets, ...dates }),
        {
          letting: { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 },
          listings: [],
          datesAt: [],
          bonds: ZeroAddress,
        },
        { ...PLAIN_DEBT, cutOffDayCount: 40 },
        false,
        cast.equity,
      );
      address = createdIn(await send(creation)).facility;
      expect(await status()).to.contain("Payment dates run from the end of the draws");
      await fund({ provider, addresses }, cast.equity, address, costAssets);
      for (const [index, assets] of [seniorAssets, costAssets - seniorAssets].entries())
        await send(as(cast.equity).facility(address).subscribe(index, assets));
      await send(facility().startFunding());
      await send(as(cast.operator).registry.offerLien(lot.lotId, address));
      await send(facility().draw(lot.lotId, seniorAssets));
      await send(facility().startPerforming());
      const letting = {
        lessee: cast.lessees[0]!,
        payee: address,
        startAt: at("05-01") - 12 * HOUR_SEC,
        isMetered: false,
      };
      const seeding = { seed: SEED, provider, addresses, cast, fleet, genesisAt: 0, startAt: START_AT, ...dates };
      await openLease(seeding, lot, letting);

      const ahead = await forecast();
      await goTo("06-05");
      await send(as(cast.sponsor).leases.settle(3, 0));
      await goTo("07-05");
      await send(as(cast.sponsor).leases.settle(3, 1));
      const invoiced = await forecast();
      const assets = await pay(3, 1);
      await goTo("07-12");
      await expectPaid(ahead, invoiced, await forecast());
      expect((await servicing()).collectedAssets).to.equal(String(assets));
    });

    it("refuses an address that is no facility", async () => {
      const other = world.cast.sponsor.address;
      expect((await fetch(`${program.apiUrl}/v1/facilities/${other}/servicing`)).status).to.equal(404);
      const { code, said } = await runHere(world.folder, {}, [
        "sponsor",
        "status",
        "--facility",
        other,
        "--api",
        program.apiUrl,
      ]);
      expect([code, said.includes(address)]).to.deep.equal([1, true]);
    });
  });

  describe("with a report of January's last hour alone", () => {
    const epoch = BigInt(at("01-31") / HOUR_SEC + 11);
    inWorld({ startEpoch: epoch });

    it("estimates metered rent and service credits from the meters", async () => {
      await goTo("01-01");
      await send(facility().distribute());
      await advanceTo(world.provider, Number(epoch) * HOUR_SEC);
      const oracles = await startRunning(world, join(world.folder, "data"));
      await advanceTo(world.provider, Number(epoch + 1n) * HOUR_SEC);
      await oracles.follow();
      const { devices } = outsideReading(world, epoch).reading;
      await postReading(oracles, outsideReading(world, epoch, { devices: devices.slice(0, 1) }));
      await runHour(world, oracles).finally(() => oracles.stop());
      const estimated = await forecast();
      await goTo("02-02");
      await keep();
      const meteredAssets = await pay(2, 0);
      expect(meteredAssets).to.be.above(0n);
      expect(BigInt(estimated.estimatedRentAssets)).to.be.below(await program.contracts.leases.rentAt(1, 0));
      await expectPaid(estimated);
    });

    it("counts reporting GPUs as the covenant does", async () => {
      const { coverage } = await servicing();
      expect(coverage[1]).to.include({ gpuCount: 2, reportingCount: 1, leastReportingCount: 2 });
      for (const { lotId, coverageBps } of coverage)
        expect(BigInt(coverageBps)).to.equal(
          await program.contracts.valuation.coverageBps(lotId, Number(epoch + 1n) * HOUR_SEC),
        );
    });

    it("shows no coverage before a lot's first report, and says why a breach is open at full coverage", async () => {
      const shown = await apiAt(program.apiUrl).request<Facility>("GET", `v1/facilities/${address}`);
      const breached = { ...shown, breaches: [{ trigger: "Coverage" as const, subjectId: "1", openedAt: "1" }] };
      const given = await servicing();
      const rowWith = (changes: object) =>
        servicingSheet(breached, { ...given, coverage: [{ ...given.coverage[0]!, coverageBps: 10_000, ...changes }] })
          .flatMap(({ tables }) => tables.flatMap(({ rows }) => rows.map(({ cells }) => cells.join(" | "))))
          .find((row) => row.startsWith("GPUs reporting"));
      expect(given.coverage[0]).not.to.have.property("isUnreported");
      expect(rowWith({ isUnreported: true })).to.match(/\| — \| In breach since .* No report has named the lot yet/);
      expect(rowWith({})).to.match(/100\.00.* In breach since .* The limit is met again/);
    });

    it("names the least value that meets the loan-to-value covenant", async () => {
      await sendAppraisal(as(world.cast.sponsor).valuation, address, [1n, 2n]);
      const { owedAssets, valueAssets, leastValueAssets } = (await servicing()).ltv!;
      expect(BigInt(owedAssets)).to.equal(await facility().owedAssets(0));
      expect(BigInt(valueAssets)).to.equal((await program.contracts.valuation.facilityValue(address)).exitAssets);
      const { maxLtvBps } = await facility().covenants();
      const holds = (assets: bigint) => BigInt(owedAssets) * 10_000n <= maxLtvBps * assets;
      expect([BigInt(leastValueAssets) - 1n, BigInt(leastValueAssets)].map(holds)).to.deep.equal([false, true]);
    });
  });
});
