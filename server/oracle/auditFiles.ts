import { checkMethodology } from "../audit/audit.ts";
import { codeOf } from "../base/failure.ts";
import { eventSql } from "../chain/eventFields.ts";
import { apply, isKept, type Facts, type RegistryEvent } from "../chain/registryFacts.ts";
import type { Hex } from "../protocol/bytes.ts";
import { Refusal } from "../protocol/refusal.ts";
import { nodeKeyHash } from "../protocol/telemetry/identity.ts";
import { identified, identityRootOf, parseIdentities } from "../protocol/telemetry/identityTree.ts";
import { unpackMeter } from "../protocol/telemetry/meter.ts";
import type { Report } from "../protocol/telemetry/report.ts";
import { epochEndAt } from "../protocol/units.ts";
import type { Db } from "../store/db.ts";
import type { Files } from "../store/files.ts";

// Finds and checks the methodologies and device lists without which reported hours cannot be audited.

interface NeededFile {
  readonly kind: "methodologies" | "identities";
  readonly hash: Hex;
  readonly subject: string;
}

export interface FileFault extends NeededFile {
  readonly state: "missing" | "damaged";
}

/** Collects the files that reports need. The events are the registry's, of the names in `FACT_NAMES`. */
export function neededFiles(events: readonly RegistryEvent[]) {
  const facts: Facts = { sites: new Map(), nodes: new Map(), firstNodes: new Map(), lots: new Map() };
  const needed = new Map<Hex, NeededFile>();
  const keyHashes = keyHashesOf(events);
  let next = 0;

  const need = (kind: NeededFile["kind"], hash: Hex, subject: string) => {
    if (!needed.has(hash)) needed.set(hash, { kind, hash, subject });
  };

  const isIntact = ({ kind, hash }: NeededFile, lines: AsyncIterable<string>) =>
    (kind === "identities" ? hasRoot(lines, hash, keyHashes) : checkMethodology(hash, lines)).then(
      Boolean,
      (error: unknown) => {
        if (error instanceof Refusal || codeOf(error) === "Files_Corrupt") return false;
        throw error;
      },
    );

  return {
    /** Takes reports in the order of their epochs. */
    add({ epoch, methodologyHash, meters }: Pick<Report, "epoch" | "methodologyHash" | "meters">): void {
      const endAt = epochEndAt(epoch);
      while (next < events.length && events[next]!.time <= endAt) apply(facts, events[next++]!);
      need("methodologies", methodologyHash, `the methodology of epoch ${epoch}`);
      for (const meter of meters) {
        const lot = facts.lots.get(meter.lotId);
        if (lot === undefined) continue;
        const roots = [lot.identityRoot, ...(isKept(lot, endAt) ? [lot.kept!.identityRoot] : [])];
        // A lot without readings needs no list, and its operator may never have published one.
        if (roots.every((root) => needed.has(root)) || unpackMeter(meter).reportingCount === 0n) continue;
        for (const root of roots) need("identities", root, `the GPU list of lot ${meter.lotId}`);
      }
    },

    /** Compares each needed file with its hash on the chain. With `isQuick`, it only has to exist. */
    async faultsIn(files: Pick<Files, "has" | "open">, isQuick = false): Promise<FileFault[]> {
      const faults: FileFault[] = [];
      for (const file of needed.values()) {
        const { kind, hash } = file;
        if (!(await files.has(kind, hash))) faults.push({ ...file, state: "missing" });
        else if (!isQuick && !(await isIntact(file, files.open(kind, hash))))
          faults.push({ ...file, state: "damaged" });
      }
      return faults;
    },
  };
}

export function faultText({ state, subject, kind, hash }: FileFault): string {
  return `${state === "missing" ? "Missing" : "Damaged"}, ${subject}: ${kind}/${hash}.ndjson.zst`;
}

/** Whether a device list has this identity root. */
export async function hasRoot(
  lines: AsyncIterable<string>,
  root: Hex,
  keyHashes: ReadonlyMap<bigint, Hex>,
  maxCount?: number,
): Promise<boolean> {
  const devices = identified(await parseIdentities(lines, maxCount), keyHashes);
  return devices !== undefined && devices.length > 0 && identityRootOf(devices) === root;
}

export function keyHashesOf(events: readonly RegistryEvent[]): Map<bigint, Hex> {
  const nodes = events.filter((event) => event.name === "NodeRegistered");
  return new Map(nodes.map(({ args }) => [BigInt(args.nodeId), nodeKeyHash(args.publicX as Hex, args.publicY as Hex)]));
}

export async function registryEvents<Name extends RegistryEvent["name"]>(db: Db, ...names: Name[]) {
  const { rows } = await db.query<Extract<RegistryEvent, { name: Name }>>(
    `select b.time, e.name, e.args from events e join blocks b on b.number = e.block
     where ${eventSql("registry", names, "e").is} order by e.block, e.log_index`,
  );
  return rows;
}
