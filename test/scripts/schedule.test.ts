import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { expect } from "chai";
import { runScript, runTests } from "../../scripts/checks/runner.ts";
import { ALONE_PATHS, groupsOf, longestFirst } from "../../scripts/checks/schedule.ts";
import { readTimes, slowestLines, unrecordedLines, writeTimes } from "../../scripts/checks/times.ts";
import { put } from "../../scripts/packages/files.ts";

const time = (elapsedSec: number, testCount = 1) => ({ elapsedSec, processorSec: elapsedSec / 2, testCount });

describe("the queue of tests", () => {
  it("names only paths that exist", () => expect(ALONE_PATHS.filter((path) => !existsSync(path))).to.deep.equal([]));

  it("groups files by folder and name, and keeps apart those that run alone", () => {
    const jobs = (...names: string[]) => names.map((name) => `test/job/${name}.test.ts`);
    expect(groupsOf([...jobs("e", "d", "chaos", "b", "a"), "b/1", "a/2", "a/1"])).to.deep.equal([
      ["a/1", "a/2"],
      ["b/1"],
      jobs("a", "b"),
      jobs("d", "e"),
      jobs("chaos"),
    ]);
  });

  it("refuses a folder without tests before it runs anything", () => {
    const args = ["scripts/test.ts", "all", "./test/web/", "test/finding"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
    expect([status, stdout]).to.deep.equal([1, ""]);
    expect(stderr).to.match(/^test\/finding has no tests/);
  });

  it("takes the parts of the release check by name, and refuses an unknown one", () => {
    const release = (...args: string[]) =>
      spawnSync(process.execPath, ["scripts/release.ts", "--list", ...args], { encoding: "utf8" });
    expect(release("life", "e2e").stdout).to.equal(
      "life\n  test/job/life.test.ts\n  test/job/repairYear.test.ts\ne2e\n  npm run e2e\n",
    );
    expect(release("proof")).to.include({ status: 1, stdout: "" }).and.property("stderr").contains("proofs, ");
  });

  it("begins with the longest job", () => {
    const jobs = [{ names: ["a"] }, { names: ["b", "c"] }, { names: ["lint"] }];
    const order = longestFirst(jobs, { a: time(30), b: time(20), c: time(20), lint: time(200) });
    expect(order).to.deep.equal(jobs.toReversed());
  });
});

describe("the times of a run", () => {
  let folder: string;
  before(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-times-"))));
  after(() => rmSync(folder, { recursive: true, force: true }));

  it("are those of each file, with the processor time of the programs that it ran", async () => {
    const suite = (body: string) => `describe("a", () => { it("works", async () => { ${body} }); });\n`;
    const burn = "while (process.cpuUsage().user < 400_000);";
    put(folder, "waits.mjs", suite("await new Promise((done) => setTimeout(done, 300));").repeat(2));
    put(
      folder,
      "starts.mjs",
      suite(`(await import("node:child_process")).execFileSync(process.execPath, ["-e", "${burn}"]);`),
    );
    const timesFile = join(folder, "run.json");
    const files = ["waits.mjs", "starts.mjs"].map((name) => join(folder, name));
    const env = { SUITE_BUILT: "true", SUITE_TIMES: timesFile };
    await runTests("mocha", files, { env, shown: new PassThrough().resume() });
    const [starts, waits] = Object.values(readTimes(timesFile));
    expect([starts!.testCount, waits!.testCount]).to.deep.equal([1, 2]);
    expect(waits!.elapsedSec).to.be.at.least(0.6);
    expect(waits!.processorSec).to.be.below(0.4);
    if (process.platform === "linux") expect(starts!.processorSec).to.be.at.least(0.4);
  });

  it("are kept to a tenth of a second, and shown with the slowest first", () => {
    const file = join(folder, "kept.json");
    writeTimes(file, { quick: time(1.04), slow: time(90, 3), middle: time(20) });
    expect(readTimes(file)["quick"]).to.deep.equal({ elapsedSec: 1, processorSec: 0.5, testCount: 1 });
    expect(slowestLines(readTimes(file), 2)).to.deep.equal([
      "  elapsed  processor  the 2 slowest of 3",
      "     90 s       45 s  slow",
      "     20 s       10 s  middle",
    ]);
  });

  it("come with the title and the error of the first test that failed", async () => {
    const failing = (title: string) => `it("${title}", () => { throw new Error("one short"); });`;
    put(folder, "fails.mjs", `describe("a till", () => { ${failing("adds up")} ${failing("closes")} });`);
    const options = { env: { SUITE_BUILT: "true" }, shown: new PassThrough().resume() };
    const outcome = await runTests("mocha", [join(folder, "fails.mjs")], options);
    expect(outcome).to.include({ failed: 2, firstFailure: "a till adds up: Error: one short" });
  });

  it("say how much of a run the record lacks", () => {
    const measured = { known: time(1), added: time(20), renamed: time(4) };
    expect(unrecordedLines(measured, { known: time(2) }).join()).to.contain("lacks 2 of these, which took 24 s");
    expect(unrecordedLines(measured, measured)).to.deep.equal([]);
  });

  it("may be missing", () => expect(readTimes(join(folder, "none.json"))).to.deep.equal({}));

  it("come with nothing but the skipped tests, or with the failures in full", async () => {
    const shownFor = async (body: string) => {
      const tests = `it("opens", () => {}); it("prints"); it("adds up", () => { ${body} });`;
      put(
        folder,
        "quiet.mjs",
        `import fc from "${import.meta.resolve("fast-check")}"; describe("a till", () => { ${tests} });`,
      );
      const shown = new PassThrough();
      const env = { SUITE_BUILT: "true", SUITE_TIMES: join(folder, "quiet.json"), SUITE_SEED: "77" };
      await runTests("mocha", [join(folder, "quiet.mjs")], { env, shown, isQuiet: true });
      return String(shown.read());
    };
    expect(await shownFor(`console.log("noise");`)).to.equal("  not run: a till prints\n");
    const failed = await shownFor("fc.assert(fc.property(fc.nat(), () => false));");
    expect(failed).to.contain("seed: 77,").and.contain("quiet.mjs:1:").and.not.contain("opens");
  });

  it("count a check as one test, which fails by its exit code", async () => {
    put(folder, "package.json", JSON.stringify({ scripts: { good: "exit 0", bad: "exit 3" } }));
    expect(await runScript("good", { root: folder })).to.include({ passed: 1, failed: 0 });
    expect(await runScript("bad", { root: folder })).to.include({ passed: 0, failed: 1 });
  });

  it("count a check by its own sum, which cannot hide a bad exit code", async () => {
    put(folder, "package.json", JSON.stringify({ scripts: { sum: "echo 7 passed, 0 failed, 2 skipped; exit" } }));
    const options = { root: folder, shown: new PassThrough().resume() };
    expect(await runScript("sum 0", options)).to.include({ passed: 7, failed: 0, skipped: 2 });
    expect(await runScript("sum 3", options)).to.include({ passed: 7, failed: 1 });
  });
});
