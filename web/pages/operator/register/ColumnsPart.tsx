import { NativeSelect, SimpleGrid, Stack } from "@mantine/core";
import type { ColumnChoice, DeviceColumn, TableHead } from "../../../../server/protocol/telemetry/deviceTable.ts";
import { Hint } from "../../../components/Hint.tsx";
import { useWords } from "../../../language.tsx";
import { registerWords } from "./registerWords.ts";

const COLUMNS = ["uuid", "serial", "ueid", "hostname", "node_point", "node_key"] as const satisfies DeviceColumn[];
const EXAMPLE_LENGTH = 24;

interface ColumnsPartProps {
  head: TableHead;
  columns: ColumnChoice;
  onChoose: (columns: ColumnChoice) => void;
}

/** Says which column of an export has what. Those whose names were recognised are chosen already. */
export function ColumnsPart({ head: { header, example }, columns, onChoose }: ColumnsPartProps) {
  const words = useWords(registerWords);
  const options = header.flatMap((name, place) => {
    const shown = (example[place] ?? "").slice(0, EXAMPLE_LENGTH);
    return name === "" || header.indexOf(name) !== place
      ? []
      : [{ value: name, label: shown === "" ? name : `${name}: ${shown}` }];
  });
  return (
    <Stack gap="xs" className="surface" p="md" data-testid="columns">
      <Hint>{words.columnsLead}</Hint>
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
    </Stack>
  );
}
