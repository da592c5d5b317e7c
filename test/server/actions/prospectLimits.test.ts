import type { Plan } from "../../../server/actions/action.ts";
import { figureText } from "../../../server/actions/figures.ts";
import { planDeposit } from "../../../server/actions/lending/deposits.ts";
import { movesPlan } from "../../../server/actions/lending/loans.ts";
import { readDeposit, readTranche, type HoldingProspect } from "../../../server/actions/shares/prospects.ts";
import { withReturns } from "../../../server/actions/shares/returns.ts";
import { withYieldToWorst } from "../../../server/actions/shares/yieldToWorst.ts";
import { stakeOf } from "../../../server/model/backing.ts";
import { resultsOf } from "../../../server/model/buying.ts";
import { WAD, YEAR_SEC } from "../../../server/protocol/units.ts";
import { MARKET, NOW, at, casesOf, outlineOf, stateOf, type Scripted } from "../../worlds/scripted.ts";
import { MARKET_ANSWERS, USD, loanOf } from "../../worlds/scriptedLoan.ts";

// What a portal says about a facility with 1,000 senior shares that pay 1,100 in a year, and 1,000 shares of equity that
// get 1,200. If the largest lessee defaults, the senior shares lose 600 and the equity gets 300.

const paying = (assets: number) => [{ dueAt: String(NOW + YEAR_SEC), assets: String(assets) }];
const run = (scenario: string, lostAssets: number, equityAssets: number) => {
  return { scenario, classLossAssets: [String(lostAssets)], classOwedAssets: ["500"], payments: paying(equityAssets) };
};
const SIZE = { totalShares: "1000", targetAssets: "1000", owedAssets: "1000" };
const CLASSES = ["Senior", "Residual"].map((kind, classIndex) => ({ kind, classIndex, ...SIZE }));
const AT_PAR = { entryPriceWad: String(WAD), exitPriceWad: String(WAD) };
const WORTH = CLASSES.map((one) => ({ ...one, ...AT_PAR, accruedAssets: "0", isUsable: true }));
const DISCOUNTED = { classes: WORTH.map((one) => ({ ...one, exitPriceWad: String((WAD * 8n) / 10n) })) };
const PORTAL: Record<string, object> = {
  facility: { state: "Performing", classes: CLASSES, assetSymbol: "USD", assetDecimalCount: 0, raiseUntilAt: "0" },
  value: { asOfAt: String(NOW), classes: WORTH.map((one) => ({ ...one, scheduledYieldBps: 1_100 })) },
  calendar: {
    items: [{ ...paying(0)[0], classes: [{ interestDueAssets: "100", principalDueAssets: "1000", leftAssets: "0" }] }],
  },
  outcomes: {
    asOfAt: String(NOW),
    outcomes: [run("Base", 0, 1_200), run("Default", 600, 300), run("Downturn", 800, 0)],
    defaultLossAssets: ["600"],
    stops: [run("Leaving", 100, 500)],
  },
  pool: { usageLeaseCount: 0 },
  market: { id: MARKET.id, isInDeployment: true, supplyRateBps: 400 },
  // A market with deposits of 100,000, which the default costs 15,000 and the downturn 30,000.
  outlook: {
    forecast: null,
    outlook: {
      dates: paying(50_000e6),
      expectedAssets: "50000000000",
      repaidAt: String(NOW + YEAR_SEC),
      losses: {
        Default: { lostAssets: "15000000000", lostBps: 1_500, atLimitBps: 3_000 },
        Downturn: { lostAssets: "30000000000", lostBps: 3_000, atLimitBps: null },
      },
    },
  },
};

/** A context with that portal. `portal` changes fields of its answers, and null makes one fail. */
function withPortal({ context, answers }: Scripted) {
  const changes = (answers["portal"] ?? {}) as Record<string, object | null>;
  const request = (_: string, path: string) => {
    const last = path.split("?")[0]!.split("/").at(-1)!;
    const name = last in PORTAL ? last : last === MARKET.id ? "market" : "facility";
    if (changes[name] === null) return Promise.reject(new Error("no answer"));
    return Promise.resolve({ ...PORTAL[name], ...changes[name] } as { items?: object[] });
  };
  const api = { request, list: async (path: string) => (await request("GET", path)).items };
  return { ...context, api: (answers["portal"] === null ? undefined : api) as NonNullable<typeof context.api> };
}

