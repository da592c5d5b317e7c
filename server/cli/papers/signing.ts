import type { Plan } from "../../actions/action.ts";
import { plainLines, warningLines } from "../printer.ts";
import type { KeyContext } from "../verb.ts";

/** Carries out a plan that only signs a paper and hands it in. Its verb prints a result of its own, and asks nobody. */
export async function signPaper({ signer, isDryRun }: KeyContext, plan: Plan): Promise<void> {
  process.stderr.write(plainLines(warningLines(plan)));
  if (isDryRun) return;
  for (const step of plan.steps) if ("run" in step) await step.run(signer, []);
}
