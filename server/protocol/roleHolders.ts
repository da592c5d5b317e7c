import type { Contracts } from "./contracts.ts";
import type { PublicDeployment } from "./deployment.ts";
import { MissingHistory } from "./history.ts";
import { readInPages } from "./pages.ts";
import { ADMIN_ROLE_ID } from "./restricted.ts";
import { OFFICE_DELAYS_SEC, findOffice } from "./roles.ts";
import { searchedEvents, type SearchedChain } from "./searches.ts";

// Who holds the roles, and how that departs from a deployment that is handed over. The agent's seat is judged in
// securityAgent.ts.

interface Chain extends SearchedChain {
  readonly contracts: Pick<Contracts, "authority">;
}

export interface Holder {
  readonly roleId: bigint;
  readonly account: string;
  readonly delaySec: number;
  /** The delay, or a lower one that takes effect later. */
  readonly leastDelaySec: number;
  /** The time from which the account has the role. It may be in the future. */
  readonly sinceAt: number;
}

/** Every account that has a role, or has been granted one that begins later. */
export async function holdersOf(chain: Chain): Promise<Holder[]> {
  const { authority } = chain.contracts;
  // The authority grants its first role when it is created.
  const events = await searchedEvents(chain, authority, authority.filters.RoleGranted(), (found) =>
    Promise.resolve(found.length > 0),
  );
  if (events.length === 0) throw new MissingHistory("it does not give the events that granted the roles");
  const grants = new Map(events.map(({ args }) => [`${args.roleId} ${args.account}`, args]));
  const holders = await readInPages([...grants.values()], async ({ roleId, account }) => {
    const { since, currentDelay, pendingDelay, effect } = await authority.getAccess(roleId, account);
    const delaySec = Number(currentDelay);
    const leastDelaySec = effect === 0n ? delaySec : Math.min(delaySec, Number(pendingDelay));
    return { roleId, account, delaySec, leastDelaySec, sinceAt: Number(since) };
  });
  return holders.filter(({ sinceAt }) => sinceAt !== 0);
}

export function isHandedOver(holders: readonly Holder[]): boolean {
  return holders.some(({ roleId, delaySec }) => roleId === ADMIN_ROLE_ID && delaySec > 0);
}

/** Each account that has more power than the hand-over gives, in a sentence with its remedy. */
export function judgeHolders(
  holders: readonly Holder[],
  { faults, disputes }: PublicDeployment["addresses"],
): { readonly en: string; readonly ja: string }[] {
  const offices = holders.flatMap((holder) => {
    const office = findOffice(holder.roleId);
    return office === undefined ? [] : [{ ...holder, office }];
  });
  const delaysSec: Partial<Record<string, number>> = OFFICE_DELAYS_SEC;
  const punishers = [faults.toLowerCase(), disputes.toLowerCase()];
  return [...Map.groupBy(offices, ({ account }) => account)].flatMap(([account, own]) => {
    const name = (some: typeof own) => [...new Set(some.map(({ office }) => office.toUpperCase()))].join(", ");
    const hasty = name(own.filter(({ office, leastDelaySec }) => leastDelaySec < (delaysSec[office] ?? 0)));
    const punishing = name(own.filter(({ office }) => office === "slasher" || office === "halter"));
    const others = own.filter(({ office }) => office !== "admin");
    if (hasty !== "" && !isHandedOver(holders))
      return {
        en: `The roles are not handed over, so ${account} can change every rule at once. Have the deployer run "rackbond deploy handover".`,
        ja: `役割が引き渡されていないため、${account}はあらゆる規則を直ちに変更できます。デプロイ担当者が rackbond deploy handover を実行してください。`,
      };
    if (hasty !== "")
      return {
        en: `${account} holds ${hasty} without the full delay. Have the administrator run "rackbond govern grant" or "rackbond govern revoke" for it.`,
        ja: `${account}は所定の待機期間なしで${hasty}を保有しています。管理者が rackbond govern grant または rackbond govern revoke を実行してください。`,
      };
    if (punishing !== "" && !punishers.includes(account.toLowerCase()))
      return {
        en: `${account} holds ${punishing}, and so can take bonds or halt the reports without a proof. Have the administrator call authority.revokeRole.`,
        ja: `${account}は${punishing}を保有しているため、証明なしに保証金の没収や報告の停止ができます。管理者が authority.revokeRole を呼び出してください。`,
      };
    if (others.length > 0 && others.length < own.length)
      return {
        en: `The administrator ${account} also holds ${name(others)}, so nobody else can cancel those calls. Have it pass them on with "rackbond govern replace".`,
        ja: `管理者${account}が${name(others)}も保有しているため、その呼び出しを他の誰も取り消せません。rackbond govern replace で別のアカウントに移してください。`,
      };
    return [];
  });
}
