import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { canMakeExecutable, makeExecutable } from "../../scripts/packages/executable.ts";
import { needs } from "../needs.ts";
import { firstReading } from "./firstReading.ts";
import { installedPackage } from "../worlds/packages.ts";

describe("the single executable of rackbond-agent", () => {
  it("brings a new host's first reading to an oracle", async function () {
    needs(this, canMakeExecutable, "run it on Linux x64");
    const folder = mkdtempSync(join(tmpdir(), "rackbond-executable-"));
    try {
      const { program } = await installedPackage("agent");
      const file = join(folder, "rackbond-agent");
      makeExecutable(program, file);
      await firstReading([file], join(folder, "host"));
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
