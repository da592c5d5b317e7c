import { expect } from "chai";
import { id } from "ethers";
import { lendingWarnings } from "../../../server/actions/lending/lendingRisks.ts";
import { lendingCallWarnings } from "../../../server/cli/govern/lending.ts";
import { leastCoverBps, leastPunctualBps } from "../../../server/model/risk/leastCover.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Addresses, PublicDeployment } from "../../../server/protocol/deployment.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { template } from "./capitalWorld.ts";
import { GUARDED, lending, show, stressedBps, type Opened, type World } from "./lendingWorld.ts";

// What depositors and borrowers are told, against what the contracts then do.

function sourceOf(w: World, { marketId, params }: Opened) {
  const places = Object.entries({ registry: w.registry, leases: w.leases, valuation: w.valuation, markets: w.markets });
  const addresses = Object.fromEntries(places.map(([name, { target }]) => [name, target])) as Addresses;
  const place = {
    address: w.facility.target,
    classTokens: [params.collateralToken],
    prices: [],
    markets: [{ id: marketId, ...params }],
  };
  const deployment = { addresses, facilities: [place] } as unknown as PublicDeployment;
  return { contracts: contractsAt(addresses, w.ethers.provider), deployment, provider: w.ethers.provider };
}

/** A function that gives a market's warnings as one text. */
function warningsOf(w: World, market: Opened) {
  const [source, { marketId, params }] = [sourceOf(w, market), market];
  return async () => (await lendingWarnings(source, { id: marketId, params } as never)).map(({ en }) => en).join("\n");
}

describe("Findings: the warnings of a deposit or a loan", function () {
  this.timeout(3_600_000);
  let w: World;
  let back: () => Promise<void>;
  let params: Opened["params"];
  let source: ReturnType<typeof sourceOf>;
  let warnings: () => Promise<string>;
  before(async () => {
    w = await lending(template(), 6);
    const market = await w.open(GUARDED);
    [params, source, warnings] = [market.params, sourceOf(w, market), warningsOf(w, market)];
    back = await w.mark();
  });
  afterEach(() => back());

  it("are none for the template in its sixth month", async () => {
    expect(await warnings()).to.equal("");
  });

  it("name a lease whose lessee's rating was withdrawn", async () => {
    await w.valuation.rate(w.lessees[0]!, { asOfAt: await w.time.latest(), maxAgeSec: 0, lesseeBucket: 4 });
    await w.wait(DAY);
    expect(await warnings()).to.contain(`no rated, independent lessee: ${w.listings[0]!.leaseId}.`);
    expect(await warnings()).not.to.contain("expired evidence");
    await w.registry.attest(4, 3, 2n ** 40n, id("report"));
    expect(await warnings()).to.contain("expired evidence");
  });

  it("tell the risk manager who creates a market of a lot with more than the agreed evidence", async () => {
    const creation = {
      to: w.markets.target as string,
      data: w.markets.interface.encodeFunctionData("createMarket", [params]),
    };
    const said = async () => (await lendingCallWarnings(source as never, creation)).join();
    expect(await said()).not.to.contain("higher evidence class");
    await w.registry.attest(4, 3, 2n ** 40n, id("report"));
    expect(await said()).to.contain("higher evidence class than the facility's price insists on: 4.");
  });

  for (const party of ["sponsor", "lessee"] as const)
    it(`name a tranche that the ${party} holds most of, counting what it has posted`, async () => {
      const insider = party === "sponsor" ? w.sponsor : w.lessees[0]!;
      const half = (await w.token.totalSupply()) / 2n;
      await w.admit(insider.address);
      await w.token.connect(w.alice).transfer(insider, half);
      expect(await warnings()).to.equal("");
      await w.markets.connect(w.alice).supplyCollateral(params, half / 5n, insider, "0x");
      expect(await warnings()).to.contain("hold 60.0 % of this tranche");
    });

  it("give a weak deal's cover within a point of what the stress leaves, as the deal file's model does", async () => {
    await w.months(4);
    const saidBps = 100 * Number(/would keep about ([\d.]+)/.exec(await warnings())![1]);
    const measuredBps = await stressedBps(w);
    show({ saidBps, measuredBps, modelBps: leastCoverBps(w.deal) });
    expect(saidBps).to.be.closeTo(measuredBps, 100);
    expect(leastCoverBps(w.deal)).to.be.closeTo(measuredBps, 100);
  });

  it("do not call the cover good while the hardware has no current value", async () => {
    await w.time.increase(10 * DAY);
    expect(await warnings()).to.contain("It is not known what these shares would be worth");
  });
});

describe("Findings: paid rent that waits for a half-yearly date, under a purchase option", function () {
  this.timeout(3_600_000);

  it("liquidates a loan on a tranche that is paid in full, as the model foresees", async () => {
    const [lot] = template().lots;
    const lots = [{ ...lot, lease: { ...lot!.lease, purchase: "1" } }];
    const w = await lending({ ...template(), paymentFrequency: "half-yearly", lots }, 30);
    const market = await w.open(GUARDED);
    expect(await market.borrow(400_000n)).to.equal("ok");
    await w.months(5);
    expect(Number(await w.coverBps(0))).to.be.closeTo(leastPunctualBps(w.deal), 300);
    await w.liquidateAll([market]);
    await w.months(2);
    expect(await w.facility.claimAssets(0)).to.equal(0n);
    expect((await market.result()).seizedPercent).to.be.above(50);
  });
});
