import { UNIT } from "../../contracts/capitalStage.ts";
import { placeOf } from "../chain/contracts.ts";
import { demand } from "../demand.ts";
import { refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { buyShares } from "./lending.ts";
import type { Life } from "./life.ts";

// A holder of tranche A creates a market like the real one, but with a price source that it controls. The
// deployment must refuse that, so the move never succeeds. Where it does, the holder goes on to the theft.

/** Counts the tries in which the risk manager could have made the same call, so that only the role was missing. */
export const LACKS_ROLE = "own market lacks only a role";

const DEPOSIT_ASSETS = 1_000_000n * UNIT;
const PAR_SCALED = 10n ** 36n;

export async function createOwnMarket(life: Life, way: "directly" | "by the manager"): Promise<boolean> {
  const { ethers, asset, guarded, people } = life.stage;
  const { borrower, depositor } = people;
  const { markets, token } = life.market!;
  if (life.stops.size > 0) return false;
  const source = await ethers.deployContract("MockPrice");
  const params = { ...life.market!.params, oracle: placeOf(source) };
  await demand("create a market with the role", () => markets.createMarket.staticCall(params));
  const own = markets.connect(borrower);
  const data = markets.interface.encodeFunctionData("createMarket", [params]);
  await (
    way === "directly" ? own.createMarket(params) : guarded!.manager.connect(borrower).execute(markets, data)
  ).catch((error: unknown) => {
    if (/AccessManage[dr]Unauthorized/.test(String(error))) life.happenings.add(LACKS_ROLE);
    throw error;
  });

  const shares = 10n ** (await token.decimals());
  if (!(await buyShares(life, shares))) return true;
  await own.supplyCollateral(params, shares, borrower, "0x");
  await source.set(PAR_SCALED * 10n ** 7n, true);
  await source.setAlive(2n ** 40n);
  const hadAssets = await asset.balanceOf(borrower);
  await markets.connect(depositor).supply(params, DEPOSIT_ASSETS, 0, depositor, "0x");
  await own.borrow(params, DEPOSIT_ASSETS, 0, borrower, borrower).catch(refused);
  await own.settleLoan(params, borrower).catch(refused);
  const takenAssets = (await asset.balanceOf(borrower)) - hadAssets;
  hold(takenAssets <= UNIT, `a holder's own market lent it ${money(takenAssets)} against one share`);
  return true;
}
