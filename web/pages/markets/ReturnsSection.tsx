import type { Payment } from "../../../server/model/loanCourse.ts";
import type { Outlook } from "../../../server/model/marketOutlook.ts";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty, Loading } from "../../components/States.tsx";
import { useUnitText } from "../../signs.tsx";
import { DateBars } from "./DateBars.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";

const ROW_COUNT = 3;

interface ReturnsProps {
  /** Undefined while it is read, and null if it is not known. */
  outlook: Outlook | null | undefined;
  whose: "own" | "all";
  formatter: MarketFormatter;
}

/** When the money that is lent out comes back, for one deposit or for all. */
export function ReturnsSection({ outlook, whose, formatter }: ReturnsProps) {
  const { lend: words, coin, count, money, date } = formatter;
  const unitText = useUnitText();
  const [title, last] = [words.returns[whose], outlook?.dates.at(-1)];
  if (!outlook || last === undefined)
    return (
      <Section title={title}>
        {outlook === undefined ? (
          <Loading />
        ) : (
          <Empty
            title={outlook === null ? words.notKnown : outlook.repaidAt === null ? words.noReturns : words.allCash}
          />
        )}
      </Section>
    );
  const columns: Column<Payment>[] = [
    { title: words.nextDates(unitText(coin.unit)), cell: ({ dueAt }) => date(dueAt) },
    { title: words.comesBack, isFigure: true, cell: ({ assets }) => count(assets) },
  ];
  const lead = (
    <>
      {words.returnsBy(money(outlook.expectedAssets), date(last.dueAt, "month"))}{" "}
      {outlook.repaidAt === null && <span className="bad">{words.returnsShort}</span>}
    </>
  );
  return (
    <Section className="loan-course" title={title} lead={lead} footer={<small>{words.assumes}</small>}>
      <DateBars title={words.chart} dates={outlook.dates} formatter={formatter} />
      <DataTable
        caption={title}
        columns={columns}
        rows={outlook.dates.slice(0, ROW_COUNT)}
        rowKey={({ dueAt }) => String(dueAt)}
      />
    </Section>
  );
}
