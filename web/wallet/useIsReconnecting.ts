import { useEffect, useState } from "react";

/** How long a page waits for the wallet of the last visit to appear, and for one that is there to answer. */
const [APPEAR_MS, ANSWER_MS] = [1200, 5000];

interface Reconnection {
  /** The last visit had an account. */
  readonly isExpected: boolean;
  readonly isFound: boolean;
  readonly isAnswered: boolean;
}

/** Whether the visitor's account is still unknown at the start of a visit. Once false, it stays false. */
export function useIsReconnecting({ isExpected, isFound, isAnswered }: Reconnection): boolean {
  const [isWaiting, setWaiting] = useState(isExpected);
  if (isWaiting && isAnswered) setWaiting(false);
  useEffect(() => {
    const timer = setTimeout(() => setWaiting(false), isFound ? ANSWER_MS : APPEAR_MS);
    return () => clearTimeout(timer);
  }, [isFound]);
  return isWaiting;
}
