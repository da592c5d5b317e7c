import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { windowsText, type CommittedWindow } from "../../../server/protocol/power/windows.ts";
import { runHere } from "../../worlds/commands.ts";
import { hour, startMarket, type MarketStage } from "../../worlds/market.ts";

// An agent of 0.3.0 refuses a whole file of windows if one row names firm devices, and nothing told the operator so.

describe("Finding: power windows and agents before 0.4.0", () => {
  let s: MarketStage;
  before(async () => {
    s = await startMarket();
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
  });
  after(() => s.stop());

  /** Renews lot 3 in a file that keeps a window of lot 2. */
  async function saidBeside(firmDevices: CommittedWindow["firmDevices"]): Promise<string> {
    const startEpoch = BigInt(hour(12) / 3600);
    writeFileSync(
      join(s.folder, "windows.json"),
      windowsText([{ lotId: 2n, startEpoch, endEpoch: startEpoch + 1n, firmDevices }]),
    );
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: s.rpcUrl };
    const { code, out, said } = await runHere(
      s.folder,
      place,
      "power windows --lots 3 --windows windows.json --json".split(" "),
    );
    expect(code, said).to.equal(0);
    expect(JSON.parse(out)).to.include({ windowCount: 1 });
    return said;
  }

  it("warns with the lot and the remedy if any row names firm devices", async () => {
    expect(await saidBeside([[0, 5]])).to.match(
      /older than 0\.4\.0 cannot read windows\.json.*\(lot 2\).*Upgrade them/,
    );
  });

  it("says nothing of a file that they can read", async () => {
    expect(await saidBeside(undefined)).to.equal("");
  });
});
