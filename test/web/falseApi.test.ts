import { expect } from "chai";

import { figureText } from "../../server/actions/figures.ts";
import { COMMIT, JOIN } from "../../server/actions/power/delivering.ts";
import { at, HOUR, NOW, scripted } from "../worlds/scripted.ts";
import { replaceModules } from "./hooks.ts";

describe("portal: what a false API supplies for a signature", () => {
  before(() =>
    Object.defineProperty(globalThis, "location", { configurable: true, value: { host: "portal.example" } }),
  );
  after(() => Reflect.deleteProperty(globalThis, "location"));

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
