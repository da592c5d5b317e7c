import type { Hex } from "../protocol/bytes.ts";
import { keccak256, keccakHex } from "../protocol/keccak.ts";
import type { TypedSigner } from "../protocol/order.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { boardLine, isSignatureLine, readBoards, type Board } from "../protocol/telemetry/boardNames.ts";
import { identityLine } from "../protocol/telemetry/identityTree.ts";
import { signerOf } from "../protocol/telemetry/signature.ts";
import { structDigest, typedStruct, type Domain } from "../protocol/typed.ts";
import { parseU64 } from "../protocol/units.ts";

// The published file with all names of a lot's boards. Its first line is the operator's signature, and the other lines
// are the boards. The names are only the operator's claim, and the signature shows who made it.

/** The first line of a published file. */
export interface NamesSignature {
  readonly identityRoot: Hex;
  /** keccak256 of the keccak256 of each board's line. */
  readonly namesHash: Hex;
  /** When the operator signed. A later file replaces an earlier one. */
  readonly signedAt: bigint;
  readonly signature: Hex;
}

type Lines = AsyncIterable<string> | Iterable<string>;

const BOARD_NAMES = typedStruct("BoardNames", {
  BoardNames: [
    { name: "identityRoot", type: "bytes32" },
    { name: "namesHash", type: "bytes32" },
    { name: "signedAt", type: "uint64" },
  ],
});
const HASH = /^0x[0-9a-f]{64}$/;
const SIGNATURE = /^0x[0-9a-f]{130}$/;
const HASH_BYTES = 32;

/** The EIP-712 domain in which operators sign names: one chain, one registry. */
export function namesDomain(chainId: number | bigint, registry: string): Domain {
  return { name: "Rackbond Board Names", version: "1", chainId: BigInt(chainId), verifyingContract: registry };
}

/** Computes `namesHash` board by board. */
export class NamesHash {
  readonly #text = new TextEncoder();
  #hashes = new Uint8Array(HASH_BYTES * 1024);
  #count = 0;

  add(board: Board): void {
    if (this.#count * HASH_BYTES === this.#hashes.length) {
      const larger = new Uint8Array(2 * this.#hashes.length);
      larger.set(this.#hashes);
      this.#hashes = larger;
    }
    this.#hashes.set(keccak256(this.#text.encode(boardLine(board))), HASH_BYTES * this.#count++);
  }

  end(): Hex {
    return keccakHex(this.#hashes.subarray(0, HASH_BYTES * this.#count));
  }
}

/** Signs the names of a lot's boards, and returns the first line of the file to publish. */
export async function signNames(
  signer: TypedSigner,
  domain: Domain,
  names: Omit<NamesSignature, "signature">,
): Promise<string> {
  const signature = (await signer.signTypedData(domain, BOARD_NAMES.types, { ...names })) as Hex;
  return signatureLine({ ...names, signature });
}

/** The first line of a published file. */
export function signatureLine({ identityRoot, namesHash, signedAt, signature }: NamesSignature): string {
  return JSON.stringify({ version: 1, identityRoot, namesHash, signedAt: String(signedAt), signature });
}

/** Reads the first line of a published file; undefined if it is no signature. */
export function parseNamesSignature(line: string): NamesSignature | undefined {
  if (!isSignatureLine(line)) return undefined;
  let json: Partial<Record<keyof NamesSignature, unknown>>;
  try {
    json = JSON.parse(line) as typeof json;
  } catch {
    json = {};
  }
  const { identityRoot, namesHash, signedAt, signature } = json;
  const isWhole =
    [identityRoot, namesHash].every((hash) => typeof hash === "string" && HASH.test(hash)) &&
    typeof signature === "string" &&
    SIGNATURE.test(signature) &&
    typeof signedAt === "string";
  if (!isWhole) throw new Refusal("Names_BadSignatureLine", { line: line.slice(0, 200) });
  const signed = {
    identityRoot: identityRoot as Hex,
    namesHash: namesHash as Hex,
    signedAt: parseU64(signedAt, "signedAt"),
    signature: signature as Hex,
  };
  demand(signatureLine(signed) === line, "Names_BadSignatureLine", { line: line.slice(0, 200) });
  return signed;
}

/** The account that signed; undefined if the signature is malformed. */
export function namesSigner(domain: Domain, { signature, ...names }: NamesSignature): string | undefined {
  return signerOf(structDigest(BOARD_NAMES, domain, names), signature);
}

/**
 * The boards in a file with all names, if their registered names and nodes are those of the lot's published identities.
 * Throws at the first board that differs.
 */
export async function* boardsOfLot(lines: Lines, identities: Lines): AsyncGenerator<Board, void, undefined> {
  const rest = (async function* () {
    yield* identities;
  })();
  let deviceIndex = 0;
  try {
    for await (const board of readBoards(lines)) {
      const { value } = await rest.next();
      demand(value === identityLine(board), "Names_OtherBoards", { deviceIndex, name: board.name });
      yield board;
      deviceIndex++;
    }
    demand((await rest.next()).done === true, "Names_OtherBoards", { deviceIndex, name: "none" });
  } finally {
    await rest.return();
  }
}

/** A file with all names of a lot's boards, and who signed it. */
export interface ReadNames {
  readonly boards: readonly Board[];
  /** The account that signed the file; undefined if it has no signature. */
  readonly signer: string | undefined;
}

/**
 * Reads a whole file with all names of the boards under a root. Refuses a file that was changed after it was signed, and
 * a signature for another root.
 */
export async function parseNames(domain: Domain, identityRoot: Hex, lines: Lines): Promise<ReadNames> {
  const { signed, rest } = await openNames(lines);
  const hash = new NamesHash();
  const boards: Board[] = [];
  for await (const board of readBoards(rest)) {
    hash.add(board);
    boards.push(board);
  }
  if (signed === undefined) return { boards, signer: undefined };
  requireSame(signed, identityRoot, hash.end());
  return { boards, signer: namesSigner(domain, signed) };
}

/** Reads the signature of a file with all names. `rest` has the lines of the boards. */
export async function openNames(
  lines: Lines,
): Promise<{ signed: NamesSignature | undefined; rest: AsyncGenerator<string, void, undefined> }> {
  const all = (async function* () {
    yield* lines;
  })();
  const first = await all.next();
  const signed = first.done === true ? undefined : parseNamesSignature(first.value);
  const rest = (async function* (): AsyncGenerator<string, void, undefined> {
    if (first.done !== true && signed === undefined) yield first.value;
    yield* all;
  })();
  return { signed, rest };
}

/** Refuses a signature for another root or for other names. */
export function requireSame(signed: NamesSignature, identityRoot: Hex, found: Hex): void {
  demand(signed.identityRoot === identityRoot, "Names_OtherRoot", { identityRoot, signed: signed.identityRoot });
  demand(signed.namesHash === found, "Names_Changed", { identityRoot, namesHash: signed.namesHash, found });
}
