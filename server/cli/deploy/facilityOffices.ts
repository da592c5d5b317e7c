import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { inTurn } from "../../chain/events.ts";
import { OFFICES, ROLES } from "../../deploy/governance.ts";
import { holdersOf, proposalId, type Governance, type Holder } from "../govern/authority.ts";
import { readableCall } from "../govern/readableCall.ts";
import { describeActs, windowOf } from "../govern/review.ts";
import { writeSafeFile } from "../govern/safeFile.ts";
import type { Assignment, Candidates, Turn } from "../govern/turns.ts";
import { readSeats } from "./handOver.ts";

// The part of `rackbond facility` that faces other office holders: who they are, and what they are asked to sign.

/** The holders in a file of seats. Without one, the events are read when a holder is first needed. */
export function candidatesOf(governance: Governance, seatsFile: string | undefined): Candidates {
  if (seatsFile !== undefined) {
    const seats = readSeats(seatsFile);
    return (roleId) => Promise.resolve(OFFICES.filter((one) => ROLES[one].roleId === roleId).map((one) => seats[one]));
  }
  let holders: Holder[] | undefined;
  return async (roleId) => {
    holders ??= await holdersOf(governance);
    return holders.filter((one) => one.roleId === roleId).map(({ account }) => account);
  };
}

/** What each step waits for; with `hasCalls`, also what it calls. */
export function openSteps(governance: Governance, assignments: readonly Assignment[], hasCalls = false): object[] {
  return assignments.map((one) => {
    const { name: step, role, holder, next, readyAt } = one;
    const call = hasCalls ? readableCall(governance, one) : undefined;
    if (next === "call") return { step, role, holder, next, call };
    return { step, role, holder, next, id: proposalId(holder, one), ...windowOf(governance, readyAt), call };
  });
}

/** Writes a Safe file for each turn beside the state file, and removes the files of earlier turns. */
export async function handOut(governance: Governance, stateFile: string, turns: readonly Turn[]): Promise<object[]> {
  const folder = `${stateFile.replace(/\.json$/, "")}-to-sign`;
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (/^0x[0-9a-fA-F]{40}\.json$/.test(name)) rmSync(join(folder, name));
  return await inTurn(turns, async ({ holder: from, to, data }) => {
    const safeFile = join(folder, `${from}.json`);
    mkdirSync(folder, { recursive: true });
    writeSafeFile(safeFile, governance.deployment.chainId, from, { to, data });
    return { from, safeFile, calls: await describeActs(governance, from, { to, data }), to, data };
  });
}
