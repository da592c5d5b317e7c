import type { Chain } from "../wallet/chain.ts";

// A signed order and a smart account's payment leave the account's nonce as it is. So the tabs of a browser tell each
// other when one of them has acted.

const keyFor = ({ account }: Pick<Chain, "account">) => `rackbond.acted ${account.toLowerCase()}`;

/** A mark that changes whenever an action of this account begins or ends. */
export function readLastAction(chain: Pick<Chain, "account">): string | null {
  return localStorage.getItem(keyFor(chain));
}

/** Returns the new mark. */
export function markAction(chain: Pick<Chain, "account">): string {
  const mark = crypto.getRandomValues(new Uint32Array(2)).join();
  localStorage.setItem(keyFor(chain), mark);
  return mark;
}
