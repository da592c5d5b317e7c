import { expect } from "chai";
import { AbiCoder, MaxUint256, id, keccak256, type TransactionRequest } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import type { Text } from "../../../server/actions/figures.ts";
import { coverWarnings } from "../../../server/actions/operator/lapsingCovers.ts";
import { planLienOffer } from "../../../server/actions/operator/liens.ts";
import { successorWarnings } from "../../../server/actions/operator/selling.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { defaultPayeesOf } from "../../../server/model/deal/budget.ts";
import { creationOf } from "../../../server/model/deal/creation.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf, later } from "../../../server/model/dealTerms.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { boardsOf } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { keeperWorld } from "./keeperWorld.ts";

// The guarded template as a loan. In month 13 a second loan, whose month starts on another day, can refinance it.

const LOAN = { ownership: "loan", callableMonth: 3 };

async function world() {
  const w = await keeperWorld(undefined, LOAN);
  const { ethers, time, operator, addresses, unit, leases, registry } = w;
  const gpus = boardsOf(1n, 256);
  await registry.connect(operator).swapDevices(1, identityRootOf(gpus));
  await registry.attestSeen(1, 2, 2n ** 40n, id("report"), await seen());
  async function seen() {
    const { identityRoot, siteId } = await registry.lot(1);
    return { identityRoot, siteId, changeCount: await registry.changeCount(1) };
  }
  const all: (typeof w.facility)[] = [];
  const raise = async (file: object, lender: typeof operator) => {
    const deal = parseDeal("deal", file).content;
    const terms = facilityTermsOf(deal, defaultPayeesOf(deal, w.admin.address, operator.address));
    const { fundedAt } = calendarOf(deal);
    const rest = { listings: [{ lotId: 1n, leaseId: 1n }], raiseUntilAt: fundedAt, sponsor: operator.address };
    await w.admin.sendTransaction({ to: addresses.facilities, data: creationOf({ deal, terms, addresses, ...rest }) });
    const factory = await ethers.getContractAt("Facilities", addresses.facilities);
    const created = (await factory.queryFilter(factory.filters.FacilityCreated())).at(-1)!;
    const facility = await ethers.getContractAt("Facility", created.args.facility);
    for (const [i, holder] of [lender, operator].entries()) {
      await w.asset.connect(holder).approve(facility, MaxUint256);
      await facility.connect(holder).subscribe(i, (await facility.classAt(i)).terms.targetAssets);
    }
    await time.increaseTo(fundedAt - 1);
    await facility.startFunding();
    all.push(facility);
    return {
      facility,
      spare: (await facility.escrowAssets()) - BigInt(Math.ceil(Number(deal.reserve.initial))) * unit,
    };
  };
  const start = async () => {
    const facilities = [];
    for (const one of all) {
      const classTokens = [await one.classToken(0), await one.classToken(1)];
      facilities.push({ address: one.target, classTokens, prices: [], markets: [] });
    }
    const contracts = contractsAt(addresses, {
      provider: ethers.provider,
      call: w.call,
      estimateGas: (request: TransactionRequest) => w.admin.estimateGas(request),
      sendTransaction: (request: TransactionRequest) => w.admin.sendTransaction(request),
    });
    const keeper = startKeeper(contracts, { addresses, facilities, startBlock: 0, indexFeeds: [] } as never, {
      isWarden: true,
    });
    return async () => await keeper.run(BigInt(await time.latest()));
  };
  await w.bonds.connect(operator).post(await w.bonds.lotBondId(1), await w.bonds.requiredLotAssets(1));
  const { facility: first, spare } = await raise({ ...dealTemplate("2027-02-01"), ...LOAN }, w.alice);
  await registry.connect(operator).offerLien(1, first);
  await first.connect(operator).draw(1, spare);
  await first.connect(operator).startPerforming();
  const turn = await start();
  const dayOf = (at: number) => Math.floor((at - w.startAt) / DAY);
  const step = async (at: number) => {
    if (at > (await time.latest())) await w.reach(dayOf(at));
    await turn();
  };
  const months = async (from: number, until: number) => {
    for (let month = from; month < until; month++) {
      await step(later(w.startAt, month + 1) + DAY);
      await leases.connect(w.lessee).pay(1, month, (await leases.receivable(1, month)).assets);
      await step(later(w.startAt, month + 1) + 9 * DAY);
    }
  };
  const raiseSecond = async () => {
    const classes = [{ name: "A", principal: "4,800,000", coupon: "8%", dayCount: "30/360", amortisation: "level" }];
    const file = { ...dealTemplate("2028-02-17"), ...LOAN, termMonths: 23, classes };
    return await raise(file, w.bob);
  };
  /** The operator lists a pledged GPU in a second lot and takes it back in, which puts the pledged lot at fault. */
  const duplicate = async () => {
    const own = registry.connect(operator);
    const others = boardsOf(2n, 8);
    await own.registerLot(1, (await own.lot(1)).modelId, 8, unit, w.startAt, identityRootOf(others));
    await registry.attest(2, 2, 2n ** 40n, id("report"));
    const mixed = gpus.with(0, others[0]!);
    await own.swapDevices(1, identityRootOf(mixed));
    await w.bonds.proveCopy(
      [identifiedLeaf(1n, gpus, 0), identifiedLeaf(1n, mixed, 0)],
      [identifiedLeaf(2n, others, 0)],
    );
    const { anchor, rootIndex } = await registry.duplicateOf(1);
    const fault = AbiCoder.defaultAbiCoder().encode(["string", "bytes32", "uint64"], ["duplicate", anchor, rootIndex]);
    const lossId = await w.bonds.lossIdOf(await w.bonds.lotBondId(1), keccak256(fault));
    return Number((await w.bonds.meetLoss.staticCall(lossId, 10).catch(() => 0n)) / unit);
  };
  return { w, first, months, raiseSecond, duplicate };
}

describe("Finding: a refinancing silently ends the insurance", function () {
  this.timeout(600_000);

  it("stays a stated risk: the cover pays only the first lender, and each way to a new lender warns of that", async () => {
    const { w, first, months, raiseSecond, duplicate } = await world();
    await w.bonds.connect(w.stranger).giveCoverTo(1, 5_000_000n * w.unit, w.startAt + 1200 * DAY, first);
    await months(0, 12);
    const before = await w.mark();
    expect(await duplicate(), "set aside for the first lender").to.be.above(3_000_000);
    await before.restore();

    const { facility: second, spare: assets } = await raiseSecond();
    const { provider } = w.ethers;
    const context = {
      provider,
      deployment: await w.deployment(),
      contracts: contractsAt(w.addresses, { provider, call: w.call }),
      account: w.operator.address,
      asset: { symbol: "USD", decimalCount: Number(await w.asset.decimals()) },
    } as unknown as ActionContext;
    const [from, to] = [await first.getAddress(), await second.getAddress()];
    const lapse = /Lot 1 has 5,000,000\S* USD of insurers' cover that names another creditor/;
    const said = (warnings: readonly Text[] = []) => warnings.map(({ en }) => en).join(" ");
    expect(said(await successorWarnings(context, from, { address: to }))).to.match(lapse);
    expect(said((await planLienOffer(context, 1n, w.bob.address)).warnings)).to.match(lapse);
    expect(said(await coverWarnings(context, [1n])), "after a payoff").to.match(lapse);
    expect(await coverWarnings(context, [1n], from)).to.deep.equal([]);

    await second.connect(w.operator).refinance(first, [{ lotId: 1, assets }]);
    await second.connect(w.operator).startPerforming();
    expect(await duplicate(), "set aside for the second lender").to.equal(0);
  });
});
