import { buildKeeperListener } from "../../api/keeperListener.ts";
import { listen, requirePort } from "../../api/listen.ts";
import { gasFiguresOf } from "../../api/statusMetrics.ts";
import type { Closing } from "../../base/closing.ts";
import type { Config } from "../../base/config.ts";
import { SETTINGS } from "../../base/settings.ts";
import { VERSION } from "../../base/version.ts";
import type { GasRunway } from "../../chain/gasRunway.ts";
import type { KeeperHealth } from "../../keeper/health.ts";
import type { Deployment } from "../../protocol/deployment.ts";

export interface ProbedKeeper {
  readonly deployment: Deployment;
  readonly gasAddress: string;
  readonly health: KeeperHealth;
  readonly runway: () => GasRunway | undefined;
  readonly chainRequestCount: () => number;
}

/** Opens the keeper's port, if the settings name one. */
export async function openProbe(config: Config, closing: Closing, keeper: ProbedKeeper): Promise<void> {
  const { host, keeperPort } = config;
  if (keeperPort === undefined) return;
  const { deployment, gasAddress, health } = keeper;
  const own = { version: VERSION, chainId: String(deployment.chainId), telemetry: deployment.addresses.telemetry };
  await requirePort(host, keeperPort, `with ${SETTINGS.keeperPort.env}`);
  const app = buildKeeperListener({
    config,
    probe: () => ({
      ...own,
      gasAddress,
      obstacle: health.obstacle(),
      facilities: deployment.facilities.map(({ address }) => address),
    }),
    figures: () => ({ ...health.figures(), chainRequestCount: keeper.chainRequestCount() }),
    gas: () => gasFiguresOf(keeper.runway()),
  });
  closing.add(() => app.close());
  await listen(app, host, keeperPort);
}
