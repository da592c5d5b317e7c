import { Type } from "typebox";

import { messageOf } from "../base/failure.ts";
import { EpochDetailSchema, EpochSchema, ReadySchema, type EpochDetail } from "../schemas/api.ts";
import type { Finding } from "./findings.ts";
import type { Server } from "./asking.ts";
import { lagText, type Network } from "./network.ts";

// The portal's API.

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
    consequence:
      "Reports and payments need no portal, but its pages, orders and lease drafts are out of reach, and deadlines are not watched",
    remedy: "Check the portal's address. The platform starts `rackbond api`, or reads its log",
    watch: { key: "away", unknown: ["Portal"] },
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
      consequence: "Operators do not hear of a dead host from it",
      remedy: "The platform sets the API's RACKBOND_FILES to the files of an oracle that runs, and restarts the API",
      watch: { key: "readings" },
    };
  if (ready === undefined)
    return { state: "warn", text: "it answers, but its readiness is not checked", remedy: "Let its proxy pass /ready" };
  const lag = network && (await lagText(network, ready.blockCount));
  if (lag !== undefined)
    return {
      state: "warn",
      text: `it is ${lag}`,
      consequence: "Its pages and deadlines show an old state",
      remedy: "The platform checks the API's node",
      watch: { key: "lag", needs: ["chain"] },
    };
  const readings =
    newest === undefined ? "has no report whose readings could be checked" : "serves the published readings";
  return { state: "ok", text: `ready, and ${readings}` };
}
