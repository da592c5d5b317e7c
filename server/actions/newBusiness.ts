import { ZeroAddress } from "ethers";

import { answerOrRefusal, type Contracts } from "../protocol/contracts.ts";
import { FACILITY_STATES } from "../protocol/deal.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import { Refusal } from "../protocol/refusal.ts";
import { demandNewBusiness, isOlderSystem } from "../protocol/released.ts";

// What counts as new business, which an older deployment refuses. Whatever a running deal needs is none, and neither is
// a way out. On any other deployment these checks read nothing.

interface Chain {
  readonly deployment: Pick<PublicDeployment, "addresses">;
  readonly contracts: Contracts;
}

type Caller = Chain & { readonly account: string };

/** The command and the verb of an action. */
interface Named {
  readonly group: string;
  readonly name: string;
}

/** Whether this input of an action serves business that exists already. */
type Exception = (caller: Caller, input: never) => boolean | Promise<boolean>;

/** The actions that are new business, either always or with an exception. `defineAction` applies this table. */
export const NEW_BUSINESS: Readonly<Record<string, "always" | Exception>> = {
  "invest subscribe": "always",
  "invest supply": "always",
  "invest borrow": "always",
  "invest supply-collateral": async ({ contracts, account }, { market }: { market: { id: string } }) =>
    (await contracts.markets.position(market.id, account)).borrowShares > 0n,
  "compute offer": "always",
  "compute resume": "always",
  "compute rent": "always",
  "compute order": "always",
  "compute bid": "always",
  // A resale is the way out for its seller.
  "compute buy": (_, { listing }: { listing?: unknown }) => listing !== undefined,
  "compute extend": (_, { right }: { right?: unknown }) => right !== undefined,
  "operator correct": "always",
  "power open": "always",
  "power announce": "always",
  "power join": "always",
  "power commit": "always",
};

/** Whether an older deployment refuses an action whatever its input. */
export function isAlwaysNew({ group, name }: Named): boolean {
  return NEW_BUSINESS[`${group} ${name}`] === "always";
}

/** Refuses an action on an older deployment if the table says so. */
export async function demandAllowed(caller: Caller, { group, name }: Named, input: object): Promise<void> {
  const rule = NEW_BUSINESS[`${group} ${name}`];
  if (rule !== undefined) await demandUnless(caller, () => rule !== "always" && rule(caller, input as never));
}

/** Refuses on an older deployment to offer a lot to a facility that has no money to draw. */
export function demandPledgeable(chain: Chain, facility: string): Promise<void> {
  return demandUnless(chain, () => canDraw(chain, facility));
}

/** Refuses on an older deployment the prospectus of a raise that still needs money. */
export function demandRaised(chain: Chain, facility: string): Promise<void> {
  return demandUnless(chain, async () => (await readState(chain, facility)) !== "Raising" || canDraw(chain, facility));
}

/** Refuses on an older deployment the lease of a lot that no lender needs. */
export function demandLeasable(chain: Chain, lotId: bigint | string): Promise<void> {
  return demandUnless(chain, () => isFinanced(chain, lotId));
}

async function demandUnless({ deployment }: Chain, isNeeded: () => boolean | Promise<boolean>): Promise<void> {
  if (isOlderSystem(deployment.addresses) && !(await isNeeded())) demandNewBusiness(deployment);
}

/** Whether a lot is pledged, or is offered to a facility that can draw on it. */
async function isFinanced(chain: Chain, lotId: bigint | string): Promise<boolean> {
  const { registry, facilities } = chain.contracts;
  if ((await registry.lienHolder(lotId)) !== ZeroAddress) return true;
  const offeredTo = await registry.lienOfferedTo(lotId);
  return (await facilities.isFacility(offeredTo)) && (await canDraw(chain, offeredTo));
}

/** Whether a facility has its investors' money, and has not ended its draws. */
async function canDraw(chain: Chain, facility: string): Promise<boolean> {
  const state = await readState(chain, facility);
  if (state !== "Raising") return state === "Funding";
  return !((await answerOrRefusal(chain.contracts.facility(facility).startFunding.staticCall())) instanceof Refusal);
}

async function readState({ contracts }: Chain, facility: string) {
  return FACILITY_STATES[Number(await contracts.facility(facility).state())];
}
