import type { OwnStatus } from "../../api/routes/status.ts";
import { gasFiguresOf, type GasFigures } from "../../api/statusMetrics.ts";
import type { Clock } from "../../base/clock.ts";
import { VERSION } from "../../base/version.ts";
import { watchGas } from "../../chain/gasWatch.ts";
import type { OracleHost } from "../../oracle/oracleHost.ts";
import { openPeerProbes, type PeerProbeOptions } from "../../oracle/peerProbe.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import type { PeerStatus } from "../../schemas/status.ts";

// The voting process watches its peers and its gas key on timers of its own. The public process only repeats what it
// was told last, so no visitor can cause a request to a peer or to the node.

/** The watch asks the node only when a reading is due. */
const GAS_EVERY_MS = 60_000;

export interface SelfFacts {
  readonly reportAddress: string;
  readonly gasAddress: string;
  readonly isSigner: boolean;
  readonly peers: readonly PeerStatus[];
  readonly gas: GasFigures | undefined;
}

export interface SelfWatch {
  facts(): SelfFacts;
  start(): void;
  stop(): void;
}

export function watchSelf(
  { provider, contracts }: Pick<OracleHost, "provider" | "contracts">,
  options: PeerProbeOptions & { readonly gasAddress: string },
): SelfWatch {
  const { address: reportAddress, gasAddress, log } = options;
  const peers = openPeerProbes(options);
  const { registry, telemetry } = contracts;
  const gas = watchGas({ provider, registry, telemetry, address: gasAddress, duty: "oracle", log });
  let timer: NodeJS.Timeout | undefined;
  return {
    facts: () => ({
      reportAddress,
      gasAddress,
      isSigner: peers.isSigner(),
      peers: peers.peers(),
      gas: gasFiguresOf(gas.runway()),
    }),
    start() {
      peers.start();
      void gas.look();
      timer = setInterval(() => void gas.look(), GAS_EVERY_MS);
    },
    stop() {
      peers.stop();
      clearInterval(timer);
    },
  };
}

/** What the public port says about the oracle. */
export function ownStatusOf(
  { chainId, addresses }: Deployment,
  { methodologyHash }: Pick<OracleHost, "methodologyHash">,
  clock: Clock,
  facts: () => SelfFacts,
): OwnStatus {
  return () => {
    const { reportAddress, gasAddress, isSigner, peers } = facts();
    const service = { version: VERSION, chainId: String(chainId), telemetry: addresses.telemetry, gasAddress };
    return { ...service, reportAddress, methodologyHash, nowAt: String(clock.now()), isSigner, peers: [...peers] };
  };
}
