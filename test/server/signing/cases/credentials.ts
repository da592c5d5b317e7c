import { STRANGER } from "../variants.ts";
import type { Market, MarketCase } from "./market.ts";

// The cases of credentials. This file has no test.

const REQUEST = "--contact x@example.org --country Japan --category Professional";
const HOLDER = `--holder ${STRANGER.address}`;

async function listRequest(s: Market): Promise<void> {
  await s.done(STRANGER, `credential request ${REQUEST}`);
  await s.done(s.cast.kycProvider, "credential list");
}

export const CREDENTIAL_CASES: readonly MarketCase[] = [
  {
    verbs: ["credential status"],
    only: "reads",
    changesSignIn: true,
    always: /challenge\.message$/,
    prepare: () => ({ by: STRANGER }),
  },
  { verbs: ["credential list"], only: "reads", prepare: (s) => ({ by: s.cast.kycProvider }) },
  {
    verbs: ["credential request"],
    mayDecide: [[/gate\.providers\.0$/, "A request is not signed, and the portal could keep it from any provider."]],
    prepare: () => ({ by: STRANGER, flags: REQUEST }),
  },
  {
    verbs: ["credential sign"],
    always: /\.(country|category)$/,
    mayDecide: [[/summary\.chainTimeAt$/, "The time of a credential may be as old as the portal's newest block."]],
    async prepare(s) {
      await listRequest(s);
      return { by: s.cast.kycProvider, flags: `${HOLDER} --country Japan --category Professional` };
    },
  },
  {
    verbs: ["credential decline"],
    async prepare(s) {
      await listRequest(s);
      return { by: s.cast.kycProvider, flags: `${HOLDER} --reason Unknown.` };
    },
  },
  {
    verbs: ["credential present"],
    async prepare(s) {
      await listRequest(s);
      await s.done(s.cast.kycProvider, `credential sign ${HOLDER}`);
      return { by: STRANGER };
    },
  },
];
