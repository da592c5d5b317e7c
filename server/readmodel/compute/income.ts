import type { IncomeMonth } from "../../schemas/compute/income.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { RENTS } from "../facility/cash.ts";
import { INCOME_CATEGORIES } from "../../protocol/leasing/incomeCategories.ts";

// What a lot or a payee has earned, by category: rent, and what the leases were remitted.

/** Income by the month in which it was paid, the newest first: that of a lot, or that of a payee in one token. */
export async function incomeOf(
  { db }: View,
  whose: { readonly lotId: bigint } | { readonly payee: string; readonly asset: string },
): Promise<IncomeMonth[]> {
  const remitted = eventSql("leases", "Remitted", "e");
  const [isOwn, values] =
    "lotId" in whose
      ? ["lot_id = $1", [String(whose.lotId)]]
      : ["payee = $1 and asset = $2", [whose.payee, whose.asset]];
  const sums = INCOME_CATEGORIES.map(
    (name, place) => `coalesce(sum(assets) filter (where category = ${place - 1}), 0)::text "${name}Assets"`,
  );
  const { rows } = await db.query<IncomeMonth>(
    `select to_char(to_timestamp(b.time) at time zone 'UTC', 'YYYY-MM') "month", asset, ${sums.join(", ")},
       sum(assets)::text "totalAssets"
     from (
       select block, lot_id, payee, asset, assets, -1 category from (${RENTS}) rents
       union all
       select e.block, ${remitted.text("lotId")}, ${remitted.text("payee")}, ${remitted.text("asset")},
         ${remitted.text("assets")}::numeric, ${remitted.text("category")}::int4
       from events e where ${remitted.is}) paid join blocks b on b.number = paid.block
     where ${isOwn} and assets > 0 group by 1, 2 order by 1 desc, 2`,
    values,
  );
  return rows;
}
