// Brings what a clean clone lacks, before `npm start` and `npm test`: the locked packages, the compiled contracts, then
// the built portal.
//   --tools          also installs the packages of tools/package.json, which neither of those commands needs
//   --no-build       builds neither the contracts nor the portal
//   --no-portal      does not build the portal
//   --no-mocks       leaves the contracts that only tests use out of the first build
//   --keep-packages  completes an install that npm has finished by itself, instead of repeating it
// Each script of package.json calls this itself, because npm skips `pre` scripts under ignore-scripts. The script then
// names Node by its path, because the shell remembers the `node` that it found before the install.
// Plain JavaScript without packages, for Node 20, 22 and 24. What it says goes to standard error.

import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, linkSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync } from "node:fs";
import { symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, relative } from "node:path";
import { clearInterval, setInterval } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
const at = (...parts) => join(root, ...parts);
const bin = at("node_modules", ".bin");
const installedMarker = at("node_modules", ".rackbond-installed");
const builtMarker = at("cache", "rackbond-built");
const portalMarker = at("cache", "rackbond-portal");
const tools = at("tools");
const toolsMarker = join(tools, "node_modules", ".rackbond-installed");
const addressedLock = (folder) => join(folder, "npm-shrinkwrap.json");
const lockFile = at(".data", "setup.lock");

class SetupError extends Error {}

// What npm and the system say, and what it means. The first that matches counts.
const CAUSES = [
  [/ENOSPC/, "the disk is full", "free about 2 GB on the disk of the project's folder"],
  [
    /\b(ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ERR_SOCKET_TIMEOUT|EIDLETIMEOUT)\b/,
    "the package registry cannot be reached",
    "check the network, the proxy (HTTPS_PROXY) and `npm config get registry`",
  ],
  [
    /\b\w*(CERT|SELF_SIGNED)\w*\b/,
    "the certificate of the package registry is not trusted",
    "set NODE_EXTRA_CA_CERTS to the file with your proxy's certificate",
  ],
  [
    /EINTEGRITY/,
    "a package differs from the checksum in package-lock.json",
    "clear the cache with npm cache clean --force",
  ],
  [
    /EUSAGE|can only install packages when your package\.json and package-lock\.json/,
    "package-lock.json does not match package.json",
    "restore both from git, or after a change of package.json run npm install",
  ],
  [
    /\b(E404|ETARGET|E401|E403)\b/,
    "the package registry does not have a needed package, or refuses it",
    "check `npm config get registry`",
  ],
  [/\b(EACCES|EPERM|EROFS)\b/, "the project's folder cannot be written", "check who owns it and its permissions"],
];

function explain(what, output) {
  for (const [pattern, cause, remedy] of CAUSES) {
    const match = pattern.exec(output);
    if (match !== null)
      return new SetupError(`${what}: ${cause} (${match[0]}).\n  Remedy: ${remedy}, then run it again.`);
  }
  const tail = output.trim().split("\n").slice(-15).join("\n  ");
  return new SetupError(`${what}.\n  ${tail}`);
}

// Progress: one line that counts on a terminal, plain lines elsewhere.

function say(line) {
  process.stderr.write(`setup: ${line}\n`);
}

async function timed(what, work) {
  const begun = Date.now();
  const elapsed = () => `${Math.round((Date.now() - begun) / 1000)} s`;
  const tty = process.stderr.isTTY === true;
  if (!tty) say(`${what} …`);
  const show = () =>
    tty ? process.stderr.write(`\r\x1b[Ksetup: ${what} … ${elapsed()}`) : say(`${what} … ${elapsed()}`);
  const timer = setInterval(show, tty ? 1000 : 15_000);
  try {
    const result = await work();
    process.stderr.write(`${tty ? "\r\x1b[K" : ""}setup: ${what}: done in ${elapsed()}\n`);
    return result;
  } catch (error) {
    if (tty) process.stderr.write("\n");
    throw error;
  } finally {
    clearInterval(timer);
  }
}

// Programs

let running; // the program that runs now
let lock; // what our lock file holds, while we hold it

/** Runs a program to its end; resolves with how it ended and the last of what it said. */
function run(command, args, path, cwd = root) {
  return new Promise((resolve) => {
    const env = { ...process.env, PATH: path };
    const child = spawn(command, args, {
      cwd,
      env,
      stdio: ["ignore", "pipe", "pipe"],
    });
    running = child;
    if (lock !== undefined && child.pid !== undefined) {
      lock = `${processMark(process.pid)} ${processMark(child.pid)}`; // what we start may outlive us
      writeWhole(lockFile, lock);
    }
    let output = "";
    const keep = (chunk) => (output = (output + chunk).slice(-100_000));
    child.stdout.on("data", keep);
    child.stderr.on("data", keep);
    child.on("error", (error) => resolve({ ok: false, output: String(error), missing: error.code === "ENOENT" }));
    child.on("close", (code, signal) =>
      resolve({ ok: code === 0, output: signal === null ? output : `${output}\nended by ${signal}`, missing: false }),
    );
  });
}