const KNOWN = {
  exit: /Not all rent is committed/,
  unchecked: /whether a lessee may leave/,
  wait: /earns nothing/,
  today: /raise ends today/,
  risk: /can still bring a loss/,
  callable: /No payoff yields less|In the worst payoff/,
  unknown: /yield to worst is not known/,
  ask: /Add --api/,
  fall: /Portfolio will show these shares (?:16\.[67]|20\.0) % below your price/,
  drawn: /Once the money is drawn/,
};
const told = ({ effects, warnings = [] }: Plan, label = /./) => [
  ...effects
    .filter((one) => label.test(one.label.en))
    .map(({ after, tone }) => figureText(after) + (tone === "bad" ? "!" : "")),
  ...outlineOf({ warnings }, KNOWN),
];
const PLAN = { steps: [], effects: [] };
const earlyExit = { lotId: "1", leaseCount: 1, exitAt: "0", feeAssets: "0", owedAssets: null };
const losing = (lostAssets: number) => ({ outcomes: [run("Base", 0, 1_200)], defaultLossAssets: [String(lostAssets)] });

describe("the yield and the loss that a preview names", () => {
  describe("for a buyer", () => {
    const check = casesOf({}, async (chain) => {
      const bought = { facility: "facility", classIndex: 0, dirtyWad: WAD, ...(chain.answers["bought"] as object) };
      return told(await withReturns(withPortal(chain), bought, PLAN), /^(?!Value)/);
    });
    const [SENIOR, equity] = ["10.00 %, -60.0 %!", { bought: { classIndex: 1 } }];
    check("are those of the senior tranche", {}, SENIOR);
    check(
      "are those of the equity at the buyer's price",
      { bought: { classIndex: 1, dirtyWad: (WAD * 12n) / 10n } },
      "0.0 %, -75.0 %!, fall",
    );
    check("do not let no loss read as no risk", { portal: { outcomes: losing(0) } }, "10.00 %, 0.0 %, risk");
    check("are unknown, and not zero, without the scenarios", { portal: { outcomes: null } }, "10.00 %, not known!");
    check("are unknown without the facility", { portal: { facility: null } }, "not known, not known!");
    check("have no yield in enforcement", { portal: { facility: { state: "Enforcement" } } }, "not known, -60.0 %!");
    const nothing = { outcomes: [run("Base", 0, 0), run("Default", 0, 0)] };
    check(
      "are a whole loss if nothing comes back",
      { ...equity, portal: { outcomes: nothing } },
      "-100.0 %, -100.0 %!",
    );
    check("ask for a portal if there is none", { portal: null, bought: { isSubscription: true } }, "wait, ask");
    const raising = { portal: { facility: { state: "Raising" } } };
    check(
      "name the wait of a raise",
      { ...raising, bought: { isSubscription: true } },
      "10.00 %, 11.00 %, -60.0 %!, wait",
    );
    check(
      "say that the equity's figures leave it out",
      { ...raising, ...equity },
      "not known, 20.0 %, -70.0 %!, today",
    );
    check(
      "name an early exit, and its loss of what is owed then",
      { portal: { pool: { earlyExit } } },
      `${SENIOR}, -20.0 %!, exit`,
    );
    check("name that loss for the equity", { ...equity, portal: { pool: { earlyExit } } }, /-50\.0 %!, exit$/);
    check("say so if the exit cannot be checked", { portal: { pool: null } }, /unchecked$/);
    check(
      "tell a subscriber of the equity that its value can fall with the draws",
      { ...raising, bought: { classIndex: 1, isSubscription: true } },
      /drawn$/,
    );
  });

  describe("beside the value that Portfolio will show", () => {
    const check = casesOf({}, async (chain) => {
      const bought = { facility: "facility", classIndex: 1, dirtyWad: WAD };
      return told(await withReturns(withPortal(chain), bought, PLAN), /^Value/);
    });
    check("have no warning at that value", {}, "1.0000 USD");
    check(
      "announce the fall to the value after safety discounts",
      { portal: { value: DISCOUNTED } },
      "0.8000 USD, fall",
    );
    const unusable = { classes: WORTH.map((one) => ({ ...one, isUsable: false })) };
    check("name no value that is not usable", { portal: { value: unusable } }, "not known");
  });

  describe("for the equity of a purchase that can be called", () => {
    const callable = { ownership: "purchase", callableAt: "1" };
    const portalOf = (assets: number, facility = {}) => {
      const payoffs = [{ payoffAt: "0", state: "Performing", payments: paying(assets) }];
      return { portal: { facility: { ...callable, ...facility }, outcomes: { payoffs } } };
    };
    const usual = {
      ...portalOf(1_100),
      "equity.facility": at("facility"),
      "senior.facility": at("facility"),
      "equity.totalSupply": 1_000n,
      "facility.isPurchase": true,
      "facility.classCount": 2n,
      "facility.classToken": at("equity"),
      "facility.classAt": { terms: { scheduledWad: [] } },
      "facility.state": stateOf("Performing"),
      "facility.asset": at("asset"),
    };
    const check = casesOf(usual, async (chain) => {
      const bought = { shareToken: at("equity"), asset: at("asset"), shares: 10n, assets: 10n };
      return told(
        await withYieldToWorst(withPortal(chain), { ...bought, ...(chain.answers["bought"] as object) }, PLAN),
      );
    });
    check("include the worst payoff", {}, "20.00 %, 10.00 %, callable");
    check("mark a loss in it", portalOf(999), /!, callable$/);
    check("mark no loss if the price comes back", portalOf(1_000), /[^!], callable$/);
    check("are unknown for a price in another token", { bought: { asset: at("yen") } }, "not known, unknown");
    check("are unknown without the payoffs", { portal: { facility: callable } }, "not known, unknown");
    check("are unknown if nothing can be read", { portal: null }, "not known, unknown, ask");
    check("leave out the senior tranche", { bought: { shareToken: at("senior") } }, "");
    check("leave out one that was paid off", portalOf(1_100, { paidOffAt: "1" }), "");
    check("leave out one in enforcement", { "facility.state": stateOf("Enforcement") }, "");
  });

  describe("for a market", () => {
    const usual = { ...MARKET_ANSWERS, ...loanOf("me", 50_000n * USD, 200_000n * USD) };
    const check = casesOf(usual, async (chain) =>
      told(await planDeposit(withPortal(chain), MARKET, 50_000n * USD), /^Loss|^The same|expected back/),
    );
    check(
      "are a part of the deposits with the new one, and of a loan at the limit",
      {},
      "October 2025, -10.00 %!, -30.00 %!, -20.00 %!, not known!, up to 100%!",
    );
    const UNKNOWN = "not known, not known!, not known!, up to 100%!";
    check("are unknown without a portal", { portal: null }, UNKNOWN);
    check("are unknown if it fails", { portal: { outlook: null } }, UNKNOWN);
    check("are unknown if it does not know them", { portal: { outlook: { outlook: null } } }, UNKNOWN);
    check("name an early exit to a lender", { portal: { pool: { earlyExit } } }, /exit$/);
    casesOf(usual, async (chain) =>
      told(await movesPlan(withPortal(chain), MARKET, [{ verb: "borrow", asked: 1n }]), /^Loss/),
    )("name it to a borrower", { portal: { pool: { earlyExit } } }, "exit");
  });

  describe("for a holding", () => {
    const checkOf = (read: (api: ReturnType<typeof withPortal>["api"]) => Promise<HoldingProspect | unknown[]>) =>
      casesOf({}, async (chain) => {
        const found = await read(withPortal(chain).api);
        return Array.isArray(found) ? found : [found.yieldBps, found.lossBps];
      });
    const check = checkOf((api) => readTranche(api, "facility", 0));
    check("are those at its value", {}, "1000, 6000");
    checkOf((api) => readTranche(api, "facility", 1))(
      "are those at the value after safety discounts, which stands beside them",
      { portal: { value: DISCOUNTED } },
      "5000, 6250",
    );
    check(
      "have no yield without a usable price",
      { portal: { value: { classes: [{ ...WORTH[0], isUsable: false }] } } },
      "null, 6000",
    );
    check(
      "have none that the rent cannot pay",
      { portal: { outcomes: { outcomes: [run("Base", 1, 0)] } } },
      "null, 6000",
    );
    check("include the wait of a raise", { portal: { facility: { state: "Raising" } } }, "1000, 6000");
    check(
      "have no loss without its scenario",
      { portal: { outcomes: { outcomes: [], defaultLossAssets: [] } } },
      "1000, null",
    );
    const payoffs = [{ payments: paying(1_050) }];
    const portal = { facility: { ownership: "purchase", callableAt: "1" }, outcomes: { payoffs } };
    checkOf((api) => readTranche(api, "facility", 1))(
      "have the yield to worst of callable equity",
      { portal },
      "500, 7000",
    );
    // A tenth of the senior shares is worth 70.
    const checkBelowPar = checkOf(async (api) => {
      const outcomes = await api.request<never>("GET", "outcomes");
      const [facility, of] = [PORTAL["facility"] as never, CLASSES[0] as never];
      const onFacility = stakeOf(facility, of, 100n)!.lostIn(resultsOf(facility, of, outcomes).Default!);
      const { findLoss, lossBps } = await readTranche(api, "facility", 0);
      const loss = findLoss({ shares: 100n, assets: 70n })!;
      return [onFacility, `${loss.lostAssets} of ${loss.stakeAssets}`, lossBps];
    });
    checkBelowPar("have the facility's loss in money below par", {}, "60, 60 of 100, 6000");
    checkBelowPar(
      "lose no more than the debt if future interest goes unpaid too",
      { portal: { outcomes: losing(1_100) } },
      "100, 100 of 100, 10000",
    );
    const checkDeposit = checkOf((api) => readDeposit(api, MARKET.id));
    checkDeposit("are a deposit's part of the market's loss", {}, "400, 1500");
    checkDeposit("are unknown in a stranger's market", { portal: { market: { isInDeployment: false } } }, "null, null");
  });
});
