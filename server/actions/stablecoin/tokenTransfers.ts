import type { Interface, Result } from "ethers";

import { answerOr, interfacesOf, type ContractName } from "../../protocol/contracts.ts";
import { vaultsOf } from "../../protocol/currencies.ts";
import { namedAddresses } from "../../protocol/deployment.ts";
import type { ActionContext, Call } from "../action.ts";
import { tokenOf } from "../planAsset.ts";

// Who pays whom in each call that moves a settlement token. The token's issuer can stop any of these accounts.

export type ChainView = Pick<ActionContext, "provider" | "contracts" | "deployment">;

export interface Transfer {
  readonly sender?: string | undefined;
  readonly spender?: string | undefined;
  readonly recipient?: string | undefined;
  /** The payment meets a duty or buys something, so the sender loses nothing if the recipient cannot move it. */
  readonly isOwed?: boolean;
  /** The contract keeps the money for the recipient if the token refuses, and the call goes on. */
  readonly isOptional?: boolean;
}

export interface TokenTransfers {
  readonly token: string;
  readonly transfers: readonly Transfer[];
}

interface Invocation extends ChainView {
  readonly caller: string;
  readonly target: string;
  readonly args: Result;
}
type Flow = (invocation: Invocation) => Transfer[] | Promise<Transfer[]>;
/** A key is one or more function names. */
type Flows = Partial<Record<ContractName, Readonly<Record<string, Flow>>>>;

const addressIn = (args: Result, ...names: string[]) =>
  names.map((name) => args[name] as string | undefined).find((value) => value !== undefined);

const deposits: Flow = ({ caller, target }) => [{ sender: caller, spender: target, recipient: target }];
const pays: Flow = ({ caller, target }) => [{ sender: caller, spender: target, recipient: target, isOwed: true }];
const paysOut: Flow = ({ caller, target, args }) => [
  { sender: target, recipient: addressIn(args, "to", "receiver", "account", "borrower") ?? caller },
];
/** The treasury gets the claim of a facility that has another token. */
const paysClaim: Flow = async ({ contracts, target, args }) => {
  const account = addressIn(args, "account")!;
  return [{ sender: target, recipient: await answerOr(contracts.bonds.receiverOf(account), account) }];
};
const refunds: Flow = ({ caller, args }) => [{ recipient: addressIn(args, "holder") ?? caller, isOptional: true }];

/** Transfers between the caller, or an account that the call names, and the contract. */
const DIRECT: Flows = {
  facility: { subscribe: deposits, "buy buySeen payOff releaseLost": pays, "withdraw refund": paysOut },
  classToken: {
    "claim claimFor": ({ args }) => [{ recipient: addressIn(args, "to", "holder") }],
  },
  leases: {
    "pay prepay purchase remit remitCapped": pays,
    "open openWithSteps": ({ target, args }) => [
      { sender: addressIn(args["terms"] as Result, "lessee"), spender: target, recipient: target, isOwed: true },
    ],
    collect: paysOut,
  },
  markets: { supply: deposits, "repay repayAndWithdraw": pays, "withdraw collect settleLoan claimIncome": paysOut },
  vault: { redeem: paysOut },
  bonds: { post: pays, "withdraw claimTo": paysOut, claim: paysClaim },
  disputes: { dispute: pays, claim: paysClaim, claimTo: paysOut },
  power: { announce: deposits, reclaim: paysOut },
  compute: {
    "issue issueHosted placeOrder bid": deposits,
    "buy postBond reclaim": pays,
    "withdrawBond collect": paysOut,
    "stop refundRight": refunds,
    buyListed: async ({ contracts, caller, target, args }) => [
      { sender: caller, spender: target, recipient: (await contracts.compute!.listingOf(args[0] as bigint)).seller },
    ],
  },
  exchange: {
    "fill fillBound fillWithPermit": ({ caller, target, args }) => {
      const { maker, isSell } = args["order"] as { maker: string; isSell: boolean };
      const [sender, recipient] = isSell ? [caller, maker] : [maker, addressIn(args, "receiver")];
      return [{ sender, spender: target, recipient }];
    },
  },
};

