import type { ReactNode } from "react";
import { DataTable } from "./DataTable.tsx";

interface GridProps {
  caption: string;
  titles: string[];
  /** The number of columns with text. The others have figures. */
  textCount: number;
  rows: ReactNode[][];
}

/** A table whose rows are of different kinds, and so are given cell by cell. */
export function Grid({ caption, titles, textCount, rows }: GridProps) {
  return (
    <DataTable
      caption={caption}
      columns={titles.map((title, place) => ({
        title,
        isFigure: place >= textCount,
        cell: (row: number) => rows[row]![place],
      }))}
      rows={[...rows.keys()]}
      rowKey={String}
    />
  );
}

/** A cell with a smaller second line. */
export function noted(text: ReactNode, note: ReactNode): ReactNode {
  return (
    <>
      {text}
      <small>{note}</small>
    </>
  );
}
