import { dataSlice, keccak256 } from "ethers";

import type { MarketPlace } from "../../actions/marketNow.ts";
import { marketsIn } from "../../actions/markets.ts";
import { Failure } from "../../base/failure.ts";
import { inTurn } from "../../chain/events.ts";
import { MARKET_CREATION } from "../../deploy/governance.ts";
import { GUARDED_LLTV_WAD } from "../../deploy/parameters.ts";
import { lacksCreationRole } from "../../older/marks.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { PERMITS, selectorOf } from "../../protocol/permits.ts";
import { ADMIN_ROLE_ID, PUBLIC_ROLE_ID } from "../../protocol/restricted.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { contractBy, officeFunctionOf } from "./names.ts";

// Whoever creates a market chooses its price source, and can take its deposits and collateral by that. So a guarded
// deployment lets shares into the markets only while every market is one of the platform's own.

type Params = MarketPlace["params"];

/** What an office's call means for lending. */
type LendingCall =
  | { readonly kind: "market"; readonly market: MarketPlace }
  | { readonly kind: "listing"; readonly holder: "markets" | "leverage"; readonly isListed: boolean }
  | { readonly kind: "openCreation" };

/** Whether lending can be opened safely, for `deploy verify` and for the call that opens it. */
export interface LendingReview {
  readonly marketCreation: "open" | "restricted";
  /** The ids of the markets that the deployment file lacks. */
  readonly unknownMarkets: readonly string[];
  /** Each reason against opening, with its remedy. */
  readonly faults: readonly string[];
}

/** Whether `deploy --guarded` made this deployment, in any version. Either of its two marks is enough. */
export async function isGuarded({ contracts: { authority, facilities, markets } }: Governance): Promise<boolean> {
  const roleIds = await Promise.all([
    authority.getTargetFunctionRole(facilities, selectorOf(PERMITS.CLOSED)),
    authority.getTargetFunctionRole(markets, MARKET_CREATION.selector),
  ]);
  return roleIds.some((roleId) => roleId !== ADMIN_ROLE_ID);
}

/** Reviews the lending of a guarded deployment. It searches all blocks for markets. */
export async function reviewLending(governance: Governance): Promise<LendingReview> {
  const { authority, markets } = governance.contracts;
  const knownIds = marketsIn(governance.deployment).map(({ id }) => id);
  const created = await createdMarkets(governance);
  const unknownMarkets = created.map(({ id }) => id).filter((id) => !knownIds.includes(id));
  if (await lacksCreationRole(markets)) {
    const fault =
      "these markets are from version 0.6.0 or earlier, so any holder could create one with its own price source and take its deposits; keep lending closed, and make a new deployment to lend";
    return { marketCreation: "open", unknownMarkets, faults: [fault] };
  }
  const faults = await inTurn(created, async (market) => {
    const fault = await faultOf(governance, market.params);
    if (fault !== undefined)
      return `the market ${market.id} is unsafe, because ${fault}; use the newest deployment file, or else keep lending closed, since no market can be removed`;
    return knownIds.includes(market.id) ? [] : `the market ${market.id} is missing from ${entryAdvice(market)}`;
  });
  const isOpen = isEverybody(await authority.getTargetFunctionRole(markets, MARKET_CREATION.selector));
  if (isOpen)
    faults.unshift(
      `anyone can create a market with its own price source; have the administrator run \`rackbond govern propose authority.setTargetFunctionRole markets ${MARKET_CREATION.selector} ${MARKET_CREATION.role}\``,
    );
  return { marketCreation: isOpen ? "open" : "restricted", unknownMarkets, faults: faults.flat() };
}

