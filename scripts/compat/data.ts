import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";

import { Fragment } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { releasedInterfaces } from "../../server/protocol/contracts.ts";
import { ROOT } from "../packages/files.ts";
import { startChild } from "./child.ts";
import { listDeployable } from "./offered.ts";
import { buildOf, dataFolder, fillWithMonth } from "./older.ts";
import type { Upgrade } from "./stage.ts";
import { compareAtRest, goOn } from "./upgrade.ts";

// The second promise: what a release stored opens whole, goes on, and lets its holders leave.

interface Options {
  readonly version: string;
  readonly hourCount: number;
  readonly hasDemo: boolean;
  readonly closing: Closing;
  readonly report: Upgrade["report"];
}

/** The names in Solidity that are not those of the reading ABI with a capital letter. */
const CONTRACT_NAMES: Readonly<Record<string, string>> = {
  exchange: "ShareExchange",
  vault: "IncomeVault",
  statements: "AuditStatements",
  compute: "ComputeMarket",
  rateModel: "AdaptiveRate",
};

export async function checkData({ version, hourCount, hasDemo, closing, report }: Options): Promise<void> {
  const older = buildOf(version);
  report("the reading ABI has all its functions, events and errors", findUnreadable(older));
  if (!hasDemo && existsSync(join(older, "server/monitor"))) {
    const trial = startChild(ROOT, [process.execPath, "test/job/monitor/upgrade.ts", older]);
    closing.add(() => trial.stop());
    const { code, said } = await trial.ended;
    report(
      "a monitor's hashes stay valid, and its folder takes a new host, saves a month and passes its audit",
      code === 0 ? [] : said.split("\n"),
    );
  }
  const data = dataFolder();
  closing.add(() => rmSync(data, { recursive: true, force: true }));
  console.error("compat: a month of the older main job; the first time this takes minutes");
  await fillWithMonth(older, data, closing, hasDemo);
  const upgrade = { version, older, data, hasDemo, closing, report };
  await compareAtRest(upgrade);
  await goOn(upgrade, hourCount);
}

function findUnreadable(build: string): string[] {
  const built = new Map(listDeployable(build).map(({ contractName, abi }) => [contractName, abi]));
  return Object.entries(releasedInterfaces()).flatMap(([name, { fragments }]) => {
    const contract = CONTRACT_NAMES[name] ?? name[0]!.toUpperCase() + name.slice(1);
    const known = new Set(fragments.map((one) => `${one.type} ${one.format()}`));
    return (built.get(contract) ?? [])
      .filter(({ type }) => ["function", "event", "error"].includes(type))
      .map((item) => `${item.type} ${Fragment.from(item).format()}`)
      .flatMap((line) => (known.has(line) ? [] : [`${contract} has ${line}`]));
  });
}
