#!/usr/bin/env node
// The command of the installed package. The program needs Node 24, so an older Node starts the one that is installed
// with the package. Plain JavaScript without packages, for Node 20 and later.

import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"];
const isWindows = process.platform === "win32";
const built = new URL("../../dist/rackbond/packages/rackbond/", import.meta.url);

function refuse(cause, remedy) {
  process.stderr.write(`rackbond: ${cause}.\n  Remedy: ${remedy}.\n`);
  process.exit(2);
}

function runWithOwnNode() {
  const folder = dirname(createRequire(import.meta.url).resolve("node/package.json"));
  const node = join(folder, "bin", isWindows ? "node.exe" : "node");
  if (!existsSync(node))
    refuse(
      `Node ${process.versions.node} is too old, and npm did not run the install script that brings Node 24, as under npm 12 or with ignore-scripts`,
      "use Node 24, or run `npm rebuild node --ignore-scripts=false` where rackbond is installed; under npm 12, first run `npm install-scripts approve node` there (docs/guide/running/install.md)",
    );
  const child = spawn(node, [fileURLToPath(new URL("child.js", built)), ...process.argv.slice(2)], {
    stdio: ["inherit", "inherit", "inherit", "ipc"],
    // In our process group it would get an interrupt twice, from the terminal and from us, and not stop in order.
    detached: !isWindows,
  });
  const passOn = (signal) => isWindows || child.kill(signal);
  for (const signal of SIGNALS) process.on(signal, passOn);
  child.once("error", (error) => refuse(`${node} does not run (${error.code})`, "use Node 24"));
  child.once("exit", (code, endedBy) => {
    for (const signal of SIGNALS) process.off(signal, passOn);
    process.exitCode = code ?? 1;
    if (endedBy !== null) process.kill(process.pid, endedBy);
  });
}

if (!existsSync(built))
  refuse(
    "this copy was not built, as happens if npm packs it with ignore-scripts",
    "put npm_config_ignore_scripts=false before `npm pack`, or before the install from a git URL, and install it again; in a clone, use `npm run rackbond --` (docs/guide/running/install.md)",
  );
// Starting a second Node would take longer than the answer.
if (process.argv[2] === "--version")
  process.stdout.write(`${createRequire(import.meta.url)("../../package.json").version}\n`);
else if (Number.parseInt(process.versions.node) >= 24) await import(new URL("program.js", built).href);
else runWithOwnNode();
