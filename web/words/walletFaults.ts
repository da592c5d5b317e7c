/** The faults of wallets in English. The exit page shows them too, and has no React. */
export const ENGLISH_FAULTS = {
  Wallet_Declined: "You rejected it in the wallet. Nothing was sent. To go ahead, try again and confirm it.",
  Wallet_Busy: "Your wallet has an older request that waits for you. Open the wallet and answer it, then try again.",
  Wallet_Locked:
    "Your wallet is locked, or does not let this page use the account. Unlock the wallet, then connect it again.",
  Wallet_Unable: "Your wallet does not support this request. Update the wallet or use another one.",
  Wallet_UnknownChain: "Your wallet does not know this chain. Add it in the wallet's settings, then try again.",
  Wallet_OtherChain: "Your wallet is connected to another chain. Switch the chain in the wallet, then try again.",
  Wallet_Offline: "Your wallet has no connection to the chain. Check the wallet's network settings, then try again.",
  Wallet_NoGas:
    "This account has too little money to pay for gas. Send it some of the chain's currency, then try again.",
  Wallet_Unconfirmed:
    "Your wallet reported an error while it sent the transaction, which may still take effect. Look up your account in a block explorer before you repeat it.",
  Wallet_NarrowSearch:
    "Your wallet's node searches too few blocks at a time for this. Choose another node in the wallet's network settings.",
};