// The search path as it is outside npm scripts: the node in our own node_modules is about to be replaced.
const outerPath = (process.env.PATH ?? "")
  .split(delimiter)
  .filter((entry) => entry !== bin && entry !== bin + "/")
  .join(delimiter);
const innerPath = `${bin}${delimiter}${outerPath}`;

/** The major version of the Node that a program started through this path gets; 0 when there is none. */
function nodeMajor(path) {
  const { stdout } = spawnSync("node", ["--version"], {
    cwd: root,
    env: { ...process.env, PATH: path },
    encoding: "utf8",
  });
  return Number(/^v(\d+)\./.exec(stdout ?? "")?.[1] ?? 0);
}

// Packages

function packagesWanted(folder = root) {
  const hash = createHash("sha256").update(readFileSync(join(folder, "package-lock.json")));
  return `${process.platform} ${process.arch} ${hash.digest("hex")}`;
}

// A later `npm install NAME` under Node 20 removes the EVM's platform package.
const evmScope = at("node_modules", "@nomicfoundation");
const hasEvm = () => existsSync(evmScope) && readdirSync(evmScope).some((name) => name.startsWith("edr-"));
const packagesThere = () =>
  contentOf(installedMarker) === packagesWanted() && existsSync(join(bin, "node")) && hasEvm();

/**
 * Writes a copy of the lock file with the address of each archive in the user's registry; npm prefers a file of that
 * name. Without addresses, npm spends half of its time on reading each package's list of versions. The checksums stay.
 */
async function writeAddressedLock(folder) {
  const locked = JSON.parse(readFileSync(join(folder, "package-lock.json"), "utf8"));
  const archives = Object.entries(locked.packages ?? {}).filter(([, { integrity }]) => integrity !== undefined);
  if (archives.length === 0) return;
  const { output } = await run("npm", ["config", "get", "registry"], outerPath);
  const registry = /^(https?:\S+?)\/?$/m.exec(output)?.[1];
  if (registry === undefined) return;
  for (const [path, entry] of archives) {
    const name = entry.name ?? path.split("node_modules/").at(-1);
    entry.resolved ??= `${registry}/${name}/-/${name.split("/").at(-1)}-${entry.version}.tgz`;
  }
  writeFileSync(addressedLock(folder), JSON.stringify(locked));
}

const NPM_FLAGS = ["--include=dev", "--include=optional", "--no-audit", "--no-fund", "--no-progress"];

/** Runs the command that installs a folder's locked packages. */
async function installIn(folder, command, args, path) {
  await writeAddressedLock(folder);
  let result = await run(command, args, path, folder);
  rmSync(addressedLock(folder), { force: true });
  // A registry may keep its archives at other addresses.
  if (!result.ok && /\bE4\d\d\b/.test(result.output)) result = await run(command, args, path, folder);
  const { ok, output, missing } = result;
  if (missing) throw new SetupError(`${command} was not found.\n  Remedy: install npm (it comes with Node.js).`);
  if (!ok) throw explain("the packages could not be installed", output);
}

const NO_NODE_24 =
  "Rackbond needs Node 24, and npm skips the install script that brings it while ignore-scripts is set.\n" +
  "  Remedy: use Node 24, which needs no install script, or allow them once: npm_config_ignore_scripts=false node scripts/setup.mjs";

/** Puts the user's own Node in the place of the one that a skipped install script would have brought. */
function linkOwnNode() {
  const env = { ...process.env, PATH: outerPath };
  const { stdout } = spawnSync("node", ["--print", "process.execPath"], { cwd: root, env, encoding: "utf8" });
  mkdirSync(bin, { recursive: true });
  rmSync(join(bin, "node"), { force: true });
  symlinkSync(stdout.trim(), join(bin, "node"));
}

