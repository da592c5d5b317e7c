import { TRADE_REFUSAL_WORDS } from "../../protocol/financing/offering.ts";
import type { ORDER_STATUSES } from "../../schemas/exchange.ts";
import { counted } from "../../protocol/plural.ts";
import type { Sentences, FactFormatter } from "./telling.ts";

// The refusals that an investor can meet, in English, for the portal and the command line.

export type OrderStatus = (typeof ORDER_STATUSES)[number];

/** Why an order cannot be filled, in the order of `ShareExchange.Status`. */
const STATUSES: Record<OrderStatus, string> = {
  Open: "it has no shares left",
  Expired: "it has expired",
  OtherTaker: "it is for another account",
  FeeAboveLimit: "the fee of the exchange is higher than it allows",
  NonceVoid: "its owner cancelled all orders",
  Cancelled: "it was cancelled",
  Filled: "it is filled already",
  BadSignature: "its signature is not valid",
  NoClass: "its accrued interest is not known",
  MakerShort: "its owner has too few tokens, or has not approved them",
  MayNotTransfer: "one of the two accounts may not trade these shares",
  Repaid: "principal or income was paid since it was signed",
};

/** The fact `status` in words, or as it is if it is unknown. The contract gives a number, and the API the name. */
export function statusIn(f: FactFormatter, words: Record<OrderStatus, string>): string {
  const names = Object.keys(STATUSES) as OrderStatus[];
  const status = names.find((name, place) => [name, String(place)].includes(f.text("status")));
  return status === undefined ? f.text("status") : words[status];
}

const statusText = (f: FactFormatter) => statusIn(f, STATUSES);

