// The fixture for the tests of the lots' feed.
import type { BaseContract, ContractFactory, ContractTransactionResponse, Signer } from "ethers";
import { covenantFactory } from "../../scripts/compiler/covenant.ts";
import { filingAt } from "../../server/protocol/filingAt.ts";
import { filingCall } from "../../server/protocol/telemetry/report.ts";
import { LotFeed__factory } from "../../types/factories/telemetry/LotFeed__factory.ts";
import { FigureFeed__factory } from "../../types/factories/valuation/FigureFeed__factory.ts";
import type { Telemetry } from "../../types/telemetry/Telemetry.ts";
import { HOUR_SEC, START_EPOCH, plain } from "./reports.ts";

const FACTORIES = {
  LotFeed: () => new LotFeed__factory(),
  FigureFeed: () => new FigureFeed__factory(),
  UptimeCovenant: covenantFactory,
};

export function deploy(name: keyof typeof FACTORIES, sender: Signer, ...args: unknown[]): Promise<BaseContract> {
  return (FACTORIES[name]() as ContractFactory).connect(sender).deploy(...args);
}

/** The last epoch of a day. Days count from 1. */
export function lastEpochOf(day: number): bigint {
  return START_EPOCH + 24n * BigInt(day) - 1n;
}

/** The midnight at which a day ends. */
export function endOf(day: number): bigint {
  return (lastEpochOf(day) + 1n) * HOUR_SEC;
}

/** Deploys the feed beside a telemetry, from an account without a role. Filings are found as the keeper finds them. */
export async function openFeed(telemetry: Telemetry, stranger: Signer) {
  const contract = await deploy("LotFeed", stranger, telemetry);
  const filingOf = async (day: number) => filingCall(await filingAt(telemetry, lastEpochOf(day)));
  const send = (...args: unknown[]): Promise<ContractTransactionResponse> =>
    contract.getFunction("update").send(...args);
  return {
    contract,
    filingOf,
    send,
    update: async (day: number, lotIds: readonly bigint[]) =>
      send(endOf(day), await filingOf(day - 1), await filingOf(day), lotIds),
    latest: async (lotId: bigint) => plain((await contract.getFunction("latest")(lotId)) as object),
  };
}
