import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroHash, id, type Interface } from "ethers";

import { messageOf } from "../../../server/base/failure.ts";
import {
  accessOf,
  holdersOf,
  proposalsOf,
  type Governance,
  type OfficeCall,
} from "../../../server/cli/govern/authority.ts";
import {
  demandSafeLending,
  isCreationRestricted,
  lendingCallWarnings,
  reviewLending,
  unsafeLendingWords,
} from "../../../server/cli/govern/lending.ts";
import { markdownWarnings } from "../../../server/cli/govern/markdown.ts";
import { renunciation, seating } from "../../../server/cli/govern/offices.ts";
import { cancellation, execution } from "../../../server/cli/govern/proposals.ts";
import { listing, listingPublisher, percentIn, publishing } from "../../../server/cli/govern/rates.ts";
import { rehearse, simulate } from "../../../server/cli/govern/review.ts";
import { demandReplaceable, readSafeFile } from "../../../server/cli/govern/safeFile.ts";
import { actsOf, authorityCallOf, cancelling, proposing, together } from "../../../server/cli/govern/transactions.ts";
import { assign } from "../../../server/cli/govern/turns.ts";
import { typedCall } from "../../../server/cli/govern/typedCall.ts";
import { ROLES } from "../../../server/deploy/governance.ts";
import { INTERFACES, releasedInterfaces } from "../../../server/protocol/contracts.ts";
import { marketId } from "../../../server/protocol/marketId.ts";
import { OWNERLESS_CREATIONS } from "../../../server/older/creations.ts";
import {
  DAY,
  DEPLOYMENT,
  LACKING,
  MARKET,
  NOW,
  OLDER_DEPLOYMENT,
  argumentsOf,
  at,
  by,
  casesOf,
  outlineOf,
  scripted,
  type Answers,
  type Scripted,
} from "../../worlds/scripted.ts";

const ME = at("me");
const [ADMIN, RISK] = [ROLES.ADMIN.roleId, ROLES.RISK.roleId];
const governanceOf = ({ context }: Scripted) =>
  ({ ...context, assetDecimalCount: 6, nowAt: Number(NOW), expirySec: 100 }) as unknown as Governance;
const governance = governanceOf(scripted({}));
const typed = (line: string) => typedCall(DEPLOYMENT, line.split(" ")[0]!, line.split(" ").slice(1));
const delayed = (executionDelay: bigint, isMember = true) => ({ "authority.hasRole": { isMember, executionDelay } });
const USUAL = {
  ...delayed(0n),
  "authority.getTargetFunctionRole": RISK,
  "authority.getSchedule": 0n,
  "authority.getRoleAdmin": ADMIN,
  "authority.getTargetAdminDelay": 0n,
  "authority.getAccess": { since: 1n, currentDelay: 0n },
};
const FEE = typed("exchange.setFee 5");

/** What a transaction does, such as `propose grantRole`. */
const actsIn = (transaction: OfficeCall) =>
  actsOf(governance, transaction).map((act) => `${act.verb} ${authorityCallOf(governance, act)?.name ?? "it"}`);

/** Keeps the notes for the person at the terminal, which are added to what was said. */
async function quietly<T>({ said }: Scripted, work: () => T | Promise<T>): Promise<T> {
  const write = process.stderr.write.bind(process.stderr);
  process.stderr.write = (text) => said.push(String(text)) > 0;
  try {
    return await work();
  } finally {
    process.stderr.write = write;
  }
}

