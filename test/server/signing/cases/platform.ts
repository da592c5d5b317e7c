import { readdirSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, encodeBytes32String, id } from "ethers";

import { send } from "../../../../server/protocol/contracts.ts";
import { AUTHORITY_ROLES } from "../../../../server/protocol/roles.ts";
import { MODEL, hour } from "../../../worlds/market.ts";
import { cardOf } from "../../cli/cards/signed.ts";
import type { Use } from "../changing.ts";
import { STRANGER } from "../variants.ts";
import { OWN_LOT, registerTwoLots } from "./lots.ts";
import type { Market, MarketCase } from "./market.ts";

// The cases of the platform's staff, its offices and its publishers. This file has no test.

const ATTESTING = `registry.attest ${OWN_LOT} 3 ${hour(24 * 300)} ${id("report")}`;
const DELAY_SEC = 3600;
const PRICES = `date,model,price\n2025-12-28,${MODEL.name},2.00\n`;

/** The auditor must then announce each attestation. */
async function delayAuditor(s: Market): Promise<Use> {
  await registerTwoLots(s);
  await send(s.as(s.cast.admin).authority.grantRole(AUTHORITY_ROLES.indexOf("auditor"), s.cast.auditor, DELAY_SEC));
  return { by: s.cast.auditor, flags: ATTESTING };
}

/** Writes the cards of four firms, and returns the file of the last. */
async function writeCards(s: Market): Promise<string> {
  for (const name of "abcd") s.write(`cards/${name}.json`, await cardOf(new Wallet(id(`oracle ${name}`)), name));
  return "cards/d.json";
}

export const PLATFORM_CASES: readonly MarketCase[] = [
  { verbs: ["staff queue"], only: "reads", prepare: (s) => ({ by: s.cast.admin }) },
  {
    verbs: ["govern call"],
    async prepare(s) {
      await registerTwoLots(s);
      return { by: s.cast.auditor, flags: ATTESTING };
    },
  },
  { verbs: ["govern propose"], prepare: delayAuditor },
  {
    verbs: ["govern execute"],
    async prepare(s) {
      const { by } = await delayAuditor(s);
      const proposed = await s.done(by, `govern propose ${ATTESTING} --json`);
      await s.reach((await s.provider.getBlock("latest"))!.timestamp + 2 * DELAY_SEC);
      return { by, flags: /"id":"(\w+)"/.exec(proposed)![1]! };
    },
  },
  {
    verbs: ["govern send"],
    inputs: ["<file>", "--api"],
    mayDecide: [[/^call\.json\.transactions\.0\.data$/, "The call is the file, and it can only be one of the office."]],
    async prepare(s) {
      const { auditor } = s.cast;
      await registerTwoLots(s);
      await s.done(auditor, `govern call ${ATTESTING} --as ${auditor.address} --safe-file call.json`);
      const { asset, registry } = s.deployment.addresses;
      const approval = s.coinOf(auditor).interface.encodeFunctionData("approve", [STRANGER.address, 1n]);
      return {
        by: auditor,
        flags: "call.json",
        files: ["call.json"],
        others: (_, field) => (field.endsWith(".to") ? [asset] : field.endsWith(".data") ? [approval] : []),
        checkBound(signed) {
          for (const one of signed) expect(one).to.contain(`"to":"${registry}"`);
        },
      };
    },
  },
  {
    verbs: ["govern publish-rate"],
    inputs: ["--file"],
    always: /percentRate$/,
    mayDecide: [[/percentRate$/, "The file gives the rate, up to one point from the last one."]],
    async prepare(s) {
      await s.done(s.cast.admin, "govern publish-rate SOFR --rate 4.3%");
      s.write("rates.json", { refRates: [{ effectiveDate: "2025-12-26", type: "SOFR", percentRate: 4.2 }] });
      return {
        by: s.cast.admin,
        flags: "SOFR --file rates.json",
        files: ["rates.json"],
        others: (value) => (typeof value === "number" ? [42, 0.042] : []),
        async checkBound() {
          const { rateE7 } = await s.contracts.referenceRates!.rateBefore(encodeBytes32String("SOFR"), hour(0));
          expect(Number(rateE7)).to.be.within(330_000, 530_000);
        },
      };
    },
  },
  {
    verbs: ["index quote"],
    inputs: ["--prices"],
    always: /\.price$/,
    mayDecide: [[/\.price$/, "The file gives the price, as far from the newest rate as the index allows."]],
    async prepare(s) {
      await s.fix(-5, 2_000_000n);
      s.write("prices.csv", PRICES);
      return {
        by: s.cast.publishers[0]!,
        flags: "--prices prices.csv",
        files: ["prices.csv"],
        others: (_, field) => (field.endsWith(".price") ? ["200", "0.02"] : []),
        checkBound(signed) {
          for (const one of signed) expect(Number(/"rateWad":"(\d+)"/.exec(one)![1])).to.be.within(1e18, 3e18);
        },
      };
    },
  },
  {
    verbs: ["index fix"],
    inputs: ["--quotes"],
    async prepare(s) {
      s.write("prices.csv", PRICES);
      for (const publisher of s.cast.publishers) await s.done(publisher, "index quote --prices prices.csv");
      return { by: s.bob, files: [`quotes/${readdirSync(join(s.home, "quotes"))[0]!}`] };
    },
  },
  {
    verbs: ["deploy oracles"],
    inputs: ["--oracle-cards"],
    always: /\.gasAddress$/,
    prepare: async (s) => ({
      by: s.cast.admin,
      flags: "--oracle-cards cards --fund 1 --yes",
      files: [await writeCards(s)],
    }),
  },
  {
    verbs: ["deploy system"],
    inputs: ["--oracle-cards"],
    isSlow: true,
    prepare: async (s) => ({
      by: s.cast.admin,
      flags: `--chain-id 31337 --asset test --deployment new.json --oracle-cards cards --auditor ${s.bob.address} --yes`,
      files: [await writeCards(s)],
    }),
  },
];
