import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import {
  changesFor,
  declarationsOf,
  loansAt,
  saveDeclarations,
  schedulesOf,
} from "../../../server/monitor/declarations.ts";
import { clockAt, fleetOf } from "../../../server/monitor/folder.ts";
import { readEntries } from "../../../server/monitor/hostList.ts";
import { newsOf } from "../../../server/monitor/news.ts";
import { needs } from "../../needs.ts";
import { runHere } from "../../worlds/commands.ts";
import { H100, uuidOf } from "../../worlds/monitor.ts";
import { hasMetricsServer, startMetricsServer, type MetricsServer } from "../../worlds/prometheus.ts";

// One Prometheus has a fleet as it is pledged, and another the same fleet after its changes.

const nvidia = (Hostname: string, indexes: number[], modelName = H100) =>
  indexes.map((index) => ({ Hostname, UUID: uuidOf(index), modelName, instance: `${Hostname}:9400` }));
const amd = (hostname: string, index: number, card_model: string, serial_number = "") => ({
  hostname,
  gpu_uuid: uuidOf(index).slice(4),
  card_model,
  serial_number,
});
const PART = "102-G30211-0C";
const BEFORE = [
  ...nvidia("dashed", [1, 2]),
  ...nvidia("taker", [10]),
  ...nvidia("failed", [11, 12, 13]),
  ...nvidia("emptied", [14]),
  ...nvidia("old-name", [20, 21]),
  ...nvidia("passed", [30]),
  ...nvidia("halved", [60, 61]),
  amd("gains", 40, PART),
  amd("loses", 41, PART, "692400000041"),
  amd("revised", 42, PART),
];
const AFTER = [
  ...nvidia("dashed", [1, 3], "NVIDIA-H100-80GB-HBM3"),
  ...nvidia("taker", [10, 11, 14]),
  ...nvidia("new-name", [20, 21]),
  ...nvidia("halved-b", [60, 62], "NVIDIA_H100_80GB_HBM3"),
  amd("gains", 40, PART, "692400000040"),
  amd("loses", 41, PART),
  amd("revised", 43, "102-G30211-00"),
];

describe("monitor init after a fleet has changed", function () {
  this.timeout(120_000);
  const servers: MetricsServer[] = [];
  let root: string | undefined;
  let folder: string;
  let out: string;

  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    root = mkdtempSync(join(tmpdir(), "rackbond-identity-"));
    folder = join(root, "fleet");
    const nowAt = clockAt();
    const scrapes = (all: Record<string, string>[], fromHour: number, untilHour = 0) =>
      Array.from(
        { length: 30 * (fromHour - untilHour) + 1 },
        (_, step) => nowAt - 3600 * fromHour + 120 * step,
      ).flatMap((at) =>
        all.map((labels) => {
          const name = "gpu_uuid" in labels ? "amd_gpu_package_power" : "DCGM_FI_DEV_POWER_USAGE";
          return {
            atMilliSec: at * 1000,
            text: Object.keys(labels).length === 1 ? "up 1" : `${name} ${400 + (at % 7)}`,
            labels,
          };
        }),
      );
    const init = async (stored: ReturnType<typeof scrapes>) => {
      servers.push(await startMetricsServer("prometheus"));
      await servers.at(-1)!.write(stored);
      const terms = ["--cost-per-gpu", "30000", "--commissioned", "2025-03-01", "--watts", "750"];
      const { out, said } = await runHere(root!, {}, [
        "monitor",
        "init",
        "fleet",
        "--prometheus",
        servers.at(-1)!.url,
        ...terms,
      ]);
      return out + said;
    };
    await init(scrapes(BEFORE, 3));
    // The first start records the list.
    const declared = declarationsOf(folder);
    declared.hosts.push(...changesFor(declared, readEntries(folder).entries, "US", nowAt));
    saveDeclarations(folder, declared);
    out = await init([...scrapes(nvidia("stray", [50]), 6, 5), ...scrapes([...AFTER, { instance: "passed:9400" }], 3)]);
  });
  after(async () => {
    for (const server of servers) await server.stop();
    if (root !== undefined) rmSync(root, { recursive: true });
  });

  it("suggests a replacement under another spelling of the model, and pledges no row for it", () => {
    const suggested = [...out.matchAll(/--old GPU-0+(\w+)-.* --new GPU-0+(\w+)-/g)].map((pair) =>
      pair.slice(1).map((hex) => parseInt(hex, 16)),
    );
    expect(suggested, out).to.deep.equal([
      [2, 3],
      [61, 62],
      [42, 43],
    ]);
    expect(out).to.contain("Added 0 rows");
  });

  it("knows an AMD board whose serial number has come or gone", () => {
    expect(out).not.to.match(/gains|loses/);
  });

  it("gives no host the name of the host that got its boards", () => {
    const names = fleetOf(folder).map(({ hostname }) => hostname);
    expect(names).to.include.members(["taker", "failed", "emptied", "halved"]);
  });

  it("keeps a renamed host's former name for the period's report and for the lender's mail", () => {
    const declared = declarationsOf(folder);
    const formerNamesFrom = (fromAt: number) =>
      schedulesOf(folder, { fromAt, untilAt: Infinity })[0]!.hosts.flatMap(({ name, formerNames = [] }) =>
        formerNames.map((old) => [old.name, name]),
      );
    expect(formerNamesFrom(0)).to.deep.equal([["old-name", "new-name"]]);
    expect(formerNamesFrom(clockAt() + 60)).to.deep.equal([]);
    expect(newsOf(declared, loansAt(declared)[0]!).at(-1)!.text).to.equal("old-name is now called new-name.");
    expect(readFileSync(join(folder, "hosts.csv"), "utf8")).to.contain("new-name");
  });

  it("names the pledged GPUs and those of the last day that are silent, and promises no full availability", () => {
    expect(out)
      .to.match(/Listed, but not seen in the last hour: .*2 GPUs of failed.*1 GPU of passed/)
      .and.to.match(/Seen in the last day.*: 1 GPU of stray\./)
      .and.to.contain("virtual machine")
      .and.not.to.contain("100.00 %");
  });
});
