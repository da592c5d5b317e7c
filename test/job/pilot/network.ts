import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { PUBLIC_GRACE_SEC } from "../../../server/base/hourPace.ts";
import type { Closing } from "../../../server/base/closing.ts";
import { freePort } from "../../../server/base/freePort.ts";
import { connectChain } from "../../../server/local.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { parseDeployment } from "../../../server/protocol/deployment.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { generateHost } from "../../../world/exporter.ts";
import { until } from "../../../world/until.ts";
import { serve } from "../../server/agent/places.ts";
import { CHAIN_ID, startPilotChain } from "./chain.ts";
import { guideInService, openParty, type Ground, type Party } from "./party.ts";

// The pilot's parties, and what the guide leaves to them: faucets, mail and the passing of time.

export const MODEL = "NVIDIA H100 80GB HBM3";
export const NETWORK_FILES = ["deployment.json", "methodology.json", "oracles.json"];
export const GPU_COUNT = 8;
/** The amounts of test ether that the guide names. */
export const ETHER = { deployer: "0.05", gasKey: "0.005", other: "0.001" };
/** A report takes several steps, and a restarted keeper searches a year of blocks. */
export const PATIENT = { limitMs: 480_000, everyMs: 1_000 };
/** The pilot's clock begins near the true one, by which TLS checks a certificate. */
const PAST_DAY_COUNT = 1;
/** The servers have read a report so long after its block. */
const READ_SEC = 120;

export const dayText = (at: number) => new Date(at * 1000).toISOString().slice(0, 10);
const freeUrl = async () => `http://127.0.0.1:${await freePort()}`;

export type Pilot = Awaited<ReturnType<typeof openPilot>>;
export type Firm = Pilot["platform"];
export interface Host extends Party {
  /** The values of one of its agent's metrics. */
  metric(name: string): Promise<number[]>;
}

