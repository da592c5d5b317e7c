import { readFileSync } from "node:fs";
import { join, posix } from "node:path";

import { expect } from "chai";

import { setOf, testFiles } from "../../scripts/checks/sets.ts";
import { ROOT, read } from "./project.ts";

const textOf = (path: string) => readFileSync(join(ROOT, path), "utf8");
const lockedIn = (path: string) => Object.keys((JSON.parse(textOf(path)) as { packages: object }).packages);

describe("the first install", () => {
  const tools = Object.keys((JSON.parse(textOf("tools/package.json")) as { dependencies: object }).dependencies);
  const importsByPath = new Map(
    read("", ".ts", ".tsx").map(({ path, text }) => {
      const found = text
        .replace(/^import type [^;]*;/gm, "")
        .matchAll(/(?: from |\bimport |\b(?:import|require|resolve)\()"(.+?)"/g);
      return [path, [...found].map(([, name = ""]) => (name.startsWith(".") ? posix.join(path, "..", name) : name))];
    }),
  );
  /** The files that these load, directly or not, and that import something which `isNamed` accepts. */
  const importersBelow = (entries: string[], isNamed: (name: string) => boolean) => {
    const loaded = new Set(entries);
    for (const path of loaded) for (const name of importsByPath.get(path) ?? []) loaded.add(name);
    return [...loaded].filter((path) => importsByPath.get(path)?.some(isNamed));
  };
  const isTool = (name: string) => tools.some((tool) => name === tool || name.startsWith(`${tool}/`));
  const shortTests = testFiles().filter((file) => setOf(file) === "short");

  it("is enough for npm start, npm test, npm pack and Hardhat", () => {
    const scripts = ["start", "test", "suite", "simulate", "packages/build"].map((name) => `scripts/${name}.ts`);
    const entries = [...scripts, "packages/rackbond/program.ts", "hardhat.config.ts", "vite.config.ts", ...shortTests];
    expect(importersBelow(entries, isTool), "these import a package of tools/package.json").to.deep.equal([]);
    expect(importersBelow(["test/job/figures.test.ts"], isTool)).to.include("test/e2e/stage.ts");
  });

  it("is all that a test of npm test may need, because CI installs other programs meanwhile", () => {
    const skipping = importersBelow(shortTests, (name) => name === "test/needs.ts");
    expect(skipping, "list the test in CI_PATHS of scripts/checks/sets.ts").to.deep.equal(["test/dataSets.ts"]);
  });

  it("has no package in the place where a tool is linked", () => {
    const places = tools.map((name) => `node_modules/${name}`);
    expect(lockedIn("tools/package-lock.json")).to.include.members(places);
    expect(lockedIn("package-lock.json").filter((path) => places.includes(path))).to.deep.equal([]);
  });

  it("is locked for all seven platforms of the EVM, and for no registry", () => {
    expect(lockedIn("package-lock.json").filter((path) => path.includes("/edr-"))).to.have.length(7);
    for (const path of ["package-lock.json", "tools/package-lock.json"])
      expect(textOf(path).includes('"resolved"'), path).to.equal(false);
  });
});
