import { dataSlice, keccak256 } from "ethers";

import { findLapsingLots, lendingWarnings } from "../../actions/lending/lendingRisks.ts";
import type { MarketPlace } from "../../actions/lending/marketNow.ts";
import { marketsIn } from "../../actions/lending/markets.ts";
import { Failure } from "../../base/failure.ts";
import { inTurn } from "../../chain/events.ts";
import { MARKET_CREATION, ROLES } from "../../deploy/governance.ts";
import { GUARDED_LLTV_WAD, LLTV_WAD } from "../../deploy/parameters.ts";
import { lacksCreationRole } from "../../older/marks.ts";
import { answerOr, contractsAt, INTERFACES } from "../../protocol/contracts.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { PERMITS, selectorOf } from "../../protocol/permits.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { ADMIN_ROLE_ID } from "../../protocol/restricted.ts";
import { allEvents, countEvents } from "../../protocol/systemEvents.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { contractBy, officeFunctionOf } from "./names.ts";

// Whoever creates a market chooses its price source, and can take its deposits and collateral by that. So a guarded
// deployment lets shares into the markets only while every market is one of the platform's own.

const RISK_ID = ROLES[MARKET_CREATION.role].roleId;

type Params = MarketPlace["params"];

/** What an office's call means for lending. */
type LendingCall =
  | { readonly kind: "market"; readonly market: MarketPlace }
  | { readonly kind: "listing"; readonly holder: "markets" | "leverage"; readonly isListed: boolean }
  | { readonly kind: "role"; readonly roleId: bigint }
  | { readonly kind: "manager"; readonly manager: string };

/** Whether lending can be opened safely, for `deploy verify` and for the call that opens it. */
export interface LendingReview {
  readonly marketCreation: "open" | "restricted";
  /** The ids of the markets that the deployment file lacks. */
  readonly unknownMarkets: readonly string[];
  /** Each reason against opening, with its remedy. */
  readonly faults: readonly string[];
}

/** Whether `deploy --guarded` made this deployment, of a version that can open its lending. Only that enables the lower LLTV. */
export async function isGuarded({ contracts: { authority, facilities, markets } }: Governance): Promise<boolean> {
  const [roleId, hasLower, hasUsual] = await Promise.all([
    authority.getTargetFunctionRole(facilities, selectorOf(PERMITS.CLOSED)),
    markets.isLltvEnabled(GUARDED_LLTV_WAD),
    markets.isLltvEnabled(LLTV_WAD),
  ]);
  return hasLower && (roleId !== ADMIN_ROLE_ID || !hasUsual);
}

/** Reviews the lending of a guarded deployment. It searches all blocks for markets. */
export async function reviewLending(governance: Governance): Promise<LendingReview> {
  const knownIds = marketsIn(governance.deployment).map(({ id }) => id);
  const [created, creationFault] = await Promise.all([createdMarkets(governance), creationFaultOf(governance)]);
  const unknownMarkets = created.map(({ id }) => id).filter((id) => !knownIds.includes(id));
  if (creationFault !== undefined) return { marketCreation: "open", unknownMarkets, faults: [creationFault] };
  const faults = await inTurn(created, async (market) => {
    const fault = await faultOf(governance, market.params);
    if (fault !== undefined)
      return `the market ${market.id} is unsafe, because ${fault}; use the newest deployment file, or else keep lending closed, since no market can be removed`;
    return knownIds.includes(market.id) ? [] : `the market ${market.id} is missing from ${entryAdvice(market)}`;
  });
  return { marketCreation: "restricted", unknownMarkets, faults: faults.flat() };
}

/** Why others than the risk manager can create a market, if they can. */
export async function creationFaultOf(governance: Governance): Promise<string | undefined> {
  const { markets } = governance.contracts;
  if (isOlderSystem(governance.deployment.addresses) && (await lacksCreationRole(markets)))
    return "these markets are from version 0.6.0 or earlier, so any holder could create one with its own price source and take its deposits; keep lending closed, and make a new deployment to lend";
  if (await keepsCreationToRisk(governance, await markets.authority())) return undefined;
  return `others than the risk manager can create a market with their own price source; have the administrator run \`rackbond govern propose authority.setTargetFunctionRole markets ${MARKET_CREATION.selector} ${MARKET_CREATION.role}\``;
}

