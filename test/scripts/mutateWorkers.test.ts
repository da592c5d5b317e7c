import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { ROOT } from "../architecture/project.ts";

const COMMAND = `
  import { startWorker } from "./scripts/mutate/workers.ts";
  process.once("SIGTERM", () => process.exit(1));
  await startWorker(".", {}).run({ file: process.argv[1], faultId: 0, limitMs: 300_000 }, 300_000);`;

describe("a process in which the mutation tool runs tests", () => {
  it("ends with the command, also in an endless loop", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-worker-"));
    const [file, path] = [join(folder, "endless.mjs"), join(folder, "socket")];
    // The socket closes when the process ends.
    writeFileSync(
      file,
      `import { connect } from "node:net";
      await new Promise((sent) => connect(${JSON.stringify(path)}).write(String(process.pid), sent));
      for (;;);`,
    );
    const server = createServer().listen(path);
    const command = execFile(process.execPath, ["--input-type=module", "--eval", COMMAND, file], { cwd: ROOT });
    try {
      const [socket] = (await once(server, "connection")) as [Socket];
      const pid = Number(await once(socket, "data"));
      const ending = once(socket, "close").then(() => true);
      command.kill();
      const hasEnded = await Promise.race([ending, sleep(scaledMs(5_000), false, { ref: false })]);
      if (!hasEnded) process.kill(pid, "SIGKILL");
      expect(hasEnded).to.equal(true);
    } finally {
      command.kill();
      server.close();
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
