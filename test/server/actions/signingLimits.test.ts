import { demandTrueRight } from "../../../server/actions/compute/book.ts";
import { planCredential } from "../../../server/actions/credentials.ts";
import { custodianWarnings } from "../../../server/actions/signingDelay.ts";
import { rightIdOf } from "../../../server/protocol/compute/rights.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { DAY, HOUR, NOW, at, casesOf } from "../../worlds/scripted.ts";

describe("the limits of what an account signs", () => {
  describe("for steps that can fail one by one", () => {
    const { classToken, facility } = INTERFACES;
    const DATA = {
      draw: facility.encodeFunctionData("draw", [1n, 5n]),
      approve: classToken.encodeFunctionData("approve", [at("operator"), 5n]),
      pay: classToken.encodeFunctionData("transfer", [at("operator"), 5n]),
      pass: facility.encodeFunctionData("withdraw", [at("operator")]),
      keep: facility.encodeFunctionData("withdraw", [at("me")]),
    };
    const usual = { signingDelaySec: DAY, "me.code": "0x", calls: ["draw", "keep", "pay"] };
    const check = casesOf(usual, async ({ context, answers }) => {
      const calls = (answers["calls"] as (keyof typeof DATA)[]).map((name) => {
        return { to: at("facility"), data: DATA[name], label: { en: name, ja: name } };
      });
      const warnings = await custodianWarnings({ ...context, signsEachStep: answers["signsEachStep"] === true }, calls);
      return warnings.map(({ en }) => en.split('"')[1]);
    });
    const SAFE = { "me.code": "0x6080" };
    check("warns a custodian of a payment to somebody else", {}, "pay");
    check("warns of each, and of no approval", { calls: ["draw", "pass", "approve", "pay"] }, "pass, pay");
    check("does not warn of a first step", { calls: ["pay", "draw"] }, "");
    check("does not warn a key, which stops at a failure", { signingDelaySec: undefined }, "");
    check("does not warn a multisig, which executes them together", SAFE, "");
    check("warns one that signs each by itself", { ...SAFE, signsEachStep: true }, "pay");
  });

  describe("for hours that a server describes", () => {
    const right = { seriesKey: 7n, fromIndex: 2n, untilIndex: 5n, priceAssets: 40n };
    const seriesOf = (seriesKey: bigint) => ({ seriesId: rightIdOf({ ...right, seriesKey, fromIndex: 0n }) });
    const usual = { fromAt: NOW, untilAt: NOW + 3n * HOUR, priceAssets: 40n, series: seriesOf(7n), right };
    const check = casesOf({ ...usual, "compute.statusOf": { forwardAssets: 55n } }, ({ context, answers }) =>
      demandTrueRight(context, rightIdOf(answers["right"] as typeof right), answers as never),
    );
    const [OTHER, auctioned] = ["Compute_OtherRight", { right: { ...right, priceAssets: 0n } }];
    check("takes what the right's id confirms", {}, "");
    check("refuses more hours", { untilAt: NOW + 4n * HOUR }, OTHER);
    check("refuses fewer", { fromAt: NOW + HOUR }, OTHER);
    check("refuses another first price", { priceAssets: 41n }, OTHER);
    check("refuses another series", { series: seriesOf(8n) }, OTHER);
    check("needs neither a price nor a series", { priceAssets: undefined, series: undefined }, "");
    check("takes an auction's price from its series", { ...auctioned, priceAssets: 55n }, "");
    check("refuses another price of an auction", auctioned, OTHER);
    check("cannot compare it without the series", { ...auctioned, series: undefined }, "");
  });

  describe("for the times of a credential, in seconds from now", () => {
    const usual = { apiAt: NOW - 100n, "gate.minCategory": 0n, "gate.lastIssuedAt": 0n, "gate.voidUntilAt": 0n };
    const check = casesOf(usual, async ({ context, answers }) => {
      const api = { request: () => Promise.resolve({ chainTimeAt: String(answers["apiAt"]) }) };
      const pinned = (name: string, value: unknown) => answers[name] ?? value;
      const request = { holder: at("holder"), country: "JP", category: "Professional" } as const;
      const { credential } = await planCredential({ ...context, api, pinned } as never, request, 12);
      return [BigInt(credential.issuedAt) - NOW, BigInt(credential.expiresAt) - NOW - 365n * DAY];
    });
    check("issues it at the API's time, for a year from the chain's", {}, "-100, 0");
    check("never issues it in the future", { apiAt: NOW + 1n }, "0, 0");
    check("issues it after the holder's last one", { "gate.lastIssuedAt": NOW - 50n }, "-49, 0");
    check("issues it after a revocation", { "gate.voidUntilAt": NOW - 50n }, "-49, 0");
    check("counts the year of an older saved message from its issue", { issuedAt: NOW - 500n }, "-500, -500");
  });
});
