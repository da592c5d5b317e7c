// A month's end with 350 leases takes 700 transactions, which are two hours on Ethereum. Loans cannot wait that long, so
// a long turn looks at the markets between its other transactions.

/** The markets are looked at after so many other transactions. */
export const BETWEEN_COUNT = 10;

/** Returns a function that a turn calls after each of its transactions. Those of `look` itself do not count. */
export function openLoanWatch(look: () => Promise<unknown>, elapsedMs = () => performance.now()) {
  let [sentCount, restsUntilMs, isLooking] = [0, 0, false];
  return async (): Promise<void> => {
    if (isLooking || ++sentCount < BETWEEN_COUNT || elapsedMs() < restsUntilMs) return;
    const beganMs = elapsedMs();
    isLooking = true;
    await look().finally(() => ([sentCount, isLooking] = [0, false]));
    // Many borrowers make a look long. It must not take more than half of the time from rent and payment dates.
    restsUntilMs = 2 * elapsedMs() - beganMs;
  };
}
