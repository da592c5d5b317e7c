import { CHARACTERS, nameFeat, type Character } from "../coalition/agent/tally.ts";

const ACTIVE = ["honest", "dishonest"] as const;

/** What the histories count by the kind of agent, with the agents under which it must happen. */
const FEATS = {
  "offers an idle lot": ACTIVE,
  "offers a lot that was let again": ["dishonest"],
  "holds a price": ["honest"],
  "lowers a floor": ["honest"],
  "sets the least floor": ["dishonest"],
  "cannot go below the least floor": ["dishonest"],
  "offer lapses": ACTIVE,
  "accelerates for the DSCR": ACTIVE,
  "accelerates for the LTV": ACTIVE,
  "settles a casualty": ACTIVE,
  "uses a call from its stock": ["dishonest"],
  "cannot skip the notice": ["dishonest"],
  "administrator cancels": ["dishonest"],
  "stranger lowers a floor by a fifth": CHARACTERS,
  "listed rent holds a floor": ["absent"],
  "payoff in enforcement": CHARACTERS,
  "refinancing in enforcement": CHARACTERS,
  "sale with invoices behind": CHARACTERS,
  "close waits for kept rent": CHARACTERS,
  "date without frozen rent": CHARACTERS,
  "close waits for frozen rent": CHARACTERS,
  "close after a year's wait": CHARACTERS,
  "LTV shown in early amortisation": CHARACTERS,
  "LTV cured in early amortisation": CHARACTERS,
} as const satisfies Record<string, readonly Character[]>;

export type Feat = keyof typeof FEATS;

export const FEAT_EVENTS = Object.entries(FEATS).flatMap(([feat, agents]) => agents.map((one) => nameFeat(one, feat)));
