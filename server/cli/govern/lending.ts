import { dataSlice, keccak256 } from "ethers";

import type { MarketPlace } from "../../actions/lending/marketNow.ts";
import { findInsiderFault, isPerforming } from "../../actions/staff/newMarket.ts";
import { Failure } from "../../base/failure.ts";
import { inTurn } from "../../chain/events.ts";
import { ROLES } from "../../deploy/governance.ts";
import { answerOr, contractsAt, INTERFACES } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { allEvents, countEvents } from "../../protocol/systemEvents.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { contractBy, officeFunctionOf } from "./names.ts";

type Chain = Pick<Governance, "deployment" | "provider" | "contracts">;

// Whoever creates a market chooses its price source, and can take its deposits by that. So only the risk manager may,
// and the tools let it create only the market that `rackbond facility` has written into the deployment file.

const CREATION = INTERFACES.markets.getFunction("createMarket").selector;

type Params = MarketPlace["params"];

/** What an office's call means for lending. */
type LendingCall =
  | { readonly kind: "market"; readonly market: MarketPlace }
  | { readonly kind: "delisting" }
  | { readonly kind: "role"; readonly roleId: bigint }
  | { readonly kind: "manager"; readonly manager: string };

/** What `deploy verify` says about lending. */
export interface LendingReview {
  readonly marketCreation: "open" | "restricted";
  /** The ids of the markets that the deployment file lacks. */
  readonly unknownMarkets: readonly string[];
  /** Each danger, with its remedy. */
  readonly faults: readonly string[];
}

/** Reviews who can create markets, and those that exist. It searches all blocks for them. */
export async function reviewLending(governance: Governance): Promise<LendingReview> {
  const [created, isRestricted] = await Promise.all([createdMarkets(governance), isCreationRestricted(governance)]);
  const unknownMarkets = created.map(({ id }) => id).filter((id) => !isInFile(governance.deployment, id));
  const faults = await inTurn(created, async (market) => {
    const fault = await findFault(governance, market);
    if (fault === undefined) return [];
    return `the market ${market.id} is not the platform's, because ${fault}; use the newest deployment file, or else have the guardian pause its borrowing`;
  });
  const opened = `the risk manager's role no longer decides who creates markets; have the administrator run \`rackbond govern propose authority.setTargetFunctionRole markets ${CREATION} RISK\``;
  return {
    marketCreation: isRestricted ? "restricted" : "open",
    unknownMarkets,
    faults: [...(isRestricted ? [] : [opened]), ...faults.flat()],
  };
}

/** Whether only the risk manager can create a market. Older contracts do not all ask for the role. */
export async function isCreationRestricted(governance: Chain): Promise<boolean> {
  if (isOlderSystem(governance.deployment.addresses)) return false;
  return await keepsCreationToRisk(governance, await governance.contracts.markets.authority());
}

/** Whether an access manager gives `createMarket` to the risk manager's role. */
async function keepsCreationToRisk({ deployment, provider }: Chain, manager: string): Promise<boolean> {
  const { authority, markets } = contractsAt({ ...deployment.addresses, authority: manager }, provider);
  if ((await provider.getCode(manager)) === "0x") return false;
  return (await answerOr(authority.getTargetFunctionRole(markets, CREATION), undefined)) === ROLES.RISK.roleId;
}

/** Refuses a call that would put depositors at the mercy of a market's creator, or of the deal's own parties. */
export async function demandSafeLending(governance: Governance, call: OfficeCall): Promise<void> {
  const meant = lendingCallOf(governance, call);
  if (meant === undefined || meant.kind === "delisting" || isOlderSystem(governance.deployment.addresses)) return;
  if (meant.kind === "market") {
    await demandSafeMarket(governance, meant.market);
    return;
  }
  const isKept =
    meant.kind === "role" ? meant.roleId === ROLES.RISK.roleId : await keepsCreationToRisk(governance, meant.manager);
  if (!isKept)
    throw new Failure(
      "Govern_OpenMarkets",
      "after this call, others than the risk manager could create a market with their own price source; markets.createMarket must keep the role RISK",
    );
}

