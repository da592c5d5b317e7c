import { isError, type Provider } from "ethers";

import { openQueue } from "../base/queue.ts";
import { sealingObstacle } from "../chain/sealing.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { epochOf } from "../protocol/units.ts";
import type { Db } from "../store/db.ts";

// Whether sealed readings are allowed must follow from the chain alone. Oracles that differ in it, because only some
// have restarted with a new deployment file, would refuse each other's reports.

export interface SealingWatch {
  /** Why sealed readings are refused; null if they are allowed. */
  readonly obstacle: () => string | null;
  /** Asks the chain again if a role has changed, and each hour while there is an obstacle. */
  look(nowAt: bigint): Promise<void>;
}

export async function watchSealing(db: Db, provider: Provider, { addresses }: Deployment): Promise<SealingWatch> {
  const queue = openQueue();
  let obstacle: string | null = null;
  let seen: { readonly roles: string; readonly epoch: bigint } | undefined;

  const obstacleOf = async (faults: string) =>
    (await sealingObstacle(provider, { addresses: { ...addresses, faults } })) ?? null;

  const isNewFaults = async (account: string) => {
    try {
      return (await obstacleOf(account)) === null;
    } catch (error) {
      if (isError(error, "BAD_DATA")) return false; // a wallet contract may answer any call with nothing
      throw error;
    }
  };

  const look = async (nowAt: bigint) => {
    // The changes of the roles that the deployment's Faults was given, newest first.
    const { rows } = await db.query<{ name: string; account: string }>(
      `with changes as (
         select block, log_index, name, args ->> 'roleId' role_id, lower(args ->> 'account') account from events
         where contract = 'authority' and name in ('RoleGranted', 'RoleRevoked'))
       select name, account from changes where role_id in (select role_id from changes where account = lower($1))
       order by block desc, log_index desc`,
      [addresses.faults],
    );
    const now = { roles: JSON.stringify(rows), epoch: epochOf(nowAt) };
    if (now.roles === seen?.roles && (obstacle === null || now.epoch === seen.epoch)) return;
    const own = await obstacleOf(addresses.faults);
    const accounts = [...new Set(rows.map(({ account }) => account))];
    const isReplaced = own !== null && (await Promise.all(accounts.map(isNewFaults))).includes(true);
    [obstacle, seen] = [isReplaced ? null : own, now];
  };

  await look(0n);
  return { obstacle: () => obstacle, look: (nowAt) => queue.run(() => look(nowAt)) };
}
