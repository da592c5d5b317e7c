import { withTokenCause } from "../actions/stablecoin/tokenRefusals.ts";
import { readTokenStatus } from "../actions/stablecoin/tokenStatus.ts";
import { Failure } from "../base/failure.ts";
import type { Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { Refusal } from "../protocol/refusal.ts";
import type { Cause } from "../protocol/waits.ts";

// What the keeper does about a stablecoin whose issuer has paused it or blocklisted an account.

const providerOf = (contracts: Contracts) => contracts.leases.runner!.provider!;

/** Returns a function that replaces a token's own revert by a failure that names the cause. Other errors stay. */
export function tokenFailures(contracts: Contracts, deployment: Deployment): (error: unknown) => Promise<unknown> {
  return async (error) => {
    const cause = await withTokenCause({ contracts, deployment, provider: providerOf(contracts) }, error);
    if (cause === error) return error;
    const { code, facts } = cause as Refusal;
    return new Failure(code, `${facts["en"]} (${code})`, { cause: error });
  };
}

/** Holds back a refund that Tether would pay into a blocklisted wallet, where its issuer can destroy it. */
export async function frozenPayee(contracts: Contracts, token: string, payee: string): Promise<Cause | undefined> {
  const { blocklisted = [], refusedRoles } = await readTokenStatus(providerOf(contracts), token, [payee]);
  return blocklisted.length > 0 && !refusedRoles.includes("recipient") ? { kind: "PayeeBlocklisted" } : undefined;
}
