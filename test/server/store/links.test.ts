import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { nativeFolder } from "../../../server/store/binaries.ts";
import { needs } from "../../needs.ts";

/** Root can write everywhere, so the program goes on as `nobody`. */
const PROGRAM = `
  import { runnable } from "${import.meta.resolve("../../../server/store/binaries.ts")}";
  if (process.getuid() === 0) process.setuid(65534);
  process.stdout.write(await runnable(process.argv[1], {}, process.argv[2], process.argv[3]));
`;

describe("the packaged PostgreSQL, if npm ran no install script", function () {
  this.timeout(60_000);
  let root: string;
  const pathTo = (...names: string[]) => join(root, ...names);

  /** The folder of the programs that an ordinary user gets. initdb needs another library than the server. */
  function findBin(version: string): string {
    const args = ["--input-type=module", "-e", PROGRAM, pathTo("native/bin"), version, pathTo("data")];
    const bin = execFileSync(process.execPath, args, { encoding: "utf8" });
    expect(execFileSync(join(bin, "initdb"), ["--version"], { encoding: "utf8" })).to.contain("(PostgreSQL) 18.");
    return bin;
  }

  before(function () {
    needs(this, process.platform === "linux", "use Linux");
  });
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "rackbond-links-"));
    cpSync(nativeFolder(), pathTo("native"), { recursive: true, filter: (path) => !lstatSync(path).isSymbolicLink() });
    mkdirSync(pathTo("data"));
    chmodSync(pathTo("data"), 0o777);
    chmodSync(root, 0o755);
  });
  afterEach(() => {
    chmodSync(pathTo("native/lib"), 0o755);
    rmSync(root, { recursive: true });
  });

  it("gets the links to its libraries, and runs in place, also once it is read-only", () => {
    for (const mode of [0o777, 0o555]) {
      chmodSync(pathTo("native/lib"), mode);
      expect(findBin("1")).to.equal(pathTo("native/bin"));
    }
    expect(readdirSync(pathTo("data"))).to.deep.equal([]);
  });

  it("runs from one copy in the data folder if the installation is read-only", () => {
    chmodSync(pathTo("native/lib"), 0o555);
    const [first, again, upgraded] = ["1", "1", "2"].map(findBin);
    expect(again).to.equal(first).and.not.equal(upgraded);
    expect(readdirSync(pathTo("data")).map((name) => pathTo("data", name, "bin"))).to.deep.equal([upgraded]);
  });
});
