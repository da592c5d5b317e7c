import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";

import { expect } from "chai";

import { openClosing } from "../../server/base/closing.ts";
import type { VaultOutlook } from "../../server/schemas/vaultOutlook.ts";
import { startJob } from "../../world/job.ts";
import { optionsIn } from "../worlds/month.ts";
import { getJson } from "../worlds/withProgram.ts";

describe("the demo's vault", function () {
  this.timeout(600_000);
  const closing = openClosing();
  after(() => closing.close());

  it("has a price on each day, also if days pass between two turns of the timer", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-prices-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
    mock.timers.enable({ apis: ["setInterval"] });
    closing.add(() => mock.timers.reset());
    const job = await startJob(optionsIn(folder), () => undefined);
    closing.add(() => job.stop());
    for (let day = 0; day < 3; day++) await job.passInBulk(Infinity);
    const { prices } = await getJson<VaultOutlook>(job.program, "/v1/vault/outlook");
    expect(prices.map(({ exitWad }) => exitWad !== null)).to.deep.equal([true, true, true]);
  });
});
