/** The vault of a deployment of 0.10.0 or earlier, which `exit` and `govern` can still call. */
export const OLDER_VAULT = {
  "Vault_NoShares Vault_OverLimit Vault_Paused Vault_SeniorsShort Vault_TooFewShares":
    "The vault does not take this deposit. Its deployment takes no new business, so use a new one.",
  Vault_BatchOpen: "The batch still collects redemption requests. Try again from {fillableAt} on.",
  Vault_CapNotHigher: "The new cap is not above the present one. Give a higher cap, or use `lowerCap`.",
  Vault_CapNotLower: "The new cap is not below the present one. Give a lower cap, or use `raiseCap`.",
  Vault_CashAwaited:
    "The purchase would spend cash that redeemers are waiting for. Buy less, or wait until the queue is paid.",
  Vault_DailyLossExceeded:
    "The trade would take the vault past its daily limit of trading losses. Trade less or at a better price, or wait for the next day in UTC.",
  Vault_ExitTooLow:
    "The vault's redemption price is too far below its deposit price to pay this batch. Wait for the next step, which is possible from {nextStepAt} on.",
  Vault_Listed: "The vault lists this tranche already. To let it hold more, use `raiseCap`.",
  Vault_NoPreview:
    "Redemptions are priced when they are paid, so they have no preview (ERC-7540). Request one, then read `maxWithdraw`.",
  Vault_NotApproved: "You may not act for {account} in the vault. Use that account.",
  Vault_NotDrawn: "The vault holds the tranche {classToken} at par. Try again when its facility has ended its draws.",
  "Vault_NotEnoughAssets Vault_NotEnoughShares":
    "The vault has paid less than you claim. A request is paid when its batch is an hour old and the vault has cash. Try again then.",
  Vault_NotEnoughCash: "The vault has no cash for this batch. Try again after the next payment date.",
  Vault_NotHeld: "The vault holds fewer shares of this tranche than the sale needs. Sell fewer.",
  Vault_NotListed: "The vault does not list this tranche. Check the address.",
  Vault_NotOffered: "The vault does not offer this tranche, or has sold it already. Check the vault's holdings.",
  Vault_NotPaused: "The vault is not paused. No action is needed.",
  Vault_NothingCancelled: "There are no cancelled shares to take back. No action is needed.",
  Vault_NothingPending: "None of your shares wait in the queue. If they were paid, claim the money.",
  Vault_NothingRequested: "No redemption is waiting to be paid. No action is needed.",
  Vault_OtherAsset: "The facility pays in {asset}, which is not the vault's token. Use the vault of that currency.",
  Vault_OverCap: "The purchase would exceed the vault's cap for this facility. Buy less, or have the cap raised.",
  Vault_PriceAbove: "The shares cost more than the limit. Raise the limit, or wait for a lower price.",
  Vault_PriceBelow: "The bid is too far below the value of the shares for the vault to accept. Choose a higher bid.",
  Vault_ResidualClass: "A vault for senior tranches cannot list equity. Choose a senior tranche.",
  Vault_StaleValue: "A tranche in the vault has no valid value. Try again when its facility has been appraised.",
  Vault_StillHeld:
    "The tranche still has a claim, unclaimed income or no valid value, so the vault cannot drop it. Claim its income, and sell the shares or wait until they are repaid.",
  Vault_Suspended:
    "The guardian has suspended redemptions until {untilAt}. Requests keep their places until then. Try again after that time.",
  Vault_SuspensionTooSoon:
    "Redemptions must be open for three days between two suspensions. Try again from {nextAt} on.",
  Vault_TooManyClasses: "The vault lists its maximum of 16 tranches. Close a holding first.",
  Vault_TooManyRequests: "You have too many open requests. Claim those that were paid, then ask again.",
  Vault_Worthless:
    "The vault is worth nothing at the moment, so its shares have no price. Wait until its holdings have a value again.",
  Vault_WrongOrder:
    "The order is on the wrong side, or not in the vault's token. Use a sell order to buy and a buy order to sell.",
  Vault_WrongShares:
    "The trade moved another number of shares than was asked for, so it was undone. Check what is left of the order, and ask for no more.",
};
