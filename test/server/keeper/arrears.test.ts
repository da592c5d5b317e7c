import { expect } from "chai";
import { id, toQuantity } from "ethers";

import { payInvoice } from "../../../server/actions/lessee/paying.ts";
import { callsOf, type ActionContext } from "../../../server/actions/action.ts";
import { seriesName } from "../../../server/protocol/compute/book.ts";
import { openHolder, type Step } from "../../../server/exit/steps.ts";
import { windUp } from "../../../server/exit/windUp.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { FREE, PLEDGED, RENT, USD, hour, startMarket, type MarketStage } from "../../worlds/market.ts";

// Lease 2 begins in March. Its lessee gives notice at once, and so owes the termination fee of 12 months without a meter.

const DAY = 86_400;
const FEE = 1_000n * USD;
const DEPOSIT = 5_000n * USD;

describe("the keeper and unpaid rent", function () {
  let s: MarketStage;
  let restore: () => Promise<void>;
  before(async () => {
    s = await startMarket();
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  /** Returns the due time of the fee. The notice ends after the lease's start. */
  const owing = async (lotId: bigint, payment: Partial<typeof NO_CLAUSES.payment> = {}) => {
    const { operator } = s.cast;
    const { addresses } = s.deployment;
    const terms = {
      ...NO_CLAUSES,
      lotId,
      lessee: s.bob.address,
      payee: lotId === FREE ? operator.address : s.facility,
      asset: addresses.asset,
      pricing: 0,
      startAt: hour(24 * 59),
      periodCount: 13,
      baseRentAssets: RENT,
      gpuHourRateAssets: 0n,
      payment: { ...NO_CLAUSES.payment, cureSec: BigInt(2 * DAY), depositAssets: DEPOSIT, ...payment },
      exit: { ...NO_CLAUSES.exit, noticeSec: BigInt(70 * DAY), terminationFeeAssets: FEE },
      documentHash: id("lease"),
      salt: id("salt"),
    };
    const domain = domainOf(await s.contracts.leases.eip712Domain());
    const signature = await s.bob.signTypedData(domain, structOf(Leases__factory.abi, "open", "terms").types, terms);
    await send(s.coinOf(s.bob).approve(addresses.leases, 100n * RENT));
    await send(s.as(operator).leases.open(terms, signature));
    await send(s.as(s.bob).leases.terminate(2));
    return Number((await s.contracts.leases.receivable(2, 1)).dueAt);
  };
  const turnAt = async (at = 0, options = {}) =>
    (await s.keeper(options)(at)).did.filter((line) => /lease 2|^void/.test(line));

  it("declares a facility's lease in default when the grace period is over, once", async () => {
    const dueAt = await owing(PLEDGED);
    expect(await turnAt(dueAt + 2 * DAY - 60)).to.deep.equal([]);
    expect(await turnAt(dueAt + 2 * DAY, { isDryRun: true })).to.deep.equal(["default lease 2, period 1"]);
    expect(await turnAt()).to.deep.equal(["default lease 2, period 1"]);
    expect((await s.contracts.leases.receivable(2, 1)).assets).to.equal(12n * FEE - DEPOSIT);
    expect(await turnAt()).to.deep.equal([]);
  });

  it("leaves a lessee without a grace period a day to pay", async () => {
    const dueAt = await owing(PLEDGED, { cureSec: 0n });
    expect(await turnAt(dueAt + DAY - 60)).to.deep.equal([]);
    expect(await turnAt(dueAt + DAY)).to.have.length(1);
  });

  it("has the same patience as a holder who winds the facility up", async () => {
    const dueAt = await owing(PLEDGED, { cureSec: 0n });
    const holder = await openHolder(s.deployment, s.provider, s.alice.address);
    const offeredAt = async (at: number) => {
      await s.reach(at);
      const texts: string[] = [];
      const offer = ({ text }: Step) => {
        texts.push(text);
        return Promise.resolve(false);
      };
      await windUp({ ...holder, offer, note: (text) => void texts.push(text) }, { facility: s.facility });
      return texts.filter((text) => text.includes("lease 2"));
    };
    expect((await offeredAt(dueAt + DAY - 60)).join()).to.match(
      /^The lessee of lease 2 owes 12,?000.*no default is due yet$/,
    );
    expect(await offeredAt(dueAt + DAY)).to.deep.equal(["declare lease 2 in default, which ends it for good"]);
  });

  it("ends no lease for less than a day's rent, and none that pays an operator", async () => {
    await owing(FREE);
    expect(await turnAt(hour(24))).to.deep.equal([]);
    await restore();
    await owing(PLEDGED);
    await send(s.as(s.bob).leases.pay(2, 1, 12n * FEE - RENT / 30n + 1n));
    expect(await turnAt(hour(24))).to.deep.equal([]);
  });

  it("counts rent as awaited if the node fails before the period's meters are known", async () => {
    await owing(FREE);
    await s.reach(hour(24 * 95));
    const maintenance = {
      windowsOf: () =>
        Promise.reject(Object.assign(new Error("too many requests"), { code: "CALL_EXCEPTION", data: null })),
    };
    const contracts = { ...s.contracts, maintenance: maintenance as never };
    const keeper = startKeeper(contracts, s.deployment, { isDryRun: true, onFailure: () => undefined });
    const { waiting } = await keeper.run(BigInt(hour(24 * 95)));
    expect(waiting.map(({ rent }) => rent)).to.deep.include({ leaseId: 2n, periodIndex: 0n });
  });

  it("lets the escrow pay instead", async () => {
    await owing(PLEDGED);
    await send(s.as(s.bob).leases.prepay(2, 12n * FEE));
    expect(await turnAt(hour(24))).to.deep.equal(["pay lease 2, period 1, from its escrow"]);
    expect((await s.contracts.leases.lease(2)).status.owedAssets).to.equal(0n);
  });

  it("finds nothing unpaid after a late payment that was mined some time after its plan", async () => {
    await owing(PLEDGED, { lateFeeBps: 10_000n });
    await s.reach(hour(24));
    const context: ActionContext = {
      contracts: s.as(s.bob),
      account: s.bob.address,
      deployment: s.deployment,
      provider: s.provider,
      asset: { symbol: "USD", decimalCount: 6 },
    };
    const plan = await payInvoice.plan(context, { lease: 2n, month: 2n });
    await s.reach(hour(24) + 3_000);
    for (const { to, data } of callsOf(plan)) await send(s.bob.connect(s.provider).sendTransaction({ to, data }));
    expect((await s.contracts.leases.lease(2)).status.owedAssets).to.equal(0n);
  });

  it("voids the hours and returns the deposit after a sale in enforcement", async () => {
    const seriesId = await s.issue();
    await owing(PLEDGED);
    await send(s.as(s.bob).leases.pay(2, 1, 12n * FEE));
    expect(await turnAt()).to.deep.equal([]);
    // The two calls with which a facility sells a lot.
    await s.provider.send("hardhat_impersonateAccount", [s.facility]);
    await s.provider.send("hardhat_setBalance", [s.facility, toQuantity(10n ** 18n)]);
    const { leases } = s.contracts;
    for (const call of [leases.foreclose.populateTransaction(PLEDGED), leases.endSubordinate.populateTransaction(2)])
      await s.provider.send("eth_sendTransaction", [{ ...(await call), from: s.facility }]);
    expect(await turnAt()).to.deep.equal([`void series ${seriesName(seriesId)}`, "refund deposit of lease 2"]);
    expect(await leases.collectableAssets(s.bob, s.deployment.addresses.asset)).to.equal(DEPOSIT);
    expect(await turnAt()).to.deep.equal([]);
  });
});
