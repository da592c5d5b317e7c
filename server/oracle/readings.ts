import { isSignedBy, keyOf } from "../attestation/nodekey.ts";
import { reportedReadings, type ReportedReading } from "../store/ballots.ts";
import { isNamed, type Directory, type Registry } from "../chain/registry.ts";
import { insertReadings, readingsOf, type Outcome, type ReadingRow } from "../store/queries.ts";
import { isCounted, isKept } from "../chain/registryFacts.ts";
import type { VerifiedReading } from "../protocol/telemetry/aggregate.ts";
import type { Hex } from "../protocol/bytes.ts";
import { packReading, readingOfBody } from "../protocol/telemetry/packed.ts";
import {
  readingHash,
  sentJson,
  type DeviceHour,
  type Reading,
  type SignedReadingJson,
} from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { checkAfter, checkReading, parseSigned, timingOf, type Window } from "../protocol/telemetry/rules.ts";
import { checkHidden, checkSeal, lacksKey } from "../protocol/sealed/seal.ts";
import { epochEndAt } from "../protocol/units.ts";
import { withKeys, type KeyringOptions, type OnKeyFailure } from "./keyring.ts";

export interface ReadingsOptions extends Window, KeyringOptions {
  /** Whether the contracts know sealed readings. Otherwise a report with one would slash its signers. */
  readonly isSealingAllowed?: () => boolean;
  readonly registry: Registry;
  readonly readingDomain: Hex;
}

/** The result for one submitted reading. A refusal says why it was not accepted. */
export type Ingested = { outcome: Outcome } | { outcome: "refused"; refusal: Refusal };

/** A stored reading. It was checked when it arrived. */
export type HeldReading = VerifiedReading & { readonly receivedAt: bigint };

/** The readings that one oracle holds, and the rules for a valid one. */
export interface Readings {
  /** Verifies signed readings and stores them. Each is new, known, refused, or a second one of its epoch. */
  ingest(batch: readonly SignedReadingJson[], receivedAt: bigint): Promise<Ingested[]>;
  /** Stores readings of one epoch that a peer held, however late they are. Returns those that are valid. */
  adopt(
    batch: readonly SignedReadingJson[],
    receivedAt: bigint,
    onKeyFailure?: OnKeyFailure,
    extraMs?: number,
  ): Promise<VerifiedReading[]>;
  /** The valid readings of an epoch that this oracle holds. */
  valid(epoch: bigint): Promise<HeldReading[]>;
  /**
   * Refuses a reading that is not valid. `isSigned` says that its signature, and its key if it has one, were checked
   * before. Without its key, only the public part of a sealed reading is checked.
   */
  check(verified: VerifiedReading, directory: Directory, isSigned: boolean): void;
  /** The readings of one epoch, with the keys that this oracle has or gets from its peers. */
  withKeys(readings: readonly VerifiedReading[], extraMs?: number): Promise<readonly VerifiedReading[]>;
  /** Reads the newest reported readings from the database again. */
  reload(): Promise<void>;
  /** Remembers the readings of a reported set. The next readings of their nodes are checked against them. */
  note(reported: readonly ReportedReading[]): void;
}

