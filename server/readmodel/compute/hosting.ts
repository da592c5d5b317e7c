import type { Hosting } from "../../schemas/compute/series.ts";
import { machineIn } from "../../protocol/compute/machine.ts";
import { addressOf, bastionIn } from "../../protocol/compute/ssh.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";

// The hosts, bastions and buyer lists of hosted series.

interface HostingRow extends Omit<Hosting, "bastion" | "machine" | "daemon"> {
  seriesId: string;
  bastion: EventArgs<"compute", "BastionSet">["bastion"];
}

const hosted = eventSql("compute", "SeriesHosted", "e");
const named = eventSql("compute", "BastionSet", "n");
const paused = eventSql("compute", "SalesPaused", "n");
const anyPause = eventSql("compute", ["SalesPaused", "SalesResumed"], "n");

/** `value` from the newest of these events of the series `e`. */
const newest = (event: { readonly is: string; text(field: "seriesId"): string }, value: string) =>
  `(select ${value} from events n where ${event.is} and ${event.text("seriesId")} = ${hosted.text("seriesId")}
     order by n.block desc, n.log_index desc limit 1)`;

/** The bastion of a series in the seller's own texts, which are not checked; undefined if it is not hosted. */
export async function statedBastionOf({ db }: View, seriesId: string): Promise<HostingRow["bastion"] | undefined> {
  const { rows } = await db.query<Pick<HostingRow, "bastion">>(
    `select ${newest(named, named.json("bastion"))} bastion
     from events e where ${hosted.is} and ${hosted.text("seriesId")} = $1`,
    [seriesId],
  );
  return rows[0]?.bastion;
}

/** The hosting of those of these series that are hosted, by id. */
export async function hostingsOf({ db }: View, seriesIds: readonly string[]): Promise<Map<string, Hosting>> {
  const { rows } = await db.query<HostingRow>(
    `select ${hosted.text("seriesId")} "seriesId", ${hosted.text("hostGpuCount")}::int4 "hostGpuCount",
       ${hosted.text("hasBuyerList")}::bool "hasBuyerList", ${newest(named, named.json("bastion"))} bastion,
       coalesce(${newest(anyPause, paused.is)}, false) "isPaused"
     from events e where ${hosted.is} and ${hosted.text("seriesId")} = any($1)`,
    [seriesIds],
  );
  return new Map(
    rows.map(({ seriesId, bastion: { endpoint, hostKey, daemon }, ...hosting }) => {
      // The seller's texts end up in a buyer's shell, so only their checked form is passed on.
      const login = bastionIn(endpoint, hostKey);
      const bastion = login && { endpoint: `${login.user}@${addressOf(login)}`, hostKey: login.hostKey };
      return [seriesId, { ...hosting, bastion: bastion ?? null, machine: machineIn(hostKey), daemon }];
    }),
  );
}
