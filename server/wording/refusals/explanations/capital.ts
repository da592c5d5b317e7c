/** Trading shares, lending on them, and the vault. */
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
  Vault_BatchOpen: "The batch still collects redemption requests. Try again from {fillableAt} on.",
  Vault_CapNotHigher: "The new cap is not above the present one. Give a higher cap, or use `lowerCap`.",
  Vault_CapNotLower: "The new cap is not below the present one. Give a lower cap, or use `raiseCap`.",
  Vault_CashAwaited:
    "The purchase would spend cash that redeemers are waiting for. Buy less, or wait until the queue is paid.",
  Vault_DailyLossExceeded:
    "The trade would take the vault past its daily limit of trading losses. Trade less or at a better price, or wait for the next day in UTC.",
  Vault_Listed: "The vault lists this tranche already. To let it hold more, use `raiseCap`.",
  Vault_NoPreview:
    "Redemptions are priced when they are paid, so they have no preview (ERC-7540). Request one, then read `maxWithdraw`.",
  Vault_NotEnoughCash: "The vault has no cash for this batch. Try again after the next payment date or deposit.",
  Vault_NotHeld: "The vault holds fewer shares of this tranche than the sale needs. Sell fewer.",
  Vault_NotListed:
    "The vault does not list this tranche. Check the address against /v1/vault/holdings, or have the tranche listed first.",
  Vault_NotPaused: "The vault takes deposits already. No action is needed.",
  Vault_NothingRequested: "No redemption is waiting to be paid. No action is needed.",
  Vault_OtherAsset: "The facility pays in {asset}, which is not the vault's token. Use the vault of that currency.",
  Vault_OverCap: "The purchase would exceed the vault's cap for this facility. Buy less, or have the cap raised.",
  Vault_PriceBelow: "The bid is too far below the value of the shares for the vault to accept. Choose a higher bid.",
  Vault_StillHeld:
    "The tranche still has a claim, unclaimed income or no valid value, so the vault cannot drop it. Claim its income, and sell the shares or wait until they are repaid.",
  Vault_TooManyClasses: "The vault lists its maximum of 16 tranches. Close a holding first.",
  Vault_WrongOrder:
    "The order is on the wrong side, or not in the vault's token. Use a sell order to buy and a buy order to sell.",
  Vault_WrongShares:
    "The trade moved another number of shares than was asked for, so it was undone. Check what is left of the order, and ask for no more.",
};
