import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { apiAt } from "../../server/base/apiClient.ts";
import type { Program } from "../../server/local.ts";
import { proposeCallPrices } from "../../server/model/call/callPrices.ts";
import { creationOf } from "../../server/model/deal/creation.ts";
import { parseDeal, type Deal } from "../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf } from "../../server/model/dealTerms.ts";
import type { Listing } from "../../server/protocol/financing/listing.ts";
import type { Facility } from "../../server/schemas/api.ts";
import type { FacilityListing } from "../../server/schemas/listing.ts";
import type { Advance } from "../../server/schemas/operators.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { contractTerms, TERMS } from "../../server/protocol/leaseTerms.ts";
import { DAY_SEC, YEAR_SEC } from "../../server/protocol/seconds.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { readDeal } from "../../simulate/deal.ts";
import { leaseTermsOf } from "../../server/model/deal/leases.ts";
import { headAt } from "../../world/blockTime.ts";
import { openFacility } from "../../world/facility.ts";
import { fund } from "../../world/seed.ts";
import { runHere } from "../worlds/commands.ts";
import { START_AT, advanceTo, startRunning, startWorld, type RunningWorld } from "../worlds/withProgram.ts";

// The world's facility lists lot 1 with its take-or-pay lease 1, and lot 2, whose metered lease 2 is subordinate.

const USD = 1_000_000n;

