import { id, MaxUint256, ZeroHash } from "ethers";

import { marketKeeper } from "../../../server/keeper/capital.ts";
import { frozenPayee } from "../../../server/keeper/tokens.ts";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { hashFiling, meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { DEPLOYMENT, LACKING, MARKET, NOW, at, by, casesOf, refused, since } from "../../worlds/scripted.ts";
import { MARKET_ANSWERS, UNIT_SHARES, USD, loanOf, pricesOf } from "../../worlds/scriptedLoan.ts";

describe("the limits of the keeper's own money", () => {
  describe("as a bidder for a loan whose limit is 10,000", () => {
    const DEBT = 10_200n * USD;
    const borrowed = (name: string) => ["markets", "Borrow", [MARKET.id, at(name), at(name), at(name), 1n, 1n]];
    const usual = {
      ...MARKET_ANSWERS,
      ...loanOf("borrower", DEBT),
      events: [borrowed("repaid"), borrowed("borrower")],
      "markets.flaggedAt": NOW,
      "markets.flag": refused("Market_AlreadyFlagged"),
      "facility.lotCount": 1n,
      "facility.isPledged": true,
      "registry.lotCount": 1n,
      "valuation.workingShareBps": 10_000n,
      "telemetry.startEpoch": 1n,
      "telemetry.lastEpoch": 0n,
      "telemetry.commitments": ZeroHash,
    };
    const check = casesOf(usual, ({ contracts, turn }) => marketKeeper(contracts, DEPLOYMENT, at("me"))(turn));
    const APPROVED = "approve(markets 10210200001)";
    const LIQUIDATED = `liquidate(borrower 0 ${DEBT * UNIT_SHARES})`;
    const BOUGHT = `${APPROVED}, ${LIQUIDATED}`;

    check("buys from 2 % above the limit on, and allows a thousandth more than the debt", {}, BOUGHT);
    check("waits one unit below that", loanOf("borrower", DEBT - 1n), "waits: NearLimit");
    check("waits for a loan that is 1 % above its limit", loanOf("borrower", 10_100n * USD), "waits: NearLimit");
    check("takes the borrower's unclaimed income off the debt", { "markets.claimableIncome": 1n }, "waits: NearLimit");
    check("waits while the auction asks more than the exit price", pricesOf(100n, 110n), "waits: TooDear");
    const stepped = (storedScaled: bigint) => ({
      ...pricesOf(100n, 110n),
      "markets.lastStep": { storedScaled, steppedAt: NOW },
    });
    check("pays the exit price itself", stepped((PRICE_SCALE * 103n) / 100n), BOUGHT);
    check("pays nothing above it", stepped((PRICE_SCALE * 103n) / 100n + 1n), "waits: TooDear");
    check("waits without a price", { "price.price": LACKING }, "waits: TooDear");
    check(
      "judges an older market by its own price",
      { ...pricesOf(100n, 210n), "markets.lastStep": LACKING },
      "waits: TooDear",
    );
    const unseen = { "telemetry.lastEpoch": 1n, "telemetry.skipped": false, "telemetry.commitments": id("report") };
    check("buys nothing while its node lacks the newest report", unseen, "waits: LotDark");
    const reporting = (lotId: bigint, availableGpuSec: bigint) => {
      const meters = [packMeter(lotId, 700n, { ...emptyMeter(1n), availableGpuSec })];
      const filing = { reportHash: id("report") as Hex, submittedAt: NOW, meters };
      const submitted = [{ args: { ...filing, report: { meterWords: meterWordsOf(meters) } } }];
      return { ...unseen, "telemetry.commitments": hashFiling(filing), "telemetry.Submitted": submitted };
    };
    check("buys while a lot was up for half of the newest hour", reporting(1n, 1_800n), BOUGHT);
    check("buys nothing if it was up for less, although its share is whole", reporting(1n, 1_799n), "waits: LotDark");
    check("buys nothing if that report lacks the lot", reporting(2n, 3_600n), "waits: LotDark");
    const lessWorking = { "valuation.workingShareBps": 9_999n };
    check("buys nothing while a lot's working share is below 100 %", lessWorking, "waits: LotDark");
    check(
      "still writes off a loan against worthless shares then",
      { ...lessWorking, ...stepped(0n), ...pricesOf(0n), "price.isWorthless": true },
      BOUGHT,
    );
    const olderValuation = { "valuation.workingShareBps": LACKING };
    check("buys under a valuation that is too old for working shares", olderValuation, BOUGHT);
    check("still goes by the newest report there", { ...olderValuation, ...unseen }, "waits: LotDark");
    check("buys no shares that it may not hold", { "senior.canReceive": false }, "waits: MayNotHold");
    check("waits without money", { "asset.balanceOf": 0n }, "waits: NoMoney");
    check(
      "buys as much as its money pays for",
      { "asset.balanceOf": 1_001n },
      "approve(markets 1001), liquidate(borrower 0 999999999)",
    );
    for (const allowedUnits of [1n, MaxUint256])
      check(
        `replaces an allowance of ${allowedUnits} by way of zero`,
        { "asset.allowance": allowedUnits },
        `approve(markets 0), ${BOUGHT}`,
      );
    check("keeps an allowance that is exact", { "asset.allowance": 10_210_200_001n }, LIQUIDATED);
    const noSeat = { "senior.canTransfer": false };
    check(
      "limits a bid to the exit price",
      noSeat,
      `${APPROVED}, bid(borrower 0 ${DEBT * UNIT_SHARES} ${PRICE_SCALE} ${10n ** 24n + 5n})`,
    );
    check("sends no bid to an older market", { ...noSeat, "markets.lastStep": LACKING }, BOUGHT);
    const blocklisting = (name: string) => ({ "asset.isBlacklisted(address)": by({ [name]: 1n }, 0n) });
    check("pays nothing while the token is paused", { "asset.paused()": 1n }, "waits: Token_Paused");
    check("pays nothing while it is blocklisted", blocklisting("me"), "waits: Token_Blocklisted");

    const unflagged = { "markets.flag": undefined, "markets.flaggedAt": since("flag", 0n, NOW) };
    check("flags a loan before it buys", unflagged, `flag(borrower), ${BOUGHT}`);
    check(
      "flags nothing while the market is blocklisted",
      { ...unflagged, ...blocklisting("markets") },
      "waits: Token_Blocklisted",
    );
    check("buys nothing if the income has cured the loan", { ...unflagged, "markets.flaggedAt": 0n }, "flag(borrower)");
    check("shows both in a dry run", { ...unflagged, isDryRun: true }, "would flag, would liquidate");
    check("calls a later flag a step", { "markets.flag": undefined, isDryRun: true }, "would step, would liquidate");
    const healthy = { "markets.flag": refused("Market_Healthy") };
    check("removes the flag of a healthy loan", healthy, "unflag(borrower)");
    check("leaves any other healthy loan", { ...healthy, "markets.flaggedAt": 0n }, "");
    check(
      "buys nothing while the market refuses a flag",
      { "markets.flag": refused("Market_NoPrice") },
      "waits: Market_NoPrice",
    );
  });

  describe("for a refund", () => {
    const check = casesOf(
      {},
      async ({ contracts }) => (await frozenPayee(contracts, at("asset"), at("me")))?.kind ?? "pays",
    );
    check("holds back what Tether would freeze", { "asset.isBlackListed(address)": 1n }, "PayeeBlocklisted");
    check("pays an account that is not on the list", { "asset.isBlackListed(address)": 0n }, "pays");
    check("leaves it to a token that refuses by itself", { "asset.isBlacklisted(address)": 1n }, "pays");
  });
});
