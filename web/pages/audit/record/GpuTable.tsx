import { Button, Group, Table, UnstyledButton, VisuallyHidden } from "@mantine/core";
import { useRef, useState, type ReactNode } from "react";
import { flushSync } from "react-dom";
import type { LotRecord, RecordQuery } from "../../../../server/schemas/record.ts";
import { EFFICIENCY_NAME } from "../../../../server/wording/efficiency.ts";
import { hrefOf, useApiQuery } from "../../../api/api.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { TableFrame } from "../../../components/TableFrame.tsx";
import { TableLink } from "../../../components/TableLink.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { FigureCells, MeterRow, RestCells, WholeRow } from "./cells.tsx";
import type { Period } from "./figures.ts";
import { ChosenRows, GpuRows, type Choice } from "./GpuRows.tsx";
import { serviceWords } from "./serviceWords.ts";

type Sort = NonNullable<RecordQuery["sort"]>;

const FIRST_COUNT = 8;
const PAGE_COUNT = 50;
const COLUMNS: readonly Sort[] = ["index", "available", "down", "outage", "active", "energy", "efficiency"];
const LOAD_COLUMNS = new Set<Sort>(["active", "energy", "efficiency"]);

interface GpuTableProps {
  record: LotRecord;
  period: Period;
  choice: Choice | undefined;
  /** Stands above the table. */
  children: ReactNode;
}

/** A page of a lot's GPUs with the totals of all. The server sorts them, because a lot can have 100,000. */
export function GpuTable({ record, period, choice, children }: GpuTableProps) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { lotId, total, gpuCount } = record;
  const [{ sort, isReversed }, setOrder] = useState({ sort: "down" as Sort, isReversed: false });
  // The cursor of each page that was turned to; the last is the present one.
  const [cursors, setCursors] = useState<string[]>([]);
  const [isUnfolded, setUnfolded] = useState(false);
  const params = { lotId };
  const query = { limit: PAGE_COUNT, sort, isReversed: String(isReversed), after: cursors.at(-1) };
  const page = useApiQuery("/v1/lots/:lotId/record/gpus", { params, query });
  const rows = page.data?.items.slice(0, isUnfolded ? PAGE_COUNT : FIRST_COUNT) ?? [];
  const next = page.data?.next ?? null;
  const otherCount = gpuCount - rows.length;
  const count = (value: number) => countText(value, language);
  const titles = { ...words.columns, efficiency: EFFICIENCY_NAME[language] };
  const isFalling = (sort !== "index") !== isReversed;
  const body = useRef<HTMLTableSectionElement>(null);
  const unfold = () => {
    flushSync(() => setUnfolded(true));
    const first = page.data?.items.at(FIRST_COUNT)?.deviceId ?? "";
    body.current?.querySelector<HTMLElement>(`[data-gpu="${first}"] button`)?.focus();
  };
  const sortBy = (column: Sort) => {
    setOrder({ sort: column, isReversed: column === sort && !isReversed });
    setCursors([]);
  };

  return (
    <Section
      className="service-table"
      title={sort === "down" && !isReversed ? words.tableTitle : words.tableTitleSorted}
      lead={total.isSealed ? words.tableLeadSealed : words.tableLead}
      actions={
        <>
          <a className="link" href="#recompute">
            {words.recompute}
            <Glyph name="arrow" />
          </a>
          <TableLink href={hrefOf("/v1/lots/:lotId/record/gpus", { params })} />
          <TableLink
            label={words.byMonth}
            href={hrefOf("/v1/lots/:lotId/record/gpus", { params, query: { hasMonths: "true" } })}
          />
        </>
      }
    >
      {/* A search scrolls past the warning at the top of the page. */}
      {record.isSameAsMeter === false && <p className="bad service-finding">{words.differs}</p>}
      {children}
      <TableFrame label={words.tableTitleSorted}>
        <Table className="table figures" horizontalSpacing="sm">
          <Table.Thead>
            <Table.Tr data-title={words.sorted}>
              {COLUMNS.map((column) => (
                <Table.Th
                  key={column}
                  scope="col"
                  data-title={titles[column]}
                  className={column === "index" ? "" : "end"}
                  aria-sort={column !== sort ? undefined : isFalling ? "descending" : "ascending"}
                >
                  {total.isSealed && LOAD_COLUMNS.has(column) ? (
                    <span>{titles[column]}</span>
                  ) : (
                    <UnstyledButton onClick={() => sortBy(column)}>
                      <VisuallyHidden>{words.sorted} </VisuallyHidden>
                      {titles[column]}
                      {column === sort && <Glyph name={isFalling ? "down" : "up"} size={12} />}
                    </UnstyledButton>
                  )}
                </Table.Th>
              ))}
              <Table.Th scope="col" className="end">
                <span>{words.otherLots}</span>
              </Table.Th>
              <Table.Th scope="col" data-title="">
                <VisuallyHidden>{words.months}</VisuallyHidden>
              </Table.Th>
            </Table.Tr>
          </Table.Thead>
          <Table.Tbody ref={body}>
            {choice && page.data && !rows.some(({ deviceId }) => deviceId === choice.deviceId) && (
              <ChosenRows key={choice.deviceId} record={record} period={period} choice={choice} />
            )}
            {rows.map((gpu) => (
              <GpuRows
                key={gpu.deviceId}
                record={record}
                period={period}
                gpu={gpu}
                otherLots={page.data!.otherLots}
                choice={gpu.deviceId === choice?.deviceId ? choice : undefined}
              />
            ))}
            {(page.data === undefined || page.isStale) && (
              <WholeRow>
                <Answered of={page}>{() => null}</Answered>
              </WholeRow>
            )}
            {page.data && otherCount > 0 && (
              <Table.Tr data-row="rest">
                <Table.Td>
                  {isUnfolded ? (
                    words.others(count(otherCount))
                  ) : (
                    <button type="button" className="link" onClick={unfold}>
                      {next === null ? words.showOthers(count(otherCount)) : words.showMore(count(otherCount))}
                      <Glyph name="down" />
                    </button>
                  )}
                </Table.Td>
                <RestCells total={total} shown={rows} />
              </Table.Tr>
            )}
            <Table.Tr data-row="all">
              <Table.Td>{words.all(count(gpuCount))}</Table.Td>
              <FigureCells figures={total} />
              <Table.Td colSpan={2} />
            </Table.Tr>
            <MeterRow record={record} />
          </Table.Tbody>
        </Table>
      </TableFrame>
      {isUnfolded && gpuCount > PAGE_COUNT && (
        <Group justify="space-between" mt="sm" className="no-print">
          <Button
            variant="default"
            size="xs"
            disabled={cursors.length === 0}
            onClick={() => setCursors(cursors.slice(0, -1))}
          >
            {words.previous}
          </Button>
          <small role="status">{words.page(count(cursors.length + 1), count(Math.ceil(gpuCount / PAGE_COUNT)))}</small>
          <Button
            variant="default"
            size="xs"
            disabled={page.data?.next === null}
            onClick={() => next !== null && setCursors([...cursors, next])}
          >
            {words.next}
          </Button>
        </Group>
      )}
    </Section>
  );
}
