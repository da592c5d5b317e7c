import { rmSync } from "node:fs";
import { join } from "node:path";

import { FREE, LEASED } from "../../../worlds/market.ts";
import { runForJson, type Market, type MarketCase } from "./market.ts";

// The cases of drafts and leases. This file has no test. Bob is the lessee of the drafts.

const drafting = (s: Market) => `--lot ${FREE} --lessee ${s.bob.address} --rent 14000 --months 36`;

async function draftLease(s: Market): Promise<string> {
  return (await runForJson(s, s.cast.operator, `operator lease draft ${drafting(s)}`))["draftId"]!;
}

async function signDraft(s: Market): Promise<string> {
  const draftId = await draftLease(s);
  await s.done(s.bob, `lessee sign --draft ${draftId}`);
  return draftId;
}

export const LEASE_CASES: readonly MarketCase[] = [
  {
    verbs: ["operator lease drafts", "lessee drafts"],
    async prepare(s) {
      await draftLease(s);
      return {
        by: s.bob,
        findNext: (out) =>
          /^draft (\w+)/m
            .exec(out)
            ?.slice(1)
            .map((id) => `lessee sign --draft ${id}`)[0],
      };
    },
  },
  { verbs: ["operator lease show"], only: "reads", prepare: (s) => ({ by: s.cast.operator, flags: "--lease 1" }) },
  {
    verbs: ["operator lease draft"],
    async prepare(s) {
      await draftLease(s);
      return { by: s.cast.operator, flags: drafting(s) };
    },
  },
  {
    verbs: ["lessee sign", "operator lease sign"],
    prepare: async (s) => ({ by: s.bob, flags: `--draft ${await draftLease(s)}` }),
  },
  {
    verbs: ["lessee withdraw", "operator lease withdraw"],
    when: "where it was signed",
    only: "ignoresPortal",
    prepare: async (s) => ({ by: s.bob, flags: `--draft ${await signDraft(s)}` }),
  },
  {
    verbs: ["lessee withdraw", "operator lease withdraw"],
    when: "on another machine",
    always: /\.signedAt$/,
    async prepare(s) {
      const flags = `--draft ${await signDraft(s)}`;
      rmSync(join(s.home, ".rackbond"), { recursive: true, force: true });
      return { by: s.bob, flags };
    },
  },
  {
    verbs: ["operator lease open"],
    always: /\.terms\.baseRentAssets$/,
    prepare: async (s) => ({ by: s.cast.operator, flags: `--draft ${await signDraft(s)}` }),
  },
  {
    verbs: ["lessee prepay"],
    inputs: [],
    only: "ignoresPortal",
    prepare: (s) => ({ by: s.cast.lessees[0]!, flags: `--lease ${LEASED} --amount 100` }),
  },
];
