import type { Figure } from "../dealFigures.ts";
import type { DealFault } from "./types.ts";

/** A decimal point or a decimal comma, as `decimalReadings` names them. */
export type DecimalMark = "first" | "second";

export interface ReadingRules {
  /** The file is read as version 0.3.0 read it, because parties may have signed the deal that came of that. */
  readonly isOlder?: boolean;
  /** As up to version 0.7.0, and for the same reason, a date before the first rent repays principal too. */
  readonly repaysBeforeRent?: boolean;
  /** As up to version 0.10.0, an auction's floor is a tenth of its first price unless the file says otherwise. */
  readonly hasLowFloor?: boolean;
  /** Later leases are limited even if the file says nothing of them. Facilities up to version 0.10.0 had no such limit. */
  readonly limitsLeases?: boolean;
}

/** How a file is read from which a facility may be created. */
export const NEW_DEAL: ReadingRules = { limitsLeases: true };

/**
 * What is found while a deal file is read. A path here uses each field's first name; faults and figures get the names
 * that the file uses.
 */
export class Reading {
  readonly faults: DealFault[] = [];
  readonly figures: Figure[] = [];
  /** What is allowed, but may not be meant. */
  readonly notes: string[] = [];
  /** The currency that an amount names, by its path. */
  readonly currencies = new Map<string, string>();
  /** The decimal marks of the numbers that have only one reading. */
  readonly decimalMarks: Set<DecimalMark>;
  /** The paths of the values that the file itself marks as assumed. */
  readonly guesses: string[] = [];
  readonly isOlder: boolean;
  readonly repaysBeforeRent: boolean;
  readonly hasLowFloor: boolean;
  readonly limitsLeases: boolean;
  readonly #written = new Map<string, { name: string; value: unknown }>();
  readonly #faulty: string[] = [];

  constructor(decimalMarks = new Set<DecimalMark>(), rules: ReadingRules = {}) {
    const { isOlder = false, repaysBeforeRent = false, hasLowFloor = false } = rules;
    this.isOlder = isOlder;
    this.repaysBeforeRent = isOlder || repaysBeforeRent;
    this.hasLowFloor = this.repaysBeforeRent || hasLowFloor;
    this.limitsLeases = rules.limitsLeases ?? false;
    this.decimalMarks = decimalMarks;
  }

  /** Records the name and the value that the file has at a path. */
  see(path: string, name: string, value: unknown): void {
    this.#written.set(path, { name, value });
  }

  /** The paths of all values that the file has, and does not mark as assumed. */
  statedPaths(): string[] {
    return [...this.#written.keys()].filter(
      (path) => !this.guesses.some((guess) => `${path}/`.startsWith(`${guess}/`)),
    );
  }

  writtenPath(path: string): string {
    if (path === "") return "";
    const cut = path.lastIndexOf("/");
    return `${this.writtenPath(path.slice(0, cut))}/${this.#written.get(path)?.name ?? path.slice(cut + 1)}`;
  }

  /** Records a fault, unless this place or one around it has one. */
  refuse(path: string, rule: string): void {
    if (this.#faulty.some((faulty) => `${path}/`.startsWith(`${faulty}/`))) return;
    this.#faulty.push(path);
    this.faults.push({ path: this.writtenPath(path) || "/", value: outline(this.#written.get(path)?.value, 2), rule });
  }

  /** Checks a rule between fields. It is passed over while a field that it `needs` has a fault of its own. */
  demand(isSound: boolean, path: string, rule: string, needs: readonly string[] = []): void {
    const isNeeded = (faulty: string) =>
      needs.includes(
        faulty
          .replace(/\/\d+$/, "")
          .split("/")
          .at(-1)!,
      );
    if (!isSound && !this.#faulty.some(isNeeded)) this.refuse(path, rule);
  }

  /** Refuses all but the first of some fields that say the same thing. */
  demandOne(...paths: string[]): void {
    const [kept, ...others] = paths.filter((path) => this.#written.has(path));
    for (const path of others) this.refuse(path, `cannot stand beside ${this.writtenPath(kept!)}; keep one of them`);
  }

  /** Records a default, and returns it. */
  assume<T>(path: string, value: T, reason?: string): T {
    const source = reason === undefined ? "Default" : `Default: ${reason}`;
    this.figures.push({ path: this.writtenPath(path), value, mark: "A", source });
    return value;
  }
}

/** The beginning of a value, small enough for a message. */
function outline(json: unknown, depth: number): unknown {
  if (typeof json === "string") return json.slice(0, 120);
  if (typeof json !== "object" || json === null) return json;
  if (depth === 0) return "…";
  if (Array.isArray(json)) return json.slice(0, 12).map((item) => outline(item, depth - 1));
  const entries = Object.entries(json).slice(0, 12);
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(0, 60), outline(value, depth - 1)]));
}
