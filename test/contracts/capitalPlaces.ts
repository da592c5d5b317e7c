import { A, HOUR, R, UNIT, type CapitalStage } from "./capitalStage.ts";

// Three lending markets on the capital stage: for the first facility's senior and residual classes, and for the second
// facility's senior class. The residual class has no price, so its shares are only posted.

export const WAD = 10n ** 18n;
export const LLTV = WAD / 2n;
export const PRICE_SCALE = 10n ** 36n;

export interface Params {
  loanToken: string;
  collateralToken: string;
  oracle: string;
  irm: string;
  lltv: bigint;
}

export interface MarketPlace {
  readonly params: Params;
  readonly id: string;
  readonly deal: number;
  readonly classIndex: number;
}

export async function openMarkets(stage: CapitalStage) {
  const { ethers, authority, asset, gate, valuation, deals, holders, mallory } = stage;
  const markets = await ethers.deployContract("Markets", [authority]);
  await gate.listHolder(markets, true);
  const kinked = await ethers.deployContract("KinkedRate", [0n, WAD / 25n, 2n * WAD, (WAD * 9n) / 10n]);
  await markets.enableIrm(kinked);
  await markets.enableLltv(LLTV);
  const open = async (deal: number, classIndex: number): Promise<MarketPlace> => {
    const { facility, tokens } = deals[deal]!;
    const oracle = await ethers.deployContract("ClassPrice", [valuation, facility, classIndex, ethers.ZeroAddress]);
    const params = {
      loanToken: await asset.getAddress(),
      collateralToken: await tokens[classIndex]!.getAddress(),
      oracle: await oracle.getAddress(),
      irm: await kinked.getAddress(),
      lltv: LLTV,
    };
    await markets.createMarket(params);
    const types = ["address", "address", "address", "address", "uint256"];
    const id = ethers.keccak256(ethers.AbiCoder.defaultAbiCoder().encode(types, Object.values(params)));
    return { params, id, deal, classIndex };
  };
  const places = [await open(0, A), await open(0, R), await open(1, A)];
  for (const account of [...holders, mallory]) {
    await asset.connect(account).approve(markets, ethers.MaxUint256);
    for (const { tokens } of deals) {
      for (const token of tokens) await token.connect(account).approve(markets, ethers.MaxUint256);
    }
  }
  for (const { params } of places)
    await markets.connect(stage.erin).supply(params, 1_000_000n * UNIT, 0, stage.erin, "0x");
  /** Shows that all GPUs of a market's facility work in the next hour, for which the mock need not wait. */
  const showAlive = async ({ params, deal }: MarketPlace) => {
    const epoch = Math.floor((await stage.networkHelpers.time.latest()) / HOUR);
    const lotIds = stage.lotIds[deal]!;
    for (const lotId of lotIds) {
      const { availableGpuSec } = await stage.meters.meterAt(lotId, epoch);
      await stage.meters.setAvailable(lotId, epoch + 1, availableGpuSec + BigInt(8 * HOUR));
    }
    return await (await ethers.getContractAt("ClassPrice", params.oracle)).showAlive(lotIds, epoch, epoch + 1);
  };
  return { markets, kinked, places, showAlive };
}

export type CapitalMarkets = Awaited<ReturnType<typeof openMarkets>>;
