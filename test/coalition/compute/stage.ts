import { MaxUint256, ZeroAddress } from "ethers";
import type { Builder } from "../../../server/deploy/builder.ts";
import { placeCompute } from "../../../server/deploy/compute.ts";
import type { Signer } from "../../contracts/capitalValues.ts";
import { placeOf } from "../chain/contracts.ts";
import type { System } from "../system.ts";

// Deploys the compute market and the power programmes, with mock meters that follow what the history did to the GPUs.
// The customer buys hours and the grid buys power; neither belongs to the group.

export async function openCompute(system: System, payers: readonly Signer[]) {
  const { ethers, contracts, clock, admin, asset, registry, leases, index } = system;
  const gauges = await ethers.deployContract("MockMeters");
  await gauges.setReportedUntil(2n ** 40n);
  const builder: Builder = {
    deployer: admin.address,
    place: async (_, creation) => contracts.place((await creation).data),
    call: async (_, to, data) => {
      await clock.send(admin.address, to, data);
    },
  };
  const address = await placeCompute(builder, {
    asset: placeOf(asset),
    registry: placeOf(registry),
    telemetry: placeOf(gauges),
    leases: placeOf(leases),
    computeIndex: placeOf(index),
  });
  const compute = await ethers.getContractAt("ComputeMarket", address);
  const power = await ethers.deployContract("Power", [asset, registry, gauges, leases]);
  await leases.link(compute, power, ZeroAddress);
  for (const who of payers)
    for (const spender of [compute, power]) await asset.connect(who).approve(spender, MaxUint256);
  return { compute, power, gauges };
}
