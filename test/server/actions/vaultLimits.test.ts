import { buyClaim } from "../../../server/actions/vault/vaultClaim.ts";
import {
  cancelRedemption,
  deposit,
  readLaterShares,
  redeem,
  redeemPlan,
  requestsOf,
  take,
} from "../../../server/actions/vault/vault.ts";
import { time, type Text } from "../../../server/actions/figures.ts";
import { RAY } from "../../../server/protocol/units.ts";
import {
  DAY,
  HOUR,
  LACKING,
  NOW,
  at,
  by,
  casesOf,
  outlineOf,
  previewOf,
  refused,
  stateOf,
} from "../../worlds/scripted.ts";
import { appraisalOf } from "../../worlds/scriptedLoan.ts";

const ASSETS = 1_000_000_000n;
const KNOWN = {
  loss: /less than you deposit/,
  equity: /may hold equity/,
  suspended: /has suspended redemptions/,
  undrawn: /has ended its draws/,
  doubt: /in doubt/,
  low: /far below the deposit price/,
  risk: /may be nothing/,
};
const USUAL = {
  "gate.holderOf": { listed: true, category: 1n },
  "gate.minCategory": 0n,
  "asset.balanceOf": ASSETS,
  "asset.allowance": 0n,
  "vault.symbol": "V",
  "vault.decimals": 6n,
  "vault.balanceOf": 100n,
  "vault.convertToAssets": (shares: bigint) => shares,
  "vault.suspendedUntilAt": NOW,
  "vault.maxDiscountBps": 500n,
  "vault.requestIds": [],
  "senior.symbol": "A",
  "senior.decimals": 6n,
};
const OLDER = { "vault.batchSteps": LACKING };