/** Refuses a call that would put the lenders or borrowers of a guarded deployment at the mercy of a market's creator. */
export async function demandSafeLending(governance: Governance, call: OfficeCall): Promise<void> {
  const meant = lendingCallOf(governance, call);
  if (meant === undefined || !(await isGuarded(governance))) return;
  if (meant.kind === "openCreation")
    throw new Failure(
      "Govern_OpenMarkets",
      "with this role anyone could create a market with its own price source, because the administrator's role counts as none there; name another role, such as RISK",
    );
  if (meant.kind === "market") {
    const fault = await faultOf(governance, meant.market.params);
    if (fault !== undefined)
      throw new Failure(
        "Govern_UnsafeMarket",
        `a guarded deployment must not have this market, because ${fault}; let \`rackbond facility\` make the market, and use the newest deployment file`,
      );
  } else if (meant.holder === "markets" && meant.isListed) {
    const { faults } = await reviewLending(governance);
    if (faults.length > 0)
      throw new Failure("Govern_UnsafeLending", `lending cannot be opened: ${faults.join(". Also, ")}`);
  }
}

/** What the signer of a call about lending must know, although the call is allowed. */
export async function lendingCallWarnings(governance: Governance, call: OfficeCall): Promise<string[]> {
  const meant = lendingCallOf(governance, call);
  if (meant?.kind === "market") {
    if (marketsIn(governance.deployment).some(({ id }) => id === meant.market.id)) return [];
    return [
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

/** The warning on a proposal that `demandSafeLending` would refuse, for those who can cancel it. */
export async function unsafeLendingWords(governance: Governance, call: OfficeCall): Promise<string | undefined> {
  // The review of a listing searches all blocks, and is made when the listing is proposed or executed.
  if (lendingCallOf(governance, call)?.kind === "listing") return undefined;
  try {
    await demandSafeLending(governance, call);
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
async function createdMarkets({ contracts: { markets }, deployment }: Governance): Promise<MarketPlace[]> {
  const { CreateMarket, EnableLltv } = markets.filters;
  // Every deployment enables an LLTV, so a node without that event would hide markets too.
  if ((await markets.queryFilter(EnableLltv(), deployment.startBlock)).length === 0)
    throw new MissingHistory("it does not give the events of the lending markets");
  const events = await markets.queryFilter(CreateMarket(), deployment.startBlock);
  return events.map(({ args }) => ({ id: args.id, params: paramsOf(args.params) }));
}

function lendingCallOf({ deployment }: Governance, { to, data }: OfficeCall): LendingCall | undefined {
  const kind = contractBy(deployment, to)?.kind;
  const name = `${kind}.${officeFunctionOf(kind, data)?.fragment.name}`;
  if (name === "markets.createMarket") {
    const [params] = INTERFACES.markets.decodeFunctionData("createMarket", data) as unknown as [Params];
    return { kind: "market", market: { id: keccak256(dataSlice(data, 4, 164)), params: paramsOf(params) } };
  }
  if (name === "gate.listHolder") {
    const [account, isListed] = INTERFACES.gate.decodeFunctionData("listHolder", data) as unknown as [string, boolean];
    const holder = contractBy(deployment, account)?.name;
    return holder === "markets" || holder === "leverage" ? { kind: "listing", holder, isListed } : undefined;
  }
  if (name !== "authority.setTargetFunctionRole") return undefined;
  const values = INTERFACES.authority.decodeFunctionData("setTargetFunctionRole", data);
  const [target, selectors, roleId] = values as unknown as [string, string[], bigint];
  const isOfCreation = isSame(target, deployment.addresses.markets) && selectors.includes(MARKET_CREATION.selector);
  return isOfCreation && isEverybody(roleId) ? { kind: "openCreation" } : undefined;
}

function entryAdvice({ id, params }: MarketPlace): string {
  const entry = JSON.stringify({ id, ...params, lltv: String(params.lltv) });
  return `the deployment file; use the newest file, or add ${entry} to the markets of its facility`;
}

function paramsOf({ loanToken, collateralToken, oracle, irm, lltv }: Params): Params {
  return { loanToken, collateralToken, oracle, irm, lltv };
}

/** `createMarket` takes the administrator's role for none. */
function isEverybody(roleId: bigint): boolean {
  return roleId === ADMIN_ROLE_ID || roleId === PUBLIC_ROLE_ID;
}

function isSame(address: string | undefined, other: string): boolean {
  return address?.toLowerCase() === other.toLowerCase();
}