const facilityOf = ({ contracts }: ChainView, token: unknown) => contracts.classToken(token as string).facility();

/** Transfers between contracts. Some take place only if money waits, so they count only for a call that has failed. */
const INDIRECT: Flows = {
  facility: {
    "collect distribute close": ({ deployment, target }) => [
      { sender: deployment.addresses.leases, recipient: target },
    ],
    refinance: ({ target, args }) => [{ sender: target, spender: args[0] as string, recipient: args[0] as string }],
  },
  classToken: { "claim claimFor": async (call) => [{ sender: await facilityOf(call, call.target) }] },
  markets: {
    "claimIncome repayFromIncome": async (call) => [
      { sender: await facilityOf(call, addressIn(call.args[0] as Result, "collateralToken")), recipient: call.target },
    ],
  },
  vault: {
    claimIncome: async (call) => [{ sender: await facilityOf(call, call.args[0]), recipient: call.target }],
    refund: ({ target, args }) => [{ sender: args[0] as string, recipient: target }],
  },
};

/** The transfers that a call makes in any case; undefined if it makes none. `token` saves looking it up. */
export function directTransfersOf(view: ChainView, caller: string, call: Call, token?: string) {
  return transfersIn([DIRECT], view, caller, call, token);
}

export function hasDirectTransfer(view: ChainView, call: Call): boolean {
  return flowsOf([DIRECT], view, call) !== undefined;
}

/** All transfers that a call can make; undefined if there are none. */
export function possibleTransfersOf(view: ChainView, caller: string, call: Call) {
  return transfersIn([DIRECT, INDIRECT], view, caller, call);
}

async function transfersIn(
  tables: readonly Flows[],
  view: ChainView,
  caller: string,
  call: Call,
  givenToken?: string,
): Promise<TokenTransfers | undefined> {
  const { contract, flows } = flowsOf(tables, view, call) ?? {};
  if (contract === undefined || flows === undefined) return undefined;
  const { args } = interfacesOf(view.deployment.addresses)[contract].parseTransaction(call)!;
  const [token, ...transfers] = await Promise.all([
    givenToken ?? (contract === "leases" ? leaseTokenOf(view, args) : tokenOf(view, call)),
    ...flows.map(async (flow) => await flow({ ...view, caller, target: call.to, args })),
  ]);
  return { token: token ?? view.deployment.addresses.asset, transfers: transfers.flat() };
}

function flowsOf(tables: readonly Flows[], view: ChainView, { to, data }: Call) {
  for (const contract of candidatesAt(view, to)) {
    const name =
      (interfacesOf(view.deployment.addresses)[contract] as Interface).getFunction(data.slice(0, 10))?.name ?? "";
    const flows = tables
      .flatMap((table) => Object.entries(table[contract] ?? {}))
      .flatMap(([names, flow]) => (names.split(" ").includes(name) ? [flow] : []));
    if (flows.length > 0) return { contract, flows };
  }
  return undefined;
}

/** The contracts that can be at an address. Facilities and their classes are told apart by the function. */
function candidatesAt({ deployment }: ChainView, target: string): ContractName[] {
  const places = [
    ...namedAddresses(deployment.addresses),
    ...vaultsOf(deployment).map(({ address }) => ["vault", address] as const),
  ];
  const [name] = places.find(([, address]) => address.toLowerCase() === target.toLowerCase()) ?? [];
  if (name === undefined) return ["facility", "classToken"];
  return name in DIRECT ? [name as ContractName] : [];
}

async function leaseTokenOf({ contracts }: ChainView, args: Result): Promise<string> {
  const named = addressIn((args["terms"] as Result | undefined) ?? args, "asset");
  return named ?? (await contracts.leases.lease(args[0] as bigint)).terms.asset;
}
