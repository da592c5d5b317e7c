import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { runHere } from "../../worlds/commands.ts";

describe("a file that cannot be read", () => {
  let folder: string;
  before(() => void (folder = mkdtempSync(join(tmpdir(), "rackbond-unreadable-"))));
  after(() => rmSync(folder, { recursive: true }));

  it("has its path and permissions blamed only if it cannot be opened", async () => {
    const refusal = async () => (await runHere(folder, {}, ["deal", "deal.json"])).said;
    expect(await refusal()).to.include("check the path and its permissions");
    for (const [text, cause] of Object.entries({ '{"a": 1,}': "comma", "": "empty", NaN: "not JSON" })) {
      writeFileSync(join(folder, "deal.json"), text);
      expect(await refusal())
        .to.include(cause)
        .and.not.include("permissions");
    }
  });
});
