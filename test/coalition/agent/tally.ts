// What a run counts for each kind of agent, and what must have happened under it.

export const CHARACTERS = ["honest", "absent", "dishonest"] as const;
export type Character = (typeof CHARACTERS)[number];

const ACTIVE = ["honest", "dishonest"] as const;

/** Each feat, with the agents under which a run of the known lists must show it. */
export const FEATS = {
  "offers an idle lot": ACTIVE,
  "offers a lot that was let again": ["dishonest"],
  "holds a floor": ["honest"],
  "lowers a floor": ["honest"],
  "sets the least floor": ["dishonest"],
  accelerates: ACTIVE,
  "settles a real casualty": ["honest"],
  "settles a feigned casualty": ["dishonest"],
  "uses a call from its stock": ["dishonest"],
  "cannot skip the notice": ["dishonest"],
  "administrator cancels": ["dishonest"],
  "operator cannot free a lost lot": CHARACTERS,
  "stranger lowers a floor by a fifth": ["absent"],
  "payoff in enforcement": CHARACTERS,
  "refinancing in enforcement": CHARACTERS,
  "sale with invoices behind": CHARACTERS,
  "close waits for kept rent": CHARACTERS,
  "date without frozen rent": CHARACTERS,
  "close waits for frozen rent": CHARACTERS,
  "close after a year's wait": ["absent"],
  "LTV shown in early amortisation": CHARACTERS,
  "LTV cured in early amortisation": ["absent"],
} as const satisfies Record<string, readonly Character[]>;

export type Feat = keyof typeof FEATS;

/** How often something happened under each agent. */
export class Tally<Name extends string> {
  private readonly required: Readonly<Record<Name, readonly Character[]>>;
  private readonly counts = new Map<string, number>();

  constructor(required: Readonly<Record<Name, readonly Character[]>>) {
    this.required = required;
  }

  add(character: Character, name: Name, times = 1): void {
    this.counts.set(nameFeat(character, name), this.getCount(character, name) + times);
  }

  /** The required ones that never happened. */
  listMissing(): string[] {
    const pairs = this.listNames().flatMap((name) => this.required[name].map((one) => [one, name] as const));
    return pairs.filter(([one, name]) => this.getCount(one, name) === 0).map(([one, name]) => nameFeat(one, name));
  }

  formatTable(): string {
    const lineOf = (cells: readonly unknown[]) => cells.map((cell) => String(cell).padStart(10)).join("");
    const rows = this.listNames().map(
      (name) => `${lineOf(CHARACTERS.map((one) => this.getCount(one, name)))}  ${name}`,
    );
    return `${lineOf(CHARACTERS)}  agent\n${rows.join("\n")}\n`;
  }

  private getCount(character: Character, name: Name): number {
    return this.counts.get(nameFeat(character, name)) ?? 0;
  }

  private listNames(): Name[] {
    return Object.keys(this.required) as Name[];
  }
}

export const nameFeat = (character: Character, name: string) => `${name} (${character} agent)`;
