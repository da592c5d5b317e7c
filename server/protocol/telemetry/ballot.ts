import { Type } from "typebox";
import { Compile } from "typebox/compile";

import { Words, ZERO_BYTES32, bytesOf, type Hex } from "../bytes.ts";
import { firstFault } from "../files/firstFault.ts";
import { keccak256, keccakText } from "../keccak.ts";
import { Refusal, demand } from "../refusal.ts";
import { ReportJsonSchema, type ReportJson } from "./report.ts";
import type { Message } from "./rounds.ts";
import { domainSeparator } from "../typed.ts";
import { parseU64 } from "../units.ts";

// The messages that oracles exchange about one epoch: the signed messages of the consensus, the reports that they are
// about and, once it is decided, the signatures for the chain.

/** One decision that the oracles make together: kind 0 is a report, kind 1 a skip. */
export interface Instance {
  readonly configDigest: Hex;
  readonly epoch: bigint;
  readonly kind: 0 | 1;
}

/** A message with its signer's signature. It has nothing that is not signed, because anyone can deliver it. */
export type SignedMessage = Message & { readonly signature: Hex };

/** An oracle's signature of the decided value, for the chain. */
export interface DecisionSignature {
  readonly signerIndex: number;
  readonly value: Hex;
  readonly signature: Hex;
}

/** The messages that one oracle sends another: its own and those that they are based on. */
export interface Bundle {
  readonly instance: Instance;
  readonly messages: readonly SignedMessage[];
  /** The reports that the messages are about. Messages refer to them by hash. */
  readonly reports: readonly ReportJson[];
  readonly signatures: readonly DecisionSignature[];
  /** Whether the sender asks for the other oracle's bundle. */
  readonly isAsking: boolean;
}

const PROPOSAL_TYPE =
  "Proposal(bytes32 configDigest,uint64 epoch,uint8 kind,uint32 round,uint32 validRoundPlusOne,bytes32 valueHash)";
const VOTE_TYPE = "Vote(bytes32 configDigest,uint64 epoch,uint8 kind,uint32 round,uint8 step,bytes32 valueHash)";

const TYPEHASH = { proposal: keccakText(PROPOSAL_TYPE), vote: keccakText(VOTE_TYPE) };
const STEPS = { prevote: 0n, precommit: 1n } as const;
const MAX_ROUND = 0xffff_fffe;
/** The most messages in a bundle: enough for three rounds of the largest configuration. */
const MAX_MESSAGES = 2048;

/** The EIP-712 domain of the messages: one chain, one telemetry contract. */
export function ballotDomain(chainId: bigint, telemetry: string): Hex {
  return domainSeparator({ name: "Rackbond Consensus", version: "1", chainId, verifyingContract: telemetry });
}

/** The 66 bytes that a message's signer hashes and signs. */
export function ballotPreimage(domain: Hex, instance: Instance, message: Message): Uint8Array {
  const words = new Words(7);
  const isProposal = message.type === "proposal";
  words.putBytes32(0, isProposal ? TYPEHASH.proposal : TYPEHASH.vote);
  words.putBytes32(1, instance.configDigest);
  words.putWord(2, instance.epoch);
  words.putWord(3, BigInt(instance.kind));
  words.putWord(4, BigInt(message.round));
  words.putWord(5, message.type === "proposal" ? BigInt(message.validRound + 1) : STEPS[message.type]);
  words.putBytes32(6, message.value ?? ZERO_BYTES32);
  const preimage = new Uint8Array(66);
  preimage.set([0x19, 0x01]);
  preimage.set(bytesOf(domain), 2);
  preimage.set(keccak256(words.bytes), 34);
  return preimage;
}

// On the wire

const strict = { additionalProperties: false };
const Hash = Type.String({ pattern: "^0x[0-9a-f]{64}$" });
const Signature = Type.String({ pattern: "^0x[0-9a-f]{128}$" });
const SignerIndex = Type.Integer({ minimum: 0, maximum: 255 });
const Round = Type.Integer({ minimum: 0, maximum: MAX_ROUND });

const ProposalSchema = Type.Object(
  {
    type: Type.Literal("proposal"),
    signerIndex: SignerIndex,
    round: Round,
    validRound: Type.Integer({ minimum: -1, maximum: MAX_ROUND }),
    value: Hash,
    signature: Signature,
  },
  strict,
);
const VoteSchema = Type.Object(
  {
    type: Type.Union([Type.Literal("prevote"), Type.Literal("precommit")]),
    signerIndex: SignerIndex,
    round: Round,
    value: Type.Union([Hash, Type.Null()]),
    signature: Signature,
  },
  strict,
);

export const BundleSchema = Type.Object(
  {
    configDigest: Hash,
    epoch: Type.String({ pattern: "^(0|[1-9][0-9]{0,18})$" }),
    kind: Type.Union([Type.Literal(0), Type.Literal(1)]),
    messages: Type.Array(Type.Union([ProposalSchema, VoteSchema]), { maxItems: MAX_MESSAGES }),
    reports: Type.Array(ReportJsonSchema, { maxItems: 16 }),
    signatures: Type.Array(Type.Object({ signerIndex: SignerIndex, value: Hash, signature: Signature }, strict), {
      maxItems: 256,
    }),
    isAsking: Type.Boolean(),
  },
  strict,
);

export type BundleJson = Type.Static<typeof BundleSchema>;

const validator = Compile(BundleSchema);

export function bundleJson({ instance, messages, reports, signatures, isAsking }: Bundle): BundleJson {
  const { configDigest, epoch, kind } = instance;
  return {
    configDigest,
    epoch: String(epoch),
    kind,
    isAsking,
    messages: messages.map(signedPartOf),
    reports: [...reports],
    signatures: signatures.map((signature) => ({ ...signature })),
  };
}

/** A vote that an early release stored can have a further field, which peers refuse. */
function signedPartOf(message: SignedMessage): BundleJson["messages"][number] {
  const { type, signerIndex, round, value, signature } = message;
  return type === "proposal" ? { ...message } : { type, signerIndex, round, value, signature };
}

/** Reads a bundle from JSON: the inverse of `bundleJson`. Signatures are not checked here. */
export function parseBundle(json: unknown): Bundle {
  if (!validator.Check(json)) throw new Refusal("Bundle_Malformed", firstFault(validator, json));
  const { configDigest, kind, messages, reports, signatures, isAsking } = json;
  for (const message of messages) {
    const isNil = message.value === ZERO_BYTES32; // nil is sent as null only
    demand(!isNil, "Bundle_ZeroValue", { signerIndex: message.signerIndex, round: message.round });
  }
  return {
    instance: { configDigest: configDigest as Hex, epoch: parseU64(json.epoch, "epoch"), kind },
    messages: messages as SignedMessage[],
    reports,
    signatures: signatures as DecisionSignature[],
    isAsking,
  };
}