/** Whether an access manager gives `createMarket` to the risk manager's role. */
async function keepsCreationToRisk({ deployment, provider }: Governance, manager: string): Promise<boolean> {
  const { authority, markets } = contractsAt({ ...deployment.addresses, authority: manager }, provider);
  if ((await provider.getCode(manager)) === "0x") return false;
  return (await answerOr(authority.getTargetFunctionRole(markets, MARKET_CREATION.selector), undefined)) === RISK_ID;
}

/**
 * Refuses a call that would put the lenders or borrowers of a guarded deployment at the mercy of a market's creator.
 * Without `searchesMarkets`, an opening is not compared with the markets that exist, which can take long.
 */
export async function demandSafeLending(governance: Governance, call: OfficeCall, searchesMarkets = true) {
  const meant = lendingCallOf(governance, call);
  if (meant === undefined || !(await isGuarded(governance))) return;
  if (meant.kind === "market") {
    const fault = await faultOf(governance, meant.market.params);
    if (fault !== undefined)
      throw new Failure(
        "Govern_UnsafeMarket",
        `a guarded deployment must not have this market, because ${fault}; let \`rackbond facility\` make the market, and use the newest deployment file`,
      );
  } else if (meant.kind === "listing") {
    if (meant.holder !== "markets" || !meant.isListed) return;
    const faults = searchesMarkets ? (await reviewLending(governance)).faults : [await creationFaultOf(governance)];
    if (faults[0] !== undefined)
      throw new Failure(
        "Govern_UnsafeLending",
        `${faults.join(". Also, ")}. Keep lending closed until \`rackbond deploy verify\` gives no such warning`,
      );
  } else {
    if (meant.kind === "role" ? meant.roleId !== RISK_ID : !(await keepsCreationToRisk(governance, meant.manager)))
      throw new Failure(
        "Govern_OpenMarkets",
        "after this call, others than the risk manager could create a market with their own price source; markets.createMarket must keep the role RISK, because even the administrator's role opens it to everybody",
      );
  }
}

/** What the signer of a call about lending must know, although the call is allowed. */
export async function lendingCallWarnings(governance: Governance, call: OfficeCall): Promise<string[]> {
  const meant = lendingCallOf(governance, call);
  if (meant?.kind === "market") {
    const risks = (await lendingWarnings(governance, meant.market)).map(({ en }) => en);
    risks.push(...(await warnOfLapses(governance, meant.market)));
    if (marketsIn(governance.deployment).some(({ id }) => id === meant.market.id)) return risks;
    return [
      ...risks,
      `The commands and the portal will not offer this market, which is missing from ${entryAdvice(meant.market)}.`,
    ];
  }
  if (meant?.kind !== "listing") return [];
  if (meant.holder === "markets" && !meant.isListed)
    return [
      "Delisting is no emergency stop. Loans go on, while borrowers cannot add collateral, and the freezer can hold all posted shares. Have the guardian call markets.pauseBorrowing, and delist only when the markets hold no shares.",
    ];
  if (!meant.isListed || !(await isGuarded(governance))) return [];
  return [
    meant.holder === "leverage"
      ? "Leverage is outside the scope for an audit, and no command uses it. Lending needs only the markets listed."
      : "This opens every market. Its lenders and borrowers depend on an independent bidder for shares and for lots, with a credential and cash for half of each tranche A, and on a guardian who acts on its notices. Name both first.",
  ];
}

/** If the lots cannot be read, `lendingWarnings` has said that the deal was not checked. */
async function warnOfLapses({ contracts, deployment }: Governance, { params }: MarketPlace): Promise<string[]> {
  const place = deployment.facilities.find(({ classTokens }) => classTokens.includes(params.collateralToken));
  const lotIds = place === undefined ? [] : await findLapsingLots(contracts, place.address).catch(() => []);
  if (lotIds.length === 0) return [];
  return [
    `These lots have a higher evidence class than the facility's price insists on: ${lotIds.join(", ")}. An operator that lets that evidence lapse lowers their value, which can liquidate sound loans in this market.`,
  ];
}

