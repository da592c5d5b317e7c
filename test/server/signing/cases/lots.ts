import { renameSync } from "node:fs";
import { join } from "node:path";

import { concat, id } from "ethers";

import { nodeKeyOf } from "../../../../world/cast.ts";
import { keptBoards } from "../../../../server/cli/operator/boardFiles.ts";
import type { Hex } from "../../../../server/protocol/bytes.ts";
import { send } from "../../../../server/protocol/contracts.ts";
import { identityLines } from "../../../../server/protocol/telemetry/identityTree.ts";
import { FREE, MODEL, hour } from "../../../worlds/market.ts";
import { runForJson, type Market, type MarketCase } from "./market.ts";

// The cases of the operator's verbs that take lists of devices from a portal. This file has no test.

export const OWN_LOT = 4n;
const TERMS = `--site 1 --model "${MODEL.name}" --cost 50000 --commissioned 2025-12-01`;

/** The serial numbers of a host's two GPUs. */
export const listSerials = (host: string) => [`${host}-000A`, `${host}-000B`];

function writeDevices(s: Market, host: string): string {
  const { x, y } = nodeKeyOf("operator", host);
  const rows = listSerials(host).map((serial) => `${serial},${host},${concat([x, y])}\n`);
  s.write(`${host}.csv`, `serial,hostname,node_point\n${rows.join("")}`);
  return `--devices ${host}.csv`;
}

/** Registers the next lot, whose list only the portal has afterwards. */
async function registerLot(s: Market, host: string): Promise<void> {
  const line = `operator register ${writeDevices(s, host)} ${TERMS}`;
  const { identityRoot } = await runForJson(s, s.cast.operator, line);
  const boards = (await keptBoards(join(s.home, "published"), identityRoot as Hex))!;
  const lines = [...identityLines(boards)].map((one) => `${one}\n`).join("");
  s.write(`oracle/identities/${identityRoot!}`, lines);
  renameSync(join(s.home, "published"), join(s.home, host));
}

/** Registers `OWN_LOT`, and an attested lot with which it is compared. */
export async function registerTwoLots(s: Market): Promise<void> {
  await registerLot(s, "OWN");
  await registerLot(s, "OTHER");
  await send(s.as(s.cast.auditor).registry.attest(OWN_LOT + 1n, 3, hour(24 * 365), id("inventory")));
}

function withLots(verb: string, flagsOf: (s: Market) => string | Promise<string>): MarketCase {
  return {
    verbs: [verb],
    async prepare(s) {
      await registerTwoLots(s);
      return { by: s.cast.operator, flags: await flagsOf(s) };
    },
  };
}

export const LOT_CASES: readonly MarketCase[] = [
  { verbs: ["operator status"], only: "reads", prepare: (s) => ({ by: s.cast.operator }) },
  { verbs: ["operator compare"], only: "reads", prepare: (s) => ({ by: s.cast.operator, flags: `--lot ${FREE}` }) },
  withLots("operator register", (s) => `${writeDevices(s, "NEW")} ${TERMS} --api ${s.url}`),
  withLots("operator swap", (s) => `${writeDevices(s, "NEW")} --lot ${OWN_LOT} --api ${s.url}`),
  {
    ...withLots("operator replace", () => `--lot ${OWN_LOT} --old OWN-000A --serial OWN-000C`),
    always: /identities\/\w+\.1\.name$/,
  },
  { ...withLots("operator hosts", () => "--devices OWN.csv"), only: "ignoresPortal" },
  withLots("operator correct", () => `--lot ${OWN_LOT} --cost 60000`),
  withLots("operator bond", () => `--lot ${OWN_LOT}`),
  withLots("operator rebond", async (s) => {
    for (const verb of ["bond", "unbond"]) await s.done(s.cast.operator, `operator ${verb} --lot ${OWN_LOT}`);
    return `--lot ${OWN_LOT}`;
  }),
  {
    verbs: ["operator borrow"],
    mayDecide: [
      [/^POST \/v1\/applications\.applicationId$/, "The portal numbers the application to which the lot is added."],
    ],
    async prepare(s) {
      await registerTwoLots(s);
      const { operator } = s.cast;
      await s.report(1);
      await s.done(operator, `operator bond --lot ${FREE}`);
      await s.done(s.cast.admin, `staff curve --model "${MODEL.name}" --values 100,80,60,40,20,10 --ignore-index`);
      const drafting = `operator lease draft --lot ${FREE} --lessee ${s.bob.address} --rent 14000 --months 36`;
      const { draftId } = await runForJson(s, operator, drafting);
      await s.done(s.bob, `lessee sign --draft ${draftId!}`);
      await s.done(operator, `operator lease open --draft ${draftId!}`);
      return { by: operator, flags: `--lot ${FREE} --apply` };
    },
  },
  {
    verbs: ["operator pledge"],
    inputs: [],
    only: "ignoresPortal",
    prepare: (s) => ({ by: s.cast.operator, flags: `--lot ${FREE} --facility ${s.facility} --accept-others-deal` }),
  },
];
