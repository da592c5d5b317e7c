import { AbiCoder, keccak256, MaxUint256, ZeroAddress } from "ethers";
import { GUARDED_LLTV_WAD, LLTV_WAD } from "../../../server/deploy/parameters.ts";
import { placeOf } from "../chain/contracts.ts";
import type { Modules } from "../guarded.ts";
import type { Funded, LifeStage } from "./stage.ts";

export type Market = Awaited<ReturnType<typeof openMarket>>;

/** The risk manager creates tranche A's market at the highest LLTV that the deployment allows, and it gets a deposit. */
export async function openMarket(stage: LifeStage, { markets, addresses }: Modules, { facility, classes }: Funded) {
  const { ethers, asset, valuation, people } = stage;
  const { token, targetAssets } = classes[0]!;
  const params = {
    loanToken: placeOf(asset),
    collateralToken: placeOf(token),
    oracle: placeOf(await ethers.deployContract("ClassPrice", [valuation, facility, 0, ZeroAddress])),
    irm: addresses.rateModel,
    lltv: (await markets.isLltvEnabled(LLTV_WAD)) ? LLTV_WAD : GUARDED_LLTV_WAD,
  };
  await markets.createMarket(params);
  await token.connect(people.borrower).approve(markets, MaxUint256);
  await markets.connect(people.depositor).supply(params, targetAssets, 0, people.depositor, "0x");
  const types = ["address", "address", "address", "address", "uint256"];
  return { markets, token, params, id: keccak256(AbiCoder.defaultAbiCoder().encode(types, Object.values(params))) };
}
