import { expect } from "chai";

import type { Deployment } from "../../../server/protocol/deployment.ts";
import { PUBLIC_ROLE_ID } from "../../../server/protocol/restricted.ts";
import { differenceFindings, findUncreatedMarkets } from "../../../server/status/differences.ts";
import type { Finding } from "../../../server/status/findings.ts";
import { checkKeepers } from "../../../server/status/keepers.ts";
import { newestReportOf, portalFinding } from "../../../server/status/portal.ts";
import { DEPLOYMENT, NOW, at, casesOf, stateOf, type Answers } from "../../worlds/scripted.ts";

const listTexts = (findings: readonly Finding[]) => findings.map(({ state, text }) => `${state}: ${text}`);

describe("a portal's deployment beside the user's file", () => {
  const YEN = { code: "JPY", address: at("yenVault"), asset: at("yen"), assetDecimalCount: 18 };
  const OWN = { ...DEPLOYMENT, id: "one", vaults: [YEN] } as Deployment;
  const [facility] = OWN.facilities;
  const check = (title: string, served: object, expected: RegExp, own: object = {}) =>
    it(title, () =>
      expect(listTexts(differenceFindings({ ...OWN, ...own }, { ...OWN, ...served })).join("\n")).to.match(expected),
    );
  const naming = (changes: Answers) => ({ addresses: { ...OWN.addresses, ...changes } });
  const listing = (changes: object) => ({ facilities: [{ ...facility, ...changes }] });

  check(
    "may spell its addresses in lower case",
    JSON.parse(JSON.stringify(OWN).replace(/0x\w+/g, (hex) => hex.toLowerCase())) as object,
    /^$/,
  );
  check("fails with another contract", naming({ gate: at("other") }), /^fail: .* for the contract gate$/);
  for (const changes of [{ address: at("other") }, { asset: at("other") }, { assetDecimalCount: 6 }])
    check(
      `fails with another ${Object.keys(changes)[0]} of a vault`,
      { vaults: [{ ...YEN, ...changes }] },
      /^fail: .* the vault in JPY$/,
    );
  check("only warns of a vault that it lacks", { vaults: undefined }, /^warn: .* JPY \(only the file has it\)$/);
  check("only warns of one that the file lacks", {}, /^warn: .* JPY \(only the portal has it\)$/, { vaults: [] });
  check("warns of another id", { id: "two" }, /^warn: .* in the id$/);
  check("warns of other classes", listing({ classTokens: [at("other")] }), /^warn: .* in the facility 0x\w+$/);
  for (const term of ["loanToken", "collateralToken", "oracle", "irm", "lltv"])
    check(
      `warns of another ${term} of a market`,
      listing({ markets: [{ ...facility!.markets[0], [term]: "1" }] }),
      /^warn: .* in the market 0x\w+$/,
    );

  it("may list a market that the file lacks only until it is created", async () => {
    const find = (lastUpdateAt: bigint) =>
      findUncreatedMarkets({ ...OWN, ...listing({ markets: [] }) } as Deployment, OWN, {
        contracts: { markets: { market: () => Promise.resolve({ lastUpdateAt }) } },
      } as never);
    expect([await find(0n), await find(1n)]).to.deep.equal([facility!.markets.map(({ id }) => id), []]);
  });

  const replacing = (name: string) => ({
    ...naming({ faults: at("newFaults") }),
    replacedFaults: [{ address: at("older") }, { address: at(name) }],
  });
  const older = naming({ faults: at("faults") });
  check("only warns if it has replaced the contract of faults", replacing("faults"), /^warn: .* faults$/, older);
  check("only warns if the file has", older, /^warn: .* faults$/, replacing("faults"));
  check("fails if that replaced another one", replacing("other"), /^fail: .* faults$/, older);
  check(
    "excuses no other contract by that",
    { ...replacing("faults"), ...naming({ faults: at("newFaults"), gate: at("other") }) },
    /^fail: .* for the contract gate\nwarn: .* in the contract faults$/,
    older,
  );
  const adding = (count: number) => ({
    vaults: [YEN, ...Array.from({ length: count }, (_, code) => ({ ...YEN, code }))],
  });
  check("names eight differences", adding(8), /in 7 \(only the portal has it\)$/);
  check("counts further ones", adding(10), /in 7 \(only the portal has it\) and 2 more$/);
});

