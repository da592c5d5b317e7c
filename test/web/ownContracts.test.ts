import { expect } from "chai";

import type { Call } from "../../server/actions/action.ts";
import { BID, BUY } from "../../server/actions/compute/buying.ts";
import { RESELL } from "../../server/actions/compute/holding.ts";
import { lenderOf } from "../../server/actions/operator/lenders.ts";
import { movesPlan } from "../../server/actions/lending/loans.ts";
import { demandClass, demandOwnContracts } from "../../server/actions/ownContracts.ts";
import { rightIdOf } from "../../server/protocol/compute/rights.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { marketId } from "../../server/protocol/marketId.ts";
import type { Advance } from "../../server/schemas/operators.ts";
import { HOUR, LACKING, MARKET, NOW, OLDER_DEPLOYMENT, argumentsOf, at, by, casesOf } from "../worlds/scripted.ts";

const FOREIGN = "Action_ForeignContract";
const YEN = { code: "JPY", address: at("yenVault"), asset: at("yen") };

// The deployment lacks the facility "newer". The stranger's contracts answer as true ones do.
const USUAL = {
  "facilities.isFacility": by({ facility: true, newer: true }, false),
  "currencies.currencyOf": by({ yen: { code: "0x4a5059", decimalCount: 18n } }, { decimalCount: 0n }),
  "facility.asset": at("asset"),
  "facility.sponsor": at("sponsor"),
  "facility.classToken": by({ 0: at("senior"), 1: at("equity") }),
  "senior.decimals": 6n,
  "yen.decimals": 18n,
  "newer.asset": at("unlisted"),
  "newer.classCount": 2n,
  "newer.classToken": by({ 1: at("newerClass") }, at("newerSenior")),
  "newerClass.facility": at("newer"),
  "stranger.asset": at("strangersToken"),
  "stranger.sponsor": at("sponsor"),
  "stranger.classCount": 1n,
  "stranger.classToken": at("strangersClass"),
  "strangersClass.facility": at("stranger"),
  "claimingClass.facility": at("newer"),
};

