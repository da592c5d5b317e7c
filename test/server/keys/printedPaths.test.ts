import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { messageOf } from "../../../server/base/failure.ts";
import { readPrivateFile } from "../../../server/keys/secrets.ts";

describe("a command that a refusal prints", () => {
  let folder: string;
  before(() => (folder = mkdtempSync(join(tmpdir(), "Zoë's keys "))));
  after(() => rmSync(folder, { recursive: true }));

  it("works on a path with a space, an accent and an apostrophe", () => {
    const file = join(folder, "key");
    writeFileSync(file, "secret");
    chmodSync(file, 0o644);
    const read = () => String(readPrivateFile(file, "the key", 100));
    expect(read).to.throw("run: chmod");
    try {
      read();
    } catch (error) {
      execFileSync("sh", ["-c", messageOf(error).split("run: ")[1]!]);
    }
    expect(read()).to.equal("secret");
  });
});
