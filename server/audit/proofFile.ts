import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { ruleOf } from "../protocol/files/firstFault.ts";
import { requireModestJson } from "../protocol/files/json.ts";
import { Address, strict } from "../protocol/schemaTypes.ts";
import type { DeviceProof } from "../protocol/telemetry/proof.ts";
import { Refusal, demand } from "../protocol/refusal.ts";

// A file with the proof of one device's hour, and the chain and contracts that it is about. The file itself names
// these, so a verifier must compare them with the ones it knows.

const KIND = "rackbond-device-hour";

const OriginSchema = Type.Object(
  { chainId: Type.Integer({ minimum: 1 }), telemetry: Address, registry: Address },
  strict,
);
const ProofFileSchema = Type.Object(
  { kind: Type.Literal(KIND), ...OriginSchema.properties, proof: Type.Unknown() },
  strict,
);

/** The chain and the contracts that a proof is about. */
export type ProofOrigin = Static<typeof OriginSchema>;

const validator = Compile(ProofFileSchema);

/** The text of a proof file. */
export function proofFileText({ chainId, telemetry, registry }: ProofOrigin, proof: DeviceProof): string {
  return JSON.stringify({ kind: KIND, chainId, telemetry, registry, proof }, null, 2);
}

/**
 * Reads a proof file, or a proof from the API, which does not name its contracts: `origin` is undefined then. Refuses a
 * file that names other contracts than the `known` ones.
 */
export function readProofFile(text: string, known?: ProofOrigin): { origin: ProofOrigin | undefined; proof: unknown } {
  let json: unknown;
  try {
    requireModestJson(text);
    json = JSON.parse(text);
  } catch {
    throw new Refusal("Proof_NotJson", { text: text.slice(0, 80) });
  }
  if (typeof json !== "object" || json === null || !("kind" in json)) return { origin: undefined, proof: json };
  if (!validator.Check(json)) {
    const [first] = validator.Errors(json);
    throw new Refusal("Proof_OtherFile", { at: first?.instancePath ?? "", rule: ruleOf(first) });
  }
  const { chainId, telemetry, registry, proof } = json;
  const origin = { chainId, telemetry, registry };
  demand(known === undefined || isSameOrigin(origin, known), "Proof_OtherSystem", origin);
  return { origin, proof };
}

function isSameOrigin(one: ProofOrigin, other: ProofOrigin): boolean {
  return (
    one.chainId === other.chainId &&
    one.telemetry.toLowerCase() === other.telemetry.toLowerCase() &&
    one.registry.toLowerCase() === other.registry.toLowerCase()
  );
}
