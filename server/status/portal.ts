import { Type } from "typebox";

import { messageOf } from "../base/failure.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { EpochDetailSchema, EpochSchema, ReadySchema, type EpochDetail } from "../schemas/api.ts";
import { KEEPER_OBSTACLES, type KeeperStatus } from "../schemas/status.ts";
import type { Finding } from "./findings.ts";
import type { Server } from "./asking.ts";
import { isOfDeployment, lagText, type Network } from "./network.ts";

// What the platform runs: the portal's API, and the keeper that it asks.

const { epoch, state, devicesRegisteredCount, devicesReportingCount } = EpochSchema.properties;
const EpochsSchema = Type.Object({ items: Type.Array(Type.Object({ epoch, state })) });
/** Only these fields are read, so that a portal of another version is understood. */
const NewestSchema = Type.Object({
  epoch,
  devicesRegisteredCount,
  devicesReportingCount,
  readings: EpochDetailSchema.properties.readings,
  report: Type.Object({ methodologyHash: Type.String() }),
});

export type NewestReport = Pick<
  EpochDetail,
  "epoch" | "devicesRegisteredCount" | "devicesReportingCount" | "readings"
> & {
  readonly report: { readonly methodologyHash: string };
};

/** The newest report that the portal has read; undefined if its last hours have none. */
export async function newestReportOf(portal: Server): Promise<NewestReport | undefined> {
  const newest = (await portal.get("/v1/epochs?limit=24", EpochsSchema))?.items.find((one) => one.state !== "Skipped");
  return newest && (await portal.get(`/v1/epochs/${newest.epoch}`, NewestSchema));
}

export function portalAway(error: unknown): Finding {
  return {
    state: "fail",
    text: messageOf(error),
    remedy: "Check --api. The platform starts `rackbond api`, or reads its log",
  };
}

export async function portalFinding(
  portal: Server,
  network: Network | undefined,
  newest: NewestReport | undefined,
): Promise<Finding> {
  const ready = await portal.get("/ready", ReadySchema);
  if (newest?.readings === null)
    return {
      state: "fail",
      text: "it lacks the published readings of the newest report, so it has no proofs and cannot tell which hosts are missing",
      remedy: "The platform sets the API's RACKBOND_FILES to the files of an oracle that runs, and restarts the API",
    };
  if (ready === undefined)
    return { state: "warn", text: "it answers, but its readiness is not checked", remedy: "Let its proxy pass /ready" };
  const lag = network && (await lagText(network, ready.blockCount));
  if (lag !== undefined) return { state: "warn", text: `it is ${lag}`, remedy: "The platform checks the API's node" };
  const readings =
    newest === undefined ? "has no report whose readings could be checked" : "serves the published readings";
  return { state: "ok", text: `ready, and ${readings}` };
}

/** `status` is undefined for a portal without the route. `gasHourCount` is from the chain, and newer than the keeper's word. */
export function keeperFinding(
  deployment: Deployment,
  status: KeeperStatus | undefined,
  gasHourCount: number | undefined,
): Finding {
  if (status === undefined || status.state === "unset")
    return {
      state: "warn",
      text: "not checked, because the API does not ask it",
      remedy: `The platform ${status === undefined ? "upgrades both, and " : ""}sets RACKBOND_KEEPER_PORT for the keeper and RACKBOND_KEEPER_URL for the API`,
    };
  const { keeper } = status;
  if (status.state === "silent" || keeper === null)
    return {
      state: "fail",
      text: "the keeper does not answer the API, so invoices, payments and deadlines may be waiting",
      remedy: "The platform starts `rackbond keeper`, or checks that RACKBOND_KEEPER_URL leads to its port",
    };
  if (!isOfDeployment(deployment, keeper))
    return {
      state: "fail",
      text: "the keeper serves another deployment",
      remedy: "The platform gives it the API's deployment file, and restarts it",
    };
  const { version, gasAddress } = keeper;
  const isGasRead = gasHourCount !== undefined && (keeper.obstacle === null || keeper.obstacle === "gas");
  const obstacle = isGasRead ? (gasHourCount === 0 ? "gas" : null) : keeper.obstacle;
  if (obstacle === null) return { state: "ok", text: `runs ${version}, and finishes its turns` };
  return {
    state: obstacle === "starting" ? "warn" : "fail",
    text: `the keeper runs, but ${KEEPER_OBSTACLES[obstacle]}`,
    remedy:
      obstacle === "gas"
        ? `Send ETH to ${gasAddress}`
        : "If this lasts, the platform reads its log and checks its node",
  };
}
