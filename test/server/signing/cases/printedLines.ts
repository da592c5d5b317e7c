import { USD } from "../../../worlds/market.ts";
import { plantInvoice } from "../strangersDebts.ts";
import { STRANGER } from "../variants.ts";
import { createFacility, type Market, type MarketCase } from "./market.ts";

// The cases of verbs without a key that print what the user signs next. This file has no test.

const findRun = (verb: string) => (out: string) => new RegExp(`Run: rackbond (${verb} .*)`).exec(out)?.[1];

/** Bob owes a small invoice, and a stranger a large one, whose ids a changed field can get. */
async function oweInvoice(s: Market) {
  const own = await plantInvoice(s, 12n * USD, s.bob);
  const planted = await plantInvoice(s, 9_000n * USD);
  const strays = { [own.leaseId]: planted.leaseId, [own.number]: planted.number, [s.bob.address]: STRANGER.address };
  return { by: s.bob, own, others: (value: unknown) => [strays[String(value)] ?? []].flat() };
}

export const PRINTED_LINE_CASES: readonly MarketCase[] = [
  ...["lease", "lessee"].map((flag): MarketCase => ({
    verbs: ["lessee invoices"],
    when: `by ${flag}`,
    always: /\.items\.0\.number$/,
    async prepare(s) {
      const { own, ...use } = await oweInvoice(s);
      return {
        ...use,
        flags: `--${flag} ${flag === "lease" ? own.leaseId : s.bob.address}`,
        findNext: (out) => /RB-\d+-\d+/.exec(out)?.map((number) => `lessee pay --invoice ${number}`)[0],
      };
    },
  })),
  {
    verbs: ["deadlines"],
    always: /\.items\.0\.target$/,
    prepare: async (s) => ({
      ...(await oweInvoice(s)),
      flags: `--account ${s.bob.address} --kind InvoiceDue`,
      findNext: findRun("\\w+"),
    }),
  },
  {
    verbs: ["notify"],
    inputs: ["--config"],
    async prepare(s) {
      const recipients = [{ email: "a@example.org", subjects: ["InvoiceDue"] }];
      const smtp = { host: "127.0.0.1", from: "b@example.org" };
      s.write("notify.json", { api: s.url, account: s.bob.address, recipients, smtp });
      return { ...(await oweInvoice(s)), flags: "--config notify.json --dry-run", findNext: findRun("\\w+") };
    },
  },
  {
    verbs: ["sponsor status"],
    prepare: async (s) => ({
      by: s.alice,
      flags: `--facility ${await createFacility(s)}`,
      others: (value) => (/^0x\w{40}$/.test(String(value)) ? [s.facility] : []),
      findNext: (out) => findRun("invest")(out)?.replace("CLASS", "0").replace("AMOUNT", "1000"),
    }),
  },
];
