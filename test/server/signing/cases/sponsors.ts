import { rmSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id } from "ethers";

import { send } from "../../../../server/protocol/contracts.ts";
import { AUTHORITY_ROLES } from "../../../../server/protocol/roles.ts";
import { FREE, MODEL, USD } from "../../../worlds/market.ts";
import { inventLot } from "../strangersDebts.ts";
import { runForJson, type Market, type MarketCase } from "./market.ts";

// The cases of applications and prospectuses. This file has no test. The operator is the sponsor.

function writeDeal(s: Market): string {
  s.write("deal.json", {
    name: "own",
    ownership: "loan",
    start: "2026-03-01",
    termMonths: 24,
    lots: [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease: { rent: "12000" } }],
    classes: [{ principal: "50000", coupon: "8.25%" }],
  });
  return `--deal deal.json --lessees ${s.bob.address}`;
}

async function submitDeal(s: Market): Promise<string> {
  return `--application ${(await runForJson(s, s.cast.operator, `sponsor submit ${writeDeal(s)}`))["applicationHash"]!}`;
}

/** Leases the deal's lot. The operator then gets the staff's roles, because this API shows a deal only to its parties. */
async function leaseDeal(s: Market): Promise<string> {
  const { operator, admin } = s.cast;
  const flags = await submitDeal(s);
  await s.done(operator, `sponsor draft ${flags} --lots ${FREE}`);
  const [draft] = await s.api.list<{ draftId: string }>("/v1/lease-drafts", operator);
  await s.done(s.bob, `lessee sign --draft ${draft!.draftId}`);
  await s.done(operator, `operator lease open --draft ${draft!.draftId}`);
  for (const role of ["risk", "issuer"] as const)
    await send(s.as(admin).authority.grantRole(AUTHORITY_ROLES.indexOf(role), operator, 0));
  return flags;
}

async function approveRisk(s: Market): Promise<string> {
  const flags = await leaseDeal(s);
  await s.done(s.cast.operator, `sponsor approve ${flags}`);
  return flags;
}

export const SPONSOR_CASES: readonly MarketCase[] = [
  { verbs: ["sponsor list"], only: "reads", prepare: (s) => ({ by: s.cast.operator }) },
  {
    verbs: ["sponsor show"],
    always: /\.lotIds\.0$/,
    async prepare(s) {
      const flags = await submitDeal(s);
      await s.done(s.cast.operator, `sponsor draft ${flags} --lots ${FREE}`);
      await inventLot(s, 1_000_000n * USD);
      return { by: s.cast.operator, flags, findNext: (out) => /rackbond (operator bond .*)/.exec(out)?.[1] };
    },
  },
  {
    verbs: ["sponsor draft"],
    when: "by hash, on a machine that has seen nothing",
    always: /\.lessees\.0$/,
    async prepare(s) {
      const { applicationHash } = await runForJson(s, s.cast.operator, `sponsor submit ${writeDeal(s)}`);
      rmSync(join(s.home, ".rackbond"), { recursive: true, force: true });
      return { by: s.cast.operator, flags: `--application ${applicationHash} --lots ${FREE}` };
    },
  },
  { verbs: ["sponsor submit"], prepare: (s) => ({ by: s.cast.operator, flags: writeDeal(s) }) },
  {
    verbs: ["sponsor close"],
    only: "ignoresPortal",
    prepare: async (s) => ({ by: s.cast.operator, flags: `${await submitDeal(s)} --reason Withdrawn.` }),
  },
  {
    verbs: ["sponsor approve"],
    when: "as the risk manager",
    isSlow: true,
    prepare: async (s) => ({ by: s.cast.operator, flags: await leaseDeal(s) }),
  },
  {
    verbs: ["sponsor approve"],
    when: "as the issuer",
    always: /applications\/\d+\.sponsor$/,
    prepare: async (s) => ({ by: s.cast.operator, flags: await approveRisk(s) }),
  },
  {
    verbs: ["sponsor prospectus"],
    async prepare(s) {
      const flags = await approveRisk(s);
      await s.done(s.cast.operator, `sponsor approve ${flags}`);
      return { by: s.cast.operator, flags };
    },
  },
  {
    verbs: ["prospectus"],
    mayDecide: [
      [/\.versions(\.0)?$/, "The portal numbers the versions. The documents come from the sponsor's own copy."],
    ],
    always: /\.documents\.0\.hash$/,
    async prepare(s) {
      const flags = `--facility ${s.facility} --file prospectus.json`;
      const words = {
        gpus: [{ model: MODEL.name, gpuCount: 16, country: "US" }],
        uses: [{ purpose: "Servers", amount: "400000" }],
        risks: [{ title: "Rent", text: "It may fail." }],
        dates: [],
      };
      s.write("prospectus.json", { ...words, summary: "First.", documents: [{ title: "Deed", hash: id("deed") }] });
      await s.done(s.cast.sponsor, `prospectus ${flags}`);
      s.write("prospectus.json", { ...words, summary: "Second." });
      return {
        by: s.cast.sponsor,
        flags,
        checkBound(signed) {
          for (const one of signed) expect(one).to.contain(id("deed"));
        },
      };
    },
  },
];
