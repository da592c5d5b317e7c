import { ZeroAddress, ZeroHash, makeError } from "ethers";

import { claimAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { CLASS_FIELDS } from "../../../server/actions/shares/classes.ts";
import { recoverWallet } from "../../../server/actions/shares/recovery.ts";
import { claim, freeSeat, subscribe, transfer } from "../../../server/actions/shares/shares.ts";
import { checkTokens } from "../../../server/actions/stablecoin/tokenRefusals.ts";
import { approvalSteps, unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { CAUTION_WORDS } from "../../../server/protocol/financing/cautions.ts";
import { AGENT_ROLE_ID, ENFORCER_DELAY_SEC, ENFORCER_ROLE_ID } from "../../../server/protocol/roles.ts";
import {
  DEPLOYMENT,
  MARKET,
  OLDER_DEPLOYMENT,
  argumentsOf,
  at,
  by,
  casesOf,
  outlineOf,
  previewOf,
  refused,
  type Answers,
} from "../../worlds/scripted.ts";
import { MARKET_ANSWERS, holding, loanOf } from "../../worlds/scriptedLoan.ts";

const tokenOf = (name: string, symbol: string) => ({
  [`${name}.symbol`]: symbol,
  [`${name}.decimals`]: 6n,
  [`${name}.facility`]: at("facility"),
  [`${name}.balanceOf`]: by({ me: 100n }, 0n),
  [`${name}.canReceive`]: true,
  [`${name}.claimableAssets`]: 0n,
});
const USUAL = {
  ...tokenOf("senior", "RB1-A"),
  ...tokenOf("equity", "RB1-RES"),
  "asset.symbol": "USD",
  "asset.decimals": 6n,
  "asset.balanceOf": 100n,
  "asset.allowance": 0n,
  "facility.asset": at("asset"),
  "facility.classCount": 2n,
  "gate.holderOf": { category: 1n },
  "gate.minCategory": 0n,
};
const SENIOR = { facility: at("facility"), classIndex: 0n, token: at("senior") };
const EQUITY = { ...SENIOR, classIndex: 1n, token: at("equity") };

describe("the limits of a preview for shares", () => {
  describe("for a subscription", () => {
    const usual = {
      ...USUAL,
      "facility.classAt": { terms: { couponBps: 1n, targetAssets: 1_000n }, raisedAssets: 0n },
      "facility.borrower": at("borrower"),
      "facility.listedCount": 1n,
      "facility.debtTerms": { floating: [] },
      "authority.getTargetFunctionRole": (_: string, selector: string) =>
        selector === INTERFACES.facility.getFunction("standstill").selector ? AGENT_ROLE_ID : ENFORCER_ROLE_ID,
      "authority.getAccess": { since: 1n, currentDelay: BigInt(ENFORCER_DELAY_SEC), effect: 0n },
      "authority.hasRole": { isMember: true },
      events: [["authority", "RoleGranted", [ENFORCER_ROLE_ID, at("agent"), ENFORCER_DELAY_SEC, 1, true]]],
      class: SENIOR,
    };
    const check = casesOf(usual, async ({ context, answers }) => {
      const plan = await subscribe.plan(context, { class: answers["class"] as typeof SENIOR, amount: 100n });
      const cautions = Object.entries(CAUTION_WORDS).filter(([, words]) => plan.warnings?.includes(words));
      return [...outlineOf(plan), ...cautions.map(([name]) => name)];
    });
    const SUBSCRIBED = "approve(facility 100), subscribe(0 100)";
    check("approves exactly its amount", {}, SUBSCRIBED);
    check("refuses more than is held", { "asset.balanceOf": 99n }, "Invest_NotEnough");
    check("refuses an account without a credential", { "senior.canReceive": false }, "Invest_NoCredential");
    check(
      "names a category that is too low",
      { "senior.canReceive": false, "gate.minCategory": 2n },
      "Credential_CategoryTooLow",
    );
    check("waits for the agent's roles", { "authority.getTargetFunctionRole": 0n }, "Agent_NoRoles");
    check("waits for an agent", { "authority.hasRole": { isMember: false } }, "Agent_Missing");
    check("keeps a loan's equity for its borrower", { class: EQUITY }, "Facility_Reserved");
    check(
      "lets the borrower have it",
      { class: EQUITY, "facility.borrower": at("me") },
      "approve(facility 100), subscribe(1 100)",
    );
    check("warns of a facility without an owner", { "facility.borrower": ZeroAddress }, `${SUBSCRIBED}, NoOwner`);
    check("warns of one that lists nothing", { "facility.listedCount": 0n }, `${SUBSCRIBED}, NothingListed`);
  });

  describe("for a holder", () => {
    const check = casesOf({ ...USUAL, "senior.canTransfer": true }, async ({ context }) =>
      outlineOf(await transfer.plan(context, { class: SENIOR, shares: 100n, to: at("other") }), {
        final: /cannot be undone/,
      }),
    );
    check("transfers all shares, with a warning", {}, "transfer(other 100), final");
    check("refuses one more", { "senior.balanceOf": 99n }, "Invest_MayNotTransfer");
    check("refuses what the gate refuses", { "senior.canTransfer": false }, "Invest_MayNotTransfer");
    const checkClaim = casesOf(USUAL, async ({ context }) => outlineOf(await claim.plan(context, { class: SENIOR })));
    checkClaim("claims one unit", { "senior.claimableAssets": 1n }, "claim(me)");
    checkClaim("refuses to claim nothing", {}, "Invest_NothingToClaim");
    const checkSeat = casesOf({ ...USUAL, "senior.isSeatKept": true, "senior.holderCount": 5n }, async ({ context }) =>
      previewOf(await freeSeat.plan(context, { class: SENIOR })),
    );
    checkSeat("frees no seat while it holds shares", {}, "senior, 5");
    checkSeat("frees its seat without them", { "senior.balanceOf": 0n }, "senior, 4");
    checkSeat("refuses without a kept seat", { "senior.isSeatKept": false }, "ClassToken_NoSeatKept");
  });

  describe("for the name of a tranche", () => {
    const check = casesOf(USUAL, async ({ context, answers }) => {
      const earlier = { facility: answers["facility"] } as never;
      return (await CLASS_FIELDS.class.read(answers["name"] as string, context, earlier)).token;
    });
    const twin = { address: at("twin"), classTokens: [at("copy")] };
    const two = {
      ...tokenOf("copy", "RB1-A"),
      deployment: { ...DEPLOYMENT, facilities: [...DEPLOYMENT.facilities, twin] },
    };
    for (const name of ["1", "rb1-res", "Residual"]) check(`reads ${name}`, { name }, "equity");
    check("refuses an index that does not exist", { name: "2" }, "Invest_UnknownClass");
    check("refuses a symbol that two tranches have", { ...two, name: "RB1-A" }, "Invest_WhichClass");
    check("refuses an index without its facility", { ...two, name: "0" }, "Invest_WhichFacility");
    check("keeps to the named facility", { ...two, name: "RB1-A", facility: at("twin") }, "copy");
    check(
      "refuses an unknown facility",
      { name: "0", facility: at("twin"), "facilities.isFacility": false },
      "Invest_UnknownFacility",
    );
  });

  describe("for a lost wallet", () => {
    const position = (changes: object) => ({
      "markets.position": { supplyShares: 0n, borrowShares: 0n, collateralShares: 0n, ...changes },
    });
    const usual = {
      ...USUAL,
      ...MARKET_ANSWERS,
      ...loanOf("me", 0n),
      deployment: OLDER_DEPLOYMENT,
      ...tokenOf("vault", "V"),
      "vault.balanceOf": 0n,
      "vault.requestIds": [],
      ...position({}),
      "senior.successorOf": at("me"),
      "vault.successorOf": at("me"),
      "markets.claimableIncome": 0n,
    };
    const KNOWN = {
      lent: /cannot be taken over/,
      income: /stay in the market/,
      debt: /debt becomes yours/,
      behind: /stay behind/,
      queued: /exit redeem --for/,
      anew: /starts anew/,
    };
    const check = casesOf(usual, async ({ context }) =>
      outlineOf(await recoverWallet.plan(context, { class: SENIOR, lost: at("lost") }), KNOWN),
    );
    check("refuses any other account than its successor", { "senior.successorOf": at("other") }, "Invest_NotSuccessor");
    check("takes over collateral", position({ collateralShares: 1n }), "recover(lost), asks");
    check("warns of its debt", position({ collateralShares: 1n, borrowShares: 1n }), "recover(lost), debt, asks");
    check(
      "stops before a debt above its shares' value joins the successor's own collateral",
      { ...position({ collateralShares: 1n, borrowShares: 10n ** 12n }), "price.price": 1n },
      "recover(lost), debt, stops: unbackedLoan, asks",
    );
    check("takes over income without collateral", { "markets.claimableIncome": 1n }, "recover(lost), income, asks");
    check(
      "takes over held money without collateral",
      { deployment: DEPLOYMENT, ...holding(1n) },
      "recover(lost), anew, asks",
    );
    check("warns that a deposit stays", position({ supplyShares: 1n }), "lent");
    check("takes over vault shares", { "vault.balanceOf": 1n }, "recover(senior lost), asks");
    check("takes over requests without shares", { "vault.successorOf": ZeroAddress }, "recover(senior lost), asks");
    check(
      "warns of shares that stay",
      { "vault.balanceOf": 1n, "vault.recover": refused("Vault_NotListed") },
      "behind",
    );
    check(
      "warns of requests that stay",
      { "vault.requestIds": [1n], "vault.successorOf": ZeroAddress, "vault.recover": refused("Vault_NotListed") },
      "behind, queued",
    );
  });

  describe("for all claims together", () => {
    const positions = [SENIOR, EQUITY].map((place) => ({
      ...place,
      symbol: "S",
      asset: at("asset"),
      claimableAssets: "1",
    }));
    const check = casesOf(
      { ...USUAL, "senior.claimableAssets": 1n, "equity.claimableAssets": 1n },
      async ({ context }) =>
        outlineOf(await claimAllPlan(context, { positions } as never), { refused: /cannot be claimed now/ }),
    );
    check("claims from each source", {}, "claim(me), claim(me)");
    check("says nothing of one that was claimed meanwhile", { "senior.claimableAssets": 0n }, "claim(me)");
    check("names one that refuses, and goes on", { "senior.claim": refused("No") }, "claim(me), refused");
    check("gives the reason if all refuse", { "senior.claim": refused("No"), "equity.claimableAssets": 0n }, "No");
    check(
      "does not take a node's failure for a refusal",
      { "senior.claimableAssets": makeError("", "TIMEOUT", {} as never) },
      "TIMEOUT",
    );
  });
});

describe("the limits of a preview for a stablecoin", () => {
  const checkApproval = casesOf({}, async ({ context }) =>
    outlineOf({
      steps: await approvalSteps(context, { token: at("asset"), symbol: "USD" }, 5n, at("markets"), { en: "", ja: "" }),
    }),
  );
  checkApproval("needs no approval for what is allowed", { "asset.allowance": 5n }, "");
  checkApproval("approves the amount if one unit lacks", { "asset.allowance": 4n }, "approve(markets 5)");

  casesOf(
    { "yen.symbol": `a\n${"b".repeat(39)}`, "yen.decimals": 0n },
    async ({ context }) => (await unitOf(context, at("yen"))).symbol,
  )("shows a symbol in one line of 40 characters at most", {}, `a ${"b".repeat(38)}`);

  const calling = (contract: keyof typeof INTERFACES, name: string, args: unknown[], to: string = contract) => ({
    to: at(to),
    data: (INTERFACES[contract] as typeof INTERFACES.gate).encodeFunctionData(name as never, args as never),
  });
  const approving = (spender: string) => calling("classToken", "approve", [at(spender), 1n], "asset");
  const ME = at("me");
  const order = (isSell: boolean) => ({
    maker: at("maker"),
    taker: ZeroAddress,
    shareToken: at("senior"),
    asset: at("asset"),
    isSell,
    shares: 1n,
    assets: 1n,
    maxAccruedAssets: 0n,
    maxFeeBps: 0n,
    expiresAt: 0n,
    nonce: 0n,
    salt: ZeroHash,
  });
  const CALLS = {
    subscription: calling("facility", "subscribe", [0, 1n]),
    claim: calling("classToken", "claim", [ME], "senior"),
    supply: calling("markets", "supply", [MARKET.params, 1n, 0n, ME, "0x"]),
    repayment: calling("markets", "repay", [MARKET.params, 1n, 0n, ME, "0x"]),
    loan: calling("markets", "settleLoan", [MARKET.params, ME]),
    withdrawal: calling("markets", "withdraw", [MARKET.params, 1n, 0n, ME, ME]),
    purchase: calling("exchange", "fill", [order(true), "0x", 1n, 1n, ME]),
    sale: calling("exchange", "fill", [order(false), "0x", 1n, 1n, ME]),
  };
  const KNOWN = {
    paused: /has paused/,
    frozen: /could not leave again/,
    fee: /transfer fee/,
    refused: /refuses this payment/,
  };
  const check = casesOf({ ...USUAL, passed: [] }, async ({ context, answers }) =>
    outlineOf(
      { warnings: await checkTokens(context, ME, answers["calls"] as never, answers["passed"] as never) },
      KNOWN,
    ),
  );
  const listing = (view: string, name: string): Answers => ({ [`asset.${view}(address)`]: by({ [name]: 1n }, 0n) });
  const tether = (name: string) => listing("isBlackListed", name);
  const [paused, fee] = [{ "asset.paused()": 1n }, { "asset.basisPointsRate()": 1n, "asset.maximumFee()": 1n }];
  for (const [name, call] of Object.entries(CALLS))
    check(`refuses a ${name} during a pause`, { ...paused, calls: [call] }, "Token_Paused");
  const PAID = {
    subscription: "facility",
    claim: "me",
    supply: "markets",
    loan: "me",
    withdrawal: "me",
    purchase: "maker",
    sale: "me",
  };
  for (const [name, recipient] of Object.entries(PAID))
    check(
      `refuses a ${name} whose money Tether would freeze`,
      { ...tether(recipient), calls: [CALLS[name as keyof typeof PAID]] },
      "Token_RecipientBlocklisted",
    );
  check("only warns of that for a repayment", { ...tether("markets"), calls: [CALLS.repayment] }, "frozen");
  check(
    "refuses it although the trial has passed",
    { ...tether("me"), calls: [CALLS.claim], passed: [CALLS.claim] },
    "Token_RecipientBlocklisted",
  );
  check("believes a trial that passed during a pause", { ...paused, calls: [CALLS.claim], passed: [CALLS.claim] }, "");
  check(
    "does not if only one of two calls was tried",
    { ...paused, calls: [CALLS.claim, CALLS.loan], passed: [CALLS.claim] },
    "Token_Paused",
  );
  check("only warns of a pause before an approval for later", { ...paused, calls: [approving("exchange")] }, "paused");
  check(
    "refuses an approval for an offer whose price Tether would freeze",
    { ...tether("me"), calls: [calling("classToken", "approve", [at("exchange"), 1n], "senior")] },
    "Token_RecipientBlocklisted",
  );
  check("only warns of that for a lease", { ...tether("leases"), calls: [approving("leases")] }, "frozen");
  const stop = calling("compute", "stop", argumentsOf(INTERFACES.compute.getFunction("stop").inputs));
  check("only warns of a refund that the market would keep", { ...paused, calls: [stop] }, "paused");
  check("only warns of one that Tether would freeze", { ...tether("me"), calls: [stop] }, "frozen");
  for (const view of ["isBlacklisted", "isBlackListed", "isBlocked", "isFrozen", "frozen"])
    check(`refuses a payer that ${view} names`, { ...listing(view, "me"), calls: [CALLS.supply] }, "Token_Blocklisted");
  for (const view of ["isBlacklisted", "isFrozen", "frozen"])
    check(
      `refuses a recipient that ${view} names`,
      { ...listing(view, "me"), calls: [CALLS.claim] },
      "Token_Blocklisted",
    );
  check(
    "refuses a spender that isBlocked names",
    { ...listing("isBlocked", "exchange"), calls: [CALLS.sale] },
    "Token_Blocklisted",
  );
  check("lets Tether on Ethereum have such a spender", { ...tether("exchange"), calls: [CALLS.sale] }, "");
  check("refuses a payment that a fee would cut", { ...fee, calls: [CALLS.supply] }, "Token_TransferFee");
  check("warns of that fee on a payout", { ...fee, calls: [CALLS.claim] }, "fee");
  check("sees no fee whose maximum is zero", { ...fee, "asset.maximumFee()": 0n, calls: [CALLS.supply] }, "");
  check("takes no other word than 1 for a pause", { "asset.paused()": 2n, calls: [CALLS.supply] }, "");
});
