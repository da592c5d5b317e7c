import { expect } from "chai";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

// The setup step in a project of its own, with programs on its search path that do as the test says.

// npm and npx: note how they were called; then fail as told, or lay the packages down as told.
const NPM = `#!/bin/sh
echo "$(basename "$0") $*" >> "$PROJECT/calls"
if [ "$1" = config ]; then echo "https://packages.example/npm/"; exit; fi
if [ -f npm-shrinkwrap.json ]; then
  cp npm-shrinkwrap.json seen.json
  if [ -n "$OTHER_ADDRESSES" ]; then echo "npm error code E404" >&2; exit 1; fi
fi
mkdir -p node_modules/.bin
touch node_modules/begun
if [ -n "$NPM_SLEEP" ]; then sleep "$NPM_SLEEP"; echo slept >> "$PROJECT/calls"; fi
if [ -n "$NPM_ERROR" ]; then echo "npm error $NPM_ERROR" >&2; exit 1; fi
if [ -n "$NPM_KILLED" ]; then kill -9 $$; fi
if [ "$(basename "$PWD")" = tools ]; then
  mkdir -p node_modules/@a/tool && echo '{"bin": {"tool": "a", "vite": "b"}}' > node_modules/@a/tool/package.json
  touch node_modules/.bin/tool node_modules/.bin/vite
  exit
fi
if [ -z "$NO_NODE" ]; then ln -sf "$REAL_NODE" node_modules/.bin/node; fi
if [ -z "$NO_EVM" ]; then
  mkdir -p node_modules/@nomicfoundation/edr node_modules/@nomicfoundation/edr-linux
  echo "" > node_modules/@nomicfoundation/edr/index.js
fi
printf '#!/bin/sh\\necho "hardhat $*" >> "$PROJECT/calls"\\n%s' \\
  'if [ -n "$BUILD_ERROR" ]; then echo "$BUILD_ERROR" >&2; exit 1; fi; mkdir -p artifacts types' > node_modules/.bin/hardhat
printf '#!/bin/sh\\necho "vite $*" >> "$PROJECT/calls"\\n%s' \\
  'if [ -n "$PORTAL_ERROR" ]; then echo "$PORTAL_ERROR" >&2; exit 1; fi; mkdir -p web/dist; touch web/dist/index.html' \\
  > node_modules/.bin/vite
chmod +x node_modules/.bin/hardhat node_modules/.bin/vite
`;

const CI = "ci --include=dev --include=optional --no-audit --no-fund --no-progress";
const BUILD = "hardhat build --no-tests";

