import { execFile, execFileSync, spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect } from "chai";
import type { Fault } from "../../scripts/mutate/faults.ts";
import type { FolderReport } from "../../scripts/mutate/report.ts";
import { makeSchemata } from "../../scripts/mutate/schemata.ts";
import { ROOT } from "../architecture/project.ts";

// A project with one contract. Its test notices what happens to the fee, and never asks for 1,000 itself.
const FILES = {
  "package.json": `{ "name": "tiny", "version": "1.0.0", "type": "module" }`,
  "hardhat.config.ts": `
    import { createRequire } from "node:module";
    import toolbox from "@nomicfoundation/hardhat-toolbox-mocha-ethers";
    import { defineConfig } from "hardhat/config";
    const path = createRequire(import.meta.url).resolve("solc/soljson.js");
    export default defineConfig({
      plugins: [toolbox],
      solidity: { version: "0.8.37", path, settings: { evmVersion: "prague" } },
      // The gas is too little for the contract with its faults.
      networks: { default: { type: "edr-simulated", chainType: "l1", hardfork: "prague", gas: 150_000 } },
    });`,
  "contracts/till/Till.sol": `// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

contract Till {
    error Till_TooMuch(uint256 assets);

    function feeAssets(uint256 assets) external pure returns (uint256) {
        require(assets <= 1000, Till_TooMuch(assets));
        return assets / 3;
    }
}
`,
  "test/contracts/till/fees.test.ts": `
    import { expect } from "chai";
    import { network } from "hardhat";
    describe("Till", () => {
      it("takes a third, rounded down, of up to 1,000", async () => {
        const { ethers } = await network.create();
        const till = await ethers.deployContract("Till");
        expect(await till.feeAssets(100)).to.equal(33);
        await expect(till.feeAssets(1002)).to.be.revertedWithCustomError(till, "Till_TooMuch");
      });
    });`,
};
const DRAWERS = `// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

contract Drawers {
    uint256[] private coins;

    function fill() external {
        (uint256[] storage drawer, uint256 count) = _counted();
        drawer.push(count);
    }

    function _counted() private view returns (uint256[] storage drawer, uint256 count) {
        (drawer, count) = (coins, coins.length);
    }
}
`;
// The second test notices the boundary, but fails by itself.
const DEPENDENT_TESTS = `
    import { expect } from "chai";
    import { network } from "hardhat";
    describe("Till", () => {
      let till;
      it("is deployed", async () => {
        till = await (await network.create()).ethers.deployContract("Till");
      });
      it("takes 1,000", async () => expect(await till.feeAssets(1000)).to.equal(333));
    });`;
const FEES = `const MOST = 10 * 100;
export function feeOf(assets: number): number {
  if (assets > MOST) throw new Error("too much");
  let fee = 0;
  for (let left = assets; left >= 3; left -= 3) fee++;
  return fee;
}
`;
const FEE_TESTS = `
    import { expect } from "chai";
    import { feeOf } from "../fees.ts";
    describe("a fee", () => {
      it("is a third", () => expect(feeOf(99)).to.equal(33));
      it("has a limit", () => expect(() => feeOf(1002)).to.throw("too much"));
    });`;
const BOUNDARY = "assets <= 1000 → assets < 1000";
const CONSTANT = "assets <= 1000 → assets <= (1000 + 1)";

