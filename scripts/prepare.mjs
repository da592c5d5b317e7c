// Builds the package when npm packs this folder: for `npm pack`, and for an install from a git URL. npm also runs this
// after `npm ci` and `npm install` in a clone; then it only adds Hardhat's EVM if npm has left that out.
// Plain JavaScript without packages, as setup.mjs.

import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
const node24 = join(root, "node_modules", ".bin", "node");

// These describe the npm that packs. The npm that setup starts must not inherit them: it would pack again, or install
// elsewhere, or install nothing.
const OF_THE_PACKER =
  /^npm_(?:package_|config_(?:global|location|prefix|local_prefix|dry_run|json|package|package_lock|call|allow_scripts)$)/i;
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OF_THE_PACKER.test(name)));

function run(node, ...args) {
  // Standard output is npm's: it prints the name of the archive there.
  const { status, error } = spawnSync(node, args, { cwd: root, env, stdio: ["ignore", 2, 2] });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

/** Under Node 20, npm silently leaves out the EVM's package for this platform. Under the project's Node it does not. */
function addEvm() {
  const scope = join(root, "node_modules", "@nomicfoundation");
  const isMissing = () => existsSync(join(scope, "edr")) && !readdirSync(scope).some((name) => name.startsWith("edr-"));
  if (!isMissing()) return;
  if (existsSync(node24)) {
    process.stderr.write("Adding Hardhat's EVM, which npm has left out …\n");
    const args = ["install", "--no-save", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
    const PATH = `${dirname(node24)}${delimiter}${env.PATH}`;
    spawnSync("npm", args, { cwd: root, env: { ...env, PATH }, stdio: ["ignore", 2, 2] });
  }
  if (isMissing())
    process.stderr.write(
      "npm has not installed Hardhat's EVM (@nomicfoundation/edr-…), so Hardhat has no chain.\n" +
        "  Remedy: run node scripts/setup.mjs, which installs it or names the cause.\n",
    );
}

// npm names where a package came from only if it packs the folder, or links it into another project.
if (process.env.npm_package_resolved) {
  run(process.execPath, "scripts/setup.mjs", "--no-mocks", "--keep-packages");
  run(node24, "scripts/packages/build.ts");
} else addEvm();