export async function openPilot(folder: string, PATH: string, closing: Closing) {
  const startAt = (Math.floor(Date.now() / 1000 / DAY_SEC) - PAST_DAY_COUNT) * DAY_SEC + HOUR_SEC + 60;
  const chain = await startPilotChain(folder, startAt, closing);
  const provider = await connectChain(chain.url, CHAIN_ID);
  closing.add(() => provider.destroy());
  const portalUrl = await freeUrl();
  const known: Ground["known"] = {
    PORTAL: portalUrl,
    KEEPER_PORT: String(await freePort()),
    IN_SERVICE: guideInService(),
  };
  const ground: Ground = { folder, chain, PATH, closing, known, steps: [], printed: [] };

  async function addFirm(name: string) {
    const [url, peerUrl] = [await freeUrl(), await freeUrl()];
    const party = await openParty(ground, name.toLowerCase().replace(" ", "-"), {
      FIRM: name,
      URL: url,
      PEER_URL: peerUrl,
    });
    const card = () => JSON.parse(party.read("oracle/card.json")) as { reportAddress: string; gasAddress: string };
    return { ...party, title: name, url, peerUrl, card };
  }

  /** A host with an exporter. Hosts share this machine, so each needs ports of its own. */
  async function addHost(hostIndex: number): Promise<Host> {
    const gpus = generateHost({ seed: "pilot", hostIndex, gpuCount: GPU_COUNT, modelName: MODEL, tdpW: 700, startAt });
    const exporter = await serve((_, response) => response.end(gpus.scrape(chain.nowAt())));
    closing.add(() => exporter.close());
    const metricsUrl = await freeUrl();
    const party = await openParty(ground, `host-${hostIndex}`, {
      RACKBOND_MODE: "production",
      RACKBOND_AGENT_EXPORTER: exporter.url,
      RACKBOND_AGENT_METRICS_PORT: new URL(metricsUrl).port,
    });
    const metric = async (name: string) => {
      const text = await (await fetch(`${metricsUrl}/metrics`)).text();
      return [...text.matchAll(new RegExp(`^rackbond_agent_${name}\\b.* (\\S+)$`, "gm"))].map(([, n]) => Number(n));
    };
    return { ...party, metric };
  }

  /** Lets a party make its key as the guide says, gives it ether from a faucet, and makes its address known. */
  async function makeKey(party: Party, ether?: string): Promise<string> {
    const address = /^address: (\w+)/m.exec(await party.follow("key"))![1]!;
    known[party.name.toUpperCase()] = address;
    if (ether === undefined) return address;
    ground.steps.push({ party: party.name, block: "faucet" });
    await chain.setBalance(address, ether);
    return address;
  }

  const deployer = await openParty(ground, "deployer");
  mkdirSync(join(deployer.folder, "cards"));
  const deployment = () => parseDeployment(JSON.parse(deployer.read("network/deployment.json")));
  const contracts = () => contractsAt(deployment().addresses, provider);
  const fromPortal = async <T>(path: string) => (await (await fetch(portalUrl + path)).json()) as T;

  let lastReportAt = 0;

  /**
   * Ends the hour once the hosts have measured in it, and returns how many GPUs its report counts. The clock skips the
   * rest of the hour, and the oracles' wait for late readings.
   */
  async function passHour(hosts: readonly Host[]): Promise<number> {
    const epoch = Math.floor(chain.nowAt() / HOUR_SEC);
    const sumOf = async (host: Host, name: string) => (await host.metric(name)).reduce((sum, n) => sum + n, 0);
    const allGrow = async (name: string, count: number, act?: () => Promise<void>) => {
      const before = await Promise.all(hosts.map((host) => sumOf(host, name)));
      await act?.();
      for (const [index, host] of hosts.entries())
        await until(async () => (await sumOf(host, name)) >= before[index]! + count, `${host.name}: ${name}`, PATIENT);
    };
    await allGrow("scrapes_total", 2);
    await allGrow("delivered_readings_total", 2, () => chain.moveClock((epoch + 1) * HOUR_SEC));
    await chain.moveClock((epoch + 1) * HOUR_SEC + PUBLIC_GRACE_SEC - 10);
    const { telemetry } = contracts();
    await until(async () => (await telemetry.lastEpoch()) >= epoch, `the report of hour ${epoch}`, PATIENT);
    lastReportAt = chain.nowAt();
    await chain.moveClock(chain.nowAt() + READ_SEC);
    type Hours = { items: { epoch: string; devicesReportingCount: string }[] };
    const shown = async () => (await fromPortal<Hours>("/v1/epochs")).items.find((one) => one.epoch === String(epoch));
    return Number((await until(shown, `hour ${epoch} in the portal`, PATIENT)).devicesReportingCount);
  }

  const stranger = await openParty(ground, "stranger");
  return {
    ground,
    chain,
    provider,
    portalUrl,
    deployer,
    deployment,
    contracts,
    fromPortal,
    passHour,
    lastReportAt: () => lastReportAt,
    makeKey,
    platform: await addFirm("Platform"),
    firmA: await addFirm("Firm A"),
    firmB: await addFirm("Firm B"),
    firmC: await addFirm("Firm C"),
    newFirm: await addFirm("Firm D"),
    operator: await openParty(ground, "operator"),
    auditor: await openParty(ground, "auditor"),
    lessee: await openParty(ground, "lessee"),
    investor: await openParty(ground, "investor"),
    secondOperator: await openParty(ground, "second-operator"),
    host: await addHost(1),
    secondHost: await addHost(2),
    /** Gives a firm the platform's three files. */
    equip(firm: Party): void {
      for (const file of NETWORK_FILES) deployer.send(`network/${file}`, firm, `oracle/${file}`);
    },
    /** Gives a user the deployment file as it is now. Later facilities are not in it. */
    async giveFile(user: Party): Promise<void> {
      deployer.send("network/deployment.json", user, "deployment.json");
      await user.follow("file");
    },
    /** Runs the guide's `deploy status` as somebody without a key or a setting. */
    async status(): Promise<{ hasFailed: boolean; text: string }> {
      const { code, out } = await stranger.attempt("status");
      expect(code, out).to.be.oneOf([0, 1]);
      return { hasFailed: code === 1, text: out };
    },
  };
}
