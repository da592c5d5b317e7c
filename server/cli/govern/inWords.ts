import { modelNames } from "../../actions/operator/events.ts";
import { clausesOf } from "../../actions/sponsor/callWords.ts";
import { unfrozenWarnings } from "../../actions/staff/lostWallet.ts";
import { isBondCheck } from "../../protocol/bondChecks.ts";
import { printable } from "../../protocol/printable.ts";
import { describeDelayedCall } from "./agentCalls.ts";
import { attestationInWords } from "./attestations.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { unsafeLendingWords } from "./lending.ts";
import { isRefusedOpening } from "./newBusiness.ts";
import { isRecording } from "./resolution.ts";
import { unwindingInWords, unwoundBy } from "./unwinding.ts";

const NEW_BUSINESS =
  "This call begins new business on contracts of version 0.10.0 or earlier, which have known losses. Do not sign it, and cancel its proposal if that is open.";

/**
 * The sentences of a facility's creation or unwinding, the agent's call, an attested lot, a model, a curve, a safeguard, or an unsafe
 * recovery or market, by their labels; undefined for other calls.
 */
export async function inWordsOf(
  governance: Governance,
  call: OfficeCall,
  models?: readonly string[],
): Promise<Record<string, string> | undefined> {
  try {
    if (isBondCheck(governance.deployment.addresses, call))
      return {
        Safeguard:
          "Part of the check that a new oracle's bond stands when it is appointed. It costs the access manager two base units of the token.",
      };
    if (isRecording(governance, call))
      return {
        Safeguard:
          "Makes this hour and those before it permanent, so that former oracles cannot halt telemetry with them. Anyone may do that.",
      };
    const delayed = await describeDelayedCall(governance, call);
    if (delayed !== undefined) return delayed;
    const unwound = unwoundBy(governance, call);
    if (unwound !== undefined) return await unwindingInWords(governance, unwound);
    const attested = await attestationInWords(governance, call);
    if (attested !== undefined) return attested;
    const [unfrozen] = await unfrozenWarnings(governance, call);
    if (unfrozen !== undefined) return { WARNING: unfrozen.en };
    const unsafe = await unsafeLendingWords(governance, call);
    if (unsafe !== undefined) return { WARNING: unsafe };
    let clauses = await clausesOf(governance, call, models);
    // A model outside the catalogue appears as its hash. Only then are the registry's events searched for its name.
    if (clauses.some(({ text }) => /0x[0-9a-f]{64}/.test(text.en))) {
      const added = (await modelNames(governance)).map((name) => printable(name));
      clauses = await clausesOf(governance, call, [...(models ?? []), ...added]);
    }
    const words = Object.fromEntries(clauses.map(({ label, text }) => [label.en, text.en]));
    if (await isRefusedOpening(governance, call)) return { WARNING: NEW_BUSINESS, ...words };
    return clauses.length === 0 ? undefined : words;
  } catch {
    // One proposal must not hide the others.
    return { WARNING: "This call cannot be put into words: it is malformed, or the chain did not show what it names." };
  }
}
