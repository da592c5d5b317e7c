import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { parseUnits } from "ethers";

import { freePort } from "../../server/base/freePort.ts";
import { readJsonFile } from "../../server/base/jsonFile.ts";
import { connectChain } from "../../server/chain/provider.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import type { EpochDetail } from "../../server/schemas/api.ts";
import { startChain } from "../../world/chain.ts";
import { startJob } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { fund } from "../../world/seed.ts";
import { readPaths } from "../bench/api.ts";
import { ROOT } from "../packages/files.ts";
import { operationsOf, type Description } from "../packages/operations.ts";
import {
  answersAt,
  descriptionAt,
  differences,
  operationAt,
  post,
  signIn,
  withoutGone,
  type Answer,
} from "./answers.ts";
import { checkBackup } from "./backup.ts";
import { dropCorrected } from "./corrected.ts";
import { checkLeaving } from "./leaving.ts";
import { rowCounts } from "./rows.ts";
import { CAST, commandsOn, faultOf, faultsOf, listHolders, type Upgrade } from "./stage.ts";
import { addTroubles } from "./troubles.ts";

// An upgrade, as an operator does it: the older version stops, and today's starts on its data and its contracts.

const [seller, buyer] = [CAST.investors[0]!, CAST.investors[1]!];
const SELL = "invest order --class 0 --side sell --shares 2 --price 2 --accrued 1 --days 90 --out order.json";

/** The routes of an account's statement and tax files. */
const STATEMENT = /^\/v1\/accounts\/\w+\/(?:flows|tax\/\d+(?:\.csv)?)$/;

/** Lets both versions serve the data at the same block, one after the other. Their rows and answers must match. */
export async function compareAtRest(upgrade: Upgrade): Promise<void> {
  const { version, older, data, hasDemo, closing, report } = upgrade;
  const { deployment } = readJsonFile(join(data, "world.json")) as { deployment: Deployment };
  if (!hasDemo) writeFileSync(join(data, "deployment.json"), JSON.stringify(deployment));
  // The main job takes this chain over later.
  const chain = await startChain({ genesisAt: 1, port: 0, folder: data, isKept: true });
  closing.add(() => chain.stop());
  const provider = await connectChain(chain.url, chain.chainId);
  closing.add(() => provider.destroy());
  await provider.send("evm_mine", []);
  if (hasDemo) await addTroubles(provider, deployment);
  // Some answers name the API's own address, so both versions get the same one.
  const rackbond = commandsOn(upgrade, chain.url, await freePort());

  await rackbond(older, `${SELL}${hasDemo ? ` --facility ${deployment.facilities[0]!.address}` : ""}`).output();
  const olderApi = rackbond(older, "api");
  const olderUrl = await olderApi.ready();
  await postOrder(olderUrl, data); // data that only the database has
  const cookie = await signIn(olderUrl, CAST.auditor);
  const { description, paths } = await listReadPaths(olderUrl, cookie, deployment);
  const statements = paths
    .filter((path) => STATEMENT.test(path))
    .flatMap((path) => listHolders(upgrade).map(({ address }) => path.replace(seller.address, address)));
  const [before, stated] = [await answersAt(olderUrl, paths, cookie), await answersAt(olderUrl, statements, cookie)];
  await olderApi.stop();
  if (existsSync(join(older, "server/cli/backup"))) await checkBackup(upgrade, chain.url);
  const rowsBefore = await rowCounts(data);

  const api = rackbond(ROOT, "api");
  const url = await api.ready();
  const ownCookie = await signIn(url, CAST.auditor);
  delete before["/v1/session"]; // each session ends at its own time
  const kept = withoutGone(before, description, await descriptionAt(url));
  const compare = async (answers: Record<string, Answer>) =>
    dropCorrected(version, differences(answers, await answersAt(url, Object.keys(answers), ownCookie)));
  report(`${Object.keys(kept).length} answers have the same values`, await compare(kept));
  if (statements.length > 0)
    report(`${statements.length} statements and tax files have the same rows`, await compare(stated));
  await api.stop();

  const rows = await rowCounts(data);
  const shrunk = [...rowsBefore].filter(([table, count]) => (rows.get(table) ?? 0) < count);
  report(
    `${rowsBefore.size} tables keep their ${[...rowsBefore.values()].reduce((sum, count) => sum + count)} rows`,
    shrunk.map(([table, count]) => `${table} had ${count}, has ${rows.get(table) ?? 0}`),
  );
  report("the stored events are the chain's", await faultsOf(rackbond(ROOT, "api rebuild --dry-run")));
}

/** Lets today's main job go on with the data, and then today's commands audit it, trade on it and leave it. */
export async function goOn(upgrade: Upgrade, hourCount: number): Promise<void> {
  const { data, hasDemo, closing, report } = upgrade;
  const job = await startJob(readOptions(["--data", data, "--port", "0", "--rpc-port", "0"]), () => undefined);
  closing.add(() => job.stop());
  const faults: string[] = [];
  for (let hour = 0; hour < hourCount; hour++) {
    const { epoch, closed } = await job.passHour();
    faults.push(...closed.refusals.map(({ message }) => `epoch ${epoch}: ${message}`));
    if (closed.readings === 0) faults.push(`epoch ${epoch} has no readings`);
  }
  report(`the main job goes on for ${hourCount} hours`, faults);
  if (hasDemo) {
    const paymentCount = job.paymentCount();
    // A call passes up to a day, or an hour while the demo's buyers need the keeper.
    for (let step = 0; step < 40 * 24 && job.paymentCount() === paymentCount; step++) await job.passInBulk(Infinity);
    report("the next payment date runs", job.paymentCount() > paymentCount ? [] : ["it did not within 40 days"]);
  }
  await job.program.follow();

  const rackbond = commandsOn(upgrade, job.chainUrl);
  const { addresses } = job.world.deployment;
  const files = job.program.apiUrl;
  const audit = rackbond(
    ROOT,
    `audit --deployment deployment.json --rpc ${job.chainUrl} --files ${files} --allow-private`,
  );
  report("audit recomputes every hour", await faultsOf(audit));
  report("invest shows positions", await faultsOf(rackbond(ROOT, "invest positions")));
  if (!hasDemo) {
    // A payment date voids an order, so only a folder that has had no further one can fill it.
    await fund({ provider: job.provider, addresses }, buyer, buyer.address, parseUnits("10", 6));
    const fill = rackbond(
      ROOT,
      "invest fill --order order.json --side buy --class 0 --shares 1 --limit-price 2",
      buyer,
    );
    report("invest fills the older order", await faultsOf(fill));
  }
  await checkLeaving(upgrade, job).catch((error: unknown) => report("exit runs to its end", faultOf(error)));
}

/** Every read route of the older API for which the data has something. The others are named. */
async function listReadPaths(
  url: string,
  cookie: string,
  { identities }: Deployment,
): Promise<{ description: Description; paths: string[] }> {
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
