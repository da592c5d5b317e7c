import type { JsonRpcProvider } from "ethers";

import type { Telemetry } from "../../types/telemetry/Telemetry.ts";
import { messageOf } from "../base/failure.ts";
import { gasFinding, readGasCosts, readGasRunway, type GasCosts, type GasDuty, type GasRunway } from "./gasRunway.ts";

// Follows a gas key's balance with few requests: it looks once an hour while the key has enough.

const USUAL_MS = 3_600_000;
/** A key that cannot pay, or has just paid, is read again after this time, so that new money is seen soon. */
const SOON_MS = 60_000;

export interface GasWatchOptions {
  readonly provider: Pick<JsonRpcProvider, "getFeeData" | "getBalance" | "call">;
  readonly registry: { lotCount(): Promise<bigint> };
  /** Without it, all registered lots count instead of the reported ones. */
  readonly telemetry?: Telemetry;
  readonly address: string;
  readonly duty: GasDuty;
  /** Gets a warning once an hour while the key is low, and at once when it gets worse. */
  readonly log: (line: string) => void;
  readonly nowMs?: () => number;
}

export interface GasWatch {
  /** Reads the balance if that is due. `hasSent` says that the key has paid, or has tried to. It never throws. */
  look(hasSent?: boolean): Promise<void>;
  /** Undefined while the balance is not known. */
  runway(): GasRunway | undefined;
}

export function watchGas(options: GasWatchOptions): GasWatch {
  const { provider, registry, telemetry, address, duty, log, nowMs = () => performance.now() } = options;
  let runway: GasRunway | undefined;
  let priced: { costs: GasCosts; atMs: number } | undefined;
  let told: { state: string; atMs: number } | undefined;
  let lookedMs = -Infinity;
  let isSpent = false;

  const tell = (state: string, line: string) => {
    if (told?.state === state && lookedMs - told.atMs < USUAL_MS) return;
    told = { state, atMs: lookedMs };
    log(line);
  };

  return {
    runway: () => runway,
    async look(hasSent = false) {
      isSpent ||= hasSent;
      const isUrgent = isSpent || runway === undefined || runway.hourCount === 0;
      if (nowMs() - lookedMs < (isUrgent ? SOON_MS : USUAL_MS)) return;
      [lookedMs, isSpent] = [nowMs(), false];
      try {
        if (priced === undefined || lookedMs - priced.atMs >= USUAL_MS)
          priced = { costs: await readGasCosts(provider, registry, telemetry), atMs: lookedMs };
        runway = await readGasRunway(provider, address, duty, priced.costs);
        const { state, text, remedy } = gasFinding("the gas key", runway);
        if (state !== "ok") tell(state, `${text}. ${remedy!}`);
      } catch (error) {
        runway = undefined;
        tell("unknown", `the balance of the gas key cannot be read: ${messageOf(error)}`);
      }
    },
  };
}
