import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { expect } from "chai";

import { environmentWith } from "../../world/launch.ts";
import { serve, until } from "../server/agent/places.ts";

// Follows the page of the trial network word for word. Its programs get a clock that the test can put forward.

const HOUR_MS = 3_600_000;
const PATIENCE_MS = 240_000;
const CLOCK = `
import { readFileSync } from "node:fs";
const trueNow = Date.now;
let [readMs, aheadMs] = [0, 0];
Date.now = () => {
  if (trueNow() > readMs + 200) [readMs, aheadMs] = [trueNow(), Number(readFileSync(new URL("ahead", import.meta.url)))];
  return trueNow() + aheadMs;
};`;

/** Runs the page in a folder, with a `PATH` that has `rackbond`. */
export async function followTrial(folder: string, PATH: string): Promise<void> {
  const page = readFileSync("docs/guide/running/trial.md", "utf8");
  const blocks = [...page.matchAll(/^```sh trial( stays)?\n([^`]+)```/gm)];
  expect(blocks.flatMap(([, , code]) => code!.trim().split("\n"))).to.have.length(13);
  const script = blocks.map(([, stays, code], n) => {
    if (stays === undefined) return code!;
    const started = `until grep -q 'the trial runs\\|metrics are served' ${n}.log; do kill -0 $! || { cat ${n}.log; exit 1; }; sleep 0.2; done`;
    return `: > ${n}.log; ${code!.trim().replace(/ &$/, "")} > ${n}.log 2>&1 &\nstaying="$! $staying"; ${started}\n`;
  });

  // The clock stays behind the true one: an agent follows the oracles' answers if its own clock is ahead of them.
  const endMs = (Math.floor(Date.now() / HOUR_MS) - 1) * HOUR_MS;
  const setClock = (ms: number) => {
    writeFileSync(join(folder, "ahead.new"), String(ms - Date.now()));
    renameSync(join(folder, "ahead.new"), join(folder, "ahead"));
  };
  setClock(endMs - 50 * 60_000);
  writeFileSync(join(folder, "clock.mjs"), CLOCK);
  const exporter = await serve((_, response) => {
    const rows = [1, 2].map((n) => `DCGM_FI_DEV_POWER_USAGE{UUID="GPU-3b3b3b3b-1111-4222-8333-00000000000${n}"} 500\n`);
    response.end(rows.join(""));
  });
  const env = environmentWith({
    PATH,
    NODE_OPTIONS: `--import ${pathToFileURL(join(folder, "clock.mjs")).href}`,
    RACKBOND_AGENT_EXPORTER: exporter.url,
    RACKBOND_AGENT_INTERVAL_SEC: "1",
    RACKBOND_AGENT_METRICS_PORT: "0",
  });
  // The page's day is that of the true clock, which may be a day later.
  const head = `staying=; trap 'kill $staying; wait' EXIT; date() { echo ${new Date(endMs - HOUR_MS).toISOString().slice(0, 10)}; }`;
  const tail = 'echo "followed to the end: $PORTAL"; read -r _ || true';
  const shell = spawn("bash", ["--norc", "-euc", `${head}\n${script.join("")}${tail}`], { cwd: folder, env });
  let said = "";
  for (const stream of [shell.stdout, shell.stderr]) stream.on("data", (chunk: Buffer) => (said += String(chunk)));
  const closed = once(shell, "close");
  try {
    await until(
      () => said.includes("followed to the end") || shell.exitCode !== null,
      "the page's end",
      3 * PATIENCE_MS,
    );
    const portal = /followed to the end: (\S+)/.exec(said)?.[1];
    expect(portal, said.slice(-3000)).to.be.a("string");
    const itemsAt = async (path: string) =>
      ((await (await fetch(`${portal}/v1/${path}`)).json()) as { items: Record<string, unknown>[] }).items;
    expect(said).to.match(/Drawn.*240,000\.00/i);

    setClock(endMs + 2000);
    await until(
      () => globSync(join(folder, "trial/agent/sent/cursor-*")).length === 4,
      "the reading's delivery",
      PATIENCE_MS,
    );
    setClock(endMs + 130_000);
    await until(async () => (await itemsAt("epochs")).length > 0, "the first report", PATIENCE_MS);
    expect((await itemsAt("epochs"))[0]).to.include({ epoch: String(endMs / HOUR_MS - 1), devicesReportingCount: "2" });
  } finally {
    shell.stdin.end();
    await closed;
    await exporter.close();
  }
}