async function installPackages() {
  const hasOwnNode = nodeMajor(outerPath) === 24;
  if (!hasOwnNode && process.env.npm_config_ignore_scripts === "true") throw new SetupError(NO_NODE_24);
  const { dependencies } = JSON.parse(readFileSync(at("package.json"), "utf8"));
  // npm writes this file last. It installs the clone of a git URL before it packs it.
  const isKept =
    process.argv.includes("--keep-packages") &&
    existsSync(at("node_modules", ".package-lock.json")) &&
    !existsSync(installedMarker) &&
    nodeMajor(bin) === 24;
  const [verb, path] = isKept ? [["install", "--no-save"], innerPath] : [["ci"], outerPath];
  const ci = [...verb, ...NPM_FLAGS];
  // Under an older Node npm leaves out the EVM's platform package without a word.
  const borrowed = nodeMajor(path) < 22;
  const [command, args] = borrowed
    ? ["npx", ["--yes", "--package", `node@${dependencies.node}`, "--", "npm", ...ci]]
    : ["npm", ci];
  rmSync(installedMarker, { force: true });
  const what = `installing packages${borrowed ? ` through Node ${dependencies.node}` : ""}`;
  await timed(what, () => installIn(root, command, args, path));
  if (hasOwnNode && nodeMajor(bin) !== 24) linkOwnNode();
  if (nodeMajor(bin) !== 24) throw new SetupError(NO_NODE_24);
  const evm = await run("node", ["-e", "require('@nomicfoundation/edr')"], innerPath);
  if (!evm.ok)
    throw new SetupError(
      "npm did not install the package of the local chain for this platform (@nomicfoundation/edr-…).\n" +
        "  Remedy: use npm with Node 22 or newer, and let it install optional packages (npm config get omit).",
    );
  writeWhole(installedMarker, packagesWanted());
}

// Tools

const toolNames = () => Object.keys(JSON.parse(readFileSync(join(tools, "package.json"), "utf8")).dependencies);
const toolsInstalled = () => contentOf(toolsMarker) === packagesWanted(tools);
// npm removes the links whenever it installs the project's own packages.
const toolsThere = () => toolsInstalled() && toolNames().every((name) => existsSync(at("node_modules", name)));

/** Installs the tools, and links them into node_modules, so that they are imported and started like other packages. */
async function installTools() {
  if (!toolsInstalled()) {
    rmSync(toolsMarker, { force: true });
    await timed("installing the tools", () => installIn(tools, "npm", ["ci", ...NPM_FLAGS], innerPath));
  }
  for (const name of toolNames()) {
    const { bin: programs = {} } = JSON.parse(readFileSync(join(tools, "node_modules", name, "package.json"), "utf8"));
    // The project's own programs keep their names: tsc is TypeScript 5.
    for (const program of typeof programs === "string" ? [name] : Object.keys(programs))
      if (!existsSync(join(bin, program))) linkTool(join(".bin", program));
    linkTool(name);
  }
  writeWhole(toolsMarker, packagesWanted(tools));
}

function linkTool(path) {
  const link = at("node_modules", path);
  mkdirSync(dirname(link), { recursive: true });
  rmSync(link, { recursive: true, force: true });
  symlinkSync(relative(dirname(link), join(tools, "node_modules", path)), link);
}

// Contracts

const hasMocks = !process.argv.includes("--no-mocks");
const WITHOUT_MOCKS = " without mocks";
/** The demo and the simulations need test money and its exchange rate. Only tests use the other mocks. */
const TEST_MOCK = /^mocks[\\/](?!(?:TestStable|MockCoin|MockFeed)\.sol$)/;
const contractFiles = () => readdirSync(at("contracts"), { recursive: true }).filter((file) => file.endsWith(".sol"));

function sourcesNow() {
  const hash = createHash("sha256");
  for (const file of contractFiles().sort()) hash.update(`${file}\0`).update(readFileSync(at("contracts", file)));
  return hash
    .update(readFileSync(at("hardhat.config.ts")))
    .update(packagesWanted())
    .digest("hex");
}

function contractsBuilt() {
  const built = existsSync(at("artifacts")) && existsSync(at("types")) ? contentOf(builtMarker) : undefined;
  return (hasMocks ? built : built?.replace(WITHOUT_MOCKS, "")) === sourcesNow();
}

async function buildContracts() {
  // Only a whole build removes what an earlier one has left.
  const isWhole = hasMocks || existsSync(at("artifacts"));
  const sources = sourcesNow() + (isWhole ? "" : WITHOUT_MOCKS);
  const files = isWhole ? [] : contractFiles().filter((file) => !TEST_MOCK.test(file));
  const args = ["build", "--no-tests", ...files.map((file) => join("contracts", file))];
  await timed("compiling the contracts", async () => {
    const { ok, output } = await run("hardhat", args, innerPath);
    if (!ok) throw explain("the contracts could not be compiled", output);
  });
  mkdirSync(at("cache"), { recursive: true });
  writeWhole(builtMarker, sources);
}

// Portal

/** What the portal is built of: its own files, the pure core that it imports, and the contracts' interfaces. */
function portalSourcesNow() {
  const hash = createHash("sha256").update(sourcesNow());
  const pure = ["protocol", "schemas", "wording", "audit", "model", "older", "actions"];
  for (const folder of ["web", ...pure.map((name) => `server/${name}`)]) {
    const files = existsSync(at(folder)) ? readdirSync(at(folder), { recursive: true, withFileTypes: true }) : [];
    const paths = files.filter((file) => file.isFile()).map((file) => join(file.parentPath ?? file.path, file.name));
    for (const path of paths.filter((path) => !path.startsWith(at("web", "dist"))).sort())
      hash.update(`${relative(root, path)}\0`).update(readFileSync(path));
  }
  return hash.update(readFileSync(at("vite.config.ts"))).digest("hex");
}

