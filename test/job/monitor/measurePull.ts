import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";

import type * as Nodes from "../../../server/agent/node.ts";
import type * as Pulls from "../../../server/agent/prometheus.ts";
import { pagesOf } from "../../../server/base/pages.ts";
import type * as Scrapes from "../../../server/protocol/telemetry/scrape.ts";
import { H100, startMonitorWorld, uuidOf } from "../../worlds/monitor.ts";

// `node test/job/monitor/measurePull.ts --old CHECKOUT`: the processor time from the queries to the readings of an hour,
// here and in a built checkout of another version. It fails unless the readings are equal. `--whole` then also measures
// the whole hour of each version's monitor.

const text = { type: "string" } as const;
const options = { old: text, gpus: text, whole: { type: "boolean" }, root: text, url: text } as const;
const { old, gpus: gpuCount = "10000", whole, root, url } = parseArgs({ options }).values;
const EPOCH = 490_896;
const gpus = Array.from({ length: +gpuCount }, (_, index) => ({ index, hostname: `host-${index >> 3}`, model: H100 }));
const print = (line: string) => void process.stdout.write(`${line}\n`);

async function measure(root: string, url: string) {
  const { startNode } = (await import(pathToFileURL(join(root, "server/agent/node.ts")).href)) as typeof Nodes;
  const { openPrometheus } = (await import(
    pathToFileURL(join(root, "server/agent/prometheus.ts")).href
  )) as typeof Pulls;
  const { readScrape } = (await import(
    pathToFileURL(join(root, "server/protocol/telemetry/scrape.ts")).href
  )) as typeof Scrapes;
  const before = process.cpuUsage();
  const hosts = [...pagesOf(gpus, 8)].map((own, place) => {
    const deviceIndex = new Map(own.map(({ index }) => [uuidOf(index), index]));
    const settings = { nodeId: BigInt(place), lotId: 1n, deviceIndex, allocation: "pod", maxGapSec: 150 } as const;
    return {
      hostname: String(place),
      uuids: [...deviceIndex.keys()],
      node: startNode(settings, `0x${"11".repeat(32)}`),
    };
  });
  const take = (host: string, at: bigint, scrape: Scrapes.Scrape) => hosts[+host]!.node.observe(scrape, at);
  const prometheus = openPrometheus({ url });
  const epoch = BigInt(EPOCH);
  const nowSec = (EPOCH + 1) * 3600 + 150;
  if (Object.hasOwn(prometheus, "pullSamples"))
    await prometheus.pullSamples(epoch, hosts, take, { maxGapSec: 150, nowSec });
  else
    await prometheus.pull(
      epoch,
      hosts,
      (host, at, text) => {
        take(host, at, readScrape(text));
        return Promise.resolve();
      },
      nowSec,
    );
  const hashes = hosts.map(({ node }) => node.close(epoch)!.hash);
  const { user, system } = process.cpuUsage(before);
  print(`${(user + system) / 1e6} ${createHash("sha256").update(hashes.join()).digest("hex")}`);
}

async function compare(roots: string[]) {
  const run = (cwd: string, ...words: string[]) =>
    execFileSync(process.execPath, [...process.execArgv, ...words, "--gpus", gpuCount], { cwd, encoding: "utf8" });
  const world = await startMonitorWorld(EPOCH * 3600 - 150, 30);
  try {
    // Real exporters have this metric, and version 0.5.0 did not read it.
    const samples = Array.from({ length: 130 }, (_, step): [number, number] => [
      0,
      (EPOCH * 3600 - 143 + 30 * step) * 1000,
    ]);
    await world.scrape(gpus, EPOCH * 3600 + 1800);
    for (const part of pagesOf(samples, 65))
      for (const page of pagesOf(gpus, 500))
        await world.prometheus.writeSeries(
          page.map(({ index, hostname }) => ({
            labels: {
              Hostname: hostname,
              UUID: uuidOf(index),
              __name__: "DCGM_FI_DEV_ROW_REMAP_FAILURE",
              gpu: String(index % 8),
              modelName: H100,
            },
            samples: part,
          })),
        );
    await world.scrape(gpus, (EPOCH + 1) * 3600 + 150);
    const [before, now] = roots.map((one) =>
      run(".", import.meta.filename, "--root", one, "--url", world.prometheus.url).split(" "),
    );
    if (before![1] !== now![1]) throw new Error("the readings differ");
    print(
      `equal readings of ${gpuCount} GPUs: ${before![0]} s before, ${now![0]} s now, ratio ${(+now![0]! / +before![0]!).toFixed(2)}`,
    );
  } finally {
    await world.stop();
  }
  for (const one of whole ? roots : []) print(`${one}:\n${run(one, "test/job/monitor/measure.ts", "--hours", "2")}`);
}

if (root !== undefined && url !== undefined) await measure(root, url);
else if (old !== undefined) await compare([resolve(old), resolve(import.meta.dirname, "../../..")]);
else throw new Error("name a built checkout of the other version with --old");
