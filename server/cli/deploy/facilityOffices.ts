import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { inTurn } from "../../chain/events.ts";
import { ALL_ROLES } from "../../deploy/governance.ts";
import { listSeatedRoles } from "../../deploy/handover.ts";
import { holdersOf, proposalId, type Governance, type Holder, type OfficeCall } from "../govern/authority.ts";
import { inWordsOf } from "../govern/inWords.ts";
import { timeText } from "../govern/outline.ts";
import { readableCall } from "../govern/readableCall.ts";
import { describeActs, windowOf } from "../govern/review.ts";
import { writeSafeFile } from "../govern/safeFile.ts";
import type { Assignment, Candidates, Turn } from "../govern/turns.ts";
import { indented } from "../printer.ts";
import { readSeatsFile } from "./handOver.ts";

// The part of `rackbond facility` that faces other office holders: who they are, and what they are asked to sign.

/** The holders in a file of seats. Without one, the events are read when a holder is first needed. */
export function candidatesOf(governance: Governance, seatsFile: string | undefined): Candidates {
  if (seatsFile !== undefined) {
    const { seats } = readSeatsFile(seatsFile);
    return (roleId) =>
      Promise.resolve(
        listSeatedRoles(seats, governance.deployment.addresses).flatMap(({ role, account }) =>
          ALL_ROLES[role].roleId === roleId ? [account] : [],
        ),
      );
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

const NEXT = { call: "has to send", propose: "has to propose", wait: "has proposed", execute: "can now execute" };

/** For people: what each holder has to do, in a line, and its calls in words. */
export async function openLines(
  governance: Governance,
  assignments: readonly Assignment[],
  models: readonly string[],
): Promise<string[]> {
  const lines: string[] = [];
  const headOf = ({ role, holder, next, readyAt }: Assignment) =>
    `${role} (${holder}) ${NEXT[next]}${readyAt > governance.nowAt ? `, to take effect from ${timeText(readyAt)}` : ""}:`;
  for (const [head, calls] of Map.groupBy(assignments, headOf)) {
    const said = await inTurn(calls, (call) => callLines(governance, call, models));
    lines.push(head, ...indented([...new Set(said.flat())]));
  }
  return lines;
}

export async function callLines(
  governance: Governance,
  call: OfficeCall,
  models: readonly string[],
): Promise<string[]> {
  const words = await inWordsOf(governance, call, models);
  const readable = readableCall(governance, call);
  return Object.entries(words ?? { [readable.function]: readable.purpose ?? readable.target }).map((entry) =>
    entry.join(": "),
  );
}

/** Writes a Safe file for each turn beside the state file, and removes the files of earlier turns. */
export async function handOut(governance: Governance, stateFile: string, turns: readonly Turn[]) {
  const folder = `${stateFile.replace(/\.json$/, "")}-to-sign`;
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (/^0x[0-9a-fA-F]{40}\.json$/.test(name)) rmSync(join(folder, name));
  return await inTurn(turns, async ({ holder: from, to, data }) => {
    const safeFile = join(folder, `${from}.json`);
    mkdirSync(folder, { recursive: true });
    const calls = await describeActs(governance, from, { to, data });
    await writeSafeFile(safeFile, governance, from, { to, data }, { calls });
    return { from, safeFile, calls, to, data };
  });
}
