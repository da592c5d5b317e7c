import { MaxUint256, ZeroAddress, dataSlice, id } from "ethers";
import { directBuilder } from "../../../server/deploy/builder.ts";
import { placeCompute } from "../../../server/deploy/compute.ts";
import { UNIT, type CapitalStage } from "../../contracts/capital-stage.ts";
import type { Signer } from "../../contracts/capital-values.ts";
import { placeOf } from "../sheet.ts";

// Deploys the compute market and the power programmes, with mock meters that follow what the history did to the GPUs.
// The customer buys hours and the grid buys power; neither belongs to the group.

export async function openCompute(stage: CapitalStage, group: readonly Signer[]) {
  const { ethers, networkHelpers, admin, asset, registry, leases, index, valuation, signers } = stage;
  const gauges = await ethers.deployContract("MockMeters");
  await gauges.setReportedUntil(2n ** 40n);
  const address = await placeCompute(await directBuilder(admin), {
    asset: placeOf(asset),
    registry: placeOf(registry),
    telemetry: placeOf(gauges),
    leases: placeOf(leases),
    computeIndex: placeOf(index),
    valuation: placeOf(valuation),
  });
  const compute = await ethers.getContractAt("ComputeMarket", address);
  const power = await ethers.deployContract("Power", [asset, registry, gauges, leases]);
  await leases.link(compute, power, ZeroAddress);

  const customer = signers[19]!;
  const grid = await ethers.getImpersonatedSigner(dataSlice(id("the grid"), 12));
  await networkHelpers.setBalance(grid.address, 10n ** 24n);
  for (const who of [customer, grid]) await asset.mint(who, 100_000_000n * UNIT);
  for (const who of [...group, customer]) await asset.connect(who).approve(compute, MaxUint256);
  for (const who of [...group, grid]) await asset.connect(who).approve(power, MaxUint256);
  return { compute, power, gauges, customer, grid };
}