describe("mutate", () => {
  let root: string;
  const put = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const line = (change: string) => {
    return { file: "contracts/till/Till.sol", subject: "Till.feeAssets", change, why: "The test is small." };
  };

  async function mutate(...more: string[]) {
    const only = more.includes("--since") ? [] : ["--only", "till"];
    const args = [join(ROOT, "scripts/mutate.ts"), "--root", root, ...only, "--jobs", "1", "--json", ...more];
    const { code, stdout, said } = await new Promise<{ code: unknown; stdout: string; said: string }>((done) =>
      execFile(process.execPath, args, (error, text, log) => done({ code: error?.code ?? 0, stdout: text, said: log })),
    );
    return { code, said, ...(JSON.parse(stdout) as { folders: [FolderReport] }).folders[0] };
  }

  beforeEach(() => {
    root = realpathSync(mkdtempSync(join(tmpdir(), "rackbond-till-")));
    for (const [path, text] of Object.entries(FILES)) put(path, text);
    symlinkSync(realpathSync(join(ROOT, "node_modules")), join(root, "node_modules"));
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it("names the test that notices a fault, the faults that none does, and an accepted line that is stale", async () => {
    put("test/mutation/accepted.json", JSON.stringify([line(CONSTANT), line("assets / 3 → 3 / assets")]));
    const { code, rounding, others, survivors, stale } = await mutate();
    expect(rounding).to.deep.include({ killed: 1, survived: 0, rate: 1 });
    expect(others).to.deep.include({ planted: 5, killed: 3, accepted: 1, survived: 1, rate: 0.75 });
    expect(survivors.map(({ change }) => change)).to.deep.equal([BOUNDARY]);
    expect(stale.map(({ change }) => change)).to.deep.equal(["assets / 3 → 3 / assets"]);
    expect(code).to.equal(1);
  });

  it("plants only the faults of changed lines with --since, and calls no other accepted line stale", async () => {
    const git = (...args: string[]) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
    const path = "contracts/till/Till.sol";
    put(path, FILES[path].replace("/ 3", "/ 4"));
    git("init", "--quiet");
    git("add", "contracts");
    put(path, FILES[path]);
    put("test/mutation/accepted.json", JSON.stringify([line(CONSTANT)]));
    const { code, rounding, others, stale } = await mutate("--since", git("write-tree"));
    expect([rounding.planted, others.planted, others.killed, stale, code]).to.deep.equal([1, 2, 2, [], 0]);
  });

  it("leaves the assignment of a reference to storage in place, in a tuple too", () => {
    put("contracts/till/Drawers.sol", DRAWERS);
    const { faults } = makeSchemata(root, ["contracts/till/Drawers.sol"]);
    expect(faults.filter(({ kind }) => kind === "statement").map(({ subject }) => subject)).to.deep.equal([
      "Drawers.fill",
    ]);
  });

  it("names a test that fails by itself, and does not count what it notices", async () => {
    put("test/mutation/accepted.json", "[]");
    put("test/contracts/till/most.test.ts", DEPENDENT_TESTS);
    const { said, survivors } = await mutate();
    expect(said).to.contain(
      "judges nothing: test/contracts/till/most.test.ts: Till takes 1,000: Cannot read properties",
    );
    expect(survivors.map(({ change }) => change)).to.have.members([BOUNDARY, CONSTANT]);
  });

  it("compiles once with --keep, and sees a changed test and a changed contract", async () => {
    const change = (path: keyof typeof FILES, from: string, to: string) => put(path, FILES[path].replace(from, to));
    const survivors = async () => (await mutate("--keep")).survivors.map((fault) => fault.change);
    const builtAt = () =>
      statSync(join(root, "cache/mutate/project/artifacts/contracts/till/Till.sol/Till.json")).mtimeMs;
    put("test/mutation/accepted.json", "[]");
    expect(await survivors()).to.have.members([BOUNDARY, CONSTANT]);
    const firstAt = builtAt();

    change("test/contracts/till/fees.test.ts", "(100)).to.equal(33)", "(1000)).to.equal(333)");
    expect(await survivors()).to.deep.equal([CONSTANT]);
    expect(builtAt()).to.equal(firstAt);

    change("contracts/till/Till.sol", "<= 1000", "<= 1001");
    expect(await survivors()).to.deep.equal(["assets <= 1001 → assets < 1001"]);
  });

  describe("in TypeScript", () => {
    const run = (...args: string[]) =>
      spawnSync(process.execPath, [join(ROOT, "scripts/mutate.ts"), ...args, "--root", root, "--jobs", "1"], {
        encoding: "utf8",
      });
    beforeEach(() => {
      put("fees.ts", FEES);
      put("test/fees.test.ts", FEE_TESTS);
    });

    it("names the only survivor, beside a wrong constant and endless loops, and leaves the file alone", () => {
      const { status, stdout, stderr } = run("fees.ts", "--tests", "test/fees.test.ts", "--json");
      const { planted, survivors } = JSON.parse(stdout) as { planted: number; survivors: Fault[] };
      expect(planted).to.be.above(9);
      expect(survivors.map(({ line, change }) => [line, change])).to.deep.equal([
        [3, "assets > MOST → assets >= MOST"],
      ]);
      expect(stderr).not.to.contain("out of time");
      expect([status, readFileSync(join(root, "fees.ts"), "utf8")]).to.deep.equal([1, FEES]);
    });

    it("keeps to the lines and the size of a sample, and passes if all its faults are noticed", () => {
      const { status, stdout } = run("fees.ts:4-6", "--tests", "test/fees.test.ts", "--sample", "2");
      expect(stdout).to.contain("2 of 2 faults were planted, and 0 survived");
      expect(status).to.equal(0);
      expect(run("fees.ts:1", "--list").stdout).to.match(/^fees.ts:1 .*\n +10 \* 100 → 10 \/ 100\n$/);
    });

    it("refuses a run that could show nothing", () => {
      for (const [words, ...args] of [
        ["then their tests with --tests", "fees.ts"],
        ["There is no file", "none.ts", "--list"],
        ["No fault can be planted", "fees.ts:7", "--list"],
        ["There is no test at test/none", "fees.ts", "--tests", "test/none"],
      ]) {
        const { status, stderr } = run(...args);
        expect(stderr).to.contain(words);
        expect(status).to.equal(1);
      }
    });
  });
});
