import { copyFileSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";

import { parseUnits } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { messageOf } from "../../server/base/failure.ts";
import { freePort } from "../../server/base/freePort.ts";
import { readJsonFile } from "../../server/base/jsonFile.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import type { EpochDetail } from "../../server/schemas/api.ts";
import { send } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import type { Running } from "../../world/launch.ts";
import { readPaths } from "../bench/api.ts";
import { ROOT } from "../packages/files.ts";
import { operationsOf, type Description } from "../packages/operations.ts";
import { castOf } from "../../world/cast.ts";
import { startChain } from "../../world/chain.ts";
import { startJob } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { answersAt, descriptionAt, differences, misfits, operationAt, post, signIn } from "./answers.ts";
import { startChild } from "./child.ts";
import { dataFolder } from "./older.ts";
import { rowCounts } from "./rows.ts";
import { breaks, routeParts } from "./surface.ts";

// An upgrade, as an operator does it: the older version stops, and today's starts on its data and its contracts.

export interface Upgrade {
  /** The folder of the older build. */
  readonly older: string;
  /** The data of its main job. */
  readonly data: string;
  /** Every process that is started is added here, to be stopped at the end. */
  readonly closing: Closing;
  readonly report: (check: string, faults: readonly string[]) => void;
}

/** The API description and the paths that a client of the older version uses. */
interface OlderClient {
  readonly description: Description;
  readonly paths: string[];
}

const { investors, auditor } = castOf("1", 0);
const [seller, buyer] = [investors[0]!, investors[1]!];
const SELL = "invest order --class 0 --side sell --shares 2 --price 2 --accrued 1 --days 90 --out order.json";

/** The oldest version whose contracts `deploy verify` must accept. */
const FROZEN_SINCE = "0.6.0";

/** The differences that are corrected results. */
const CORRECTED = [
  // Up to 0.4.0, these forecasts took a buyer's bid from the end of a lot's year of age.
  /\/outcomes\.json\.outcomes\.\d\.(?:payments\.\d+\.\w+|seniorLossAssets) was "/,
  // Up to 0.7.0, a holding had a yearly return after its first week. These holdings are a month old.
  /\/portfolio\.json\.(?:positions|totals)\.\d+\.xirrBps was -?\d+, is null$/,
  // Up to 0.7.0, a loan to value was rounded down, and past use was divided by today's GPUs.
  /\.(?:ltvBps|trendBps\.\d+) was \d+, is \d+$/,
];

/** Lets both versions serve the data at the same block, one after the other. Their rows and answers must match. */
export async function compareAtRest(upgrade: Upgrade): Promise<OlderClient> {
  const { older, data, closing, report } = upgrade;
  const { deployment } = readJsonFile(join(data, "world.json")) as { deployment: Deployment };
  writeFileSync(join(data, "deployment.json"), JSON.stringify(deployment));
  // The main job takes this chain over later.
  const chain = await startChain({ genesisAt: 1, port: 0, folder: data, isKept: true });
  closing.add(() => chain.stop());
  await post(chain.url, { jsonrpc: "2.0", id: 1, method: "evm_mine", params: [] });
  // Some answers name the API's own address, so both versions get the same one.
  const rackbond = commandsOn(upgrade, chain.url, await freePort());

  await rackbond(older, SELL).output();
  const olderApi = rackbond(older, "api");
  const olderUrl = await olderApi.ready();
  await postOrder(olderUrl, data); // data that only the database has
  const cookie = await signIn(olderUrl, auditor);
  const { description, paths } = await clientOf(olderUrl, cookie, deployment);
  const before = await answersAt(olderUrl, paths, cookie);
  await olderApi.stop();
  if (existsSync(join(older, "server/cli/backup")))
    report(
      "its backup is restored with as many rows, files and events",
      await restoreFaults(upgrade, chain.url).catch(faultOf),
    );
  const rowsBefore = await rowCounts(data);

  const api = rackbond(ROOT, "api");
  const url = await api.ready();
  const routes = breaks(routeParts(description), routeParts(await descriptionAt(url)));
  report(`${operationsOf(description).length} routes keep their parameters and fields`, routes);
  const after = await answersAt(url, paths, await signIn(url, auditor));
  delete before["/v1/session"]; // each session ends at its own time
  report(
    `${Object.keys(before).length} answers have the same values`,
    differences(before, after).filter((line) => !CORRECTED.some((one) => one.test(line))),
  );
  await api.stop();

  const rows = await rowCounts(data);
  const shrunk = [...rowsBefore].filter(([table, count]) => (rows.get(table) ?? 0) < count);
  report(
    `${rowsBefore.size} tables keep their ${[...rowsBefore.values()].reduce((sum, count) => sum + count)} rows`,
    shrunk.map(([table, count]) => `${table} had ${count}, has ${rows.get(table) ?? 0}`),
  );
  report("the stored events are the chain's", await faultsOf(rackbond(ROOT, "api rebuild --dry-run")));
  return { description, paths };
}

/** The older version saves a backup, and today's restores it into an empty folder. */
async function restoreFaults(upgrade: Upgrade, rpcUrl: string): Promise<string[]> {
  const { older, data, closing } = upgrade;
  const empty = dataFolder();
  closing.add(() => rmSync(empty, { recursive: true, force: true }));
  copyFileSync(join(data, "deployment.json"), join(empty, "deployment.json"));
  const countsOf = async (build: string, folder: string, verb: string) => {
    const rackbond = commandsOn({ ...upgrade, data: folder }, rpcUrl);
    const printed = await rackbond(build, `backup ${verb} ${relative(folder, join(empty, "backup"))} --json`).output();
    return JSON.parse(printed) as Record<string, number | undefined>;
  };
  const saved = await countsOf(older, data, "save");
  const restored = await countsOf(ROOT, empty, "restore");
  // Backups before 0.9.0 have no events.
  return ["rowCount", "fileCount", "eventCount"]
    .filter((name) => name in saved && (saved[name] === 0 || restored[name] !== saved[name]))
    .map((name) => `${name}: ${saved[name]} saved, ${restored[name]} restored`);
}

/** Lets today's main job go on with the data, and then both versions' clients use it. */
export async function goOn(upgrade: Upgrade, { description, paths }: OlderClient, hourCount: number): Promise<void> {
  const { older, data, closing, report } = upgrade;
  const job = await startJob(readOptions(["--data", data, "--port", "0", "--rpc-port", "0"]), () => undefined);
  closing.add(() => job.stop());
  const faults: string[] = [];
  for (let hour = 0; hour < hourCount; hour++) {
    const { epoch, closed } = await job.passHour();
    faults.push(...closed.refusals.map(({ message }) => `epoch ${epoch}: ${message}`));
    if (closed.readings === 0) faults.push(`epoch ${epoch} has no readings`);
  }
  await job.program.follow();
  report(`the main job goes on for ${hourCount} hours (payment dates so far: ${job.paymentCount()})`, faults);

  const url = job.program.apiUrl;
  const answers = await answersAt(url, paths, await signIn(url, auditor));
  report(`${paths.length} answers fit the older schemas`, misfits(description, answers));
  const rackbond = commandsOn(upgrade, job.chainUrl);
  const money = TestStable__factory.connect(job.world.deployment.addresses.asset, buyer.connect(job.provider));
  await send(money.mint(buyer.address, parseUnits("10", await money.decimals())));
  const versions = Object.entries({ "the older": older, "today's": ROOT });
  const audit = `audit --deployment deployment.json --rpc ${job.chainUrl} --files ${url} --allow-private`;
  const readers = versions.flatMap(([whose, build]) => [
    { check: `${whose} audit recomputes every hour`, child: rackbond(build, audit) },
    { check: `${whose} invest shows positions`, child: rackbond(build, "invest positions") },
  ]);
  const { version } = readJsonFile(join(older, "package.json")) as { version: string };
  if (version.localeCompare(FROZEN_SINCE, "en", { numeric: true }) >= 0)
    readers.push({ check: "today's deploy verify accepts the contracts", child: rackbond(ROOT, "deploy verify") });
  for (const [whose, build] of versions) {
    const fill = rackbond(build, "invest fill --order order.json --shares 1", buyer);
    report(`${whose} invest fills the older order`, await faultsOf(fill));
  }
  await rackbond(older, SELL).output();
  for (const { check, child } of readers) report(check, await faultsOf(child));
  await job.program.follow(); // the order needs the approval that the command sent
  const taken = postOrder(url, data);
  report("the API takes a new order of the older command", await taken.then(() => [], faultOf));
}

/** Every read route of the older API for which the data has something. The others are named. */
async function clientOf(url: string, cookie: string, { identities }: Deployment): Promise<OlderClient> {
  const get = async (path: string): Promise<unknown> => await (await timedFetch(url + path)).json();
  const first = async (path: string, field: string) =>
    ((await get(path)) as { items: Record<string, string>[] }).items[0]![field]!;
  const anchor = identityAnchor(identities[0]!.devices[0]!.name);
  const { report } = (await get(`/v1/epochs/${await first("/v1/epochs", "epoch")}`)) as EpochDetail;
  const ids = {
    anchor,
    deviceId: anchor,
    kind: "readings",
    hash: report!.dataHash,
    orderHash: await first("/v1/orders", "orderHash"),
    model: await first("/v1/lots", "modelName"),
  };
  const paths = await readPaths(url, () => undefined, { cookie, account: seller.address }, ids);
  const description = await descriptionAt(url);
  const called = new Set(paths.map((path) => operationAt(description, path).operationId));
  const rest = operationsOf(description).filter(
    ({ method, path, operationId }) => method === "GET" && path.startsWith("/v1/") && !called.has(operationId),
  );
  console.error(`compat: not called: ${rest.map(({ path }) => path).join(" ")}`);
  return { description, paths };
}

/** Hands in the order that the command wrote. Its file has the fee as text, and the API takes a number. */
async function postOrder(url: string, data: string): Promise<void> {
  const { order, signature } = readJsonFile(join(data, "order.json")) as {
    order: { maxFeeBps: string };
    signature: string;
  };
  await post(`${url}/v1/orders`, { order: { ...order, maxFeeBps: Number(order.maxFeeBps) }, signature });
}

/** Starts a build's `rackbond` in the data folder. */
function commandsOn({ data, closing }: Upgrade, rpcUrl: string, apiPort = 0) {
  return (build: string, line: string, account = seller): Running => {
    const child = startChild(data, [process.execPath, join(build, "server/cli/rackbond.ts"), ...line.split(" ")], {
      RACKBOND_DATA: data,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: rpcUrl,
      RACKBOND_PORT: String(apiPort),
      RACKBOND_GAS_KEY: `plain:${account.privateKey}`,
    });
    closing.add(() => child.stop());
    return child;
  };
}

const faultOf = (error: unknown) => [messageOf(error)];
const faultsOf = (child: Running) => child.output().then(() => [], faultOf);
