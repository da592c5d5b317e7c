/** Trading shares, and lending on them. */
export const CAPITAL = {
  ShareExchange_FeeTooHigh: "The exchange's fee is limited to 1 %. Choose a lower one.",
  ShareExchange_MatchRefused:
    "Match {matchIndex} failed, and the call allows no further match to be skipped. Leave it out, or allow more skips.",
  ShareExchange_NotAPair:
    "The two orders do not match. Give a sell order and a buy order for the same tranche and token.",
  ShareExchange_NotCrossing: "The seller asks more than the buyer offers. Choose orders whose prices meet.",
  Order_OutOfRange: "The order's {field} is too large for the contract. Check its unit, and sign again.",
  Order_UnknownClass:
    "{shareToken} is not a tranche of this deployment. Check the address with `rackbond invest facilities`.",
  Order_OtherAsset: "The order is not in the token of its tranche. Price it in {expectedAsset}.",
  Invest_NotFillable: "The order cannot be filled with this many shares. Take fewer, or choose another order.",
  Invest_UnknownToken:
    "This order would give you a token that does not belong to this deployment, and may be an imitation. Check the order and the deployment file.",
  Leverage_BorrowedTooMuch:
    "The purchase needs a larger loan than your limit. Add more of your own money, buy fewer shares, or raise the limit.",
  Leverage_PostedTooFew: "The orders gave fewer shares than your minimum. Choose other orders, or lower the minimum.",
  Leverage_ProceedsTooSmall: "The sale brings less than your minimum. Choose better bids, or lower the minimum.",
  Leverage_SoldTooMany: "The sale takes more shares than your limit. Sell fewer, or raise the limit.",
  Leverage_WrongOrder:
    "Order {fillIndex} is on the wrong side, or not in this market's tokens. Use sell orders to build a position and buy orders to unwind it.",
  Market_AlreadySet: "The setting has this value already. No action is needed.",
  Market_Exists: "A market with these parameters exists. Use it; its id is {id}.",
  Market_FeeTooHigh: "A market's fee is limited to 25 % of the interest. Choose a lower one.",
  Market_IrmNotEnabled:
    "The interest rate model {irm} is not approved. Choose one that is, or ask governance to call `enableIrm`.",
  Market_LendsShares:
    "Shares of a tranche can be collateral, but cannot be lent. Choose a settlement token as the loan token.",
  Market_LltvNotEnabled:
    "This liquidation loan to value is not approved. Choose one that is, or ask governance to call `enableLltv`.",
  Market_LltvTooHigh: "The liquidation loan to value is 100 % or more. Choose a lower one.",
  Market_NoCallback: "These markets make no callbacks. Leave the argument `data` empty.",
  Market_NoCode:
    "There is no contract at {account}. Check the addresses of the tokens, the price oracle and the interest rate model.",
  Market_NoFeeRecipient: "Nobody would receive the fee. Call `setFeeRecipient` first.",
  "Market_NotLost Vault_NotLost":
    "{account} has no successor on record. Ask the platform to recover the lost wallet's shares first.",
  Market_SignatureExpired: "The authorisation's deadline has passed. Sign a new one.",
  Market_Unknown: "No market has these parameters. Take them from /v1/markets.",
  Market_WrongNonce: "The authorisation is used or out of turn. Sign it again with nonce {expectedNonce}.",
  Market_WrongSigner: "The authorisation is not signed by {authorizer}. Sign it with that account.",
  Market_ZeroAddress: "The call names the zero address. Give the account that owns the position or receives the money.",
};
