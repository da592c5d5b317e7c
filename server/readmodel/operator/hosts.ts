import { eventSql } from "../../chain/eventFields.ts";
import type { Host } from "../../schemas/operators.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { int8Array } from "../../store/arrays.ts";
import type { Db } from "../../store/db.ts";

// The names of an operator's hosts. The registry knows a host by its key only, and the names are nobody else's business.

const node = eventSql("registry", "NodeRegistered", "n");
const site = eventSql("registry", "SiteRegistered", "s");

/** The names that an operator gave to these nodes. */
export async function hostsOf(db: Db, operator: string, nodeIds: readonly bigint[]): Promise<Host[]> {
  const { rows } = await db.query<Host>(
    `select node_id::text "nodeId", hostname from hosts where operator = $1 and node_id = any ($2::int8[])
     order by node_id`,
    [operator, int8Array(nodeIds)],
  );
  return rows;
}

/** Stores the names of an operator's nodes. Refuses all of them if one node is not the operator's. */
export async function keepHosts(db: Db, operator: string, hosts: readonly Host[]): Promise<void> {
  const names = new Map(hosts.map(({ nodeId, hostname }) => [nodeId, hostname]));
  const { rows } = await db.query<{ nodeId: string }>(
    `select ${node.text("nodeId")} "nodeId" from events n
       join events s on ${site.is} and ${site.text("siteId")} = ${node.text("siteId")}
     where ${node.is} and ${site.text("operator")} = $1 and ${node.text("nodeId")} = any ($2::text[])`,
    [operator, [...names.keys()]],
  );
  const own = new Set(rows.map(({ nodeId }) => nodeId));
  const nodeId = [...names.keys()].find((one) => !own.has(one));
  if (nodeId !== undefined)
    throw new Refusal("Host_NotOwnNode", {
      nodeId,
      operator,
      remedy: "name only nodes of your own sites; a node that was registered a moment ago is known within a block",
    });
  await db.query(
    `insert into hosts (operator, node_id, hostname) select $1, * from unnest($2::int8[], $3::text[])
     on conflict (operator, node_id) do update set hostname = excluded.hostname`,
    [operator, int8Array([...names.keys()].map(BigInt)), [...names.values()]],
  );
}
