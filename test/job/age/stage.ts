import { cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { Wallet, id, toQuantity } from "ethers";

import { openAgedNode } from "../../../scripts/rehearse/agedNode.ts";
import { SHAPES } from "../../../scripts/rehearse/network.ts";
import { startProvider } from "../../../scripts/rehearse/provider.ts";
import type { Closing } from "../../../server/base/closing.ts";
import { freePort } from "../../../server/base/freePort.ts";
import { parseDeployment } from "../../../server/protocol/deployment.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { openFiles } from "../../../server/store/files.ts";
import { until } from "../../../world/until.ts";
import { serve } from "../../server/agent/places.ts";
import { cardOf } from "../../server/cli/cards/signed.ts";
import { startEmptyChain } from "../../worlds/chain.ts";
import { runHere, startService, type Running } from "../../worlds/commands.ts";
import { dayText } from "../pilot/network.ts";
import { commandsOf } from "./guide.ts";
import { openMeter } from "./meter.ts";
import { addOldLots } from "./oldLots.ts";
import { writeKeystore } from "../../worlds/keystores.ts";

// An old deployment with its portal, and a user's account at a node.

const NAMES = ["deployer", "operator", "auditor", "lessee", "investor", "keeper", "firm"] as const;
export type Name = (typeof NAMES)[number];
export const CAST = Object.fromEntries(NAMES.map((name) => [name, new Wallet(id(name))])) as Record<Name, Wallet>;
export const DEPLOYMENT_FILE = "network/deployment.json";
const { chainId } = SHAPES.l2;
export const PATIENT = { limitMs: 180_000, everyMs: 100 };

export type Stage = Awaited<ReturnType<typeof setStage>>;

/** Deploys `dayCount` days before today's first hour, and lets all but the last of those days pass. */
export async function setStage(dayCount: number, oldLotCount: number, closing: Closing) {
  const todayAt = Math.floor((Date.now() / 1000 - 2 * HOUR_SEC) / DAY_SEC) * DAY_SEC + HOUR_SEC;
  const site = await startEmptyChain({ genesisAt: todayAt - dayCount * DAY_SEC, chainId });
  closing.add(() => site.stop());
  const { folder, provider, chain } = site;
  const aged = openAgedNode(chain.url);
  const meter = openMeter();
  const node = await startProvider({ url: chain.url, aged }, meter);
  const portalsNode = await startProvider({ url: chain.url, aged });
  closing.add(() => [node, portalsNode].forEach((one) => one.close()));
  const portalUrl = `http://127.0.0.1:${await freePort()}`;
  const nowAt = async () => (await provider.getBlock("latest"))!.timestamp;
  const deployment = () => parseDeployment(JSON.parse(readFileSync(join(folder, DEPLOYMENT_FILE), "utf8")));

  /** A home folder that is empty, or a copy of another. */
  function newHome(original?: string): string {
    const home = mkdtempSync(join(folder, "home-"));
    if (original !== undefined) cpSync(original, home, { recursive: true });
    return home;
  }

  /** As in the guide, only the platform has the deployment's file. The others take the portal's. */
  const variablesOf = (name: Name, HOME: string) => ({
    HOME,
    RACKBOND_MODE: "development",
    RACKBOND_RPC_URL: node.url,
    RACKBOND_GAS_KEY: writeKeystore(folder, CAST[name]),
    RACKBOND_API: existsSync(join(folder, "api")) ? portalUrl : undefined,
    RACKBOND_DEPLOYMENT: name === "deployer" || name === "keeper" ? DEPLOYMENT_FILE : undefined,
  });

  /** Runs a command, and returns what it printed. Throws if it ends with another code than these. */
  async function run(name: Name, args: readonly string[], home = newHome(), codes = [0]): Promise<string> {
    const { code, out, said } = await runHere(folder, variablesOf(name, home), args);
    if (!codes.includes(code!)) throw new Error(`${args.join(" ")} ended with ${code}:\n${(out + said).slice(-1_500)}`);
    return out + said;
  }

  let portal: Running | undefined;
  closing.add(() => portal?.stop());
  async function restartPortal(): Promise<void> {
    await portal?.stop();
    const variables = {
      RACKBOND_DEPLOYMENT: DEPLOYMENT_FILE,
      RACKBOND_RPC_URL: portalsNode.url,
      RACKBOND_PORT: new URL(portalUrl).port,
      RACKBOND_DATA: join(folder, "api"),
      RACKBOND_FILES: join(folder, "published"),
      RACKBOND_POLL_SEC: "1",
      // All parties come from one address, and within minutes.
      RACKBOND_CHAIN_READS_PER_DAY: "10000000",
      RACKBOND_REQUESTS_PER_MINUTE: "1000000",
    };
    portal = await startService(folder, variables, "api");
    await pass(0);
  }

  /** Lets time pass, and waits until the portal has read its blocks. */
  async function pass(sec: number): Promise<void> {
    if (sec > 0) await aged.age(sec);
    const head = await aged.numberOf("latest");
    const isRead = async () => {
      const answer = await fetch(`${portalUrl}/v1/models`, { headers: { "x-min-block": String(head) } });
      await answer.arrayBuffer();
      return Number(answer.headers.get("x-block-number")) >= head;
    };
    await until(isRead, () => `the portal at block ${head}:\n${portal?.transcript().slice(-1_500)}`, PATIENT);
  }

  for (const { address } of Object.values(CAST))
    await provider.send("anvil_setBalance", [address, toQuantity(10n ** 20n)]);
  /** No oracle runs. Each address of a card has a server that only takes a lot's identities. */
  async function newOracleUrl(): Promise<string> {
    const server = await serve((_, response) => response.end(JSON.stringify({ outcome: "kept" })));
    closing.add(() => server.close());
    return server.url;
  }
  async function addCard(name: string): Promise<void> {
    const urls = { url: await newOracleUrl(), peerUrl: await newOracleUrl() };
    const card = await cardOf(new Wallet(id(name)), name, { chainId, ...urls });
    writeFileSync(join(folder, "cards", `${name}.json`), JSON.stringify(card));
  }

  /** The values of the guide's words with a `$`. */
  const words: Record<string, string> = {
    URL: await newOracleUrl(),
    PEER_URL: await newOracleUrl(),
    NODE: node.url,
    PORTAL: portalUrl,
    LOT: String(oldLotCount + 1),
    IN_SERVICE: dayText(todayAt),
    START: dayText(todayAt + DAY_SEC),
    ADMIN: new Wallet(id("admin")).address,
    STAFF: new Wallet(id("staff")).address,
  };
  for (const [name, { address }] of Object.entries(CAST)) words[name.toUpperCase()] = address;
  words["FIRM"] = "Firm A";
  const commandsIn = (block: string) => commandsOf(block, folder, words);

  await run("firm", commandsIn("init")[0]!);
  cpSync(join(folder, "oracle/card.json"), join(folder, "cards/a.json"));
  for (const name of ["b", "c", "d"]) await addCard(name);
  await run("deployer", commandsIn("deploy")[0]!);
  cpSync(join(folder, "network"), join(folder, "oracle"), { recursive: true });
  const past = {
    url: chain.url,
    aged,
    files: await openFiles(join(folder, "published")),
    registry: deployment().addresses.registry,
    auditor: CAST.auditor.address,
    fromAt: await nowAt(),
    toAt: todayAt - DAY_SEC,
  };
  await addOldLots(past, oldLotCount);
  await restartPortal();

  return {
    folder,
    provider,
    meter,
    nodeUrl: node.url,
    portalUrl,
    words,
    commandsIn,
    addCard,
    nowAt,
    deployment,
    newHome,
    variablesOf,
    run,
    restartPortal,
    pass,
  };
}
