import { expect } from "chai";
import { shortOracleBondsOf } from "../../../server/protocol/oracleBonds.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";

// A new oracle has its bond when the administrator checks it. A request to withdraw never expires. That
// stays a risk of the contracts, and `deploy verify` names such an oracle.

describe("Finding: an oracle serves its unbonding time before it is appointed", () => {
  async function leftAfterRemoval(isAhead: boolean) {
    const w = await guardedWorld();
    const telemetry = await w.ethers.getContractAt("Telemetry", w.addresses.telemetry);
    const bonds = w.bonds.connect(w.stranger);
    const [bondId, assets] = [await bonds.oracleBondId(w.stranger), await bonds.requiredOracleAssets()];
    const first = [...(await telemetry.signers())];
    const second = [...first.slice(1), w.stranger.address].sort((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1));
    await bonds.post(bondId, assets);
    if (isAhead) await bonds.startUnbonding(bondId, assets);
    await w.time.increase(5 * DAY);
    await telemetry.setConfig(second, 1, 2n ** 40n);
    const found = await shortOracleBondsOf(contractsAt(w.addresses, w.ethers.provider));
    await w.time.increase(200 * DAY);
    expect(await accepted(bonds.withdraw(bondId, w.stranger))).to.equal(false);
    await telemetry.setConfig(first, 1, 2n ** 40n);
    await accepted(bonds.startUnbonding(bondId, assets));
    await accepted(bonds.withdraw(bondId, w.stranger));
    const warning = found.find(({ signer }) => signer === w.stranger.address)?.warning;
    return { left: (await bonds.slashableAssets(bondId)) / w.unit, warning };
  }

  it("control: keeps the bond while the last reports can be challenged", async () => {
    expect(await leftAfterRemoval(false)).to.deep.equal({ left: 100_000n, warning: undefined });
  });

  it("loses it if the withdrawal was requested during the administrator's delay, but names the oracle", async () => {
    const { left, warning } = await leftAfterRemoval(true);
    expect(left).to.equal(0n);
    expect(warning).to.contain("has asked to withdraw its bond");
  });
});
