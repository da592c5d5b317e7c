import { globSync } from "node:fs";
import { expect } from "chai";
import { filesOf, LONG } from "../../scripts/checks/sets.ts";
import { shardsOf } from "../../scripts/checks/shards.ts";
import { ROOT } from "../architecture/project.ts";

describe("the groups of test files", () => {
  const folder = (name: string, count: number) => Array.from({ length: count }, (_, i) => `test/${name}/${i + 10}.ts`);

  it("have each file once, in groups of at most 48 of one folder, the largest folder first", () => {
    const files = [...folder("server", 97), ...folder("contracts", 48), ...folder("docs", 1)];
    const shards = shardsOf(files);
    expect(shards.flat().sort()).to.deep.equal([...files].sort());
    expect(shards.map(({ length }) => length)).to.deep.equal([33, 33, 31, 48, 1]);
    for (const shard of shards) expect(new Set(shard.map((file) => file.split("/")[1])).size).to.equal(1);
  });

  it("begin with the long ones, each alone", () => {
    const shards = shardsOf(["test/contracts/a.ts", "test/job/b.ts", "test/differential/c.ts", "test/job/a.ts"]);
    expect(shards).to.deep.equal([
      ["test/differential/c.ts"],
      ["test/job/a.ts"],
      ["test/job/b.ts"],
      ["test/contracts/a.ts"],
    ]);
  });

  it("are those of one command: whole months, deals, chaos and random histories take too long for npm test", () => {
    const long = ["differential/facility", "job/chaos", "job/deploy", "job/once", "server/cli/invest"].map(
      (name) => `test/${name}.ts`,
    );
    const short = ["test/contracts/a.ts", "test/server/cli/governCalls.ts"];
    expect(filesOf("long", [...short, ...long])).to.deep.equal(long);
    expect(filesOf("short", [...short, ...long])).to.deep.equal(short);
  });

  it("name as long only files that exist", () => {
    // A pattern stands for one path for each name in its braces.
    const paths = LONG.flatMap((long) => {
      const [before, names = "", after = ""] = long.split(/[{}]/);
      return names.split(",").map((name) => `test/${before}${name}${after}`);
    });
    expect(paths.filter((path) => globSync(path, { cwd: ROOT }).length === 0)).to.deep.equal([]);
  });

  it("are none for no files", () => {
    expect(shardsOf([])).to.deep.equal([]);
  });
});
