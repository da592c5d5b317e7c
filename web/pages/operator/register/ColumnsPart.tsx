import { NativeSelect, SimpleGrid } from "@mantine/core";
import type { ColumnChoice, DeviceColumn, TableHead } from "../../../../server/protocol/telemetry/deviceTable.ts";
import { Fold } from "../../../components/Fold.tsx";
import { useWords } from "../../../language.tsx";
import { registerWords } from "./registerWords.ts";

const COLUMNS = ["uuid", "serial", "ueid", "hostname", "node_point", "node_key"] as const satisfies DeviceColumn[];
const EXAMPLE_LENGTH = 24;

interface ColumnsPartProps {
  head: TableHead;
  columns: ColumnChoice;
  /** The file cannot be used as it is read, or the operator has chosen a column already. */
  isOpen: boolean;
  onChoose: (columns: ColumnChoice) => void;
}

/** Says which column of an export has what. Those whose names were recognised are chosen already. */
export function ColumnsPart({ head: { header, example }, columns, isOpen, onChoose }: ColumnsPartProps) {
  const words = useWords(registerWords);
  const options = header.flatMap((name, place) => {
    const shown = (example[place] ?? "").slice(0, EXAMPLE_LENGTH);
    return name === "" || header.indexOf(name) !== place
      ? []
      : [{ value: name, label: shown === "" ? name : `${name}: ${shown}` }];
  });
  return (
    <Fold title={words.columnsTitle} lead={words.columnsLead} isOpen={isOpen}>
      <SimpleGrid cols={{ base: 1, xs: 2, md: 3 }} spacing="sm">
        {COLUMNS.map((column) => (
          <NativeSelect
            key={column}
            label={words.columns[column]}
            data={[{ value: "", label: words.noColumn }, ...options]}
            value={columns[column] ?? (header.includes(column) ? column : "")}
            onChange={(event) => onChoose({ ...columns, [column]: event.currentTarget.value })}
          />
        ))}
      </SimpleGrid>
    </Fold>
  );
}
