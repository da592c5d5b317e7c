import { createRequire } from "node:module";
import { network } from "hardhat";
import { ContractFactory } from "ethers";

// A clock that does not depend on today.
export const { ethers, networkHelpers } = await network.create({
  override: { initialDate: "2030-01-10T08:00:00Z" },
});

const accessManager = createRequire(import.meta.url)("@openzeppelin/contracts/build/contracts/AccessManager.json") as {
  abi: [];
  bytecode: string;
};

export const WAD = 10n ** 18n;
export const YEAR_SEC = 365n * 86_400n;
export const LLTV = WAD / 2n;
/** Loan assets of 6 decimals for one share of 6 decimals, at par. */
export const PAR = 10n ** 36n;
/** Held money that is not paid out within this time repays its loan. */
export const HOLD_SEC = 7n * 86_400n;
export const usd = (amount: number): bigint => BigInt(Math.round(amount * 1e6));

type Signer = Awaited<ReturnType<typeof ethers.getSigners>>[number];

export interface Params {
  loanToken: string;
  collateralToken: string;
  oracle: string;
  irm: string;
  lltv: bigint;
}

export function idOf(params: Params): string {
  const { loanToken, collateralToken, oracle, irm, lltv } = params;
  const types = ["address", "address", "address", "address", "uint256"];
  const values = [loanToken, collateralToken, oracle, irm, lltv];
  return ethers.keccak256(ethers.AbiCoder.defaultAbiCoder().encode(types, values));
}

/** An AccessManager whose admin is the first account. */
export async function deployAuthority() {
  const [admin] = await ethers.getSigners();
  return new ContractFactory(accessManager.abi, accessManager.bytecode, admin).deploy(admin!.address);
}

export async function deployMarkets() {
  const signers = await ethers.getSigners();
  const [admin, lender, borrower, holder, stranger, keeper] = signers as [
    Signer,
    Signer,
    Signer,
    Signer,
    Signer,
    Signer,
  ];
  const authority = await deployAuthority();
  const markets = await ethers.deployContract("Markets", [authority]);
  const irm = await ethers.deployContract("KinkedRate", [0n, WAD / 25n, WAD, (WAD * 9n) / 10n]);
  await markets.enableIrm(irm);
  await markets.enableLltv(LLTV);
  return { admin, lender, borrower, holder, stranger, keeper, authority, markets, irm };
}

/**
 * Deploys one market, which lends a stablecoin with switchable faults against an income-paying share. Both have 6
 * decimals, and the price is par.
 */
export async function deployWorld() {
  const base = await deployMarkets();
  const loan = await ethers.deployContract("MockToken", [6]);
  const share = await ethers.deployContract("MockShare", [loan, 6]);
  const oracle = await ethers.deployContract("MockPrice");
  await oracle.set(PAR, true);
  const params: Params = {
    loanToken: await loan.getAddress(),
    collateralToken: await share.getAddress(),
    oracle: await oracle.getAddress(),
    irm: await base.irm.getAddress(),
    lltv: LLTV,
  };
  await base.markets.createMarket(params);
  for (const account of [base.lender, base.borrower, base.holder, base.stranger]) {
    await loan.mint(account, usd(1_000_000));
    await share.mint(account, usd(1_000_000));
    await loan.connect(account).approve(base.markets, ethers.MaxUint256);
    await share.connect(account).approve(base.markets, ethers.MaxUint256);
  }
  return { ...base, loan, share, oracle, params, id: idOf(params) };
}

export type MarketWorld = Awaited<ReturnType<typeof deployWorld>>;

/** Shows life, and pays an account its held money. */
export async function payOut({ markets, oracle, params }: MarketWorld, account: Signer, market = params) {
  await oracle.setAlive(await networkHelpers.time.latest());
  return await markets.settleLoan(market, account);
}

/** Pays income to the shares: this much for each thousand of them. */
export async function payIncome({ loan, share, admin }: MarketWorld, assets: bigint): Promise<void> {
  const allAssets = (assets * (await share.totalSupply())) / usd(1000);
  await loan.mint(admin, allAssets);
  await loan.approve(share, allAssets);
  await share.pay(allAssets);
}

async function borrowHeld(world: MarketWorld): Promise<MarketWorld> {
  const { markets, params, lender, borrower } = world;
  await markets.connect(lender).supply(params, usd(10_000), 0, lender, "0x");
  await markets.connect(borrower).supplyCollateral(params, usd(1000), borrower, "0x");
  await markets.connect(borrower).borrow(params, usd(400), 0, borrower, borrower);
  return world;
}

/** The market of `deployWorld` with 10,000 lent, 1,000 shares posted, and 400 borrowed and paid out. */
export async function deployIndebted() {
  const world = await borrowHeld(await deployWorld());
  await payOut(world, world.borrower);
  return world;
}

/** Like `deployIndebted`, but the money is still held. The market charges no interest, so that amounts are exact. */
export async function deployHeld() {
  const world = await deployWorld();
  const irm = await ethers.deployContract("KinkedRate", [0n, 0n, 0n, WAD / 2n]);
  await world.markets.enableIrm(irm);
  const params = { ...world.params, irm: await irm.getAddress() };
  await world.markets.createMarket(params);
  const held = await borrowHeld({ ...world, irm, params, id: idOf(params) });
  return { ...held, borrowedAt: BigInt(await networkHelpers.time.latest()) };
}

export async function pass(seconds: bigint): Promise<void> {
  await networkHelpers.time.increase(seconds);
}
