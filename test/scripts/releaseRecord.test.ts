import { execFileSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { openReleaseRecord } from "../../scripts/checks/releaseRecord.ts";

const PASSED = { passed: 3, failed: 0, skipped: 0 };

describe("the record of the release check", () => {
  let root: string;
  let first: string;
  const git = (...args: string[]) => execFileSync("git", args, { cwd: root, encoding: "utf8", stdio: "pipe" }).trim();
  const change = (file: string) => appendFileSync(join(root, file), ".data\n");
  const commit = (file: string) => {
    change(file);
    git("add", ".");
    git("-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--no-gpg-sign", "-m", file);
    return git("rev-parse", "--short=8", "HEAD");
  };
  const rowOf = (steps: string[], since?: string) => openReleaseRecord(root, since).rowOf(steps);
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "rackbond-release-"));
    git("init");
    first = commit(".gitignore");
    openReleaseRecord(root).add(["a", "b"], PASSED);
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it("keeps a result while only pages change, and after a change of code only on request", () => {
    commit("README.md");
    expect(rowOf(["a", "b"])).to.deep.equal(["passed", first]);
    expect(rowOf(["a", "c"])).to.deep.equal(["1 of 2 to run", first]);
    const second = commit("code.ts");
    openReleaseRecord(root).add(["b"], PASSED);
    expect(rowOf(["a", "b"])).to.deep.equal(["1 of 2 to run", `${first}, ${second}`]);
    expect(rowOf(["a", "b"], first)[0]).to.equal("passed");
  });

  it("goes by a step's newest result, and shows skipped tests", () => {
    openReleaseRecord(root).add(["a"], { ...PASSED, failed: 1 });
    expect(rowOf(["a", "b"])[0]).to.equal("FAILED");
    expect(openReleaseRecord(root).hasPassed("a")).to.equal(false);
    openReleaseRecord(root).add(["a"], { ...PASSED, skipped: 1 });
    expect(rowOf(["a", "b"])[0]).to.equal("passed, with skips");
  });

  it("neither skips nor records anything for code that has changed, also during the run", () => {
    const running = openReleaseRecord(root);
    change("code.ts");
    expect(openReleaseRecord(root).hasPassed("a")).to.equal(false);
    running.add(["c"], PASSED);
    commit("code.ts");
    running.add(["c"], PASSED);
    expect(rowOf(["c"], first)).to.deep.equal(["1 of 1 to run", ""]);
  });
});
