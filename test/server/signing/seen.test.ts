import { rejects } from "node:assert/strict";
import fs, { globSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";

import { expect } from "chai";
import type { Provider } from "ethers";

import { isSeen, remember } from "../../../server/actions/seen.ts";
import { compareLots, rememberLots } from "../../../server/actions/sponsor/seenApplications.ts";
import { memoryOf } from "../../../server/cli/memory.ts";

const [ALICE, BOB] = [`0x${"Ab".repeat(20)}`, `0x${"cd".repeat(20)}`];
const NAME = `request of ${BOB}`;
const JAPAN = { country: "JP", category: "Professional" };

describe("a name that is bound to its content", () => {
  const ownHome = process.env["HOME"];
  let home: string;
  let nowAt: number;
  let said: string;
  const provider = { getBlock: () => Promise.resolve({ timestamp: nowAt }) } as unknown as Provider;
  /** Each command has a context of its own. */
  const command = (account = ALICE, deploymentId = "one") => ({ provider, memory: memoryOf(deploymentId, account) });
  const check = (facts: Record<string, string>, context = command()) => isSeen(context, NAME, facts, "List it again.");

  const findFile = () => globSync(join(home, ".rackbond", "seen", "*", "*"))[0]!;

  beforeEach(() => {
    process.env["HOME"] = home = mkdtempSync(join(tmpdir(), "rackbond-seen-"));
    [nowAt, said] = [1000, ""];
    mock.method(process.stderr, "write", (text: string) => ((said += text), true));
  });
  afterEach(() => {
    mock.restoreAll();
    syncBuiltinESMExports();
    if (ownHome === undefined) delete process.env["HOME"];
    else process.env["HOME"] = ownHome;
    rmSync(home, { recursive: true });
  });

  it("is refused with what changed and how to go on", async () => {
    remember(command(), NAME, JAPAN);
    expect(await check(JAPAN)).to.equal(true);
    await rejects(check({ ...JAPAN, country: "SG" }), /: country was JP and is now SG\. Nothing was signed\. List it/);
    await rejects(check({ country: "JP" }), /category was Professional and is now nothing/);
    await rejects(check({ ...JAPAN, payee: BOB }), /payee was nothing/);
    expect([said, statSync(findFile()).mode & 0o777]).to.deep.equal(["", 0o600]);
  });

  it("takes an address in either case, but no other text", async () => {
    remember(command(), NAME, { payee: ALICE, title: "Deal" });
    expect(await check({ payee: ALICE.toLowerCase(), title: "Deal" }, command(ALICE.toLowerCase()))).to.equal(true);
    await rejects(check({ payee: ALICE, title: "deal" }), /Seen_Changed/);
  });

  it("finds a long choice of lots unchanged", async () => {
    const lotIds = Array.from({ length: 100 }, (_, index) => String(10_000 + index));
    const compare = (given: string[]) => compareLots(command() as never, { applicationId: "1", lotIds: given });
    rememberLots(command() as never, "1", lotIds);
    expect(await compare(lotIds)).to.deep.equal([]);
    expect(await compare(lotIds.with(99, "7"))).to.have.length(1);
  });

  it("keeps a value of any type or length as a short text", async () => {
    const facts = { title: 1 as never, about: "x".repeat(1_000_000), payee: undefined as never };
    remember(command(), NAME, facts);
    expect([await check(facts), statSync(findFile()).size < 1000]).to.deep.equal([true, true]);
    await rejects(check({ ...facts, about: `${facts.about}y` }), /about was a long text/);
  });

  it("stands for each content until its time", async () => {
    remember(command(), NAME, { id: "first" }, 2000);
    remember(command(), NAME, { id: "second" });
    nowAt = 1999;
    expect([await check({ id: "first" }), await check({ id: "second" })]).to.deep.equal([true, true]);
    nowAt = 2000;
    await rejects(check({ id: "first" }), /id was second/);
  });

  it("binds no other account and no other deployment", async () => {
    remember(command(), NAME, JAPAN);
    expect([await check({}, command(BOB)), await check({}, command(ALICE, "two"))]).to.deep.equal([false, false]);
  });

  it("keeps the files of any name and deployment inside its folder", () => {
    remember(command(ALICE, "a/../.."), "a/../../name", JAPAN);
    expect(findFile()).to.match(/name\.json$/);
  });

  for (const text of ['[{"facts":{"coun', "", "null", '{"0x12":5}', '[{"facts":{"country":7}}]'])
    it(`names a file that holds ${text || "nothing"} as damaged, and replaces it`, async () => {
      remember(command(), NAME, JAPAN);
      const file = findFile();
      writeFileSync(file, text);
      expect(await check(JAPAN)).to.equal(false);
      expect(said).to.contain(`${file} is damaged`);
      remember(command(), NAME, JAPAN);
      expect(await check(JAPAN)).to.equal(true);
    });

  it("stands for nothing in a folder that has become read-only, because that may lack a newer content", async () => {
    remember(command(), NAME, JAPAN);
    // File modes do not bind root.
    mock.method(fs, "accessSync", () => {
      throw new Error("EROFS: read-only file system");
    });
    syncBuiltinESMExports();
    expect(await check({ ...JAPAN, country: "SG" })).to.equal(false);
    expect(said).to.contain("cannot be written (EROFS");
  });

  it("says once that it cannot write", () => {
    writeFileSync(join(home, ".rackbond"), "");
    const context = command();
    for (const name of ["one", "two"]) remember(context, name, JAPAN);
    expect(said.match(/cannot be written/g)).to.have.length(1);
  });
});
