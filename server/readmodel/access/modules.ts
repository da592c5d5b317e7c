import { eventSql } from "../../chain/eventFields.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { modulesOf } from "../../protocol/modules.ts";
import type { Summary } from "../../schemas/api.ts";
import type { Db } from "../../store/db.ts";
import { accessBooksOf, roleOf } from "./accessBooks.ts";

const holderListed = eventSql("gate", "HolderListed", "e");
const IS_LISTED = `select ${holderListed.text("listed")}::boolean "isListed" from events e
  where ${holderListed.is} and ${holderListed.text("account")} = $1 order by e.block desc, e.log_index desc limit 1`;

/** No money is in a module before one of these events. */
const FIRST_USES = {
  lending: eventSql("markets", ["Supply", "SupplyCollateral"], "e"),
  spot: eventSql("compute", "SeriesIssued", "e"),
  power: eventSql("power", "ProgrammeOpened", "e"),
};
const USED = Object.entries(FIRST_USES)
  .map(([name, { is }]) => `select '${name}' as name where exists (select 1 from events e where ${is})`)
  .join(" union all ");

/** Reads the modules from the events. */
export async function readModules(db: Db, deployment: Deployment): Promise<Pick<Summary, "modules" | "usedModules">> {
  const books = await accessBooksOf(db);
  const modules = await modulesOf(deployment, {
    mayHoldShares: async (contract) =>
      (await db.query<{ isListed: boolean }>(IS_LISTED, [contract])).rows[0]?.isListed === true,
    roleOf: (contract, selector) => Promise.resolve(books.functions.get(`${contract} ${selector}`) ?? 0n),
    membersOf: (roleId) => Promise.resolve([...roleOf(books, roleId).members.keys()]),
  });
  const { rows } = await db.query<{ name: keyof typeof FIRST_USES }>(`${USED} order by name`);
  return { modules, usedModules: rows.map(({ name }) => name) };
}
