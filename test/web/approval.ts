import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { network } from "hardhat";
import { build } from "vite";
import { ROOT } from "../architecture/project.ts";

/** What is used of web/action/approval.ts, whose own types need a browser's. */
interface Approval {
  approvalOf(
    chain: object,
    wanted: { token: string; spender: string; units: bigint; label: string },
  ): Promise<{ label: string; run(chain: object): Promise<unknown> }[]>;
}

describe("portal: an approval", () => {
  let outDir: string;
  let portal: Approval;

  before(async () => {
    outDir = mkdtempSync(join(tmpdir(), "rackbond-approval-"));
    await build({
      configFile: false,
      root: ROOT,
      logLevel: "error",
      ssr: { noExternal: true },
      build: { ssr: "web/action/approval.ts", outDir, emptyOutDir: true },
    });
    portal = (await import(join(outDir, "approval.js"))) as Approval;
  });
  after(() => rmSync(outDir, { recursive: true, force: true }));

  it("clears what is left of an older one only in a token that demands it, as USDT does", async () => {
    const { ethers } = await network.create();
    const [owner, spender] = (await ethers.getSigners()) as [
      Awaited<ReturnType<typeof ethers.getSigner>>,
      Awaited<ReturnType<typeof ethers.getSigner>>,
    ];
    for (const [token, leftUnits, labels] of [
      [await ethers.deployContract("MockPicky", [6]), 0n, ["allow"]],
      [await ethers.deployContract("MockPicky", [6]), 1n, ["allow (0)", "allow"]],
      [await ethers.deployContract("MockPicky", [6]), 7n, []],
      [await ethers.deployContract("TestStable"), 1n, ["allow"]],
    ] as const) {
      await token.approve(spender, leftUnits);
      const chain = {
        account: owner.address,
        provider: ethers.provider,
        contracts: { classToken: () => token },
      };
      const wanted = { token: await token.getAddress(), spender: spender.address, units: 7n, label: "allow" };
      const steps = await portal.approvalOf(chain, wanted);
      expect(steps.map(({ label }) => label)).to.deep.equal(labels);
      for (const step of steps) await step.run(chain);
      expect(await token.allowance(owner, spender)).to.equal(7n);
    }
  });
});