describe("the limits of a vault's preview", () => {
  describe("for a deposit", () => {
    const usual = {
      ...USUAL,
      "vault.canReceive": true,
      "vault.isPaused": false,
      "vault.maxDeposit": ASSETS,
      "vault.previewDeposit": (assets: bigint) => assets,
      "vault.isSeniorOnly": true,
      amount: ASSETS,
    };
    const check = casesOf(usual, async ({ context, answers }) =>
      outlineOf(await deposit.plan(context, { amount: answers["amount"] as bigint }), KNOWN),
    );
    const DEPOSITED = `approve(vault ${ASSETS}), depositAtLeast(${ASSETS} me 995000000)`;
    check("takes all that fits, for at most 0.5 % fewer shares", {}, DEPOSITED);
    check("refuses a closed vault", { "gate.holderOf": { listed: false } }, "Invest_VaultClosed");
    check("refuses an account that may not hold its shares", { "vault.canReceive": false }, "Invest_NoCredential");
    check(
      "names a category that is too low",
      { "vault.canReceive": false, "gate.minCategory": 2n },
      "Credential_CategoryTooLow",
    );
    check("refuses during a pause", { "vault.isPaused": true }, "Vault_Paused");
    check("refuses one unit too many", { "vault.maxDeposit": ASSETS - 1n }, "Invest_OverDeposit");
    check("refuses more than is held", { "asset.balanceOf": ASSETS - 1n }, "Invest_NotEnough");
    const lacking = (assets: bigint) => ({
      "vault.maxDeposit": 0n,
      "vault.entryAssets": 1_000n,
      "vault.shortAssets": assets,
    });
    check("names seniors that lack too much", lacking(51n), "Vault_SeniorsShort");
    check("does not blame seniors at their limit", lacking(50n), "Invest_OverDeposit");
    check("warns of a suspension until it ends", { nowAt: NOW - 1n }, `${DEPOSITED}, suspended`);
    check("warns of equity", { "vault.isSeniorOnly": false }, `${DEPOSITED}, equity`);
    check(
      "deposits into an older vault without a limit",
      OLDER,
      `approve(vault ${ASSETS}), deposit(${ASSETS} me), equity`,
    );
    const losing = (lost: bigint, amount = ASSETS) => ({ amount, "vault.convertToAssets": amount - lost });
    check("warns of a loss of one basis point", losing(100_000n), `${DEPOSITED}, loss`);
    check("does not of less", losing(99_999n), DEPOSITED);
    check("warns of a loss of one cent", losing(10_000n, 20_000n), /loss$/);
    check("does not of less than that", losing(9_999n, 20_000n), /\)$/);
  });

  describe("for a redemption", () => {
    const usual = {
      ...USUAL,
      "vault.requestRedeem": 1n,
      "vault.pendingShares": 0n,
      "vault.batch": { openedAt: NOW - 60n, requestedShares: 1n },
      "vault.totalAssets": 9_500n,
      "vault.leastTotalAssets": 9_500n,
      "vault.batchIds": { oldestId: 1n },
      "vault.batchSteps": { stepCount: 0n },
      "vault.classTokens": [at("equity"), at("senior")],
      "vault.holdingOf": by({ senior: { facility: at("facility"), classIndex: 0n, shares: 1n } }, { shares: 0n }),
      "facility.state": stateOf("Performing"),
      "facility.paysSurplus": true,
    };
    const WAITS = { "59 minutes": HOUR - 60n, "an hour": HOUR, "a day": DAY, "25 hours": DAY + HOUR };
    const check = casesOf(usual, async ({ context, answers }) => {
      const plan = await redeemPlan(context, answers["shares"] as bigint | undefined, () => Promise.resolve(NOW + DAY));
      const waits = plan.effects.flatMap(({ after }) => {
        const text = (figure: unknown) =>
          JSON.stringify(figure, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
        return Object.entries(WAITS).flatMap(([name, sec]) => (text(time(NOW + sec)) === text(after) ? [name] : []));
      });
      return [...outlineOf(plan, KNOWN), ...waits];
    });
    const ASKED = "requestRedeem(100 me me)";
    check("asks for all shares, and names the earliest and the expected time", {}, `${ASKED}, an hour, a day`);
    check("refuses no shares", { shares: 0n }, "Invest_NoVaultShares");
    check("refuses more than are held", { shares: 101n }, "Invest_NotEnough");
    check("counts an older vault's hour from its first request", OLDER, `${ASKED}, 59 minutes, a day`);
    check(
      "warns of a low price, whose first step takes no time",
      { "vault.totalAssets": 9_400n },
      `${ASKED}, low, an hour, a day`,
    );
    check("adds a day for each further step", { "vault.totalAssets": 9_399n }, `${ASKED}, low, 25 hours, 25 hours`);
    check(
      "waits for the end of a suspension",
      { "vault.suspendedUntilAt": NOW + DAY },
      `${ASKED}, suspended, a day, a day`,
    );
    for (const state of ["Raising", "Funding"] as const)
      check(`names no time while a tranche is in ${state}`, { "facility.state": stateOf(state) }, `${ASKED}, undrawn`);
    check(
      "is not held by an older facility",
      { "facility.state": stateOf("Funding"), "facility.paysSurplus": LACKING },
      `${ASKED}, an hour, a day`,
    );
    check(
      "names no time while a tranche is in doubt",
      { "valuation.exitPriceWad": refused("Valuation_RentInDoubt") },
      `${ASKED}, doubt`,
    );

    const checkPaid = casesOf(usual, async ({ context, answers }) => {
      const plan = await redeemPlan(context, undefined, () => Promise.resolve(answers["paidAt"] as bigint));
      return [
        (plan.preview as { paidInFullAt: bigint }).paidInFullAt - NOW,
        ...outlineOf({ warnings: plan.warnings! }, { assumes: /assumes that all rent/ }),
      ];
    });
    checkPaid("expects no payment before the earliest", { paidAt: NOW }, "3600");
    checkPaid("assumes nothing of cash that is there", { paidAt: NOW + 2n * HOUR }, "7200");
    checkPaid("says what a later date assumes", { paidAt: NOW + 2n * HOUR + 1n }, "7201, assumes");

    const checkEstimate = casesOf(usual, async ({ context }) => {
      const { effects, steps } = await redeem.plan(context, {});
      return [steps.length, (effects.at(-1)!.after as Text).en];
    });
    const answering = (vault: object) => ({
      api: { request: () => Promise.resolve({ ...vault, asOfAt: String(NOW), incomeAssets: "0", inflows: [] }) },
    });
    const invested = { isUsable: true, totalShares: "100", exitAssets: "100", cashAssets: "0", pendingShares: "0" };
    checkEstimate("says that the month needs an API", {}, "1, not known without --api");
    checkEstimate(
      "makes the request although the API fails",
      { api: { request: () => Promise.reject(new Error("down")) } },
      "1, not known: the portal did not answer",
    );
    checkEstimate("says that no schedule pays it", answering(invested), /^1, not known: scheduled payments/);
    checkEstimate("names no month without a valid value", answering({ isUsable: false }), "1, not known yet");
  });

  describe("for requests", () => {
    const usual = {
      ...USUAL,
      "vault.requestIds": [1n, 2n, 3n],
      "vault.pendingRedeemRequest": by({ 1: 5n }, 0n),
      "vault.claimableCancelRedeemRequest": by({ 2: 7n }, 0n),
      "vault.claimableRedeemRequest": 0n,
      "vault.maxWithdraw": 9n,
    };
    const batches = {
      "vault.batch": (batchId: bigint) => ({ openedAt: batchId > 4n ? 0n : NOW, heldShares: 10n ** batchId }),
    };
    const checkLater = casesOf({ ...usual, ...batches }, async ({ context }) =>
      readLaterShares(context, await requestsOf(context)),
    );
    checkLater("counts the batches behind one that waits", {}, "11100");
    checkLater(
      "counts them from the last that waits",
      { "vault.pendingRedeemRequest": by({ 1: 5n, 3: 5n }, 0n) },
      "10000",
    );
    checkLater("counts none if none waits", { "vault.pendingRedeemRequest": 0n }, "0");
    const check = casesOf(usual, async ({ context, answers }) => {
      const plan = await cancelRedemption.plan(context, { request: answers["request"] as bigint });
      return [...outlineOf(plan), ...previewOf(plan)];
    });
    check(
      "cancels what waits, and takes back what was cancelled",
      {},
      "cancelRedeemRequest(1 me), claimCancelRedeemRequest(1 me me), claimCancelRedeemRequest(2 me me), 12",
    );
    check("keeps to the named request", { request: 2n }, "claimCancelRedeemRequest(2 me me), 7");
    check("refuses one that has nothing", { request: 3n }, "Vault_NothingPending");
    const checkTaking = casesOf(usual, async ({ context }) => outlineOf(await take.plan(context, {})));
    checkTaking("claims all that was paid", { "vault.maxRedeem": 1n }, "redeem(1 me me)");
    checkTaking("refuses if nothing was", { "vault.maxRedeem": 0n }, "Invest_NothingReady");
  });

  describe("for the purchase of a claim", () => {
    const usual = {
      ...USUAL,
      "facility.asset": at("asset"),
      "facility.claimAssets": 50n,
      "vault.offeredAssets": 10n,
      "senior.canReceive": true,
      "senior.balanceOf": 5n,
      "senior.totalSupply": 10n,
      "senior.principalPerShareRay": 2n,
      "senior.interestPerShareRay": 3n,
    };
    const place = { facility: at("facility"), classIndex: 0n, token: at("senior") };
    const check = casesOf(usual, async ({ context, answers }) =>
      outlineOf(await buyClaim.plan(context, { class: place, maxPrice: answers["maxPrice"] as bigint }), KNOWN),
    );
    const bought = (assets: number) =>
      `approve(vault ${assets}), buyClaim(senior ${assets} ${RAY / 1_000n + 5n}), risk`;
    check("pays at most the present price", {}, bought(10));
    check("pays at most a given one", { maxPrice: 12n }, bought(12));
    check("refuses a price above it", { maxPrice: 9n }, "Vault_PriceAbove");
    check("refuses what is not offered", { "vault.offeredAssets": LACKING }, "Vault_NotOffered");
    check("refuses a buyer who may not hold the shares", { "senior.canReceive": false }, "Invest_NoCredential");
    check(
      "names a category that is too low",
      { "senior.canReceive": false, "gate.minCategory": 2n },
      "Credential_CategoryTooLow",
    );
    check("asks again at a price far above the value", appraisalOf(181n), `${bought(10)}, far price`);
    check("does not near it", appraisalOf(182n), bought(10));
    check("refuses a buyer without the money", { "asset.balanceOf": 9n }, "Invest_NotEnough");
  });
});