describe("portal: addresses that the API names", () => {
  describe("in a plan's calls", () => {
    const calling = (to: string) => ({ to: at(to), data: "0x12345678" });
    const moving = (name: "approve" | "transfer", token: string, to: string) => {
      return { to: at(token), data: INTERFACES.classToken.encodeFunctionData(name as "approve", [at(to), 1n]) };
    };
    const run = casesOf(USUAL, ({ context, answers }) => demandOwnContracts(context, answers["calls"] as Call[]));
    const accepts = (title: string, ...calls: Call[]) => run(`accepts ${title}`, { calls }, "");
    const refuses = (title: string, ...calls: Call[]) => run(`refuses ${title}`, { calls }, FOREIGN);

    accepts("the deployment's contracts", ...["leases", "facility", "senior"].map(calling));
    run(
      "accepts the vaults of an older deployment",
      { deployment: { ...OLDER_DEPLOYMENT, vaults: [YEN] }, calls: ["vault", "yenVault"].map(calling) },
      "",
    );
    accepts("a facility and a class that are newer than the deployment", calling("newer"), calling("newerClass"));
    accepts("an approval of any token for the exchange", moving("approve", "strangersToken", "exchange"));
    accepts("a payment in a listed token", moving("transfer", "yen", "operator"));
    accepts("a payment in a facility's own token", calling("newer"), moving("transfer", "unlisted", "operator"));
    refuses("a call of a stranger's contract", calling("leases"), calling("stranger"));
    refuses("an approval for it", moving("approve", "asset", "stranger"));
    refuses("a class of it", calling("strangersClass"));
    refuses("a token that only names a true facility", calling("claimingClass"));
    refuses("a payment in another token", calling("facility"), moving("transfer", "strangersToken", "operator"));
    refuses("a call of a listed token that is no payment", moving("transfer", "yen", "operator"), calling("yen"));
    refuses("a listed token as a spender", moving("approve", "asset", "yen"));
  });

  describe("as a class", () => {
    const check = casesOf(
      { ...USUAL, facility: "facility", token: "senior", decimalCount: 6 },
      ({ context, answers }) => {
        const [facility, token] = [at(answers["facility"] as string), at(answers["token"] as string)];
        return demandClass(context, { facility, classIndex: 0n, token }, answers["decimalCount"] as number);
      },
    );
    check("accepts a true one", {}, "");
    check("refuses a stranger's facility", { facility: "stranger", "stranger.classToken": at("senior") }, FOREIGN);
    check("refuses the token of another class", { token: "equity", "equity.decimals": 6n }, FOREIGN);
    check("refuses other decimals", { decimalCount: 8 }, FOREIGN);
    check("needs no decimals", { decimalCount: undefined }, "");
    check("refuses a class that the facility lacks", { "facility.classToken": LACKING }, FOREIGN);
    check("does not blame the server for a node that fails", { "senior.decimals": new Error("away") }, /^Error: away/);
  });

  describe("as a lender", () => {
    const { inputs } = INTERFACES.facilities.getEvent("FacilityCreated");
    const created = argumentsOf(inputs, { facility: at("facility"), advanceBps: 7_000n, initialReserveAssets: 5n });
    const events = [["facilities", "FacilityCreated", created]];
    const check = casesOf({ ...USUAL, events, facility: "facility" }, async ({ context, answers }) => {
      const facility = at(answers["facility"] as string);
      const lies = { sponsor: at("stranger"), asset: at("yen"), advanceBps: 1, keptAssets: "9", minEvidenceClass: 0 };
      const lender = await lenderOf(context, { ...lies, facility } as Advance);
      return [lender.sponsor, lender.asset, lender.advanceBps, lender.initialReserveAssets];
    });
    check("takes its terms from the chain", {}, "sponsor, asset, 7000, 5");
    check("takes its sponsor and token from a node without history", { events: [] }, "sponsor, asset, 1, 9");
    check("refuses a stranger's contract", { facility: "stranger" }, FOREIGN);
  });

  describe("as a market", () => {
    const params = { ...MARKET.params, oracle: at("stranger") };
    casesOf(USUAL, ({ context }) => movesPlan(context, { id: MARKET.id, params }, [{ verb: "borrow", asked: 1n }]))(
      "refuses a known id with other parameters",
      {},
      "Invest_UnknownMarket",
    );

    it("computes the id from the parameters", async () => {
      const { placeOf } = (await import(import.meta.resolve("../../web/parts/loans/marketNow.ts"))) as {
        placeOf: (market: object) => { id: string };
      };
      expect(placeOf({ id: MARKET.id, params }).id).to.equal(marketId(Object.values(params)));
    });
  });

  describe("as a right to GPU-hours", () => {
    const rightId = rightIdOf({ seriesKey: 7n, fromIndex: 2n, untilIndex: 12n, priceAssets: 3n });
    const series = { seriesId: String(7n << 96n), lotId: "1", modelName: "H100", country: "JP" };
    const told = { series, fromAt: NOW, untilAt: NOW + 10n * HOUR, priceAssets: 3n };
    const listed = { "compute.listingOf": { rightId, seller: at("seller"), priceAssets: 3n, gpuCount: 8n } };
    const buying = casesOf({ ...USUAL, ...listed, "compute.balanceOf": 0n, lie: {} }, ({ context, answers }) => {
      const listing = { ...told, listingId: 1n, ...(answers["lie"] as object) };
      return BUY.plan(context, { listing, gpus: 8n, price: 3n });
    });
    buying("goes on to the seller's balance if the facts are true", {}, "Compute_NotEnough");
    buying("refuses a resale of more hours than were shown", { lie: { untilAt: NOW + HOUR } }, "Compute_OtherRight");
    buying("refuses another first price", { lie: { priceAssets: 4n } }, "Compute_OtherRight");
    buying(
      "refuses another series",
      { lie: { series: { ...series, seriesId: String(9n << 96n) } } },
      "Compute_OtherRight",
    );

    const auctionedId = rightIdOf({ seriesKey: 7n, fromIndex: 0n, untilIndex: 10n, priceAssets: 0n });
    const auctioned = {
      "compute.listingOf": { ...listed["compute.listingOf"], rightId: auctionedId },
      "compute.statusOf": { forwardAssets: 3n },
    };
    buying("goes on with an auction's true price", auctioned, "Compute_NotEnough");
    buying("refuses another price of an auction", { ...auctioned, lie: { priceAssets: 4n } }, "Compute_OtherRight");

    const shortened = { ...series, seriesId: String(auctionedId), fromAt: NOW, untilAt: NOW + HOUR, closesAt: NOW };
    casesOf(USUAL, ({ context }) => BID.plan(context, { series: shortened as never, gpus: 1n, price: 3n }))(
      "refuses a bid for more hours than were shown",
      {},
      "Compute_OtherRight",
    );

    const right = { rightId, gpuCount: 8n, fromAt: NOW, untilAt: NOW + HOUR, endAt: NOW + HOUR, priceAssets: 3n };
    casesOf(USUAL, ({ context }) => RESELL.plan(context, { right, price: 3n }))(
      "refuses to resell more hours than were shown",
      {},
      "Compute_OtherRight",
    );
  });
});
