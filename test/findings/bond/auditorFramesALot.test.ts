import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import {
  identifiedLeaf,
  identityRootOf,
  type IdentifiedDevice,
} from "../../../server/protocol/telemetry/identityTree.ts";
import { COST, LOT_BOND, deployBonds, networkHelpers } from "../../contracts/bondsWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// A bad auditor may void a good lot's evidence, because a later attestation repairs that. That alone must not take
// the operator's bond (docs/rules/threats.md). One auditor's key could once do so in one block,
// by voiding a lot's attestation and attesting a copy of its published serial numbers.

const FAR_AT = 2n ** 40n;
const DEVICES: IdentifiedDevice[] = ["S-000001", "S-000002"].map((serial) => ({
  anchor: identityAnchor(serial),
  nodeKeyHash: id("a node's key") as Hex,
}));

describe("Findings: an auditor and its accomplice beside an honest lot", () => {
  it("do not have the honest lot found at fault for their copy of it", async () => {
    const w = await networkHelpers.loadFixture(deployBonds);
    const { registry, bonds, operator, stranger, injured, prover } = w;
    const root = identityRootOf(DEVICES);
    await registry.connect(operator).registerLot(1, id(MODEL), DEVICES.length, COST, 1, root);
    const lotId = await registry.lotCount();
    await registry.attest(lotId, 4, FAR_AT, id("seen by an honest auditor"));
    await w.pledge(Number(lotId), injured);
    const bondId = await bonds.lotBondId(lotId);
    await bonds.connect(operator).post(bondId, LOT_BOND);

    // The attack begins: the stranger copies the serial numbers, and a bad auditor does the rest.
    await registry.connect(stranger).registerSite("0x4e4f", id("NO1"));
    await registry.connect(stranger).registerLot(await registry.siteCount(), id(MODEL), DEVICES.length, COST, 1, root);
    const copyId = await registry.lotCount();
    await registry.attest(copyId, 2, FAR_AT, id("seen by nobody"));
    await registry.revokeAttestation(lotId, 2);
    await bonds
      .connect(prover)
      .proveDuplicate(identifiedLeaf(lotId, DEVICES, 0), identifiedLeaf(copyId, DEVICES, 0))
      .catch(() => undefined);

    const found = {
      isFrozen: await registry.isFrozen(lotId),
      bondAssets: await bonds.slashableAssets(bondId),
      bountyAssets: await bonds.claimableAssets(prover),
    };
    expect(found).to.deep.equal({ isFrozen: false, bondAssets: LOT_BOND, bountyAssets: 0n });
  });
});