/** The warning on a proposal that `demandSafeLending` would refuse, for those who can cancel it. */
export async function unsafeLendingWords(governance: Governance, call: OfficeCall): Promise<string | undefined> {
  try {
    await demandSafeLending(governance, call, false);
    return undefined;
  } catch (error) {
    if (error instanceof Failure && error.code.startsWith("Govern_")) return `Do not sign this: ${error.message}.`;
    throw error;
  }
}

/** Why a market is not the one that `rackbond facility` makes on a guarded deployment, if it is not. */
async function faultOf({ contracts, deployment }: Governance, params: Params): Promise<string | undefined> {
  const { facilities, addresses } = deployment;
  const place = facilities.find(({ classTokens }) => classTokens.some((one) => isSame(one, params.collateralToken)));
  if (place === undefined) return "its collateral is no tranche of the deployment file";
  if (!isSame(place.classTokens[0], params.collateralToken) || place.classTokens.length === 1)
    return "its collateral is a junior tranche, whose whole value a small fall can take";
  if (!isSame(place.prices[0], params.oracle)) return "its price source is not its tranche's ClassPrice";
  if (!isSame(await contracts.facility(place.address).asset(), params.loanToken))
    return "it lends another token than its collateral is priced in";
  if (!isSame(addresses.rateModel, params.irm)) return "its rate model is not the deployment's";
  return params.lltv > GUARDED_LLTV_WAD ? "its LLTV is above 50 %" : undefined;
}

/** The markets on the chain. */
async function createdMarkets({ provider, deployment }: Governance): Promise<MarketPlace[]> {
  const events = await allEvents(provider, deployment, "markets", ["EnableLltv", "CreateMarket"], (logs) =>
    Promise.resolve(countEvents(logs, INTERFACES.markets.getEvent("EnableLltv")) > 0n),
  );
  // Every deployment enables an LLTV, so a node without that event would hide markets too.
  if (!events.some(({ name }) => name === "EnableLltv"))
    throw new MissingHistory("it does not give the events of the lending markets");
  return events.flatMap(({ name, args }) =>
    name === "CreateMarket" ? { id: args.id, params: paramsOf(args.params) } : [],
  );
}

function lendingCallOf({ deployment }: Governance, { to, data }: OfficeCall): LendingCall | undefined {
  const kind = contractBy(deployment, to)?.kind;
  const name = `${kind}.${officeFunctionOf(kind, data, deployment.addresses)?.fragment.name}`;
  if (name === "markets.createMarket") {
    const [params] = INTERFACES.markets.decodeFunctionData("createMarket", data) as unknown as [Params];
    return { kind: "market", market: { id: keccak256(dataSlice(data, 4, 164)), params: paramsOf(params) } };
  }
  if (name === "gate.listHolder") {
    const [account, isListed] = INTERFACES.gate.decodeFunctionData("listHolder", data) as unknown as [string, boolean];
    const holder = contractBy(deployment, account)?.name;
    return holder === "markets" || holder === "leverage" ? { kind: "listing", holder, isListed } : undefined;
  }
  if (name === "authority.updateAuthority") {
    const values = INTERFACES.authority.decodeFunctionData("updateAuthority", data);
    const [target, manager] = values as unknown as [string, string];
    return isSame(target, deployment.addresses.markets) ? { kind: "manager", manager } : undefined;
  }
  if (name !== "authority.setTargetFunctionRole") return undefined;
  const values = INTERFACES.authority.decodeFunctionData("setTargetFunctionRole", data);
  const [target, selectors, roleId] = values as unknown as [string, string[], bigint];
  const isOfCreation = isSame(target, deployment.addresses.markets) && selectors.includes(MARKET_CREATION.selector);
  return isOfCreation ? { kind: "role", roleId } : undefined;
}

function entryAdvice({ id, params }: MarketPlace): string {
  const entry = JSON.stringify({ id, ...params, lltv: String(params.lltv) });
  return `the deployment file; use the newest file, or add ${entry} to the markets of its facility`;
}

function paramsOf({ loanToken, collateralToken, oracle, irm, lltv }: Params): Params {
  return { loanToken, collateralToken, oracle, irm, lltv };
}

function isSame(address: string | undefined, other: string): boolean {
  return address?.toLowerCase() === other.toLowerCase();
}
