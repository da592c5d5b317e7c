import { readFileSync } from "node:fs";
import { join } from "node:path";

import { id, toBeHex } from "ethers";

import { startKeeper } from "../../server/keeper/keeper.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { RESIDUAL_BPS } from "../../server/protocol/hardware/gpuModels.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { actorsOf } from "../../world/actors.ts";
import { headAt } from "../../world/blockTime.ts";
import { DEAL, gpuModel } from "../../world/catalogue.ts";
import { generateHost } from "../../world/exporter.ts";
import { startLeased } from "./leased.ts";
import { advanceTo, SEED, START_AT } from "./withProgram.ts";

// The world "leased" with one lot at a fixed rent, for the five years in which the vault's tranche is repaid. The real
// keeper runs it, and the lessee pays ahead. Those years would take 44,000 hourly reports, so no oracle runs: rent is
// invoiced without meters, and the time of the newest report, which dates each appraisal, is written into storage.

const INPUT_SEC = 400 * DAY_SEC;
const LAYOUT_FILE = join(import.meta.dirname, "../snapshots/storage.txt");

/** Starts the world on its second day. Payment dates are on the 20th, from February on. */
export async function startVaultLife() {
  const model = gpuModel("H100");
  const { name: modelName, tdpW } = model;
  const host = generateHost({ seed: SEED, startAt: START_AT, hostIndex: 0, gpuCount: 2, modelName, tdpW });
  const fleet = [{ model, hosts: [host], gpuCount: 2 }];
  const { world, chain, folder, provider, stop } = await startLeased({
    seed: SEED,
    fleet,
    genesisAt: START_AT - 2 * DAY_SEC,
    startAt: START_AT,
    firstPaymentAt: Date.UTC(2026, 1, 20) / 1000,
    isReserveFunded: true,
  });
  const { cast, deployment } = world;
  const { telemetry } = deployment.addresses;
  const contracts = contractsAt(deployment.addresses, cast.keeper.connect(provider));
  const { valuation } = contractsAt(deployment.addresses, cast.admin.connect(provider));
  const keeper = startKeeper(contracts, deployment, { capital: cast.keeper.address });
  const actors = actorsOf(world, fleet, provider);
  const [, slot, byte] = /slot (\d+) byte (\d+) uint64 reportedUntilAt/.exec(readFileSync(LAYOUT_FILE, "utf8"))!;
  let renewedAt = 0;

  async function markReported(at: number): Promise<void> {
    const moved = (BigInt(at) - (await contracts.telemetry.reportedUntilAt())) << (8n * BigInt(byte!));
    const word = BigInt(await provider.getStorage(telemetry, slot!)) + moved;
    await provider.send("anvil_setStorageAt", [telemetry, toBeHex(slot!, 32), toBeHex(word, 32)]);
  }

  /** Moves to a time, renews what an appraisal needs, and gives the lessee and the keeper their turns. */
  async function keepAt(at: number): Promise<void> {
    await advanceTo(provider, at);
    await markReported(at);
    if (at > renewedAt + INPUT_SEC / 2) {
      // A curve without a reference day needs no index.
      await send(valuation.setCurve(id(modelName), at, INPUT_SEC, 0, [...RESIDUAL_BPS]));
      const rating = { asOfAt: at, maxAgeSec: INPUT_SEC, lesseeBucket: DEAL.lesseeBucket };
      await send(valuation.rate(cast.lessees[0]!.address, rating));
      renewedAt = at;
    }
    await actors.payRent();
    await keeper.run(BigInt(await headAt(provider)));
  }

  await keepAt(START_AT + DAY_SEC);
  return { ...world, folder, rpcUrl: chain.url, provider, fleet, stop, contracts, keepAt };
}