async function demandSafeMarket(governance: Governance, market: MarketPlace): Promise<void> {
  const fault = await findFault(governance, market);
  if (fault !== undefined)
    throw new Failure(
      "Govern_UnsafeMarket",
      `this market must not be created, because ${fault}; use the newest deployment file, and name a market of it, such as facility1.market0`,
    );
  const place = findPlace(governance.deployment, market.params)!;
  if (!(await isPerforming(governance, place)))
    throw new Failure(
      "Govern_MarketNotDue",
      "the facility is not performing; create its market while it is, because the holders of its shares are known only after the raise",
    );
  const insiders = await findInsiderFault(governance, place);
  if (insiders !== undefined)
    throw new Failure(
      "Govern_InsidersMarket",
      `outside investors must hold at least half of a market's tranche. ${insiders.en}`,
    );
}

/** What the signer of a call about lending must know, although the call is allowed. */
export function lendingCallWarnings(governance: Governance, call: OfficeCall): string[] {
  if (lendingCallOf(governance, call)?.kind !== "delisting") return [];
  return [
    "Delisting is no emergency stop. Loans go on, and the freezer can hold all posted shares. Have the guardian call markets.pauseBorrowing, and delist only when the markets hold no shares.",
  ];
}

/** The warning on a proposal that `demandSafeLending` would refuse, for those who can cancel it. */
export async function unsafeLendingWords(governance: Governance, call: OfficeCall): Promise<string | undefined> {
  try {
    await demandSafeLending(governance, call);
    return undefined;
  } catch (error) {
    if (error instanceof Failure && error.code.startsWith("Govern_"))
      return `Do not sign this: ${error.message.replace(/\.$/, "")}.`;
    throw error;
  }
}

/** Why a market is not the one that `rackbond facility` plans, if it is not. */
async function findFault({ contracts, deployment }: Governance, { id, params }: MarketPlace) {
  const place = findPlace(deployment, params);
  if (place === undefined) return "its collateral is no tranche of the deployment file";
  if (!isSame(place.classTokens[0], params.collateralToken) || place.classTokens.length === 1)
    return "its collateral is not the most senior tranche";
  if (!isSame(place.prices[0], params.oracle)) return "its price source is not its tranche's ClassPrice";
  if (!isSame(await contracts.facility(place.address).asset(), params.loanToken))
    return "it lends another token than its collateral is priced in";
  if (!isSame(deployment.addresses.rateModel, params.irm)) return "its rate model is not the deployment's";
  return isInFile(deployment, id) ? undefined : "the deployment file lacks it";
}

function findPlace({ facilities }: Deployment, { collateralToken }: Params) {
  return facilities.find(({ classTokens }) => classTokens.some((one) => isSame(one, collateralToken)));
}

function isInFile({ facilities }: Deployment, id: string): boolean {
  return facilities.some(({ markets }) => markets.some((one) => one.id === id));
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
  const isMarkets = (address: string) => isSame(address, deployment.addresses.markets);
  if (name === "markets.createMarket") {
    const [params] = INTERFACES.markets.decodeFunctionData("createMarket", data) as unknown as [Params];
    return { kind: "market", market: { id: keccak256(dataSlice(data, 4, 164)), params: paramsOf(params) } };
  }
  if (name === "gate.listHolder") {
    const [account, isListed] = INTERFACES.gate.decodeFunctionData("listHolder", data) as unknown as [string, boolean];
    return isMarkets(account) && !isListed ? { kind: "delisting" } : undefined;
  }
  if (name === "authority.updateAuthority") {
    const values = INTERFACES.authority.decodeFunctionData("updateAuthority", data);
    const [target, manager] = values as unknown as [string, string];
    return isMarkets(target) ? { kind: "manager", manager } : undefined;
  }
  if (name !== "authority.setTargetFunctionRole") return undefined;
  const values = INTERFACES.authority.decodeFunctionData("setTargetFunctionRole", data);
  const [target, selectors, roleId] = values as unknown as [string, string[], bigint];
  return isMarkets(target) && selectors.includes(CREATION) ? { kind: "role", roleId } : undefined;
}

function paramsOf({ loanToken, collateralToken, oracle, irm, lltv }: Params): Params {
  return { loanToken, collateralToken, oracle, irm, lltv };
}

function isSame(address: string | undefined, other: string): boolean {
  return address?.toLowerCase() === other.toLowerCase();
}
