import { MaxUint256, ZeroAddress, type ContractTransactionResponse } from "ethers";
import { filingCall } from "../../server/protocol/telemetry/report.ts";
import { addFacility, addLot } from "../contracts/capitalMore.ts";
import { LLTV, openMarkets } from "../contracts/capitalPlaces.ts";
import { A, capitalStage, DAY, HOUR, UNIT, type CapitalStage } from "../contracts/capitalStage.ts";
import { deployValuation } from "../contracts/capitalValues.ts";
import { CHALLENGE_SEC, idle, later, MAX_DELAY_SEC, NEVER_AT, oracleWallets, Pen } from "../contracts/reports.ts";

// The gas of a loan against the real shares of a facility. Each call must fit into the stage's 15 million gas, which is
// less than Ethereum allows a transaction.

type Note = (name: string, sent: Promise<ContractTransactionResponse>) => Promise<void>;
type Facility = Awaited<ReturnType<typeof addFacility>>;

/** Notes the gas of each call, for a facility of so many lots. Dave borrows, Bob only posts, and Erin deposits. */
export async function measureLending(lotCount: number, note: Note): Promise<void> {
  const w = await capitalStage();
  const { ethers, asset, valuation, dave, bob, erin, mallory } = w;
  const { time } = w.networkHelpers;
  const { markets, kinked } = await openMarkets(w);
  const lotIds: bigint[] = [];
  while (lotIds.length < lotCount) lotIds.push(await addLot(w));
  const facility = await addFacility(w, lotIds);
  const token = await ethers.getContractAt("ClassToken", await facility.classToken(A));
  const oracle = await ethers.deployContract("ClassPrice", [valuation, facility, A, ZeroAddress]);
  const params = { loanToken: asset, collateralToken: token, oracle, irm: kinked, lltv: LLTV };
  await markets.createMarket(params);
  await token.connect(dave).approve(markets, MaxUint256);
  await measureLife(w, facility, lotIds, note);
  await w.fixYesterday(200);
  await w.report();
  await valuation.appraise(facility, lotIds);

  const [borrower, holder, lender] = [markets.connect(dave), markets.connect(bob), markets.connect(erin)];
  const verb = async (name: string, send: () => Promise<ContractTransactionResponse>) => {
    await time.increase(60);
    await note(`Markets.${name}`, send());
  };
  const supply = () => lender.supply(params, 100_000n * UNIT, 0, erin, "0x");
  const post = () => borrower.supplyCollateral(params, 100_000n * UNIT, dave, "0x");
  await supply();
  await verb("supply without debt", supply);
  await post();
  await verb("supplyCollateral", post);
  // Carol's income stays in the book. Otherwise a rounding would decide whether its slot is cleared.
  for (const account of [bob, w.carol]) await borrower.supplyCollateral(params, 10_000n * UNIT, account, "0x");
  await verb("borrow", () => borrower.borrow(params, 50_000n * UNIT, 0, dave, dave));
  await verb("supply beside debt", supply);
  await verb("withdraw", () => lender.withdraw(params, 1000n * UNIT, 0, erin, erin));
  const epoch = Math.floor((await time.latest()) / HOUR);
  for (const lotId of lotIds) await w.meters.setAvailable(lotId, epoch + 1, 8 * HOUR);
  await oracle.showAlive(lotIds, epoch, epoch + 1);
  await verb("settleLoan that pays out", () => markets.settleLoan(params, dave));
  await verb("repay", () => borrower.repay(params, 1000n * UNIT, 0, dave, "0x"));
  await borrower.borrow(params, 1000n * UNIT, 0, dave, dave);

  await asset.connect(mallory).transfer(facility, 60_000n * UNIT);
  await facility.sync();
  await time.increaseTo(await facility.nextPaymentAt());
  await facility.distribute();
  await verb("settleLoan that takes back", () => markets.settleLoan(params, dave));
  await verb("repayFromIncome", () => markets.repayFromIncome(params, dave));
  await verb("repayAndWithdraw", () => borrower.repayAndWithdraw(params, 1000n * UNIT, dave, dave));
  await verb("claimIncome", () => holder.claimIncome(params, bob, bob));
  await verb("withdrawCollateral", () => holder.withdrawCollateral(params, 1000n * UNIT, bob, bob));

  while ((await facility.missedAt(A)) === 0n) {
    await time.increaseTo(await facility.nextPaymentAt());
    await facility.distribute();
  }
  await time.increase(25 * DAY);
  await facility.declareInterestDefault(A);
  await verb("collect", () => lender.collect(params, erin, erin));
}

/** The stage's telemetry is a mock, so life is shown to a second price source, which reads a real one. */
async function measureLife(w: CapitalStage, facility: Facility, lotIds: bigint[], note: Note): Promise<void> {
  const { ethers, authority, registry } = w;
  const { time } = w.networkHelpers;
  const epoch = BigInt(Math.floor((await time.latest()) / DAY) + 1) * 24n;
  const telemetry = await ethers.deployContract("Telemetry", [authority, registry, epoch, CHALLENGE_SEC, MAX_DELAY_SEC]);
  const oracles = oracleWallets(1);
  await telemetry.setConfig(oracles, 1, NEVER_AT);
  const valuation = await deployValuation(ethers, { authority, registry, telemetry, leases: w.leases, index: w.index });
  const source = await ethers.deployContract("ClassPrice", [valuation, facility, A, ZeroAddress]);
  const pen = new Pen(telemetry, oracles, time);
  pen.epoch = epoch;
  const filings = [];
  for (const hourCount of [1n, 2n]) filings.push((await pen.file(lotIds.map((id) => later(idle(id), hourCount)))).filing);
  await time.increase(CHALLENGE_SEC);
  const indexes = [...lotIds.keys()];
  await telemetry.record(epoch, filingCall(filings[0]!), indexes);
  await note("Telemetry.record of one of showAlive's two hours", telemetry.record(epoch + 1n, filingCall(filings[1]!), indexes));
  await note("ClassPrice.showAlive", source.showAlive(lotIds, epoch, epoch + 1n));
}
