import { mock } from "node:test";
import { expect } from "chai";
import { AbiCoder, type Filter, type TransactionRequest } from "ethers";
import type { ActionContext } from "../../../server/actions/action.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import { priceCheck } from "../../../server/actions/trading/farPrice.ts";
import { plantedLeasesOf } from "../../../server/actions/plantedLeases.ts";
import { subscribe } from "../../../server/actions/shares/shares.ts";
import { vaultPurchaseWarnings } from "../../../server/cli/govern/vaultPurchase.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { CAUTION_WORDS } from "../../../server/protocol/financing/cautions.ts";
import { openNode } from "../../../web/wallet/walletNode.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";

// A stranger without a credential, a bond or an attestation assigns a lease to the address of the next facility.

describe("Finding: a planted lease", () => {
  let w: Awaited<ReturnType<typeof guardedWorld>>;
  beforeEach(async () => (w = await guardedWorld()));
  let searchCount = 0;
  afterEach(() => mock.restoreAll());
  const million = () => 1_000_000n * w.unit;

  /** `mostBlocks` is how many blocks the node searches at a time. */
  function contextOf(mostBlocks = Infinity): ActionContext {
    const node = w.ethers.provider;
    const request = ({ method, params = [] }: { method: string; params?: unknown[] }) => {
      if (method !== "eth_getLogs") return node.send(method, params);
      const { fromBlock = 0, toBlock = 0 } = params[0] as Filter;
      searchCount++;
      return Number(toBlock) - Number(fromBlock) < mostBlocks
        ? node.send(method, params)
        : Promise.reject(Object.assign(new Error("range too large"), { code: -32_600 }));
    };
    const { provider } = openNode({ request }, { chainId: 31_337, startBlock: 0 });
    const getLogs = (filter: Filter) => provider.getLogs(filter);
    const call = (request: TransactionRequest) =>
      node.call(request).catch((error: unknown) => {
        throw AbiCoder.getBuiltinCallException("call", {}, (error as { data: string }).data);
      });
    const contracts = contractsAt(w.addresses, {
      provider: { getLogs, getCode: node.getCode.bind(node) } as never,
      call,
    });
    const deployment = { addresses: w.addresses, startBlock: 0, facilities: [] } as never;
    return {
      contracts,
      deployment,
      provider: node,
      account: w.alice.address,
      asset: { symbol: "tUSD", decimalCount: 6 },
    };
  }

  /** The plans of a subscription, a purchase and a sale. */
  async function plansOf(context: ActionContext) {
    const [facility, token] = [await w.facility.getAddress(), await w.facility.classToken(0)];
    const trade = { shareToken: token, asset: w.addresses.asset, pricesWad: [10n ** 18n] };
    return [
      await subscribe.plan(context, { class: { facility, classIndex: 0n, token }, amount: w.unit }),
      await priceCheck(context, { ...trade, isBuying: true }),
      await priceCheck(context, { ...trade, isBuying: false }),
    ];
  }

  for (const isOlder of [false, true])
    it(
      isOlder ? "stopped a default on older contracts" : "cannot stop a default with a price that returns",
      async () => {
        if (isOlder) await w.forgetAssignments();
        const leaseId = await w.plant(million());
        await w.perform();
        await w.time.increase(270 * DAY);
        while (await accepted(w.facility.distribute()));
        await w.leases.connect(w.stranger).purchase(leaseId);
        const isEnforced =
          (await accepted(w.facility.declareInterestDefault(0))) ||
          (await accepted(w.facility.declareMaturityDefault(0)));
        expect(isEnforced).to.equal(!isOlder);
        expect(await plantedLeasesOf(contextOf(), await w.facility.getAddress())).to.deep.equal(isOlder ? ["2"] : []);
      },
    );

  it("cannot repay a senior tranche that has no call date", async () => {
    const leaseId = await w.plant(million(), million() / 5n);
    await w.perform();
    await w.time.increase(DAY);
    await w.leases.connect(w.stranger).terminate(leaseId);
    await w.leases.connect(w.stranger).pay(leaseId, 1, 7n * million());
    await w.time.increase(45 * DAY);
    await w.facility.distribute();
    expect(await w.facility.outstandingAssets(0)).to.be.above(6n * million());
  });

  it("is flagged to subscribers and buyers on older contracts, also beside an older portal", async () => {
    await w.forgetAssignments();
    await w.plant(million());
    await w.create();
    const flags = (await plansOf(contextOf(10))).map(
      (plan) => plan.warnings![0]!.en === CAUTION_WORDS.PlantedLease.en && verdictOf(plan).asks,
    );
    expect(flags).to.deep.equal([true, true, false]);
    const byVault = await contextOf().contracts.vault.subscribe.populateTransaction(await w.facility.classToken(0), 1);
    expect(await vaultPurchaseWarnings(contextOf() as never, byVault)).to.deep.equal([CAUTION_WORDS.PlantedLease]);
    const beside = (shown: object) =>
      plantedLeasesOf(
        { ...contextOf(), api: { request: () => Promise.resolve(shown) } as never },
        w.facility.target as string,
      );
    expect([await beside({}), await beside({ plantedLeaseIds: ["9"] })]).to.deep.equal([["2"], ["9"]]);
  });

  it("is not taken for absent if the node's search would be too long", async () => {
    await w.forgetAssignments();
    await w.connection.networkHelpers.mine(500);
    await w.perform();
    const facility = await w.facility.getAddress();
    expect(await plantedLeasesOf(contextOf(), facility)).to.deep.equal([]);
    expect(await plantedLeasesOf(contextOf(0), facility)).to.equal(null);
    mock.method(performance, "now", () => 100 * searchCount);
    expect((await plansOf(contextOf(2)))[0]!.warnings![0]!.en).to.contain("It is not known whether a lease");
  });
});
