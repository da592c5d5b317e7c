import { mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";

import { replaceFile } from "../base/disk.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { takeLock } from "../base/lock.ts";
import { hexOf, type Hex } from "../protocol/bytes.ts";
import { keccakHex, keccakText } from "../protocol/keccak.ts";
import { Refusal } from "../protocol/refusal.ts";
import { openQueue } from "../base/queue.ts";
import type { KeySigner } from "./key.ts";

// The high-water mark of a report key says what the key signed for the chain last. It has its own file, apart from the
// database, and is on the disk before a signature is returned. So the key never signs two reports of one epoch,
// whatever else is lost. FILE holds the mark, FILE.lock names the one process that uses it, and FILE.made shows that
// there was a mark here before. FILE.decision says what the mark's digest stands for.

/** A report (kind 0) or a skip (kind 1) of an epoch. They are ordered by configuration, epoch and kind. */
export interface Instance {
  readonly configCount: bigint;
  readonly epoch: bigint;
  readonly kind: 0 | 1;
}

/** The report or skip that was signed last. */
export interface Mark extends Instance {
  readonly digest: Hex;
}

/** A report key that signs only above its mark. */
export interface MarkedSigner {
  readonly address: string;
  /**
   * Signs a report or a skip, after its mark is stored. Refuses anything below the mark, and another digest at the
   * mark. `decision` is stored before the mark.
   */
  signReport(signing: Instance & { readonly preimage: Uint8Array; readonly decision?: string }): Promise<Hex>;
  /** The decision that was stored last; undefined if there is none. */
  decision(): string | undefined;
  /**
   * Signs a message between oracles, which does not change the mark. Refuses bytes that a contract would accept as a
   * report or a skip.
   */
  signMessage(preimage: Uint8Array): Promise<Hex>;
  /** The mark that this process has read or written last; undefined before the first signature. */
  mark(): Mark | undefined;
  /** Releases the file and closes the key. */
  close(): Promise<void>;
}

const DECIMAL = /^(0|[1-9][0-9]{0,19})$/;
const DIGEST = /^0x[0-9a-f]{64}$/;

/**
 * A key with its mark in `markFile`, which only this process can use until `close`. `reportSeparator` is the domain
 * separator of the telemetry contract: reports and skips must have it, messages must not.
 */
export function markedSigner(signer: KeySigner, markFile: string, reportSeparator?: Hex): MarkedSigner {
  const made = `${markFile}.made`;
  const decisionFile = `${markFile}.decision`;
  mkdirSync(dirname(markFile), { recursive: true, mode: 0o700 });
  const release = takeLock(`${markFile}.lock`, {
    code: "Mark_InUse",
    what: `the mark ${markFile}`,
    remedy: "only one process may use a report key; stop that one, or give this one its own key and data folder",
  });
  const address = signer.address.toLowerCase();
  let newest: Mark | undefined;

  // The mark on the disk counts. It must never fall, even if somebody restores a backup while the program runs.
  const standing = (): Mark | undefined => {
    const mark = readMark(markFile, address);
    if (mark === undefined && (newest !== undefined || exists(made)))
      throw new Failure("Mark_Missing", `the mark file ${markFile} is missing. ${REMEDY} and delete ${made}`);
    if (mark !== undefined && newest !== undefined && orderOf(mark, newest) < 0)
      throw new Failure("Mark_Fell", `the mark file ${markFile} is older than what this process has signed. ${REMEDY}`);
    return mark;
  };

  const raise = async (mark: Mark, decision: string | undefined): Promise<void> => {
    const stands = standing();
    const order = stands === undefined ? 1 : orderOf(mark, stands);
    if (stands !== undefined && (order < 0 || (order === 0 && stands.digest !== mark.digest)))
      throw new Refusal("Signer_BelowMark", {
        signer: signer.address,
        configCount: mark.configCount,
        epoch: mark.epoch,
        kind: mark.kind,
        markConfigCount: stands.configCount,
        markEpoch: stands.epoch,
        markKind: stands.kind,
        digest: mark.digest,
        markDigest: stands.digest,
      });
    if (order !== 0) {
      try {
        if (decision !== undefined) await replaceFile(decisionFile, decision);
        await replaceFile(markFile, markText(mark, address));
        if (!exists(made)) await replaceFile(made, `${address}\n`);
      } catch (error) {
        const fault = messageOf(error);
        throw new Failure(
          "Mark_NotDurable",
          `the mark file ${markFile} cannot be written, so nothing is signed: ${fault}; check the disk's space and permissions`,
        );
      }
    }
    newest = mark;
  };

  const queue = openQueue();
  const isForChain = (preimage: Uint8Array) =>
    reportSeparator === undefined ? undefined : hexOf(preimage.subarray(2, 34)) === reportSeparator;

  let first: Mark | undefined;
  try {
    first = standing();
  } catch (error) {
    release();
    throw error;
  }
  return {
    address: signer.address,
    signReport: ({ configCount, epoch, kind, preimage, decision }) =>
      queue.run(async () => {
        if (isForChain(preimage) === false) throw new Refusal("Signer_OtherDomain", { signer: signer.address, epoch });
        await raise({ configCount, epoch, kind, digest: keccakHex(preimage) }, decision);
        return await signer.sign(preimage);
      }),
    async signMessage(preimage) {
      if (isForChain(preimage) === true) throw new Refusal("Signer_NotAMessage", { signer: signer.address });
      return await signer.sign(preimage);
    },
    decision: () => (exists(decisionFile) ? readFileSync(decisionFile, "utf8") : undefined),
    mark: () => newest ?? first,
    async close() {
      await queue.ended();
      release();
      await signer.close();
    },
  };
}

const REMEDY =
  "It keeps the key from signing two reports of one hour. Restore its newest backup only if the key has surely signed nothing since; otherwise give the oracle a new key";

function orderOf(a: Instance, b: Instance): number {
  const difference = a.configCount - b.configCount || a.epoch - b.epoch || BigInt(a.kind - b.kind);
  return difference < 0n ? -1 : difference > 0n ? 1 : 0;
}

function markText({ configCount, epoch, kind, digest }: Mark, address: string): string {
  const body = `rackbond mark 1\n${address}\n${configCount}\n${epoch}\n${kind}\n${digest}\n`;
  return `${body}${keccakText(body)}\n`;
}

/**
 * The mark in a file; undefined if the file does not exist. Throws if the file is anything but a complete mark of this
 * key.
 */
function readMark(file: string, address: string): Mark | undefined {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw new Failure(
      "Mark_Unreadable",
      `cannot read the mark file ${file}: ${messageOf(error)}; check its permissions, and do not delete it`,
    );
  }
  const [, owner = "", configCount = "", epoch = "", kind = "", digest = ""] = text.split("\n");
  const isMark = DECIMAL.test(configCount) && DECIMAL.test(epoch) && /^[01]$/.test(kind) && DIGEST.test(digest);
  const mark = isMark
    ? { configCount: BigInt(configCount), epoch: BigInt(epoch), kind: kind === "1" ? 1 : 0, digest: digest as Hex }
    : undefined;
  if (mark === undefined || text !== markText(mark as Mark, owner))
    throw new Failure("Mark_Damaged", `the mark file ${file} is damaged. ${REMEDY}`);
  if (owner !== address)
    throw new Failure(
      "Mark_OtherKey",
      `the mark file ${file} belongs to the key ${owner}, not to ${address}; use that key, or another data folder`,
    );
  return mark as Mark;
}

function exists(file: string): boolean {
  try {
    readFileSync(file);
    return true;
  } catch (error) {
    return codeOf(error) !== "ENOENT";
  }
}
