const UNSETTLED = [
  "Transaction_Pending",
  "Transaction_Unseen",
  "Batch_Unknown",
  "Wallet_Unconfirmed",
  "Request_Unanswered",
];

/** Whether a transaction may still take effect after this failure. */
export function isUnsettled({ code }: { readonly code: string }): boolean {
  return UNSETTLED.includes(code);
}
