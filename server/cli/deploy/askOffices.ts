import { inTurn } from "../../chain/events.ts";
import { readDeployment } from "../commandContext.ts";
import { governanceOf, type Governance } from "../govern/authority.ts";
import { assign, turnsOf, type Assignment, type DueCall } from "../govern/turns.ts";
import { candidatesOf, handOut, openSteps } from "./facilityOffices.ts";
import type { OfficeFlags } from "./flags.ts";
import { carryOut, type Run } from "./run.ts";
import type { StepRecord } from "./state.ts";

/**
 * Sends what the key's own offices can do now, and writes a Safe file for each other holder. `choose` can hold calls
 * back for a later run.
 */
export async function askOffices(
  run: Run,
  record: StepRecord,
  flags: OfficeFlags,
  callsDue: (governance: Governance) => Promise<DueCall[]>,
  choose = (assignments: Assignment[]) => assignments,
): Promise<{ isComplete: boolean; open: object[]; toSign: object[] }> {
  const { address: account } = run.signer;
  const plan = async () => {
    const governance = await governanceOf(readDeployment(flags.deployment), run.provider);
    const candidates = candidatesOf(governance, flags.seats);
    const due = await callsDue(governance);
    const assignments = await inTurn(due, (call) => assign(governance, call, account, candidates));
    return { governance, assignments, turns: await turnsOf(governance, choose(assignments)) };
  };
  const first = await plan();
  const own = first.turns.find(({ holder }) => holder === account);
  const name = `office ${record.state().steps.length}`;
  if (own !== undefined) await carryOut(run, record, flags, 1, (builder) => builder.call(name, own.to, own.data));
  const { governance, assignments, turns } = own === undefined ? first : await plan();
  const isComplete = assignments.length === 0;
  if (isComplete) record.complete();
  else
    process.stderr.write(
      "Holders of roles have calls left to make. Run this command again after each signature and delay.\n",
    );
  return {
    isComplete,
    open: openSteps(governance, assignments),
    toSign: await handOut(governance, flags.state, turns),
  };
}