const OWN = {
  // What was typed
  Config_NoNumber: (f) => `"${f.text("text")}" is not a whole number. Write only digits.`,
  Config_NoChoice: (f) => `"${f.text("text")}" is none of these: ${f.text("choices")}. Choose one of them.`,
  Config_NoValue: (f) => `Give a value for "${f.text("name")}".`,
  Invest_WhichFacility: (f) =>
    `There are ${counted(f.text("facilityCount"), "facility", "facilities")}. Name the tranche by its symbol.`,
  Invest_UnknownFacility: () => "The deployment has no such facility. Check the address.",
  Invest_UnknownClass: (f) =>
    `The facility has ${counted(f.text("classCount"), "tranche", "tranches")}, counted from 0. Choose one of them.`,
  Invest_WhichClass: (f) =>
    f.text("classCount") === "0"
      ? `No tranche has the symbol ${f.text("symbol")}.`
      : `Several tranches have the symbol ${f.text("symbol")}. Name the facility too.`,
  Invest_WhichMarket: () => "This does not name one lending market. Give the tranche of its collateral, or its id.",
  // Wallets and permission
  Wallet_NotEnough: (f) =>
    `You need ${f.amount("askedUnits", "up")}; you have ${f.number("heldUnits", "down")}. Add the difference.`,
  ERC20InsufficientBalance: () => "The account has less of the token than this takes. Add the difference.",
  ERC20InsufficientAllowance: () =>
    "The payer has not approved this amount. If you pay, begin again, so that the approval comes first. Otherwise ask the payer to approve it.",
  ERC20InvalidReceiver: () => "This address cannot receive tokens. Check the address.",
  SafeERC20FailedOperation: () =>
    "The token refused the payment. Check your balance, and whether its issuer blocks your account.",
  ERC7943CannotReceive: (f) =>
    `${f.text("account")} has no permission to hold shares. It needs a valid credential from a KYC provider. Request one first.`,
  ERC7943CannotSend: (f) =>
    `${f.text("account")} may not move its shares: it is frozen, or its credential is no longer valid. Ask the KYC provider.`,
  ERC7943CannotTransfer: () =>
    "The rules of the tranche do not allow this transfer. Check that both accounts have a valid credential, that the sender has enough shares that are neither frozen nor locked up, and that the tranche has room for another holder.",
  ERC7943InsufficientUnfrozenBalance: (f) =>
    `You need ${f.number("amount", "up", "asset")} shares that are not frozen; you have ${f.number("unfrozen", "down", "asset")}. Move fewer, or ask the platform about the freeze.`,
  // Names
  Profile_BadName: () =>
    "This name would not be shown. Use letters of one alphabet, digits and plain punctuation, and nothing that looks like an address.",
  Profile_BadWebsite: () => "The website must be an address that begins with https://, without a user name.",
  Profile_TooLong: (f) =>
    `The text has ${counted(f.text("byteCount"), "byte")}; at most ${f.text("maxCount")} fit. Shorten it.`,
  // Classes
  ClassToken_NothingToClaim: () =>
    "There is nothing to claim for the shares in your wallet. Try again after the next payment date. Claim the payments of pledged shares in their lending market.",
  ClassToken_LockedUp: (f) => `These shares are locked until ${f.time("unlockAt")}. Try again then.`,
  ClassToken_TooManyHolders: (f) =>
    `The tranche has its ${counted(f.text("maxHolderCount"), "holder")}. A new one can join only when another leaves. Wait for that, or choose another tranche.`,
  ClassToken_NoSeatKept: () =>
    "The tranche keeps no seat for this account, so there is none to free. No action is needed.",
  Facility_WrongState: () =>
    "The facility does not allow this in its present state. It takes subscriptions only while it raises money, and refunds only after a raise failed. Check its state on its page.",
  Facility_Paused: () => "The facility is paused. Try again when it is resumed.",
  Facility_NoAmount: () => "The amount must be more than zero.",
  Facility_RaiseOver: (f) =>
    `Subscriptions closed on ${f.time("raiseUntilAt")}. You can buy shares from a holder instead.`,
  Facility_OverTarget: (f) =>
    `Only ${f.amount("openAssets", "down")} of this tranche are still open. Subscribe that much or less.`,
  Facility_Reserved: (f) =>
    `This facility is a loan, so only its borrower ${f.text("borrower")} can subscribe to the equity. Choose a senior tranche.`,
  Facility_NothingToRefund: () =>
    "This account has no subscription to take back. Use the account that holds the shares.",
  // Values
  Valuation_Stale: () => "The facility has no valid value now. Try again after its next appraisal.",
  Valuation_DrawsOpen: () => "This tranche has no price while its sponsor draws. Try again when the facility performs.",
  Valuation_RentInDoubt: () =>
    "This tranche has no price while rent or a lot is in doubt: an invoice is overdue, a lot is down or has less than the agreed evidence, or a rating has expired. Try again when that has ended. You can still repay.",
  Valuation_NoCurve: () => "The price of a pledged lot is unknown. Try again when the risk role has set its curve.",
  Valuation_IndexOutOfRange: () =>
    "The price of a pledged lot is unknown, because its index is below its range. Try again later.",
  Valuation_Held: (f) =>
    `The value of the facility jumped, so it is on hold until ${f.time("heldUntilAt")}. Try again then.`,
  Valuation_BadPrice: () => "These shares have no price that a loan can be based on. You can still repay.",
  ClassPrice_NotDrawn: () =>
    "Nobody can borrow on these shares until their facility has ended its draws. Try again then.",
  ClassPrice_Blocklisted: (f) =>
    `These shares have no price while the token's issuer blocklists ${f.text("account")}, through which they are paid. Try again when the issuer has lifted that. You can still repay.`,
  Facility_NotAsSeen: () => "The lot or its lease has changed since you looked. Check its escrow, and bid again.",
  ClassPrice_NoLoans: () =>
    "Markets lend only against the most senior tranche of a facility that performs, without a breach, and has a lot. Try again when that is so. You can still repay.",
  ClassPrice_LotsDown: () =>
    "The facility's GPUs were available for less than 90 % of this period, so it does not show that they work. Try again with a later hour.",
  ClassPrice_OldPeriod: (f) =>
    `The period must last at least an hour, and start after ${f.time("aliveAt")}, from when the GPUs were last shown to work.`,
  ClassPrice_WrongLots: () =>
    "The list must have every pledged lot of the facility once, in ascending order, and the facility must have a lot.",
  ClassPrice_SequencerDown: () =>
    "The chain was down a short while ago, so its prices are not used yet. Try again later.",
  // The exchange
  ShareExchange_NotFillable: (f) => `This order cannot be filled: ${statusText(f)}. Choose another one.`,
  Order_NotFillable: (f) =>
    `The order book does not take this order: ${statusText(f)}. Correct that, and sign a new order.`,
  ShareExchange_WrongShares: (f) =>
    `Only ${f.number("openShares", "down", "asset")} shares of this order are left. Take that many or fewer.`,
  ShareExchange_OtherAsset: (f) =>
    `An order with accrued interest must be in the token of its tranche, ${f.text("classAsset")}. Ask for a new order.`,
  ShareExchange_OverLimit: (f) =>
    `The trade now costs ${f.amount("assets", "up")}, more than your limit of ${f.number("limitAssets", "down")}. Begin again for a new quote.`,
  ShareExchange_UnderLimit: (f) =>
    `The trade now brings ${f.amount("assets", "down")}, less than your limit of ${f.number("limitAssets", "up")}. Begin again for a new quote.`,
  ShareExchange_SameAccount: () => "This is your own order. Cancel it instead.",
  ShareExchange_NotMaker: (f) => `Only ${f.text("maker")}, who signed this order, can cancel it. Use that account.`,
  ShareExchange_NonceNotAbove: () => "These orders are cancelled already. No action is needed.",
  Order_NoPrice: () => "At this price the whole order is worth nothing. Raise the price or the number of shares.",
  Order_TooMany: (f) =>
    `The order book takes ${counted(f.text("maxCount"), "open order")} of one account. Cancel some first.`,
  Order_TooShort: () => "An order in the book must be valid for at least five minutes.",
  Order_LoanEquity: () => TRADE_REFUSAL_WORDS.Order_LoanEquity.en,
  Order_Unwound: () => TRADE_REFUSAL_WORDS.Order_Unwound.en,
  Order_TooLong: () => "An order in the book can be valid for at most ninety days. Choose an earlier expiry.",
  Config_NoOrder: () => "Give the hash of one order, or choose all orders.",
  Invest_BookTooThin: (f) =>
    `The order book has ${f.amount("offeredShares", "down")} within your limit price. Trade fewer, change the limit, or place an order.`,
  // An older deployment
  Deployment_NoNewBusiness: () =>
    "This deployment is of version 0.10.0 or earlier, whose contracts have known losses, so it takes no new business. Its deals run to their end, and rackbond exit takes your money out. For new business, use a new deployment.",
  // Lending markets
  Invest_NoIncome: () => "Your collateral has no income to claim. It comes on the next payment date. Try again then.",
  Market_Unhealthy: (f) =>
    `You would owe ${f.amount("owedAssets", "up")}, and your collateral allows ${f.number("maxAssets", "down")}. Borrow less, repay, or post more collateral.`,
  Shares_PaidSince: () =>
    "The tranche has paid its holders since you saw the price, so the shares are worth less. Look at the price again.",
  Lease_CurtailmentNotCapped: () =>
    "This deployment runs on contracts from before version 0.3.0, which excuse all curtailed time. There is nothing to agree to. No action is needed.",
  Market_MayNotHold: (f) =>
    `${f.text("account")} cannot own these shares. It needs a valid credential, and a seat if the tranche limits its holders. Check its credential first.`,
  Market_NotEnoughLiquidity: (f) =>
    f.has("freeAssets")
      ? `The market has only ${f.amount("freeAssets", "down")} available. Choose at most that, or wait until borrowers repay.`
      : "The market has less money available than this. Choose a lower amount, or wait until borrowers repay.",
  Market_NotEnoughShares: () =>
    "This is more than you have posted, lent or borrowed in this market. Choose a lower amount, or all.",
  Market_NotOneAmount: () =>
    "There is nothing to move: the amount, your debt or your loan in this market is zero. Check the amount and your position.",
  Market_TooMuchCollateral: () => "The market cannot hold this much collateral. Post less.",
  Market_NoIncome: () => "The collateral of this market pays no income. Check that you chose the right market.",
  Market_BorrowingPaused: () =>
    "New loans are stopped in this market, and held money is not paid out. You can still repay and withdraw.",
  Market_IncomeNotLoanToken: () =>
    "The shares pay their income in another token than the market lends, so it cannot repay a loan. Choose a market in the token of the income, or claim the income instead.",
  Market_Unknown: () =>
    "This market does not exist on the chain. The risk manager creates a facility's market once the facility performs. Try again then.",
  Market_InDebt: () =>
    "While a loan has debt, its shares' income repays it, and the shares leave only with their part of it. Repay with the payments (invest repay-from-income), or repay the whole loan first.",
  Market_NothingHeld: () =>
    "No money is held for this loan. It was paid out, or has repaid the debt. No action is needed.",
  Market_NotShownAlive: (f) =>
    `The money is held until final meters show that the GPUs worked after the loan of ${f.time("borrowedAt")}. That takes at least 26 hours. Try again later.`,
  Market_WindingUp: () =>
    "This market is in its wind-up, because its facility is ending. It takes no deposits, and neither makes nor pays out loans. You can still repay, and depositors collect their part of its cash (invest withdraw).",
  Market_NotWindingUp: () => "This market is not in a wind-up, so there is nothing to collect. Withdraw instead.",
  Market_NotAuthorized: (f) => `You may not act for ${f.text("onBehalf")} in this market. Use that account.`,
} satisfies Sentences;

