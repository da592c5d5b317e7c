import { amount, figureText } from "../../server/actions/figures.ts";
import { isApproval, unitOf } from "../../server/actions/stablecoin/wallet.ts";
import { upToCents } from "../../server/wording/shownAmounts.ts";
import type { ActionStep } from "../saved/deferred.ts";
import type { Chain } from "../wallet/chain.ts";
import type { Action } from "./plan.ts";
import { dialogWords } from "./dialogWords.ts";

// The allowances that a plan's approvals give, and their removal if the action stops before it has used them.

export interface Grant {
  readonly token: string;
  readonly spender: string;
  readonly units: bigint;
  /** The amount with its symbol. */
  readonly text: string;
  /** The allowance before the approval. Open orders may depend on it, so a removal goes back to it and not to zero. */
  readonly earlierUnits: bigint;
}

type Reader = Pick<Chain, "contracts" | "account">;

const allowedUnits = ({ contracts, account }: Reader, { token, spender }: Pick<Grant, "token" | "spender">) =>
  contracts.classToken(token).allowance(account, spender);

/** For each step the allowance that it gives, if it is an approval. */
export function grantsOf(chain: Reader, steps: readonly ActionStep[]): Promise<(Grant | undefined)[]> {
  return Promise.all(
    steps.map(async (step) => {
      if (!("data" in step) || !isApproval(step)) return undefined;
      const token = step.to;
      const args = chain.contracts.classToken(token).interface.decodeFunctionData("approve", step.data);
      const [spender, units] = args.toArray() as [string, bigint];
      const [unit, earlierUnits] = await Promise.all([unitOf(chain, token), allowedUnits(chain, { token, spender })]);
      const text = figureText(amount(upToCents(units, unit.decimalCount), unit));
      return { token, spender, units, text, earlierUnits };
    }),
  );
}

/** The last of the grants of which something is still unused. */
export async function leftOverOf(chain: Reader, given: readonly (Grant | undefined)[]): Promise<Grant | undefined> {
  for (const grant of given.toReversed())
    if (grant !== undefined && grant.units > 0n && (await allowedUnits(chain, grant)) > grant.earlierUnits)
      return grant;
  return undefined;
}

/** The action that takes a grant back. */
export function removalOf(grant: Grant): Action {
  const { token, spender, earlierUnits, text } = grant;
  const { en, ja } = dialogWords;
  const title = { en: en.removePermission, ja: ja.removePermission };
  return {
    title,
    async plan({ contracts, provider, account }) {
      const setting = (units: bigint) => contracts.classToken(token).approve.populateTransaction(spender, units);
      const back = await setting(earlierUnits);
      // Tether's token changes an allowance only by way of zero.
      const isDirect = await provider.call({ ...back, from: account }).then(
        () => true,
        () => false,
      );
      const calls = isDirect || earlierUnits === 0n ? [back] : [await setting(0n), back];
      return {
        effects: [],
        steps: calls.map(({ to, data }) => ({ label: title, to, data })),
        isUndoing: true,
        done: { en: en.removedPermission(text), ja: ja.removedPermission(text) },
      };
    },
  };
}