describe("the limits of rackbond govern", () => {
  describe("before a transaction is signed", () => {
    const check = casesOf({ ...USUAL, call: FEE }, async (chain) => {
      await simulate(governanceOf(chain), ME, chain.answers["call"] as OfficeCall);
      return "passes";
    });
    check("lets a holder without a delay call", {}, "passes");
    check("refuses an account without the role", delayed(0n, false), "Govern_NoOffice");
    check("refuses an unknown contract", { call: { ...FEE, to: at("stranger") } }, "Govern_UnknownCall");
    check("refuses a function of no role", { call: { ...FEE, to: at("gate") } }, "Govern_UnknownCall");
    check(
      "checks each call of a transaction",
      { call: together(governance, [FEE, { ...FEE, to: at("gate") }]) },
      "Govern_UnknownCall",
    );
    check("refuses a delayed call that was not proposed", delayed(1n), "Govern_Delayed");
    check("refuses it a second early", { ...delayed(1n), "authority.getSchedule": NOW + 1n }, "Govern_TooEarly");
    check("takes it at its time", { ...delayed(1n), "authority.getSchedule": NOW }, "passes");
    check("lets a holder whose delay was removed call at once", { "authority.getSchedule": NOW + 1n }, "passes");
    const proposal = (wishedAt = 0n) => ({ ...delayed(10n), call: proposing(governance, FEE, Number(wishedAt)) });
    check("takes a proposal", proposal(), "passes");
    check("refuses one without a delay", { ...proposal(), ...delayed(0n) }, "Govern_NoDelay");
    check("refuses a second one", { ...proposal(), "authority.getSchedule": 1n }, "Govern_Proposed");
    check("refuses one for a time within the delay", proposal(NOW + 9n), "Govern_TooEarly");
    check("takes one for the end of the delay", proposal(NOW + 10n), "passes");
    check(
      "leaves a cancellation to the chain",
      { ...delayed(0n, false), call: cancelling(governance, ME, FEE) },
      "passes",
    );

    const granted = (...holders: [bigint, string][]) => ({
      events: holders.map(([roleId, name]) => ["authority", "RoleGranted", [roleId, at(name), 0, 1, true]]),
    });
    const change = (verb: string, name: string, role = "ADMIN") =>
      typed(`authority.${verb}Role ${role} ${at(name)}${verb === "grant" ? " 0" : ""}`);
    const changing = (...calls: OfficeCall[]) => ({ call: together(governance, calls) });
    const [alone, two] = [granted([ADMIN, "me"], [RISK, "other"]), granted([ADMIN, "me"], [ADMIN, "other"])];
    const [leaving, LAST] = [change("revoke", "me"), "Govern_LastAdministrator"];
    const renouncing = { ...leaving, data: INTERFACES.authority.encodeFunctionData("renounceRole", [ADMIN, ME]) };
    check("keeps the last administrator", { ...alone, call: leaving }, LAST);
    check("keeps it from renouncing", { ...alone, call: renouncing }, LAST);
    check("lets it leave another role", { ...alone, call: change("revoke", "me", "RISK") }, "passes");
    check("lets it leave for a successor", { ...alone, ...changing(change("grant", "next"), leaving) }, "passes");
    check(
      "counts no successor in another role",
      { ...alone, ...changing(change("grant", "next", "RISK"), leaving) },
      LAST,
    );
    check("lets one of two leave", { ...two, call: leaving }, "passes");
    check("does not let both leave", { ...two, ...changing(change("revoke", "other"), leaving) }, LAST);
    const former = (_: bigint, account: string) => ({ since: account === ME ? 1n : 0n, currentDelay: 0n });
    check("counts no former administrator", { ...two, "authority.getAccess": former, call: leaving }, LAST);
    casesOf({ ...USUAL, ...alone }, (chain) => rehearse(governanceOf(chain), ME, proposing(governance, leaving)))(
      "keeps the last one from proposing to leave",
      {},
      LAST,
    );
    casesOf(USUAL, (chain) => holdersOf(governanceOf(chain)))(
      "does not take missing events for no holders",
      {},
      "Chain_NoHistory",
    );

    const shares = (token: string, heldShares: bigint, frozenShares: bigint) => ({
      [`${token}.balanceOf`]: heldShares,
      [`${token}.getFrozenTokens`]: frozenShares,
      [`${token}.totalSupply`]: 10n,
      [`${token}.decimals`]: 0n,
    });
    const unwinding = {
      ...shares("senior", 10n, 10n),
      ...shares("equity", 10n, 10n),
      "facility.sponsor": at("sponsor"),
      call: typed("facility1.unwind"),
    };
    check("unwinds a facility whose sponsor holds all shares frozen", unwinding, "passes");
    for (const token of ["senior", "equity"]) {
      check(
        `does not while another holds one ${token} share`,
        { ...unwinding, ...shares(token, 9n, 10n) },
        "Govern_OtherHolders",
      );
      check(
        `does not while one ${token} share can be sold`,
        { ...unwinding, ...shares(token, 10n, 9n) },
        "Govern_NotFrozen",
      );
    }
  });

  describe("for the role and the delay of a call", () => {
    const usual = {
      ...USUAL,
      ...delayed(5n),
      "authority.getRoleAdmin": 77n,
      "authority.getTargetAdminDelay": by({ [at("gate").toLowerCase()]: 9n }, 0n),
    };
    const check = casesOf(usual, async (chain) => {
      const { roleId, delaySec } = await accessOf(governanceOf(chain), ME, typed(chain.answers["line"] as string));
      return [roleId, delaySec];
    });
    for (const line of [`grantRole RISK ${ME} 0`, `revokeRole RISK ${ME}`])
      check(`asks the role's administrator for ${line.split(" ")[0]}`, { line: `authority.${line}` }, "77, 5");
    for (const line of [
      "updateAuthority gate gate",
      "setTargetClosed gate true",
      "setTargetFunctionRole gate 0x12345678 1",
    ])
      check(`takes the target's longer delay for ${line.split(" ")[0]}`, { line: `authority.${line}` }, "0, 9");
    check("takes the holder's delay for other changes", { line: "authority.setTargetAdminDelay gate 1" }, "0, 5");

    const checkTurn = casesOf({ ...USUAL, ...delayed(5n) }, async (chain) => {
      const { holder, next } = await assign(governanceOf(chain), { ...FEE, name: "fee" }, ME, () =>
        Promise.resolve([at("other")]),
      );
      return [holder, next];
    });
    checkTurn("gives a call to the own account first", {}, "me, propose");
    checkTurn("makes it at once without a delay", delayed(0n), "me, call");
    const ofOther = (_: bigint, account: string) => ({ isMember: account !== ME, executionDelay: 5n });
    checkTurn("gives it to a holder", { "authority.hasRole": ofOther }, "other, propose");
    checkTurn("waits for a proposal", { "authority.getSchedule": NOW + 1n }, "me, wait");
    checkTurn("executes it at its time", { "authority.getSchedule": NOW }, "me, execute");
    checkTurn("refuses a call without a holder", delayed(0n, false), "Govern_NoHolder");
  });

  describe("for proposals", () => {
    const scheduled = (readyAt: bigint, name = "a", nonce = 1, proposer = ME) => [
      "authority",
      "OperationScheduled",
      [id(name), nonce, readyAt, proposer, FEE.to, FEE.data],
    ];
    const ended = (how: string) => ["authority", `Operation${how}`, [id("a"), 1]];
    const checkStatus = casesOf({}, async (chain) =>
      (await proposalsOf(governanceOf(chain))).map(({ status }) => status),
    );
    const timed = [NOW + 1n, NOW, NOW - 99n, NOW - 100n].map((readyAt, place) => scheduled(readyAt, "a", place));
    checkStatus(
      "knows to the second when one is ready and when it expires",
      { events: timed },
      "waiting, ready, ready, expired",
    );
    checkStatus(
      "keeps a new proposal apart from its cancelled twin",
      { events: [scheduled(NOW), ended("Canceled"), scheduled(NOW, "a", 2)] },
      "cancelled, ready",
    );

    const check = casesOf(
      { ...USUAL, ...delayed(5n), events: [scheduled(NOW), scheduled(NOW, "b")], ids: ["a"] },
      async (chain) => {
        const ids = (chain.answers["ids"] as string[]).map((name) => id(name));
        const intent = chain.answers["isCancelling"] === true ? cancellation : execution;
        return authorityCallOf(governance, await intent(ids, {})(governanceOf(chain), ME))?.name ?? "direct";
      },
    );
    check("executes one by its own call", {}, "direct");
    check("closes it through the access manager if the delay is gone", delayed(0n), "execute");
    check("executes two together", { ids: ["a", "b"] }, "multicall");
    check("refuses an unknown one", { ids: ["a", "c"] }, "Govern_NoProposal");
    check("refuses another's", { events: [scheduled(NOW, "a", 1, at("other"))] }, "Govern_NotProposer");
    check("refuses one that was executed", { events: [scheduled(NOW), ended("Executed")] }, "Govern_NotOpen");
    check(
      "takes the newest with an id",
      { events: [scheduled(NOW), ended("Executed"), scheduled(NOW, "a", 2)] },
      "direct",
    );
    check("cancels one that waits", { isCancelling: true, events: [scheduled(NOW + 1n)] }, "cancel");
    check("cancels none that has expired", { isCancelling: true, events: [scheduled(1n)] }, "Govern_NotOpen");
    const auditing = { ...delayed(0n), "authority.getTargetFunctionRole": ROLES.AUDITOR.roleId };
    check("never relays an auditor's call", auditing, "direct");
    check("executes that only by itself", { ...auditing, ids: ["a", "b"] }, "Govern_NotAlone");
  });

  describe("for offices", () => {
    const replacing = { coming: at("next"), leaving: at("other") };
    const check = casesOf({ ...USUAL, seats: replacing }, async (chain) =>
      actsIn(await seating("RISK", chain.answers["seats"] as object)(governanceOf(chain), ME)),
    );
    const noHolder = { "authority.getAccess": { since: 0n } };
    check("grants before it revokes", {}, "call grantRole, call revokeRole");
    check("proposes both if the administrator has a delay", delayed(1n), "propose grantRole, propose revokeRole");
    check("refuses to replace a holder by itself", { seats: { coming: ME, leaving: ME } }, "Config_Argument");
    check("refuses to revoke a role that the account lacks", noHolder, "Govern_NoOffice");
    casesOf(USUAL, (chain) => renunciation("RISK")(governanceOf(chain), ME))(
      "refuses to renounce one",
      noHolder,
      "Govern_NoOffice",
    );
    casesOf(USUAL, async (chain) => {
      const transaction = await seating("RISK", { coming: at("next") })(governanceOf(chain), ME);
      return authorityCallOf(governance, transaction)!.values;
    })("grants a role with its delay", {}, `${RISK}, next, ${ROLES.RISK.delaySec}`);
  });

  describe("for lending", () => {
    const ROLE_OF = "getTargetFunctionRole(address,bytes4)";
    const created = (hash: string, changes = {}) => [
      "markets",
      "CreateMarket",
      [hash, { ...MARKET.params, ...changes }],
    ];
    const history = (...more: unknown[]) => ({
      events: [["markets", "EnableLltv", [1n]], created(MARKET.id), ...more],
    });
    const usual = {
      ...USUAL,
      ...history(),
      "facility.asset": at("asset"),
      "markets.authority": at("authority"),
      [`authority.${ROLE_OF}`]: RISK,
    };
    const check = casesOf(usual, async (chain) => {
      await demandSafeLending(governanceOf(chain), chain.answers["call"] as OfficeCall);
      return "passes";
    });
    const [place] = DEPLOYMENT.facilities;
    const markets = [{ ...place!.markets[0], id: marketId(Object.values(MARKET.params)) }];
    const filed = { ...DEPLOYMENT, facilities: [{ ...place, markets }] };
    const creating = (changes: object) => ({
      call: {
        to: at("markets"),
        data: INTERFACES.markets.encodeFunctionData("createMarket", [{ ...MARKET.params, ...changes }]),
      },
    });
    check(
      "lets no market be created after its facility's time",
      { ...creating({}), deployment: filed, "facility.state": 3n },
      "Govern_MarketNotDue",
    );
    for (const [what, changes] of Object.entries({
      "an unknown collateral": { collateralToken: at("stranger") },
      "a junior tranche": { collateralToken: at("equity") },
      "another price source": { oracle: at("equityPrice") },
      "another token": { loanToken: at("stranger") },
      "another rate model": { irm: at("stranger") },
      "another limit": { lltv: 1n },
    }))
      check(`refuses a market with ${what}`, { ...creating(changes), deployment: filed }, "Govern_UnsafeMarket");
    const oneClass = { ...filed, facilities: [{ ...filed.facilities[0], classTokens: [at("senior")] }] };
    check(
      "refuses a market for a facility's only class",
      { ...creating({}), deployment: oneClass },
      "Govern_UnsafeMarket",
    );

    const call = (line: string) => ({ call: typed(line) });
    const everybody = { [`authority.${ROLE_OF}`]: ADMIN };
    const checkRestricted = casesOf(usual, (chain) => isCreationRestricted(governanceOf(chain)));
    checkRestricted("knows that only the risk manager creates markets", {}, "true");
    for (const [what, changes] of Object.entries<Answers>({
      "that has another role": everybody,
      "the markets are older": { deployment: OLDER_DEPLOYMENT },
      "their access manager has no code": { "authority.code": "0x" },
    }))
      checkRestricted(`does not if ${what}`, changes, "false");
    const giving = (target: string, selectors: string, role: string) =>
      call(`authority.setTargetFunctionRole ${target} ${selectors} ${role}`);
    const { selector } = INTERFACES.markets.getFunction("createMarket");
    check("lets createMarket have the role RISK", giving("markets", selector, "RISK"), "passes");
    check(
      "gives it no other role, also among other functions",
      giving("markets", `0x12345678,${selector},0x87654321`, "ADMIN"),
      "Govern_OpenMarkets",
    );
    check("lets other functions have any", giving("markets", "0x12345678", "ADMIN"), "passes");
    check("lets other contracts have any", giving("gate", selector, "ADMIN"), "passes");
    const moving = (target: string) => call(`authority.updateAuthority ${target} ${at("manager")}`);
    check(
      "moves the markets to a manager that keeps the role",
      { ...moving("markets"), [`manager.${ROLE_OF}`]: RISK },
      "passes",
    );
    check("moves them to no other", moving("markets"), "Govern_OpenMarkets");
    check("moves other contracts freely", moving("gate"), "passes");

    casesOf(usual, async (chain) => {
      const { marketCreation, unknownMarkets } = await reviewLending(governanceOf(chain));
      return [marketCreation, ...unknownMarkets];
    })(
      "names open creation and unknown markets in its review",
      { ...everybody, ...history(created(id("other"))) },
      `open, ${id("other")}`,
    );
    const checkWords = casesOf(usual, async (chain) => {
      const given = [governanceOf(chain), chain.answers["call"] as OfficeCall] as const;
      return (await unsafeLendingWords(...given)) ?? lendingCallWarnings(...given);
    });
    checkWords("tells signers not to sign an unsafe market", creating({ lltv: 1n }), /^Do not sign this/);
    checkWords("says nothing of other calls", { call: FEE }, "");
    const unread = { ...creating({}), deployment: filed, "facility.asset": LACKING };
    checkWords("does not take a failed reading for a reason", unread, "CALL_EXCEPTION");
    checkWords("warns of delisting the markets", call("gate.listHolder markets false"), /no emergency stop/);
    checkWords("says nothing of listing them", call("gate.listHolder markets true"), "");
    checkWords("says nothing of delisting another contract", call("gate.listHolder exchange false"), "");
  });

  describe("for an older deployment", () => {
    const usual = { ...USUAL, deployment: OLDER_DEPLOYMENT, "senior.balanceOf": 0n, "equity.balanceOf": 0n };
    const check = casesOf(usual, async (chain) => {
      await simulate(governanceOf(chain), ME, chain.answers["call"] as OfficeCall);
      return "passes";
    });
    const calling = (name: "facilities" | "vault", method: string) => {
      const code: Interface = releasedInterfaces()[name];
      return { to: at(name), data: code.encodeFunctionData(method, argumentsOf(code.getFunction(method)!.inputs)) };
    };
    for (const method of [...OWNERLESS_CREATIONS, "createWithOwnership"])
      check(`refuses ${method}`, { call: calling("facilities", method) }, "Deployment_NoNewBusiness");
    const purchase = calling("vault", "buy");
    check("refuses a vault's purchase", { call: purchase }, "Deployment_NoNewBusiness");
    check(
      "refuses its proposal",
      { ...delayed(1n), call: proposing(governance, purchase) },
      "Deployment_NoNewBusiness",
    );
    check("lets that be cancelled", { call: cancelling(governance, ME, purchase) }, "passes");
    check("lets a vault sell", { call: calling("vault", "sell") }, "passes");
    check("ends a pause of draws", { call: calling("facilities", "resume") }, "passes");
    const call = typed("gate.listHolder markets true");
    check("refuses to list the markets", { call }, "Deployment_NoNewBusiness");
    check("lists them again while they hold shares", { call, "senior.balanceOf": 1n }, "passes");
    check("lists another contract", { call: typed(`gate.listHolder ${at("custodian")} true`) }, "passes");
  });

  describe("for a proposal that lowers values", () => {
    const usual = {
      ...USUAL,
      ...delayed(DAY),
      "valuation.ratingOf": { asOfAt: 10n, maxAgeSec: 10n, lesseeBucket: 2n },
      "valuation.baseRateBps": 5n,
      "valuation.spreadBps": 5n,
      "valuation.evidenceHaircutBps": 5n,
      "valuation.receivablesHaircutBps": 5n,
    };
    const KNOWN = {
      lower: /can lower values/,
      suspend: /vault.suspend/,
      withdrawn: /Without a rating/,
    };
    const calling = (name: string, ...args: unknown[]) => ({
      call: { to: at("valuation"), data: INTERFACES.valuation.encodeFunctionData(name as never, args as never) },
    });
    const rating = (asOfAt: bigint, maxAgeSec: bigint, bucket: bigint) =>
      calling("rate", ME, [asOfAt, maxAgeSec, bucket]);
    const check = casesOf({ ...usual, ...rating(10n, 10n, 3n) }, async (chain) => {
      const { call, isDirect } = chain.answers as { call: OfficeCall; isDirect?: true };
      const acts = actsOf(governance, isDirect ? call : proposing(governance, call));
      const warnings = await markdownWarnings(governanceOf(chain), acts);
      return outlineOf({ warnings }, KNOWN);
    });
    const WARNED = "lower";
    check("warns of a worse rating", {}, WARNED);
    check("says nothing when that is executed", { isDirect: true }, "");
    check("says nothing of the same rating", rating(10n, 10n, 2n), "");
    check("warns of one that ends sooner", rating(10n, 9n, 2n), WARNED);
    check("warns of a withdrawal", rating(99n, 0n, 2n), `${WARNED}, withdrawn`);
    check(
      "says nothing of a first rating",
      { "valuation.ratingOf": { asOfAt: 0n, maxAgeSec: 0n, lesseeBucket: 0n } },
      "",
    );
    for (const name of ["setHaircuts", "setDiscount"] as const) {
      const { inputs } = INTERFACES.valuation.getFunction(name);
      /** All figures stay 5, except for the last one of an argument. */
      const raising = (raisedPlace?: number) =>
        inputs.map(({ arrayLength }, place) => {
          const last = place === raisedPlace ? 6n : 5n;
          return arrayLength === null ? last : Array<bigint>(arrayLength).fill(5n).with(-1, last);
        });
      check(`says nothing of ${name} with the same figures`, calling(name, ...raising()), "");
      for (const [place, input] of inputs.entries())
        check(`warns of ${name} with a higher ${input.name}`, calling(name, ...raising(place)), WARNED);
    }
    const curve = (...residualBps: bigint[]) => ({
      ...calling("setCurve", ZeroHash, 0n, 1n, 0n, residualBps),
      "valuation.curve": { referenceWad: 10n, residualBps: [9n, 5n] },
      "computeIndex.newest": { newestWad: 10n },
      "computeIndex.rateWad": 10n,
    });
    check("says nothing of the same curve", curve(9n, 5n, 5n), "");
    check("warns of one that is lower in one year", curve(10n, 4n), WARNED);
    check("warns of one that goes on falling", curve(9n, 5n, 4n), WARNED);
    check("warns of the same curve with a higher reference", { ...curve(9n, 5n), "computeIndex.rateWad": 11n }, WARNED);
    const baseRate = (code: string, baseRateBps: bigint) => ({
      call: {
        to: at("currencies"),
        data: INTERFACES.currencies.encodeFunctionData("list", [at("yen"), "0x4a5059", at("feed"), 1n, 5n]),
      },
      "currencies.currencyOf": { code, baseRateBps },
    });
    check("warns of a currency's higher base rate", baseRate("0x4a5059", 4n), WARNED);
    check("says nothing of the same one", baseRate("0x4a5059", 5n), "");
    check("says nothing of a new currency", baseRate("0x000000", 0n), "");
    check("names an older deployment's vault", { deployment: OLDER_DEPLOYMENT }, "lower, suspend");
  });

  describe("for rates and currencies", () => {
    const last = (rateE7: bigint, publishedAt = 1n) => ({ "referenceRates.rateBefore": { rateE7, publishedAt } });
    const check = casesOf({ ...USUAL, ...last(400_000n) }, (chain) => {
      const intent = publishing("SOFR", chain.answers["flags"] as object);
      return quietly(chain, async () => actsIn(await intent(governanceOf(chain), ME)));
    });
    for (const rate of [300_000n, 500_000n]) check(`publishes ${rate} after 400000`, { flags: { rate } }, "call it");
    for (const rate of [299_999n, 500_001n])
      check(`doubts ${rate} after 400000`, { flags: { rate } }, "Loss_NotAccepted");
    check("publishes a jump that is accepted", { flags: { rate: 900_000n, acceptRate: true } }, "call it");
    check("publishes a first rate of 20 %", { ...last(0n, 0n), flags: { rate: 2_000_000n } }, "call it");
    check("doubts a higher first one", { ...last(0n, 0n), flags: { rate: 2_000_001n } }, "Loss_NotAccepted");
    check("proposes a rate if the role has a delay", { ...delayed(1n), flags: { rate: 400_000n } }, "propose it");

    const flags = { feed: at("feed"), maxAgeHours: 168n, baseRate: 1n };
    const checkListing = casesOf({ ...USUAL, code: "JPY", flags }, async (chain) => {
      const intent = listing(chain.answers["code"] as string, at("yen"), chain.answers["flags"] as object);
      return await quietly(chain, async () => actsIn(await intent(governanceOf(chain), ME))).catch(messageOf);
    });
    checkListing("lists a dollar without a feed", { code: "USD", flags: {} }, "call it");
    checkListing("refuses a dollar with one", { code: "USD", flags: { feed: at("feed") } }, /needs none/);
    for (const name of Object.keys(flags))
      checkListing(`refuses the yen without ${name}`, { flags: { ...flags, [name]: undefined } }, /needs each/);
    for (const maxAgeHours of [0n, 169n])
      checkListing(`refuses an age of ${maxAgeHours} hours`, { flags: { ...flags, maxAgeHours } }, /from 1 to 168/);
    for (const maxAgeHours of [1n, 168n])
      checkListing(`goes on to the feed with ${maxAgeHours}`, { flags: { ...flags, maxAgeHours } }, /gives no price/);
    checkListing("refuses an address without a token", { "yen.code": "0x" }, /there is no token/);

    const publishers = (count: bigint) => ({
      "computeIndex.publisherCount": count,
      "computeIndex.minQuoteCount": 3n,
      "computeIndex.isPublisher": true,
    });
    const checkRemoval = casesOf(USUAL, async (chain) => {
      await quietly(chain, () => listingPublisher(ME, false)(governanceOf(chain), ME));
      return chain.said.some((line) => line.includes("No day can be fixed"));
    });
    checkRemoval("warns if too few publishers would be left", publishers(3n), "true");
    checkRemoval("does not if just enough are", publishers(4n), "false");
    checkRemoval("removes no account that is not listed", { "computeIndex.isPublisher": false }, "Config_Argument");

    it("reads percentages below 100, and negative ones only for an index", () => {
      expect([percentIn(2)("99.99%"), percentIn(2)("0%"), percentIn(2, true)("-99.99%")]).to.deep.equal([
        9_999n,
        0n,
        -9_999n,
      ]);
      for (const text of ["100%", "-0.01%"]) expect(() => percentIn(2)(text), text).to.throw("write a percentage");
      expect(() => percentIn(2, true)("-100%")).to.throw("write a percentage");
    });
  });

  it("reads only a Safe file with one plain call for this chain, and replaces no other command's", () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-safe-file-"));
    const file = join(folder, "safe.json");
    const [call, meta] = [{ ...FEE, value: "0" }, { createdFromSafeAddress: ME }];
    const write = (changes: object) =>
      writeFileSync(file, JSON.stringify({ chainId: "1", meta, transactions: [call], ...changes }));
    try {
      write({});
      expect(readSafeFile(file, 1)).to.deep.include({ from: ME, transaction: FEE });
      demandReplaceable(file, 1);
      expect(() => readSafeFile(file, 2)).to.throw("is for chain 1");
      for (const transactions of [[], [call, call], [{ ...call, value: "1" }], [{ ...call, contractMethod: {} }]]) {
        write({ transactions });
        expect(() => readSafeFile(file, 1)).to.throw("is not a file as --safe-file writes it");
      }
      write({ meta: { ...meta, description: "Subscribe" } });
      expect(() => demandReplaceable(file, 1)).to.throw("another command");
      write({ meta: { ...meta, name: "invest subscribe", description: "Subscribe" } });
      expect(() => demandReplaceable(file, 1)).to.throw("another command");
      write({ meta: { ...meta, name: "Rackbond", description: "Set the fee" } });
      demandReplaceable(file, 1);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
