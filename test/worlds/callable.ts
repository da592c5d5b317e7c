import { join } from "node:path";

import { contractsAt, send, sendAppraisal } from "../../server/protocol/contracts.ts";
import { gpuModel } from "../../world/catalogue.ts";
import { generateHost } from "../../world/exporter.ts";
import { fund } from "../../world/seed.ts";
import { runHour, SEED, START_AT, startRunning, startWorld } from "./withProgram.ts";

// The world "leased" as a purchase of one lot that can be called at once, with the local program after its first hour.

export const USD = 10n ** 6n;
/** 130 % of the draws before the first payment date, and ten points less after each, down to 10 %. */
export const CALL_PRICES_WAD = Array.from({ length: 13 }, (_, date) => BigInt(13 - date) * 10n ** 17n);

export async function startCallable() {
  const model = gpuModel("H100");
  const host = { seed: SEED, startAt: START_AT, hostIndex: 0, gpuCount: 2, modelName: model.name, tdpW: model.tdpW };
  const fleet = [{ model, hosts: [generateHost({ ...host, quantiles: undefined })], gpuCount: 2 }];
  const world = await startWorld({ fleet, isPurchase: true, callableAt: 1, callPricesWad: CALL_PRICES_WAD });
  const { provider, deployment, cast } = world;
  const { addresses } = deployment;
  const { address } = deployment.facilities[0]!;
  const program = await startRunning(world, join(world.folder, "program"));
  await runHour(world, program);
  // The world's first date comes before any rent, so without a gift the base case would be an enforcement.
  await fund({ provider, addresses }, cast.sponsor, address, 1_000_000n * USD);
  const giver = contractsAt(addresses, cast.sponsor.connect(provider));
  await send(giver.classToken(addresses.asset).transfer(address, 5_000n * USD));
  await send(giver.facility(address).sync());
  await sendAppraisal(giver.valuation, address, [1n]);
  await program.follow();
  const stop = async () => {
    await program.stop();
    await world.stop();
  };
  return { world, program, address, stop };
}
