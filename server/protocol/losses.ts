import { Refusal } from "./refusal.ts";

// A loss that a user may mean stops the command, until its own flag accepts it. Where the user can state a value instead,
// such as the lessee or a cap, ask for that: a flag in a script accepts any amount.

/** Each loss, with the end of the sentence "go on although …". `lowPrice` would get the flag `--accept-low-price`. */
export const LOSSES = {
  price: "the price is far from the value of what is traded or pledged",
  providerDown: "the seller's provider, which would let you in, is down",
  inDefault: "the sponsor, the borrower or a lessee is in default in another facility",
  rate: "the rate is far from the newest one",
  uncompared: "the GPUs could not be compared with those of every other lot",
  oneName: "GPUs are not known by both their serial and their UUID, so they could be financed twice",
  noInvoices: "no invoice confirms the lot's cost",
  partial: "a part of what was asked for could not be checked",
  otherTenants: "the keys may open the hours of other tenants",
  lowPrice: "the hardware is sold for less than was raised for it",
  breach: "the lot breaks a covenant of its facility or its lease",
  earlyInterest: "the loan's interest starts long before its planned closing",
  waitingRent: "the price of the call leaves out rent that is collected already",
  unbackedLoan: "the loan's shares may be worth less than its debt",
  oldOrders: "earlier orders can be filled again at their old prices",
  unusedAddress: "the receiver's address has never been used on this chain",
  brokenLease: "the lot's lease ends, or loses its GPUs",
  uncheckedLot: "the lot is frozen or has no attestation",
  othersDeal: "your hardware is sold or pledged to another account, which no contract makes pay you",
  otherIndex: "the rent follows another index than the deployment's",
  unallocated: "the lot's work may not count as allocated time, so an hourly lease would earn nothing",
  keptRent: "rent that the investors count on can go to the seller",
  unfrozenWallet: "the lost wallet is not frozen, so anyone can send its money to it",
  noMark: "the report key's mark is missing, which is safe only if the key has never signed",
  openHours: "former oracles can halt telemetry again with hours that are not recorded",
  noHandover: "the roles are not handed over, or an account holds more power than the hand-over gives",
  unbondedOracles: "an oracle lacks its bond, or can take it away",
} as const;

export type Loss = keyof typeof LOSSES;

/** The options of a command, as far as they accept losses. */
export type Accepting = { readonly [Name in Loss as `accept${Capitalize<Name>}`]?: boolean | undefined };

/** A loss that would follow, in a sentence with its figures. */
export interface Stop {
  readonly loss: Loss;
  readonly en: string;
}

export function nameFlag(loss: Loss): string {
  return `--accept-${loss.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

export function isAccepted(options: Accepting, loss: Loss): boolean {
  return options[`accept${loss[0]!.toUpperCase()}${loss.slice(1)}` as keyof Accepting] === true;
}

/** All losses that are not accepted, with their flags, so that nobody finds them one run at a time. Empty if there is none. */
export function describeUnaccepted(options: Accepting, stops: readonly Stop[]) {
  const open = stops.filter(({ loss }) => !isAccepted(options, loss));
  return {
    losses: [...new Set(open.map(({ en }) => en))].join(" "),
    flags: [...new Set(open.map(({ loss }) => nameFlag(loss)))].join(" "),
  };
}

export function demandAccepted(options: Accepting, stops: readonly Stop[]): void {
  const { losses, flags } = describeUnaccepted(options, stops);
  if (flags === "") return;
  if (flags === "--accept-price")
    throw new Refusal("Invest_FarPrice", {
      en: `${losses} Nothing was signed or sent. If you mean this price, add --accept-price.`,
    });
  throw new Refusal("Loss_NotAccepted", {
    en: `${losses} Nothing was signed or sent. If you mean this, add ${flags}.`,
  });
}
