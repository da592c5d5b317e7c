import { expect } from "chai";
import { ZeroAddress, ZeroHash } from "ethers";

import { figureText } from "../../server/actions/figures.ts";
import { COMMIT, JOIN } from "../../server/actions/power/delivering.ts";
import type { LeaseDraft } from "../../server/protocol/leasing/drafts.ts";
import { keepOwnTerms, warnOfOtherTerms } from "../../web/parts/leases/ownDrafts.ts";
import { at, HOUR, NOW, scripted } from "../worlds/scripted.ts";
import { replaceModules } from "./hooks.ts";

describe("portal: what a false API supplies for a signature", () => {
  const kept = new Map<string, string>();
  const GLOBALS = {
    location: { host: "portal.example" },
    localStorage: { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept) },
  };
  const earlier = Object.keys(GLOBALS).map(
    (name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)] as const,
  );
  before(() => {
    for (const [name, value] of Object.entries(GLOBALS))
      Object.defineProperty(globalThis, name, { configurable: true, value });
  });
  after(() => {
    for (const [name, descriptor] of earlier)
      if (descriptor === undefined) Reflect.deleteProperty(globalThis, name);
      else Object.defineProperty(globalThis, name, descriptor);
  });

  it("is no challenge unless it signs this account in at this host", async () => {
    let message: unknown;
    const replaced = replaceModules({
      "/api.tsx": { ApiProblem: Error, sendApiRequest: () => Promise.resolve({ message }) },
    });
    const { askChallenge } = (await import(import.meta.resolve("../../web/wallet/challenge.ts"))) as {
      askChallenge: (address: string) => Promise<unknown>;
    };
    replaced.deregister();
    const write = (host: string, account: string) =>
      `${host} wants you to sign in with your Ethereum account:\n${account}\n\n`;
    const taken = [];
    for (message of [
      write("portal.example", at("me")),
      write("bank.example", at("me")),
      write("portal.example", at("stranger")),
      { types: { Permit: [] } },
    ])
      taken.push(await askChallenge(at("me").toLowerCase()).then(Boolean, () => false));
    expect(taken).to.deep.equal([true, false, false, false]);
  });

  it("gets a warning if it is not a draft of this browser", () => {
    const terms: LeaseDraft["terms"] = {
      ...{ lotId: "1", lessee: at("lessee"), payee: at("me"), asset: at("asset"), pricing: "TakeOrPay" },
      ...{ startAt: String(NOW), periodCount: 12, baseRentAssets: "7000", gpuHourRateAssets: "0" },
      index: { source: ZeroAddress, participationBps: 0, floorAssets: "0", capAssets: "0" },
      efficiency: { metric: "None", targetUnits: 0, sharedBps: 0, maxBps: 0, kWhRateAssets: "0" },
      payment: { dueSec: 0, lateFeeBps: 0, cureSec: 0, prepaidMonthCount: 0, depositAssets: "0" },
      exit: {
        minPeriodCount: 12,
        noticeSec: 0,
        renewalPeriodCount: 0,
        renewalRentBps: 0,
        terminationFeeAssets: "0",
        purchaseAssets: "0",
      },
      ...{ sla: [], tripleNet: false, relatedParty: false, lesseeBucket: 0, countries: [] },
      ...{ documentHash: ZeroHash, salt: ZeroHash },
    };
    const renewing = { ...terms, exit: { ...terms.exit, renewalPeriodCount: 228, renewalRentBps: 1 } };
    expect(warnOfOtherTerms(terms)).to.have.length(1);
    keepOwnTerms(terms);
    keepOwnTerms({ ...terms, lotId: "2" });
    expect([terms, renewing].map((one) => warnOfOtherTerms(one).length)).to.deep.equal([0, 1]);
  });

  it("does not decide the hours, price, kind or payer of power", async () => {
    const terms = { programmeId: 1n, fromAt: NOW + HOUR, untilAt: NOW + 25n * HOUR, assetsPerMWh: 10n };
    const { context } = scripted({
      "power.eventOf": { terms, openWh: 10n ** 7n },
      "power.programmeOf": { terms: { siteId: 2n, kind: 2n }, payer: at("stranger") },
      "registry.lotCount": 1n,
      "registry.lot": { gpuCount: 1_000n, tdpW: 700n },
      "compute.mostSoldGpuCount": 0n,
    });
    const told = { kind: "DemandResponse", fromAt: String(NOW), untilAt: String(NOW + HOUR), payer: at("me") };
    const event = { ...told, eventId: "1", mwhPriceAssets: "5000000000" } as never;
    const { preview } = await COMMIT.plan(context, { event, lot: 1n, kwh: 700_000n });
    expect(preview).to.include({ kind: "Mining", untilAt: String(terms.untilAt), mostAssets: 7n });
    const { effects } = await JOIN.plan(context, { programme: { ...told, programmeId: "1" } as never });
    expect(effects.slice(0, 2).map(({ after }) => figureText(after))).to.deep.equal(["Mining", at("stranger")]);
  });
});
