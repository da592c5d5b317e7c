import { id } from "ethers";
import type { Hex } from "../../server/protocol/bytes.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { identityRootOf, type IdentifiedDevice } from "../../server/protocol/telemetry/identityTree.ts";
import { COMMISSIONED_AT, DAY, UNIT } from "../contracts/capitalStage.ts";
import type { Signer } from "../contracts/capitalValues.ts";
import { MODEL } from "../contracts/reports.ts";
import type { System } from "./system.ts";

// Sets up bonds and disputes, with two more lots of the operator whose boards have names. The second lot can be
// pledged to a person, and can be given a board that is already in the first.

const boardsOf = (...names: string[]): IdentifiedDevice[] =>
  names.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: id("a node's key") as Hex }));

export const ELDER = { lotId: 5n, boards: boardsOf("S-000001", "S-000002") };
export const BONDED = {
  lotId: 6n,
  boards: boardsOf("S-000003", "S-000004"),
  /** One of this lot's own boards, and one of the older lot's. */
  doubled: boardsOf("S-000003", "S-000002"),
};
const COST = 500_000n * UNIT;
export const DISPUTE_BOND = 10_000n * UNIT;
const SLASHER = 12n;

export async function openBonds({ ethers, authority, asset, registry }: System, sponsor: Signer, treasury: Signer) {
  for (const { boards } of [ELDER, BONDED]) {
    await registry
      .connect(sponsor)
      .registerLot(1, id(MODEL), boards.length, COST, COMMISSIONED_AT, identityRootOf(boards));
    await registry.attest(await registry.lotCount(), 2, 2n ** 40n, id("inventory"));
  }
  const windows = await ethers.deployContract("MockWindows", [DAY, DAY / 4]);
  const shared = { asset, registry, telemetry: windows };
  const bonds = await ethers.deployContract("Bonds", [
    authority,
    {
      ...shared,
      treasury,
      unbondingSec: 14 * DAY,
      lotBondBps: 500,
      oracleBondAssets: UNIT,
      proverBountyBps: 1_000,
    },
  ]);
  const disputes = await ethers.deployContract("Disputes", [
    authority,
    {
      ...shared,
      bonds,
      bondAssets: DISPUTE_BOND,
      burnBps: 2_000,
      answerSec: DAY,
      rulingSec: 2 * DAY,
    },
  ]);
  const offices = await ethers.getContractAt("Authority", authority);
  await offices.setTargetFunctionRole(bonds, [bonds.interface.getFunction("slash").selector], SLASHER);
  await offices.grantRole(SLASHER, disputes, 0);
  return { windows, bonds, disputes, bondId: await bonds.lotBondId(BONDED.lotId) };
}