export function startReadings(options: ReadingsOptions): Readings {
  const { oracleId, store, registry, readingDomain } = options;
  /** Each node's newest reported reading, which its next reading must continue. */
  let newest: Map<bigint, ReportedReading> | undefined;

  const history = async () => {
    const read = newest ?? (await reportedReadings(store.db, oracleId));
    newest ??= read; // a reload meanwhile is newer
  };

  const parse = (json: SignedReadingJson): VerifiedReading => {
    const { reading, signature } = parseSigned(json);
    return { reading, readingHash: readingHash(readingDomain, reading), signature };
  };

  // A reading of an epoch that was already reported changes nothing, so it is not checked. If readings before this one
  // are missing in the reports, only the counters are checked. Hidden counters are left to the intake: a vote must not
  // depend on which keys of past hours an oracle has.
  const checkOrder = (reading: Reading) => {
    const before = newest?.get(reading.nodeId);
    if (before === undefined || before.reading.epoch >= reading.epoch) return;
    checkAfter(reading, before.reading, before.hash);
  };

  const check: Readings["check"] = ({ reading, readingHash: hash, signature }, directory, isSigned) => {
    const { nodeId, lotId, epoch } = reading;
    demand(reading.seal === undefined || options.isSealingAllowed?.() === true, "Ingest_SealingOff", { nodeId, epoch });
    const place = directory.lots.get(lotId);
    if (place === undefined) throw new Refusal("Reading_WrongLot", { nodeId, lotId, epoch });
    const endAt = epochEndAt(epoch);
    const hasStayed = () =>
      isKept(place, endAt) && reading.devices.every(({ deviceIndex }) => place.hasStayed?.[deviceIndex] === true);
    demand(isCounted(place, endAt) || hasStayed(), "Reading_LotNotInForce", { nodeId, lotId, epoch });
    demand(isNamed(directory, lotId, endAt), "Reading_LotWaits", { nodeId, lotId, epoch });
    const node = directory.nodes.get(nodeId);
    if (node === undefined) throw new Refusal("Reading_UnknownNode", { nodeId, epoch });
    if (!isSigned && !isSignedBy(keyOf({ x: node.publicX, y: node.publicY }), hash, signature)) {
      throw new Refusal("Reading_BadSignature", { nodeId, epoch, readingHash: hash });
    }
    checkReading(reading, epoch, place.lot);
    const foreign = foreignDeviceOf(reading, directory);
    if (foreign !== undefined) {
      const { deviceIndex, deviceId } = foreign;
      throw new Refusal("Reading_WrongDevice", { nodeId, epoch, deviceIndex, deviceId });
    }
    if (!lacksKey(reading)) {
      if (!isSigned) checkSeal(reading);
      checkHidden(reading, place.lot);
    }
    checkOrder(reading);
  };

  const directoryAt = (epoch: bigint) => registry.at(epochEndAt(epoch));

  const keep = async (verified: readonly VerifiedReading[], receivedAt: bigint): Promise<Outcome[]> =>
    await insertReadings(
      store.db,
      oracleId,
      verified.map(({ reading, readingHash: hash, signature }) => ({
        epoch: reading.epoch,
        nodeId: reading.nodeId,
        lotId: reading.lotId,
        sequence: reading.sequenceIndex,
        readingHash: hash,
        body: packReading(reading),
        signature,
        receivedAt,
      })),
    );

  const requireOpen = ({ nodeId, epoch }: Reading, receivedAt: bigint) => {
    const { closesAt: latestAt, isEarly, isLate } = timingOf(epoch, options, receivedAt);
    demand(!isEarly, "Reading_Future", { nodeId, epoch, endAt: epochEndAt(epoch), receivedAt });
    demand(!isLate, "Reading_TooOld", { nodeId, epoch, latestAt, receivedAt });
  };

  /** Verifies and stores the readings that `admit` accepts. Each result has the index of its reading. */
  const take = async (
    batch: readonly SignedReadingJson[],
    receivedAt: bigint,
    admit: (reading: Reading) => void,
  ): Promise<{ results: Ingested[]; taken: VerifiedReading[] }> => {
    await history();
    const results = new Map<number, Ingested>();
    const taken: { place: number; verified: VerifiedReading }[] = [];
    const directories = new Map<bigint, Directory>();
    const directoryOf = async (epoch: bigint): Promise<Directory> => {
      const directory = directories.get(epoch) ?? (await directoryAt(epoch));
      directories.set(epoch, directory);
      return directory;
    };
    for (const [place, signed] of batch.entries()) {
      try {
        const verified = parse(signed);
        admit(verified.reading);
        check(verified, await directoryOf(verified.reading.epoch), false);
        const { nodeId, epoch } = verified.reading;
        demand(!lacksKey(verified.reading), "Seal_NoKey", { nodeId, epoch });
        taken.push({ place, verified });
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        results.set(place, { outcome: "refused", refusal: error });
      }
    }
    const outcomes = await keep(
      taken.map(({ verified }) => verified),
      receivedAt,
    );
    outcomes.forEach((outcome, index) => results.set(taken[index]!.place, { outcome }));
    return {
      results: batch.map((_, place) => results.get(place)!),
      taken: taken.map(({ verified }) => verified),
    };
  };

  return {
    async ingest(batch, receivedAt) {
      return (await take(batch, receivedAt, (reading) => requireOpen(reading, receivedAt))).results;
    },
    async adopt(batch, receivedAt, onKeyFailure, extraMs) {
      // Keys come only through the keyring, which stores them also for a node's second reading.
      const bare = batch.map(({ reading, signature }) => ({ reading, signature }));
      const { results, taken } = await take(bare, receivedAt, () => undefined);
      // Keys are sought only for readings that lack nothing else.
      const isKeyless = (result: Ingested) => result.outcome === "refused" && result.refusal.code === "Seal_NoKey";
      const keyless = bare.filter((_, place) => isKeyless(results[place]!)).map(parse);
      if (keyless.length === 0) return taken;
      const sought = await withKeys({ ...options, onKeyFailure, extraMs }, keyless);
      const keyed = sought.map(({ reading, signature }) => sentJson(reading, signature));
      return [...taken, ...(await take(keyed, receivedAt, () => undefined)).taken];
    },
    async valid(epoch) {
      await history();
      const directory = await directoryAt(epoch);
      return (await readingsOf(store.db, oracleId, epoch)).flatMap((row) => {
        const held = heldOf(row);
        return isValid(() => check(held, directory, true)) ? [held] : [];
      });
    },
    check,
    withKeys: (readings, extraMs) => withKeys({ ...options, extraMs }, readings),
    async reload() {
      newest = await reportedReadings(store.db, oracleId);
    },
    note(reported) {
      for (const one of reported) newest?.set(one.reading.nodeId, one);
    },
  };
}

/** The devices that a reading names, without their figures. */
export interface NamedDevices extends Pick<Reading, "nodeId" | "lotId"> {
  readonly devices: readonly Pick<DeviceHour, "deviceIndex" | "deviceId">[];
}

/** The first device of a reading that its lot has not registered at that index for its node. */
export function foreignDeviceOf({ nodeId, lotId, devices }: NamedDevices, { lots }: Directory) {
  const places = lots.get(lotId)?.devices ?? [];
  return devices.find(
    ({ deviceIndex: at, deviceId }) => places[at]?.deviceId !== deviceId || places[at].nodeId !== nodeId,
  );
}

function heldOf({ body, readingHash: hash, signature, receivedAt }: ReadingRow): HeldReading {
  return { reading: readingOfBody(body), readingHash: hash, signature, receivedAt };
}

/** Whether a check passes without a refusal. */
export function isValid(check: () => void): boolean {
  try {
    check();
    return true;
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}
