import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { listFrozenInputs, listFrozenPart, openFrozenRecord } from "../../scripts/checks/frozenPart.ts";
import { SOLIDITY_TESTS } from "../../scripts/checks/sets.ts";

describe("the record of the part `contracts`", () => {
  const inputs = ["A.sol", "a.ts"];
  let root: string;
  const open = (files = inputs) => openFrozenRecord(root, files);

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "rackbond-frozen-"));
    mkdirSync(join(root, "test"));
    for (const file of [...inputs, "b.ts"]) writeFileSync(join(root, file), "first");
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it("makes the part due until it has passed, and again after a file is changed or added", () => {
    expect(open().isDue).to.equal(true);
    open().notePassed();
    expect(open().isDue).to.equal(false);
    expect(open([...inputs, "b.ts"]).isDue).to.equal(true);
    appendFileSync(join(root, "A.sol"), " ");
    expect(open().isDue).to.equal(true);
  });

  it("does not count a change that was made during the run", () => {
    const record = open();
    appendFileSync(join(root, "a.ts"), " ");
    record.notePassed();
    expect(open().isDue).to.equal(true);
  });

  it("covers the contracts, their frozen hashes, and the part's tests with their fixtures", () => {
    const covered = listFrozenInputs();
    const tests = listFrozenPart().filter((file) => file !== SOLIDITY_TESTS);
    const others = ["contracts/facility/Facility.sol", "test/snapshots/bytecode.txt", "test/contracts/capitalStage.ts"];
    expect(covered).to.include.members([...tests, ...others]);
    expect(covered.filter((file) => file.endsWith(".t.sol"))).not.to.deep.equal([]);
  });
});
