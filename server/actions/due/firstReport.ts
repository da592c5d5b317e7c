import type { Contracts } from "../../protocol/contracts.ts";
import { firstBlockSince, scanEvents } from "../../protocol/history.ts";

/**
 * Whether no report could have named a pledged lot yet: it is attested, and no hour that ended after its attestation
 * has been reported. The contracts count such a lot as dark. The first report that could name it ends the wait, whether
 * it does so or not, and so does the facility's first payment date.
 */
export async function awaitsFirstReport(
  contracts: Contracts,
  address: string,
  lotId: bigint,
  patienceMs = Infinity,
): Promise<boolean> {
  const { registry, telemetry } = contracts;
  if ((await telemetry.firstEpoch(lotId)) !== 0n) return false;
  if ((await contracts.facility(address).paymentCount()) > 0n) return false;
  if ((await registry.evidenceClass(lotId)) === 0n) return false;
  const reportedUntilAt = await telemetry.reportedUntilAt();
  if (reportedUntilAt === 0n) return true;
  // The registry has no view of an attestation's time, so the blocks since the newest reported hour are searched.
  const provider = registry.runner!.provider!;
  const head = await provider.getBlockNumber();
  const first = await firstBlockSince(provider, Number(reportedUntilAt), [0, head]);
  const read = (from: number, to: number) => registry.queryFilter(registry.filters.Attested(lotId), from, to);
  for await (const { args } of scanEvents([first, head], read, patienceMs)) if (args.level === 1n) return true;
  return false;
}
