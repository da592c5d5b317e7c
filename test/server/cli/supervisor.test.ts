import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { expect } from "chai";

import { openClosing } from "../../../server/base/closing.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { supervisePublic } from "../../../server/cli/oracle/supervisor.ts";
import { until } from "../../../world/until.ts";
import { testConfig } from "../testConfig.ts";

describe("the supervisor of an oracle's public process", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  const supervise = (source: string) => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-supervisor-"));
    closing.add(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "public.mjs");
    writeFileSync(file, source);
    const lines: string[] = [];
    const voter = { state: () => ({}), log: (line: string) => lines.push(line) } as never;
    const supervisor = supervisePublic({ config: testConfig(), relay: undefined }, voter, pathToFileURL(file), 1);
    closing.add(() => supervisor.stop());
    return { url: supervisor.url, lines };
  };

  it("replaces one that no longer answers", async () => {
    const { lines } = supervise('process.on("message", () => {}).send({ type: "listening", url: "", port: 1 });');
    await until(() => lines.length > 2, "the second process");
    expect(lines.join("\n")).to.match(/hangs.*\n.*ended \(SIGKILL\).*\n.*hangs/);
  });

  it("gives it only 16 MiB for short-lived objects", async () => {
    const { url } = supervise(`
      import { getHeapSpaceStatistics } from "node:v8";
      const kept = Array.from({ length: 2_000_000 }, (_, index) => ({ index }));
      const { space_size } = getHeapSpaceStatistics().find((space) => space.space_name === "new_space");
      process.on("message", () => kept).send({ type: "listening", url: String(space_size), port: 1 });`);
    expect(Number(await url)).to.be.at.most(16 * 2 ** 20);
  });

  it("fails if the first one ends before it listens", async () => {
    expect(await supervise("process.exit(3);").url.catch(codeOf)).to.equal("Oracle_NoPublicProcess");
  });
});
