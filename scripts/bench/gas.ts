import { readFileSync } from "node:fs";
import { join } from "node:path";

import { network } from "hardhat";

import { send } from "../../server/protocol/contracts.ts";
import { runTests } from "../checks/runner.ts";
import { type Row, rowOf } from "./rows.ts";

// The measurements that `npm run snapshots` writes. Their unit is gas.
const SNAPSHOT = "test/snapshots/gas";
const YEAR = "Telemetry.submit after a year";

/** The gas of an OpenZeppelin ERC-20 transfer between two accounts that both hold some of the token. */
async function plainTransferGas(): Promise<number> {
  const connection = await network.create();
  const [from, to] = await connection.ethers.getSigners();
  const token = await connection.ethers.deployContract("TestStable");
  for (const holder of [from!, to!]) await token.mint(holder, 10n ** 12n);
  const { gasUsed } = await send(token.transfer(to!, 10n ** 9n));
  await connection.close();
  return Number(gasUsed);
}

/** Gas of the hot paths that have a target of their own. */
export async function gasRows(): Promise<Row[]> {
  const { failed, isLate } = await runTests("mocha", [`${SNAPSHOT}.test.ts`], { shown: process.stderr });
  if (isLate === true) throw new Error("measuring the gas took too long; run it again with less load on this machine");
  if (failed > 0)
    throw new Error(`${SNAPSHOT}.json does not match the code; run npm run snapshots to see the differences`);
  const text = readFileSync(join(import.meta.dirname, `../../${SNAPSHOT}.json`), "utf8");
  return snapshotRows(JSON.parse(text) as Record<string, number>, await plainTransferGas());
}

/** Rows from the committed snapshot, beside a transfer of OpenZeppelin's ERC-20. */
export function snapshotRows(snapshot: Record<string, number>, transferGas: number): Row[] {
  const measured = (path: string) => {
    const gas = snapshot[path];
    if (gas === undefined) throw new Error(`${SNAPSHOT}.json has no row ${path}`);
    return gas;
  };
  const further = measured(`${YEAR}, 3 signatures, lots: 10`) - measured(`${YEAR}, 3 signatures, lots: 1`);
  const peer = { name: "OpenZeppelin ERC-20 transfer", value: transferGas };
  const unit = "gas";
  return [
    rowOf({
      name: "class transfer, both hold and accrue",
      unit,
      peer,
      target: 60_000,
      value: measured("ClassToken.transfer, both hold and accrue"),
    }),
    rowOf({ name: "class claim", unit, value: measured("ClassToken.claim"), peer, target: 70_000 }),
    rowOf({
      name: "report, 5 signatures, roots only",
      unit,
      target: 110_000,
      value: measured(`${YEAR}, 5 signatures, roots only`),
    }),
    rowOf({ name: "each further lot in a report", unit, value: Math.ceil(further / 9), target: 7_000 }),
    rowOf({
      name: "report, 5 signatures, 100 lots",
      unit,
      target: 800_000,
      value: measured(`${YEAR}, 5 signatures, lots: 100`),
    }),
    rowOf({
      name: "showing the life of 100 lots",
      unit,
      target: 2 ** 24, // what Ethereum allows one transaction
      value: measured("ClassPrice.showAlive, 100 lots"),
    }),
    rowOf({ name: "buying an hour", unit, target: 250_000, value: measured("ComputeMarket.buy, an hour") }),
    // Leaving and proving are to cost no more than buying may.
    rowOf({ name: "stopping a host", unit, target: 250_000, value: measured("ComputeMarket.stop, a host") }),
    rowOf({
      name: "proving a host's hour",
      unit,
      target: 250_000,
      value: measured("ComputeMarket.prove, 8 leaves of a host"),
    }),
    rowOf({
      name: "transferring a right",
      unit,
      target: 60_000,
      value: measured("ComputeMarket.safeTransferFrom, to a new holder"),
    }),
    rowOf({
      name: "settling 30 days of a series",
      unit,
      target: 4_500_000,
      value: measured("ComputeMarket.settle, 30 days"),
    }),
  ];
}