describe("setup", () => {
  let project: string;

  beforeEach(() => {
    project = mkdtempSync(join(tmpdir(), "rackbond setup é-"));
    for (const folder of ["scripts", "contracts/a", "server/protocol", "web", "tools"])
      mkdirSync(join(project, folder), { recursive: true });
    copyFileSync(new URL("../../scripts/setup.mjs", import.meta.url), join(project, "scripts", "setup.mjs"));
    write("package.json", JSON.stringify({ dependencies: { node: "24.21.0" } }));
    write("package-lock.json", "{}");
    write("hardhat.config.ts", "");
    write("vite.config.ts", "");
    write("web/portal.tsx", "");
    write("contracts/a/A.sol", "contract A {}");
    for (const name of ["npm", "npx"]) tool(name, NPM);
    symlinkSync(process.execPath, join(project, "tools", "node"));
  });

  afterEach(() => rmSync(project, { recursive: true, force: true }));

  const write = (name: string, content: string) => writeFileSync(join(project, name), content);
  const tool = (name: string, content: string) => {
    const file = join(project, "tools", name);
    rmSync(file, { force: true });
    writeFileSync(file, content);
    chmodSync(file, 0o755);
  };
  const calls = () => {
    const file = join(project, "calls");
    const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
    rmSync(file, { force: true });
    return lines;
  };

  function start(settings: Record<string, string> = {}): { child: ChildProcess; said: () => string } {
    const path = `${join(project, "tools")}:/usr/bin:/bin`;
    const child = spawn("/bin/sh", ["-c", `exec "$REAL_NODE" scripts/setup.mjs $FLAGS <&-`], {
      cwd: project,
      env: { PATH: path, PROJECT: project, REAL_NODE: process.execPath, CI: "true", ...settings },
      stdio: ["ignore", "pipe", "pipe"],
    });
    let said = "";
    child.stderr.on("data", (chunk: Buffer) => (said += chunk.toString()));
    child.stdout.on("data", (chunk: Buffer) => (said += `on standard output: ${chunk.toString()}`));
    return { child, said: () => said };
  }

  async function setup(settings: Record<string, string> = {}): Promise<{ code: number | null; said: string }> {
    const { child, said } = start(settings);
    const [code] = (await once(child, "close")) as [number | null];
    return { code, said: said() };
  }

  it("installs the locked packages, compiles and builds the portal, says so on standard error, and is done the next time", async () => {
    const first = await setup();
    expect(first.code, first.said).to.equal(0);
    expect(calls()).to.deep.equal([`npm ${CI}`, BUILD, "vite build"]);
    expect(first.said).to.match(
      /^setup: installing packages …\nsetup: installing packages: done in \d+ s\nsetup: compiling the contracts …\nsetup: .*\nsetup: building the portal …\nsetup: .*\n$/,
    );
    expect(await setup()).to.deep.equal({ code: 0, said: "" });
    expect(calls()).to.deep.equal([]);
  });

  it("tells Windows to use WSL 2 before it installs or writes anything", async () => {
    write("windows.cjs", `Object.defineProperty(process, "platform", { value: "win32" });`);
    const { code, said } = await setup({ NODE_OPTIONS: "--require ./windows.cjs" });
    expect(said).to.contain("WSL 2");
    expect([code, calls(), existsSync(join(project, ".data"))]).to.deep.equal([1, [], false]);
  });

  it("installs again when the lock file changed, and only compiles when a source changed", async () => {
    await setup();
    calls();
    write("package-lock.json", "{ }");
    expect((await setup()).code).to.equal(0);
    expect(calls()).to.deep.equal([`npm ${CI}`, BUILD, "vite build"]);
    write("contracts/a/A.sol", "contract A { }");
    await setup();
    expect(calls()).to.deep.equal([BUILD, "vite build"]);
    write("contracts/a/B.sol", "contract B {}");
    await setup();
    expect(calls()).to.deep.equal([BUILD, "vite build"]);
    rmSync(join(project, "types"), { recursive: true });
    await setup();
    expect(calls()).to.deep.equal([BUILD]);
  });

  it("only builds the portal when a file of it or of the core changed, or when it is gone", async () => {
    await setup();
    for (const change of [
      () => write("web/portal.tsx", "export {};"),
      () => write("server/protocol/units.ts", "export {};"),
      () => write("vite.config.ts", "export {};"),
      () => rmSync(join(project, "web", "dist"), { recursive: true }),
    ]) {
      calls();
      change();
      expect((await setup()).code).to.equal(0);
      expect(calls()).to.deep.equal(["vite build"]);
    }
  });

  it("compiles the mocks of tests only when they are asked for", async () => {
    mkdirSync(join(project, "contracts/mocks"));
    for (const name of ["MockBomb", "TestStable"]) write(`contracts/mocks/${name}.sol`, "");
    const callsWith = (FLAGS: string) => setup({ FLAGS }).then(calls);
    const files = (await callsWith("--no-mocks"))[1]!.split(" ").slice(3);
    expect(files).to.have.members(["contracts/a/A.sol", "contracts/mocks/TestStable.sol"]);
    expect(await callsWith("--no-mocks")).to.deep.equal([]);
    expect(await callsWith("")).to.deep.equal([BUILD]);
    expect(await callsWith("--no-mocks")).to.deep.equal([]);
  });

  it("completes npm's own install for a git URL, but repeats one that did not finish", async () => {
    const installOf = async () => {
      rmSync(join(project, "node_modules/.rackbond-installed"), { force: true });
      await setup({ FLAGS: "--keep-packages" });
      return calls()[0];
    };
    expect([await installOf(), await installOf()]).to.deep.equal([`npm ${CI}`, `npm ${CI}`]);
    write("node_modules/.package-lock.json", "{}");
    expect(await installOf()).to.equal(`npm ${CI.replace("ci", "install --no-save")}`);
  });

  it("tells npm where the archives are, and installs without that if the registry has them elsewhere", async () => {
    const entry = { version: "1.0.0", integrity: "sha512-a" };
    const packages = { "": {}, "node_modules/a/node_modules/@b/c": entry, "node_modules/d": { ...entry, name: "e" } };
    write("package-lock.json", JSON.stringify({ packages }));
    expect((await setup({ OTHER_ADDRESSES: "1" })).code).to.equal(0);
    expect(calls().slice(1, 3)).to.deep.equal([`npm ${CI}`, `npm ${CI}`]);
    const seen = JSON.parse(readFileSync(join(project, "seen.json"), "utf8")) as { packages: object };
    expect(Object.values(seen.packages)).to.deep.equal([
      {},
      { ...entry, resolved: "https://packages.example/npm/@b/c/-/c-1.0.0.tgz" },
      { ...entry, name: "e", resolved: "https://packages.example/npm/e/-/e-1.0.0.tgz" },
    ]);
    expect(existsSync(join(project, "npm-shrinkwrap.json"))).to.equal(false);
  });

  it("installs again when the EVM's platform package has been removed", async () => {
    await setup();
    calls();
    rmSync(join(project, "node_modules/@nomicfoundation/edr-linux"), { recursive: true });
    await setup();
    expect(calls()).to.deep.equal([`npm ${CI}`]);
  });

  it("adds the EVM after npm's own install has left it out, or names the remedy", () => {
    copyFileSync(new URL("../../scripts/prepare.mjs", import.meta.url), join(project, "scripts", "prepare.mjs"));
    for (const folder of [".bin", "@nomicfoundation/edr"])
      mkdirSync(join(project, "node_modules", folder), { recursive: true });
    symlinkSync(process.execPath, join(project, "node_modules/.bin/node"));
    const prepare = (settings = {}) => {
      const env = { PATH: `${join(project, "tools")}:/usr/bin:/bin`, PROJECT: project, NO_NODE: "1", ...settings };
      const { status, stderr } = spawnSync(process.execPath, ["scripts/prepare.mjs"], { cwd: project, env });
      return { status, installCount: calls().length, hasRemedy: String(stderr).includes("Remedy") };
    };
    expect(prepare({ NPM_ERROR: "code ENOTFOUND" })).to.deep.equal({ status: 0, installCount: 1, hasRemedy: true });
    expect(prepare()).to.deep.equal({ status: 0, installCount: 1, hasRemedy: false });
    expect(prepare()).to.deep.equal({ status: 0, installCount: 0, hasRemedy: false });
  });

  describe("with --tools", () => {
    const FLAGS = "--tools --no-build";
    const isTool = (path: string) =>
      realpathSync(join(project, "node_modules", path)).startsWith(realpathSync(join(project, "tools")));

    beforeEach(async () => {
      write("tools/package.json", JSON.stringify({ dependencies: { "@a/tool": "1.0.0" } }));
      write("tools/package-lock.json", "{}");
      await setup();
      expect(calls()).to.deep.equal([`npm ${CI}`, BUILD, "vite build"]);
    });

    it("installs them once for two that start together, and links them without replacing a program", async () => {
      const both = await Promise.all([1, 2].map(() => setup({ FLAGS, NPM_SLEEP: "0.3" })));
      expect(both.map(({ code }) => code)).to.deep.equal([0, 0]);
      expect(calls()).to.deep.equal([`npm ${CI}`, "slept"]);
      expect(["@a/tool", ".bin/tool", ".bin/vite"].map(isTool)).to.deep.equal([true, true, false]);
      expect(await setup({ FLAGS })).to.deep.equal({ code: 0, said: "" });
    });

    it("only links them again after the project's packages were installed anew", async () => {
      await setup({ FLAGS });
      calls();
      rmSync(join(project, "node_modules"), { recursive: true });
      await setup({ FLAGS });
      expect([calls(), isTool("@a/tool")]).to.deep.equal([[`npm ${CI}`], true]);
    });

    it("installs them again after a change of their lock file, until that succeeds", async () => {
      await setup({ FLAGS });
      write("tools/package-lock.json", "{ }");
      expect((await setup({ FLAGS, NPM_ERROR: "code ENOTFOUND" })).said).to.contain("registry cannot be reached");
      write("tools/package-lock.json", "{}");
      calls();
      expect([(await setup({ FLAGS })).code, calls()]).to.deep.equal([0, [`npm ${CI}`]]);
    });

    it("builds no portal with --no-portal", async () => {
      write("contracts/a/A.sol", "contract A { }");
      await setup({ FLAGS: "--tools --no-portal" });
      expect(calls()).to.deep.equal([`npm ${CI}`, BUILD]);
    });
  });

  it("borrows Node 24 for npm when the Node outside is older than 22", async () => {
    for (const [version, call] of [
      ["v20.20.2", `npx --yes --package node@24.21.0 -- npm ${CI}`],
      ["v22.1.0", `npm ${CI}`],
    ] as const) {
      tool("node", `#!/bin/sh\necho ${version}\n`);
      rmSync(join(project, "node_modules"), { recursive: true, force: true });
      expect((await setup()).code).to.equal(0);
      expect(calls()[0]).to.equal(call);
    }
  });

  describe("if npm runs no install scripts", () => {
    const SKIPPING = { npm_config_ignore_scripts: "true", NO_NODE: "1" };

    it("goes on with the user's Node 24, and leaves the setting alone", async () => {
      const { code, said } = await setup(SKIPPING);
      expect([code, calls()], said).to.deep.equal([0, [`npm ${CI}`, BUILD, "vite build"]]);
      expect(realpathSync(join(project, "node_modules/.bin/node"))).to.equal(process.execPath);
      expect(await setup(SKIPPING)).to.deep.equal({ code: 0, said: "" });
    });

    it("names the setting and the remedy under another Node, if it can before it installs", async () => {
      tool("node", "#!/bin/sh\necho v22.1.0\n");
      for (const [settings, made] of [
        [SKIPPING, []],
        [{ NO_NODE: "1" }, [`npm ${CI}`]],
      ] as const) {
        const { code, said } = await setup(settings);
        expect([code, calls()]).to.deep.equal([1, made]);
        expect(said).to.match(/ignore-scripts is set\.\n.*use Node 24.*npm_config_ignore_scripts=false/);
      }
    });
  });

  describe("in the scripts of package.json", () => {
    const manifest = readFileSync(new URL("../../package.json", import.meta.url), "utf8");
    const { scripts } = JSON.parse(manifest) as { scripts: Record<string, string> };

    it("comes first in each, because npm may skip pre and post scripts", () => {
      const names = Object.keys(scripts);
      expect(names.filter((name) => names.some((one) => [`pre${one}`, `post${one}`].includes(name)))).to.deep.equal([]);
      const others = Object.entries(scripts).filter(([, line]) => !/^node scripts\/setup\.mjs[\w -]* && /.test(line));
      expect(others.map(([name]) => name)).to.deep.equal(["prepare"]);
      expect(Object.values(scripts).filter((line) => /&& (?:exec )?node /.test(line))).to.deep.equal([]);
    });

    it("is followed by the installed Node, which gets the arguments and the shell's process", () => {
      tool("node", '#!/bin/sh\nif [ "$1" = scripts/setup.mjs ]; then exec "$REAL_NODE" "$@"; fi\necho v20.20.2\n');
      write("scripts/start.ts", "console.log(process.pid, process.argv[2]);");
      const PATH = `${join(project, "node_modules/.bin")}:${join(project, "tools")}:/usr/bin:/bin`;
      const env = { PATH, PROJECT: project, REAL_NODE: process.execPath };
      const { pid, stdout } = spawnSync("/bin/sh", ["-c", `${scripts["start"]!} --port`], { cwd: project, env });
      expect(String(stdout)).to.equal(`${pid} --port\n`);
    });
  });

  describe("fails with cause and remedy, and is not finished", () => {
    const failures: [string, Record<string, string>, RegExp][] = [
      ["no name resolution", { NPM_ERROR: "code ENOTFOUND" }, /registry cannot be reached \(ENOTFOUND\).*\n.*network/],
      ["no answer", { NPM_ERROR: "network ETIMEDOUT" }, /registry cannot be reached \(ETIMEDOUT\).*\n.*HTTPS_PROXY/],
      ["a full disk", { NPM_ERROR: "code ENOSPC" }, /the disk is full \(ENOSPC\).*\n.*free about 2 GB/],
      ["a lock file of another manifest", { NPM_ERROR: "code EUSAGE" }, /package-lock\.json does not match/],
      ["a changed package", { NPM_ERROR: "code EINTEGRITY" }, /differs from the checksum in package-lock.json/],
      ["a missing package", { NPM_ERROR: "code E404" }, /does not have a needed package/],
      ["a closed folder", { NPM_ERROR: "code EACCES" }, /cannot be written/],
      ["anything else", { NPM_ERROR: "the moon" }, /could not be installed\.\n {2}npm error the moon/],
      ["an npm that is killed", { NPM_KILLED: "1" }, /ended by SIGKILL/],
      [
        "an npm that leaves the EVM out",
        { NO_EVM: "1" },
        /did not install the package of the local chain.*\n.*Node 22/,
      ],
      ["a contract that does not compile", { BUILD_ERROR: "ParserError" }, /could not be compiled\.\n {2}ParserError/],
      ["a portal that does not build", { PORTAL_ERROR: "no such word" }, /could not be built\.\n {2}no such word/],
    ];
    for (const [what, settings, message] of failures)
      it(what, async () => {
        const { code, said } = await setup(settings);
        expect(code).to.equal(1);
        expect(said).to.match(message).and.not.include("    at "); // no stack
        calls();
        expect((await setup()).code).to.equal(0);
        expect(calls().at(-1)).to.equal("vite build");
      });

    it("no npm", async () => {
      rmSync(join(project, "tools", "npm"));
      const { code, said } = await setup({ PATH: join(project, "tools") });
      expect([code, said]).to.deep.equal([
        1,
        "setup: installing packages …\nsetup: npm was not found.\n  Remedy: install npm (it comes with Node.js).\n",
      ]);
    });
  });

  it("does not take a half-made installation for the one before it", async () => {
    await setup();
    write("package-lock.json", "{ }");
    expect((await setup({ NPM_ERROR: "code ENOSPC" })).code).to.equal(1);
    write("package-lock.json", "{}");
    calls();
    expect((await setup()).code).to.equal(0);
    expect(calls()[0]).to.equal(`npm ${CI}`);
  });

  it("runs once when two are started together, and both end well", async () => {
    const both = await Promise.all([setup({ NPM_SLEEP: "0.3" }), setup({ NPM_SLEEP: "0.3" })]);
    expect(both.map(({ code }) => code)).to.deep.equal([0, 0]);
    expect(calls()).to.deep.equal([`npm ${CI}`, "slept", BUILD, "vite build"]);
    expect(both.map(({ said }) => said).join("")).to.match(/another setup is running \(process \d+\); waiting for it/);
  });

  it("takes over from a setup that was killed, when the npm it left has ended, and installs from the start", async () => {
    const { child } = start({ NPM_SLEEP: "0.5" });
    while (!existsSync(join(project, "node_modules", "begun"))) await sleep(10);
    // The lock names npm's process a moment after that has started.
    while (!readFileSync(join(project, ".data", "setup.lock"), "utf8").includes(" ")) await sleep(10);
    child.kill("SIGKILL");
    await once(child, "exit");
    const { code, said } = await setup();
    expect(code, said).to.equal(0);
    expect(calls()).to.deep.equal([`npm ${CI}`, "slept", `npm ${CI}`, BUILD, "vite build"]);
    expect(existsSync(join(project, ".data", "setup.lock"))).to.equal(false);
  });

  it("ends npm and frees its lock when it is interrupted", async () => {
    const { child } = start({ NPM_SLEEP: "5" });
    while (!existsSync(join(project, "node_modules", "begun"))) await sleep(10);
    child.kill("SIGTERM");
    const [code] = (await once(child, "exit")) as [number | null];
    expect([code, existsSync(join(project, ".data", "setup.lock"))]).to.deep.equal([130, false]);
    expect(calls()).to.deep.equal([`npm ${CI}`]);
  });
});
