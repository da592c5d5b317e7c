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
  Market_AlreadySet: "The setting has this value already. No action is needed.",
  Market_Exists: "A market with these parameters exists. Use it; its id is {id}.",
  Market_FeeTooHigh: "A market's fee is limited to 25 % of the interest. Choose a lower one.",
  Market_IrmNotEnabled:
    "The interest rate model {irm} is not approved. Choose one that is, or ask governance to call `enableIrm`.",
  Market_LltvNotEnabled:
    "This limit for loans is not approved. Choose one that is, or ask governance to call `enableLltv`.",
  Market_LltvTooHigh: "The limit for loans is above 50 %. Choose a lower one.",
  Market_NoCallback: "These markets make no callbacks. Leave the argument `data` empty.",
  Market_NoCode:
    "There is no contract at {account}. Check the addresses of the tokens, the price oracle and the interest rate model.",
  Market_NoFeeRecipient: "Nobody would receive the fee. Call `setFeeRecipient` first.",
  "Market_NotLost Vault_NotLost":
    "{account} has no successor on record. Ask the platform to recover the lost wallet's shares first.",
  Market_ZeroAddress: "The call names the zero address. Give the account that owns the position or receives the money.",
};
