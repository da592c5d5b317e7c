import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { openClosing } from "../../../server/base/closing.ts";
import { processMark } from "../../../server/base/lock.ts";
import { isRunning, pidOf } from "../../../server/localChain/orphans.ts";
import { launch } from "../../../world/launch.ts";
import { until } from "../../../world/until.ts";
import { needs } from "../../needs.ts";

const SERVER = new URL("../../../server", import.meta.url).href;
/** util-linux's `script` runs a command on a terminal, which closes when it is killed. */
const SCRIPT = "/usr/bin/script";

describe("findings: closing the terminal left the chain and the database running", function () {
  this.timeout(120_000);
  const closing = openClosing();
  let folder: string;
  before(function () {
    needs(this, process.platform === "linux" && existsSync(SCRIPT), "use Linux with util-linux's script");
    folder = mkdtempSync(join(tmpdir(), "rackbond-terminal-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }));
  });
  after(() => closing.close());

  /** Runs a program with both servers, closes its terminal, and waits for the end of all three. */
  const closeTerminalOf = async (code: string) => {
    writeFileSync(
      join(folder, "program.mjs"),
      `import { writeFileSync } from "node:fs";
      import { setTimeout as sleep } from "node:timers/promises";
      import { toldToEnd } from "${SERVER}/base/closing.ts";
      import { startLocalChain } from "${SERVER}/localChain/chain.ts";
      import { startPostgres } from "${SERVER}/store/postgres.ts";
      const chain = await startLocalChain({ folder: ".", genesisAt: 1, port: 0, isKept: true });
      const database = await startPostgres({ dataDir: process.cwd(), isDisposable: true });
      setImmediate(() => console.log("running " + process.pid + " " + database.pid() + "."));
      ${code}`,
    );
    const variables = { NODE: process.execPath, SHELL: "/bin/sh" };
    const terminal = launch([SCRIPT, "-qc", 'exec "$NODE" program.mjs', "/dev/null"], { folder, variables });
    const pids = (await terminal.ready(/running (\d+ \d+)\./)).split(" ").map(Number);
    const { engine } = JSON.parse(readFileSync(join(folder, "chain.run.json"), "utf8")) as { engine: string };
    const marks = [engine, ...pids.map((pid) => processMark(pid)!)];
    closing.add(() => marks.filter(isRunning).forEach((mark) => process.kill(pidOf(mark))));
    await terminal.stop("SIGKILL");
    await until(() => !marks.some(isRunning), "the end of the program and its servers", { limitMs: 30_000 });
  };

  it("stops a service in order, although its writes fail and the hangup comes again", async () => {
    await closeTerminalOf(`await toldToEnd();
      for (const stream of [process.stdout, process.stderr]) stream.write("stopping");
      await sleep(1100);
      process.kill(process.pid, "SIGHUP");
      await database.stop();
      await chain.stop();
      writeFileSync("stopped", "");`);
    expect(existsSync(join(folder, "stopped"))).to.equal(true);
  });

  it("ends the servers of a command that handles no signal", () => closeTerminalOf(""));

  it("ends the servers of a program that crashes", () =>
    closeTerminalOf(`await toldToEnd(); throw new Error("a crash");`));
});
