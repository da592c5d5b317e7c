import { expect } from "chai";
import { network } from "hardhat";
import { id } from "ethers";
import { START_AT, deployRegistry, registerLots } from "../../contracts/reports.ts";

// An attestation must be refused if the lot's identity root changed after the auditor saw it. An operator could once
// swap devices in the block before, and then draw on attested boards that did not exist.

describe("Finding: an attestation that was on its way counted for devices that were swapped in before it", () => {
  it("is refused for another root than the one that was inspected", async () => {
    const { ethers } = await network.create({ override: { initialDate: START_AT } });
    const { registry, operator } = await deployRegistry(ethers);
    await registerLots(registry, operator, 1);
    const seen = { identityRoot: (await registry.lot(1)).identityRoot, rootIndex: await registry.rootIndex(1) };

    await registry.connect(operator).swapDevices(1, id("boards that nobody has"));
    // The arguments of an attestation, by name. Any other argument names the root, by its hash or its index.
    const known: Record<string, unknown> = {
      lotId: 1,
      attestedClass: 3,
      expiresAt: 2n ** 40n,
      evidenceHash: id("seen"),
    };
    const attest = registry.getFunction("attest");
    const args = attest.fragment.inputs.map(({ name }) => ({ ...known, ...seen })[name]);
    await attest(...(args as Parameters<typeof registry.attest>)).catch(() => undefined);
    expect(await registry.evidenceClass(1)).to.equal(0n);
  });
});
