import type { BoardsOf } from "../../actions/action.ts";
import { decodeAttesting } from "../../actions/auditor/attestingCall.ts";
import { guardAttestation } from "../../actions/auditor/gate.ts";
import { describeRegistration, readRegistration } from "../../actions/auditor/registration.ts";
import { withVerifiedLists } from "../../actions/duplicates/verified.ts";
import { effectText, type Text } from "../../actions/figures.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import type { Act } from "./transactions.ts";

// An attestation that is sent as the call of a role. Its only evidence here is the lot's published list.

/** Takes the attestations of a transaction through the gate, and says what they leave unchecked. */
export function attestationWarnings(
  chain: Governance & { readonly boardsOf: BoardsOf },
  acts: readonly Act[],
  isSentLater: boolean,
): Promise<Text[]> {
  const attestings = acts.flatMap((act) => (act.verb === "cancel" ? [] : (decodeAttesting(chain, act) ?? [])));
  return withVerifiedLists(chain, async ({ boardsOf }) => {
    const warnings: Text[] = [];
    for (const attesting of attestings) {
      const { identityRoot } = await chain.contracts.registry.lot(attesting.lotId);
      const boards = await boardsOf(identityRoot as Hex);
      warnings.push(...(await guardAttestation(chain, { ...attesting, boards, isSentLater })).warnings);
    }
    return warnings;
  });
}

/** The registration of the lot that a call attests, by its labels; undefined for other calls. */
export async function attestationInWords(
  governance: Governance,
  call: OfficeCall,
): Promise<Record<string, string> | undefined> {
  const attesting = decodeAttesting(governance, call);
  if (attesting === undefined) return undefined;
  const effects = await describeRegistration(governance, await readRegistration(governance, attesting.lotId));
  const rows = Object.fromEntries(effects.map(({ label, after }) => [label.en, effectText(after)]));
  return { ...rows, Source: "the operator's own statement, which no contract checks" };
}
