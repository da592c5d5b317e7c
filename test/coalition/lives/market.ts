import { AbiCoder, keccak256, MaxUint256, ZeroAddress } from "ethers";
import { LLTV_WAD } from "../../../server/deploy/parameters.ts";
import { placeOf } from "../chain/contracts.ts";
import type { Modules } from "../guarded.ts";
import type { Funded, LifeStage } from "./stage.ts";

export type Market = Awaited<ReturnType<typeof openMarket>>;

/** The risk manager creates tranche A's market, and it gets a large deposit and a small one. */
export async function openMarket(stage: LifeStage, { markets, addresses }: Modules, { facility, classes }: Funded) {
  const { ethers, asset, valuation, people } = stage;
  const { token, targetAssets } = classes[0]!;
  const source = await ethers.deployContract("ClassPrice", [valuation, facility, 0, ZeroAddress]);
  const params = {
    loanToken: placeOf(asset),
    collateralToken: placeOf(token),
    oracle: placeOf(source),
    irm: addresses.rateModel,
    lltv: LLTV_WAD,
  };
  await markets.createMarket(params);
  await token.connect(people.borrower).approve(markets, MaxUint256);
  await markets.connect(people.depositor).supply(params, targetAssets, 0, people.depositor, "0x");
  await markets.connect(people.saver).supply(params, targetAssets / 100n, 0, people.saver, "0x");
  const types = ["address", "address", "address", "address", "uint256"];
  return {
    markets,
    token,
    source,
    params,
    id: keccak256(AbiCoder.defaultAbiCoder().encode(types, Object.values(params))),
  };
}
