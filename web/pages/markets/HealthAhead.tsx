import { Text } from "@mantine/core";
import { toneOf } from "../../../server/actions/markets.ts";
import { healthOf, type MarketPosition, type MarketTotals } from "../../../server/model/market.ts";
import { healthsAhead, type HealthAhead as Ahead } from "../../../server/model/quote.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Hint } from "../../components/Hint.tsx";
import { When } from "../../components/When.tsx";
import { timeText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useClassPlans } from "../facility/classPlan.ts";
import { marketOf } from "./marketNow.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";

const SHOWN_COUNT = 4;

interface HealthAheadProps {
  market: Market;
  /** The position as it is, or as the form beside it would leave it. */
  of: { totals: MarketTotals; position: MarketPosition };
  incomeAssets: bigint;
  formatter: MarketFormatter;
}

/** The health of a loan after the coming payment dates of its collateral. Shows nothing without debt or schedule. */
export function HealthAhead({ market, of, incomeAssets, formatter }: HealthAheadProps) {
  const { words } = formatter;
  const { language } = useLanguage();
  const { collateralToken } = market.params;
  const plan = useClassPlans(collateralToken).get(collateralToken);
  const { price, lltvWad } = marketOf(market).price;
  if (plan === undefined || price === null) return null;
  const { owedAssets } = healthOf(of.totals, of.position, { price, lltvWad });
  const { collateralShares } = of.position;
  const { borrowRateBps } = market;
  const all = healthsAhead(plan, { collateralShares, owedAssets, price, lltvWad, borrowRateBps, incomeAssets });
  if (all.length === 0) return null;
  const fatal = all.find(({ keptWad }) => keptWad < WAD);
  const health = (healthWad: bigint | null) => (
    <span className={toneOf({ healthWad }) ?? ""}>
      {formatter.health({ healthWad, owedAssets: healthWad === null ? 0n : owedAssets })}
    </span>
  );
  const columns: Column<Ahead>[] = [
    { title: words.afterDate, cell: ({ dueAt }) => <When at={dueAt} isDateOnly /> },
    { title: words.ifKept, isFigure: true, cell: ({ keptWad }) => health(keptWad) },
    { title: words.ifRepaid, isFigure: true, cell: ({ repaidWad }) => health(repaidWad) },
  ];
  return (
    <div>
      <Text size="sm" fw={600}>
        {words.ahead}
      </Text>
      <Hint isSmall>{words.aheadLead}</Hint>
      <DataTable
        caption={words.ahead}
        columns={columns}
        rows={all.slice(0, SHOWN_COUNT)}
        rowKey={(row) => String(all.indexOf(row))}
      />
      {fatal !== undefined && (
        <Text size="sm" className="warn" mt={4}>
          {words.fatal(timeText(fatal.dueAt, language, true))}
        </Text>
      )}
    </div>
  );
}
