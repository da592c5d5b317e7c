import { spawn } from "node:child_process";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";

import { expect } from "chai";

import { PROGRAM, runHere } from "../../worlds/commands.ts";

describe("the first start of a service", () => {
  const NEEDED = {
    oracle: ["DEPLOYMENT", "RPC_URL", "REPORT_KEY", "GAS_KEY", "PEERS"],
    api: ["DEPLOYMENT", "RPC_URL"],
    keeper: ["DEPLOYMENT", "RPC_URL", "GAS_KEY"],
  };

  for (const [service, names] of Object.entries(NEEDED))
    it(`${service} lists its settings in its help, and names all that are missing`, async () => {
      const [help, started] = [
        await runHere(tmpdir(), {}, [service, "--help"]),
        await runHere(tmpdir(), {}, [service]),
      ];
      expect(started.code).to.equal(2);
      expect(started.said.match(/(?<=set RACKBOND_)\w+/g)).to.deep.equal(names);
      for (const name of [...names, "MODE"]) expect(help.out).to.contain(`  RACKBOND_${name} `);
    });

  it("does not crash if the reader of its output has gone", async () => {
    const child = spawn(process.execPath, [PROGRAM, "notify", "--help"]);
    child.stdout.destroy();
    const [said] = await Promise.all([text(child.stderr), once(child, "close")]);
    expect([child.exitCode, said]).to.deep.equal([0, ""]);
  });
});