describe("what a facility lists", function () {
  this.timeout(300_000);
  let world: RunningWorld;
  let program: Program;
  let stateCount = 0;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const run = (by: Wallet, line: string) => {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    return runHere(world.folder, variables, line.split(" "));
  };
  const done = async <Result>(by: Wallet, line: string) => {
    const { code, out, said } = await run(by, `${line} --json`);
    expect(code, said).to.equal(0);
    return { ...(JSON.parse(out) as Result), said };
  };
  const refusal = async (by: Wallet, line: string) => {
    const { code, said } = await run(by, line);
    expect(code, said).to.be.above(0);
    return said;
  };
  const ask = async <Answer>(path: string) => {
    await program.follow();
    return await apiAt(program.apiUrl).request<Answer>("GET", `v1/facilities/${path}`);
  };

  /** A deal of one lot of $100,000, let for $3,000 a month with an option at $20,000. */
  const dealOf = (changes: Partial<Deal> = {}): Deal => {
    const deal = readDeal("xai-2026").content;
    const lot = { ...deal.lots[0]!, model: world.fleet[0]!.model.name, gpuCount: 4, cost: "100000" };
    return {
      ...deal,
      lots: [lot],
      leases: [{ ...deal.leases[0]!, rent: "3000", purchase: "20000" }],
      classes: [{ ...deal.classes[0]!, target: "60000" }],
      residual: { target: "45000" },
      fees: [],
      reserve: { target: "5000", initial: "5000" },
      ...changes,
    };
  };
  /** This loan has no gap even without its rent. */
  const loanOf = (changes: Partial<Deal> = {}) =>
    dealOf({ ownership: "loan", classes: [{ ...dealOf().classes[0]!, target: "40000" }], ...changes });
  const hourlyOf = (changes: Partial<Deal> = {}) => {
    const { rent: _, ...lease } = dealOf().leases[0]!;
    return loanOf({ leases: [{ ...lease, pricing: "Metered", gpuHourRate: "2", tripleNet: false }], ...changes });
  };
  const lineOf = (deal: Deal) => {
    const callPricesBps = deal.ownership === "loan" ? undefined : proposeCallPrices(parseDeal("deal", deal).content);
    writeFileSync(join(world.folder, "deal.json"), JSON.stringify({ ...deal, callPricesBps }));
    return `facility --deal deal.json --sponsor ${world.cast.sponsor.address} --state ${++stateCount}.json`;
  };
  const create = (deal: Deal, flags = "") =>
    done<{ facility: string; listed: object[]; warnings: string[] }>(world.cast.admin, lineOf(deal) + flags);

  /** Creates a facility that the commands refuse. */
  const createDirectly = (deal: Deal, listings: Listing[]) => {
    const [{ addresses }, { admin, sponsor, equity }] = [world.deployment, world.cast];
    const [terms, raiseUntilAt] = [facilityTermsOf(deal, []), calendarOf(deal).fundedAt];
    const parties = { sponsor: sponsor.address, borrower: equity.address };
    const data = creationOf({ deal, terms, addresses, raiseUntilAt, listings, ...parties });
    const contracts = as(admin);
    const { args } = contracts.facilities.interface.parseTransaction({ data })!;
    const create = contracts.facilities.createWithOwnership;
    return openFacility(contracts, create(...(args.toArray(true) as Parameters<typeof create>)));
  };

  const register = async (commissionedAt = START_AT - 3 * DAY_SEC) => {
    const { registry } = as(world.cast.operator);
    const lotId = (await registry.lotCount()) + 1n;
    const model = id(world.fleet[0]!.model.name);
    await send(registry.registerLot(1, model, 4, 100_000n * USD, commissionedAt, id(`lot ${lotId}`)));
    await send(as(world.cast.auditor).registry.attest(lotId, 3, START_AT + YEAR_SEC, id("inventory")));
    return lotId;
  };
  const letLot = async (lotId: bigint, months = 60) => {
    const { operator, lessees } = world.cast;
    const [deal, lessee, { leases }] = [dealOf(), lessees[0]!, as(operator)];
    const parties = { lotId, lessee: lessee.address, payee: operator.address, asset: world.deployment.addresses.asset };
    const drafted = leaseTermsOf(deal, { ...deal.leases[0]!, months }, parties);
    const terms = contractTerms({ ...drafted, startAt: String(START_AT) });
    const signature = await lessee.signTypedData(domainOf(await leases.eip712Domain()), TERMS.types, terms);
    await send(leases.open(terms, signature));
    return await leases.leaseCount();
  };
  const give = (wallet: Wallet, spender: string, assets: bigint) =>
    fund({ provider: world.provider, addresses: world.deployment.addresses }, wallet, spender, assets);
  const raise = async (facility: string) => {
    const { equity } = world.cast;
    await give(equity, facility, 105_000n * USD);
    for (const [index, dollars] of [60_000n, 45_000n].entries())
      await send(
        as(equity)
          .facility(facility)
          .subscribe(index, dollars * USD),
      );
    await send(as(equity).facility(facility).startFunding());
  };
  const advanceOf = async (lotId: bigint, facility: string) => {
    const line = `operator advance --lot ${lotId} --facility ${facility}`;
    return (await done<{ advances: Advance[] }>(world.cast.operator, line)).advances[0]!;
  };
  const draw = async (lotId: bigint, facility: string) => {
    const { operator } = world.cast;
    await give(operator, operator.address, 10_000n * USD);
    await done(operator, `operator bond --lot ${lotId}`);
    await send(as(world.cast.operator).registry.offerLien(lotId, facility));
    return BigInt(
      (
        await done<{ drawnAssets: string }>(
          world.cast.sponsor,
          `operator draw --lot ${lotId} --pay sponsor --accept-breach`,
        )
      ).drawnAssets,
    );
  };

  before(async () => {
    world = await startWorld({ isListed: true });
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
  });
  after(() => world.stop());

  describe("before a subscription and a draw", () => {
    before(async () => {
      program = await startRunning(world, join(world.folder, "data"));
    });
    after(() => program.stop());

    it("is in the API with each listed lease's terms, beside the subordinate leases", async () => {
      const { address } = world.deployment.facilities[0]!;
      const { lots, subordinateLeases } = await ask<FacilityListing>(`${address}/listing`);
      expect(lots.map(({ lot, lease }) => [lot.lotId, lease?.leaseId, lease?.payee])).to.deep.equal([
        ["1", "1", address],
        ["2", undefined, undefined],
      ]);
      expect(subordinateLeases.map(({ leaseId }) => leaseId)).to.deep.equal(["2"]);
      const { listedLotIds, cautions } = await ask<Facility>(address);
      expect([listedLotIds, cautions.map(({ code }) => code)]).to.deep.equal([["1", "2"], ["NoReserve"]]);
      const { out } = await run(world.cast.equity, `invest listing --facility ${address} --api ${program.apiUrl}`);
      expect(out).to.contain("Earliest end after (months): 12").and.contain("Lease 2 of lot 2 is subordinate");
    });

    describe("rackbond facility", () => {
      let [lotId, leaseId] = [0n, 0n];
      let [bare, listing] = ["", ""];

      it("refuses a purchase and a loan before their lots are registered", async () => {
        for (const deal of [dealOf(), loanOf()])
          expect(await refusal(world.cast.admin, lineOf(deal))).to.contain("would list no lots");
      });

      it("leaves it to the API to say what a facility lacks that was created in another way", async () => {
        const { covenants } = dealOf();
        const lacking = { covenants: { ...covenants, maxLtvBps: 0 }, reserve: { target: "5000", initial: "0" } };
        bare = (await createDirectly(dealOf({ ownership: "loan", ...lacking }), [])).facility;
        const { cautions } = await ask<Facility>(bare);
        expect(cautions.map(({ code }) => code)).to.include.members(["NothingListed", "NoReserve", "NoLtvCovenant"]);
      });

      it("refuses a purchase of a lot whose lease is not open yet, and a loan unless that lease is by the hour", async () => {
        lotId = await register();
        expect(await refusal(world.cast.admin, lineOf(dealOf()))).to.contain(`These lack one: lot ${lotId}.`);
        expect(await refusal(world.cast.admin, lineOf(loanOf()))).to.contain("lease is missing on the chain");
        const { listed, warnings } = await create(
          hourlyOf({ reserve: { target: "5000", initial: "0" } }),
          " --dry-run",
        );
        expect(listed).to.deep.equal([{ lotId: String(lotId), leaseId: null }]);
        expect(warnings.join()).to.contain("Set reserve.initial");
      });

      it("lists the deal's lot and its lease by itself, with the deal's payment dates", async () => {
        leaseId = await letLot(lotId);
        const { facility, listed, warnings, said } = await create(
          dealOf({ paymentDates: ["2026-02-02", "2026-03-03"] }),
        );
        expect(said).to.not.contain("no rated");
        listing = facility;
        expect(listed).to.deep.equal([{ lotId: String(lotId), leaseId: String(leaseId) }]);
        expect(warnings).to.have.length(2);
        expect(warnings.join()).to.match(/yield to worst.*No refinancing is possible/);
        const own = as(world.cast.admin).facility(facility);
        expect(await own.isPurchase()).to.equal(true);
        expect(await own.listedLeaseOf(lotId)).to.equal(leaseId);
        expect(await own.paymentAt(2)).to.equal(BigInt(Date.UTC(2026, 3, 3, 12) / 1000));
      });

      it("names a listed lease whose lessee has no rating", async () => {
        const [{ valuation }, { address }] = [as(world.cast.admin), world.cast.lessees[0]!];
        const { asOfAt, maxAgeSec, lesseeBucket } = await valuation.ratingOf(address);
        await send(valuation.rate(address, { asOfAt, maxAgeSec: 0, lesseeBucket }));
        const { said } = await create(dealOf(), " --dry-run");
        await send(valuation.rate(address, { asOfAt, maxAgeSec, lesseeBucket }));
        expect(said).to.contain(`no rated, independent lessee: ${leaseId}.`);
      });

      it("refuses if two lots equal the deal's one, unless it is told which", async () => {
        const otherId = await register();
        expect(await refusal(world.cast.admin, lineOf(loanOf()))).to.contain("name the lots with --lots");
        const { listed } = await create(hourlyOf(), ` --dry-run --lots ${otherId}`);
        expect(listed).to.deep.equal([{ lotId: String(otherId), leaseId: null }]);
        expect(await refusal(world.cast.admin, `${lineOf(dealOf())} --lots 99`)).to.contain(
          "99, which is not registered",
        );
      });

      it("makes the lots' operator the borrower of a loan, and refuses lots of two operators", async () => {
        const { admin, operator, sponsor } = world.cast;
        const loan = loanOf();
        const { facility } = await create(loan, ` --lots ${lotId}`);
        expect(await as(admin).facility(facility).borrower()).to.equal(operator.address);
        const otherId = await register();
        await send(as(operator).registry.passLot(otherId, sponsor.address));
        expect(await refusal(admin, `${lineOf(loan)} --lots ${lotId},${otherId}`)).to.contain(
          `${sponsor.address} operates lot ${otherId}`,
        );
      });

      it("refuses rules under which the lease on the chain could not be drawn on", async () => {
        const { leases, letting } = dealOf();
        const deal = dealOf({ leases: [{ ...leases[0]!, rent: "9000" }], letting: { ...letting!, minRentBps: 3_601 } });
        expect(await refusal(world.cast.admin, `${lineOf(deal)} --lots ${lotId}`)).to.contain("letting.minRent");
      });

      it("lets the sponsor draw only on a listed lot, and never the reserve", async () => {
        await raise(listing);
        const other = await advanceOf(lotId + 1n, listing);
        expect(other.obstacles.map(({ code }) => code)).to.deep.equal(["NotBonded", "NotListed"]);
        expect(await draw(lotId, listing)).to.equal(100_000n * USD);
        const { keptAssets, obstacles } = await advanceOf(lotId, listing);
        expect([keptAssets, obstacles[0]!.code]).to.deep.equal([String(5_000n * USD), "NoMoney"]);
      });

      it("lets the sponsor draw no more than its book value on an old lot that is not listed", async () => {
        await raise(bare);
        // After two years the model's curve leaves 42.5 % of the cost.
        const oldId = await register((await headAt(world.provider)) - 2 * YEAR_SEC);
        expect(await draw(oldId, bare)).to.be.within(42_400n * USD, 42_500n * USD);
      });

      it("lets the lessee buy at its listed option's price, below the debt", async () => {
        const [lessee, shortId] = [world.cast.lessees[0]!, await register()];
        const ownId = await letLot(shortId, 1);
        const { facility } = await createDirectly(dealOf(), [{ lotId: shortId, leaseId: ownId }]);
        await raise(facility);
        await draw(shortId, facility);
        await advanceTo(world.provider, START_AT + DAY_SEC);
        await give(lessee, lessee.address, 23_000n * USD);
        expect(await refusal(lessee, "operator lease purchase --lease 1")).to.contain("no option to buy");
        expect(await refusal(lessee, `operator lease terminate --lease ${ownId}`)).to.contain("allow no notice");
        await done(lessee, `operator lease purchase --lease ${ownId}`);
        expect(await as(lessee).leases.purchaserOf(ownId)).to.equal(lessee.address);
      });
    });
  });

  describe("a buyer in enforcement", () => {
    let snapshot: unknown;
    const buy = async (flags: string) => {
      const buyer = world.cast.equity;
      await done(buyer, `operator buy ${flags}`);
      const leases = await Promise.all([1, 2].map((leaseId) => as(buyer).leases.lease(leaseId)));
      return leases.map(({ status }) => ({ isBuyers: status.payee === buyer.address, isEnding: status.endAt > 0n }));
    };

    before(async () => {
      const { address } = world.deployment.facilities[0]!;
      const { equity } = world.cast;
      const facility = as(equity).facility(address);
      await send(facility.distribute());
      await advanceTo(world.provider, START_AT + 10 * DAY_SEC);
      await send(facility.declareInterestDefault(0));
      for (const lotId of [1, 2]) await send(facility.startAuction(lotId));
      await give(equity, equity.address, world.costAssets + (await facility.auctionPriceAssets(1)));
    });
    beforeEach(async () => {
      snapshot = await world.provider.send("evm_snapshot", []);
    });
    afterEach(() => world.provider.send("evm_revert", [snapshot]));

    it("ends a subordinate lease", async () => {
      expect((await buy("--lot 2"))[1]).to.deep.equal({ isBuyers: true, isEnding: true });
    });

    it("keeps it on request", async () => {
      expect((await buy("--lot 2 --keep-lease"))[1]).to.deep.equal({ isBuyers: true, isEnding: false });
    });

    it("is told that a listed lease stays, and pays no more than its limit", async () => {
      const { equity } = world.cast;
      expect((await run(equity, "operator buy --lot 1 --dry-run")).out).to.contain("stays, and pays you");
      expect(await refusal(equity, "operator buy --lot 1 --max-price 1")).to.contain("above your limit");
      expect((await buy("--lot 1"))[0]).to.deep.equal({ isBuyers: true, isEnding: false });
    });
  });
});