describe("the line of a keeper", () => {
  const KEEPER = {
    chainId: DEPLOYMENT.chainId,
    telemetry: at("telemetry"),
    version: "9",
    obstacle: null,
    facilities: [at("facility")],
  };
  const running = (changes: object) => ({ status: { state: "running", keeper: { ...KEEPER, ...changes } } });
  const usual = {
    ...running({}),
    "authority.getTargetFunctionRole": PUBLIC_ROLE_ID,
    "facilities.isFacility": true,
    "facility.state": stateOf("Performing"),
  };
  const check = casesOf(usual, async ({ contracts, answers }) => {
    const network = answers["network"] === null ? undefined : { contracts, deployment: DEPLOYMENT };
    const facts = { status: answers["status"], served: DEPLOYMENT, network, gasHourCounts: [answers["gasHourCount"]] };
    return listTexts(await checkKeepers(facts as never));
  });
  const OK = "ok: runs 9, and finishes its turns";
  check("is good while it serves each facility", {}, OK);
  check("is unchecked at an older portal", { status: undefined }, /^warn: not checked, because/);
  check(
    "is unchecked if the API does not ask",
    { status: { state: "unset", keeper: null } },
    /^warn: not checked, because/,
  );
  check(
    "fails for silence, whatever it said last",
    { status: { state: "silent", keeper: KEEPER } },
    /^fail: the keeper does not answer[^:]*$/,
  );
  check(
    "fails for another deployment, whose facilities do not count",
    running({ telemetry: at("other") }),
    /^fail: the keeper serves another deployment, warn: not checked whether/,
  );
  check("only warns while it starts", running({ obstacle: "starting" }), /^warn: the keeper runs, but/);
  check(
    "fails if it is stuck, although it has gas",
    { ...running({ obstacle: "stuck" }), gasHourCount: 9 },
    /^fail: .* half an hour$/,
  );
  check("believes the chain that its gas is spent", { gasHourCount: 0 }, /^fail: .* gas key/);
  check("believes the chain that it has gas again", { ...running({ obstacle: "gas" }), gasHourCount: 1 }, OK);
  check("believes the keeper if the gas was not read", running({ obstacle: "gas" }), /^fail: .* gas key/);

  const lacking = running({ facilities: [] });
  check("fails if a paying facility has no keeper", lacking, /^fail: no keeper serves .* do not run$/);
  check(
    "warns if that facility still raises",
    { ...lacking, "facility.state": stateOf("Raising") },
    /^warn: no keeper .* before it pays$/,
  );
  for (const state of ["Closed", "Refunding"] as const)
    check(`needs none in ${state}`, { ...lacking, "facility.state": stateOf(state) }, OK);
  check("needs none for a file's false facility", { ...lacking, "facilities.isFacility": false }, OK);
  check(
    "is not good if the facilities cannot be read",
    { ...lacking, "facility.state": new Error("away") },
    "warn: its facilities are not checked: away",
  );
  check("leaves the facilities out without a node", { ...lacking, network: null }, OK);
});

describe("the line of a portal", () => {
  const usual = {
    "/ready": { blockCount: "10" },
    "/v1/epochs?limit=24": {
      items: [
        { epoch: "8", state: "Skipped" },
        { epoch: "7", state: "Final" },
      ],
    },
    "/v1/epochs/7": { readings: {} },
    head: { number: 9, timeAt: Number(NOW) },
  };
  const check = casesOf(usual, async ({ context: { provider }, answers }) => {
    const portal = { get: (path: string) => Promise.resolve(answers[path]) } as never;
    return listTexts([
      await portalFinding(portal, { provider, head: answers["head"] } as never, await newestReportOf(portal)),
    ]);
  });
  check("is good with the readings of the newest report", {}, "ok: ready, and serves the published readings");
  check("fails without them", { "/v1/epochs/7": { readings: null } }, /^fail: it lacks the published readings/);
  check("says if there is no report", { "/v1/epochs?limit=24": { items: [] } }, /^ok: ready, and has no report/);
  check("warns if its readiness is hidden", { "/ready": undefined }, /^warn: it answers, but/);
  check("allows ten minutes behind the chain", { head: { number: 10, timeAt: Number(NOW) + 600 } }, /^ok/);
  check(
    "warns of more",
    { head: { number: 10, timeAt: Number(NOW) + 601 } },
    "warn: it is 10 minutes behind the chain",
  );
});
