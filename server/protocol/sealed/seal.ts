import { equalBytes } from "@noble/ciphers/utils.js";

import { hexOf, type Hex } from "../bytes.ts";
import { keccakHex } from "../keccak.ts";
import { Refusal, demand } from "../refusal.ts";
import { noDrops } from "../telemetry/drops.ts";
import type { Lot } from "../telemetry/lot.ts";
import { packReading, parsePacked, unpackReading } from "../telemetry/packed.ts";
import { FLAG_SEALED, SEALED_FLAGS_MASK, fieldsOf, keyedReading, type Reading } from "../telemetry/reading.ts";
import { KNOWN_EPOCHS, checkGrowth, checkReading } from "../telemetry/rules.ts";
import { decrypt, encrypt } from "./cipher.ts";
import { blindingOf, commitToSums } from "./commitment.ts";
import { derived, keyOf, scopeOf, scopeText, type ViewingKeys } from "./keys.ts";
import { sumsOf } from "./sums.ts";

// Seals a reading and opens it (docs/rules/sealed.md). A sealed reading has zeros in place of its hidden figures, so
// whatever stores, serves or logs readings cannot show them. Only `opened` returns them.

/** What the public sees of a reading. */
function blanked(reading: Reading): Reading {
  const devices = reading.devices.map(({ deviceIndex, deviceId, availableSec, curtailedSec, flagsBitmap }) => ({
    deviceIndex,
    deviceId,
    energyStartMJ: 0n,
    energyEndMJ: 0n,
    availableSec,
    allocatedSec: 0n,
    smActiveMilliSec: 0n,
    curtailedSec,
    workUnits: 0n,
    flagsBitmap: (flagsBitmap & SEALED_FLAGS_MASK) | FLAG_SEALED,
    droppedCount: 0,
  }));
  return { ...fieldsOf(reading), itEnergy: null, drops: noDrops(), devices };
}

/**
 * Seals a reading; the result has its key. The nonce derives from the month's key and the whole reading. So two
 * different readings never share a key or a blinding, and the same reading is always sealed to the same bytes.
 */
export function sealReading(reading: Reading, keys: ViewingKeys): Reading {
  const scope = scopeOf(reading);
  const monthKey = keyOf(keys, scope);
  demand(monthKey !== undefined, "Seal_NoSecret", { scope: scopeText(scope) });
  const plain = packReading(reading);
  const nonce = hexOf(derived(monthKey, `nonce ${keccakHex(plain)}`));
  const key = keyOf(keys, { ...scope, nonce })!;
  const commitment = commitToSums({ ...sumsOf(reading), blinding: blindingOf(key) });
  return { ...blanked(reading), seal: { nonce, commitment, ciphertext: encrypt(key, plain), key } };
}

/** Whether a reading is sealed and its key is not at hand. */
export function lacksKey({ seal }: Reading): boolean {
  return seal !== undefined && seal.key === undefined;
}

function plainOf({ nodeId, epoch, seal }: Reading): Uint8Array {
  demand(seal?.key !== undefined, "Seal_NoKey", { nodeId, epoch });
  const plain = decrypt(seal.key, seal.ciphertext);
  demand(plain !== undefined, "Seal_WrongKey", { nodeId, epoch });
  return plain;
}

/** A reading with all its figures. A sealed one must have its key, and must have passed `checkSeal`. */
export function opened(reading: Reading): Reading {
  return reading.seal === undefined ? reading : unpackReading(plainOf(reading));
}

/**
 * Refuses a sealed reading unless its key opens it to a reading that has the same public part and the sums of the
 * commitment. Only one key can pass, because the blinding derives from it.
 */
export function checkSeal(reading: Reading): void {
  const { nodeId, epoch, seal } = reading;
  if (seal === undefined) return;
  const plain = plainOf(reading);
  withoutFigures(reading, () => {
    const whole = parsePacked(plain);
    const isSame = whole.seal === undefined && equalBytes(packReading(blanked(whole)), packReading(fieldsOf(reading)));
    demand(isSame, "Seal_OtherReading", { nodeId, epoch });
    const commitment = commitToSums({ ...sumsOf(whole), blinding: blindingOf(seal.key!) });
    demand(commitment === seal.commitment, "Seal_WrongCommitment", { nodeId, epoch });
  });
}

/** A sealed reading with its key. Refuses a key that does not pass `checkSeal`. */
export function withKey(reading: Reading, key: Hex): Reading {
  const keyed = keyedReading(reading, key);
  checkSeal(keyed);
  return keyed;
}

/** `checkReading` for the hidden figures of a sealed reading, which must have its key. */
export function checkHidden(reading: Reading, lot: Lot): void {
  if (reading.seal !== undefined) withoutFigures(reading, () => checkReading(opened(reading), reading.epoch, lot));
}

/** `checkGrowth` for two readings of which at least one is sealed. Nothing can be checked if a key is not at hand. */
export function checkHiddenGrowth(reading: Reading, before: Reading): void {
  if ((reading.seal ?? before.seal) === undefined || lacksKey(reading) || lacksKey(before)) return;
  if (reading.epoch - before.epoch > KNOWN_EPOCHS) return; // as in `checkAfter`
  withoutFigures(reading, () => checkGrowth(opened(reading), opened(before)));
}

/** Runs a check on hidden figures. Its refusal names only the rule and the reading, because refusals are logged. */
function withoutFigures({ nodeId, epoch }: Reading, check: () => void): void {
  try {
    check();
  } catch (error) {
    throw error instanceof Refusal ? new Refusal(error.code, { nodeId, epoch }) : error;
  }
}