const portalBuilt = () => existsSync(at("web", "dist", "index.html")) && contentOf(portalMarker) === portalSourcesNow();

async function buildPortal() {
  const sources = portalSourcesNow();
  await timed("building the portal", async () => {
    const { ok, output } = await run("vite", ["build"], innerPath);
    if (!ok) throw explain("the portal could not be built", output);
  });
  mkdirSync(at("cache"), { recursive: true });
  writeWhole(portalMarker, sources);
}

// Files

function contentOf(file) {
  try {
    return readFileSync(file, "utf8").trim();
  } catch {
    return undefined;
  }
}

function writeWhole(file, content) {
  const fresh = `${file}.${process.pid}`;
  writeFileSync(fresh, content);
  renameSync(fresh, file);
}

// One setup at a time

/** A process and when it began, so that a later one with the same id is not taken for it; undefined when it is gone. */
function processMark(pid) {
  if (!(pid > 0)) return undefined;
  if (process.platform === "linux") {
    const stat = contentOf(`/proc/${pid}/stat`);
    const fields = stat?.slice(stat.lastIndexOf(")") + 2).split(" ");
    return fields === undefined || fields[0] === "Z" ? undefined : `${pid}@${fields[19]}`;
  }
  try {
    process.kill(pid, 0);
    return `${pid}@`;
  } catch (error) {
    return error.code === "EPERM" ? `${pid}@` : undefined;
  }
}

async function takeLock() {
  mkdirSync(at(".data"), { recursive: true, mode: 0o700 });
  const mine = processMark(process.pid);
  const aside = `${lockFile}.${process.pid}`;
  for (let waited = false; ;) {
    writeFileSync(aside, mine);
    try {
      linkSync(aside, lockFile); // whole or not at all
      return mine;
    } catch (error) {
      if (error.code !== "EEXIST") throw error;
    } finally {
      rmSync(aside, { force: true });
    }
    const holder = contentOf(lockFile);
    if (holder === undefined) continue;
    const alive = holder.split(" ").find((mark) => processMark(Number(mark.split("@")[0])) === mark);
    if (alive !== undefined) {
      if (!waited) say(`another setup is running (process ${alive.split("@")[0]}); waiting for it`);
      // oxlint-disable-next-line no-useless-assignment -- the next round reads it
      waited = true;
      await sleep(200);
      continue;
    }
    try {
      renameSync(lockFile, aside); // the holder is gone
      if (contentOf(aside) !== holder) linkSync(aside, lockFile); // another was quicker, and this lock is alive
    } catch (error) {
      if (error.code !== "ENOENT" && error.code !== "EEXIST") throw error;
    }
    rmSync(aside, { force: true });
  }
}

function freeLock() {
  if (contentOf(lockFile) === lock) rmSync(lockFile, { force: true });
}

async function main() {
  if (process.platform === "win32")
    throw new SetupError(
      "Rackbond cannot be set up directly on Windows.\n" +
        "  Remedy: use WSL 2 (wsl --install). Install Node inside it, and clone Rackbond into your Linux home folder.",
    );
  const major = Number(process.versions.node.split(".")[0]);
  if (major < 20) throw new SetupError(`Node ${process.versions.node} is too old.\n  Remedy: use Node 20, 22 or 24.`);
  const has = (flag) => process.argv.includes(flag);
  const steps = [[packagesThere, installPackages]];
  if (has("--tools")) steps.push([toolsThere, installTools]);
  if (!has("--no-build")) steps.push([contractsBuilt, buildContracts]);
  if (!has("--no-build") && !has("--no-portal")) steps.push([portalBuilt, buildPortal]);
  if (steps.every(([isDone]) => isDone())) return;
  lock = await takeLock();
  // A terminal that closes fails every later write, and its signal can come twice.
  process.stderr.on("error", () => undefined);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.on(signal, async () => {
      if (running?.kill(signal)) await once(running, "exit");
      for (const folder of [root, tools]) rmSync(addressedLock(folder), { force: true });
      freeLock();
      process.exit(130);
    });
  try {
    for (const [isDone, step] of steps) if (!isDone()) await step();
  } finally {
    freeLock();
  }
}

main().catch((error) => {
  const known = error instanceof SetupError ? error : explain("setup failed", String(error?.stack ?? error));
  process.stderr.write(`setup: ${known.message}\n`);
  process.exitCode = 1;
});
