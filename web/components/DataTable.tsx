import { Button, Group, Table, UnstyledButton, VisuallyHidden } from "@mantine/core";
import { useState, type ReactNode } from "react";
import type { ListAnswer } from "../api/api.tsx";
import { useWords } from "../language.tsx";
import { partsWords } from "../words/parts.ts";
import { Glyph } from "./Glyph.tsx";
import { Answered, Empty } from "./States.tsx";
import { TableLink } from "./TableLink.tsx";
import { TableFrame } from "./TableFrame.tsx";

export interface Column<Row> {
  /** Needed only in a table whose columns come and go. By default a column is known by its place. */
  key?: string;
  title: string;
  cell: (row: Row) => ReactNode;
  /** Figures are aligned at the end of their column. */
  isFigure?: boolean;
  /** The text may break into several lines. */
  wraps?: boolean;
  /** The value that the column is sorted by. Without it, the column cannot be sorted. */
  sortBy?: (row: Row) => bigint | number | string;
}

interface DataTableProps<Row> {
  /** The name of the list, for screen readers. */
  caption: string;
  columns: Column<Row>[];
  rows: Row[];
  rowKey: (row: Row) => string;
  empty?: ReactNode;
  /** The address of the same list, for its download. */
  listHref?: string;
  /** Reads the next page, if there is one. */
  more?: { hasMore: boolean; isLoadingMore: boolean; more: () => void };
}

/** A list as a table, or as cards where that does not fit. */
export function DataTable<Row>({ caption, columns, rows, rowKey, empty, listHref, more }: DataTableProps<Row>) {
  const words = useWords(partsWords);
  const [sort, setSort] = useState<{ key: string; isDown: boolean }>();
  const keyed = columns.map((column, place) => ({ ...column, key: column.key ?? `#${place}` }));
  const by = keyed.find(({ key }) => key === sort?.key)?.sortBy;
  const shown = by === undefined || sort === undefined ? rows : sorted(rows, by, sort.isDown);
  if (rows.length === 0) return empty ?? <Empty />;
  return (
    <>
      <TableFrame label={caption}>
        <Table className="table figures" verticalSpacing={11} horizontalSpacing="sm">
          <caption style={{ display: "contents" }}>
            <VisuallyHidden>{caption}</VisuallyHidden>
          </caption>
          <Table.Thead>
            <Table.Tr data-title={words.sorted}>
              {keyed.map(({ key, title, isFigure, sortBy }) => (
                <Table.Th
                  key={key}
                  scope="col"
                  data-title={title}
                  className={isFigure ? "end" : ""}
                  aria-sort={sort?.key !== key ? undefined : sort.isDown ? "descending" : "ascending"}
                >
                  {sortBy === undefined || rows.length === 1 ? (
                    title
                  ) : (
                    <UnstyledButton
                      fz="inherit"
                      fw="inherit"
                      c="inherit"
                      mih={24}
                      onClick={() => setSort({ key, isDown: sort?.key === key ? !sort.isDown : (isFigure ?? false) })}
                    >
                      <VisuallyHidden>{words.sorted} </VisuallyHidden>
                      <Group gap={2} wrap="nowrap" justify={isFigure ? "flex-end" : "flex-start"}>
                        {title}
                        {sort?.key === key && <Glyph name={sort.isDown ? "down" : "up"} size={12} />}
                      </Group>
                    </UnstyledButton>
                  )}
                </Table.Th>
              ))}
            </Table.Tr>
          </Table.Thead>
          <Table.Tbody>
            {shown.map((row) => (
              <Table.Tr key={rowKey(row)}>
                {keyed.map(({ key, cell, isFigure, wraps }) => (
                  <Table.Td key={key} className={`${isFigure ? "end" : ""} ${wraps ? "wraps" : ""}`}>
                    {cell(row)}
                  </Table.Td>
                ))}
              </Table.Tr>
            ))}
          </Table.Tbody>
        </Table>
      </TableFrame>
      {(listHref !== undefined || more?.hasMore === true) && (
        <Group justify="space-between" mt="xs" className="no-print">
          {more?.hasMore === true ? (
            <Button variant="default" size="xs" loading={more.isLoadingMore} onClick={more.more}>
              {words.more}
            </Button>
          ) : (
            <span />
          )}
          {listHref !== undefined && <TableLink href={listHref} />}
        </Group>
      )}
    </>
  );
}

interface ListTableProps<Row> extends Omit<DataTableProps<Row>, "rows" | "more"> {
  of: ListAnswer<Row>;
}

/** A list of the API in its present state, as a table with a button for its next page. */
export function ListTable<Row>({ of: list, empty, ...table }: ListTableProps<Row>) {
  return (
    <Answered of={list} empty={empty}>
      {(rows) => <DataTable {...table} rows={rows} more={list} />}
    </Answered>
  );
}

function sorted<Row>(rows: Row[], by: (row: Row) => bigint | number | string, isDown: boolean): Row[] {
  const sign = isDown ? -1 : 1;
  return rows.toSorted((left, right) => {
    const [a, b] = [by(left), by(right)];
    return a < b ? -sign : a > b ? sign : 0;
  });
}
