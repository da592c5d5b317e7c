import type { CallProvider } from "../../chain/contractCalls.ts";
import { eventSql } from "../../chain/eventFields.ts";
import { codeLacksPermits } from "../../older/marks.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { modulesOf } from "../../protocol/modules.ts";
import type { Summary } from "../../schemas/api.ts";
import type { Db } from "../../store/db.ts";
import { accessBooksOf, roleOf } from "./accessBooks.ts";

const holderListed = eventSql("gate", "HolderListed", "e");
const pauseSet = eventSql("vault", "PauseSet", "e");

const newest = (value: string, condition: string) =>
  `select ${value}::boolean "isSet" from events e where ${condition} order by e.block desc, e.log_index desc limit 1`;
const IS_LISTED = newest(holderListed.text("listed"), `${holderListed.is} and ${holderListed.text("account")} = $1`);
const IS_PAUSED = newest(pauseSet.text("isPaused"), `${pauseSet.is} and e.address = $1`);

/** No money is in a module before one of these events. */
const FIRST_USES = {
  lending: eventSql("markets", ["Supply", "SupplyCollateral"], "e"),
  vault: eventSql("vault", "Deposit", "e"),
  spot: eventSql("compute", "SeriesIssued", "e"),
  power: eventSql("power", "ProgrammeOpened", "e"),
};
const USED = Object.entries(FIRST_USES)
  .map(([name, { is }]) => `select '${name}' as name where exists (select 1 from events e where ${is})`)
  .join(" union all ");

/** Reads the modules from the events. The node is asked only for a guarded factory's code, and the answer is kept. */
export function moduleReader(deployment: Deployment, provider: CallProvider) {
  const { facilities } = deployment.addresses;
  let isOlder: boolean | undefined;
  const lacksPermits = async () =>
    (isOlder ??= codeLacksPermits(String(await provider.send("eth_getCode", [facilities, "latest"])), facilities));

  return async (db: Db): Promise<Pick<Summary, "modules" | "usedModules">> => {
    const books = await accessBooksOf(db);
    const isSet = async (query: string, address: string) =>
      (await db.query<{ isSet: boolean }>(query, [address])).rows[0]?.isSet === true;
    const modules = await modulesOf(deployment, {
      mayHoldShares: (contract) => isSet(IS_LISTED, contract),
      isPaused: (vault) => isSet(IS_PAUSED, vault),
      roleOf: (contract, selector) => Promise.resolve(books.functions.get(`${contract} ${selector}`) ?? 0n),
      membersOf: (roleId) => Promise.resolve([...roleOf(books, roleId).members.keys()]),
      lacksPermits,
    });
    const { rows } = await db.query<{ name: keyof typeof FIRST_USES }>(`${USED} order by name`);
    return { modules, usedModules: rows.map(({ name }) => name) };
  };
}