/** The codes that have a sentence of their own. */
export type WordedCode = keyof typeof OWN;

/** Codes that mean the same as another one, and have the facts that its sentence needs. */
const SAME_AS: Readonly<Record<string, WordedCode>> = {
  Invest_NotEnough: "Wallet_NotEnough",
  Compute_NoMoney: "Wallet_NotEnough",
  Operator_LacksAssets: "Wallet_NotEnough",
  Invest_NoCredential: "ERC7943CannotReceive",
  Market_MayNotSend: "ERC7943CannotSend",
  Invest_MayNotTransfer: "ERC7943CannotTransfer",
  Invest_NothingToClaim: "ClassToken_NothingToClaim",
  Market_ZeroAmount: "Facility_NoAmount",
  Order_NoShares: "Facility_NoAmount",
  Market_NoPrice: "Valuation_Stale",
  Valuation_TooFewShares: "Valuation_BadPrice",
  Market_BadPrice: "Valuation_BadPrice",
  ShareExchange_BadReceiver: "ERC20InvalidReceiver",
  Invest_NotMaker: "ShareExchange_NotMaker",
};

/** The sentences of a language for all codes. */
export function withSynonyms(own: Sentences<WordedCode>): Sentences {
  return { ...own, ...Object.fromEntries(Object.entries(SAME_AS).map(([code, other]) => [code, own[other]])) };
}

export const ENGLISH_REFUSALS = withSynonyms(OWN);
