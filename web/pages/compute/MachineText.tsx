import { Text } from "@mantine/core";
import { AS_STATED, machineText } from "../../../server/actions/compute/machine.ts";
import { seriesName } from "../../../server/protocol/compute/book.ts";
import { useApiQuery } from "../../api/api.tsx";
import { useLanguage } from "../../language.tsx";

/** What the seller of a hosted series states about its hosts. `isNamed` tells it from others beside it. */
export function MachineText({ seriesId, isNamed }: { seriesId: string; isNamed: boolean }) {
  const { language } = useLanguage();
  const machine = useApiQuery("/v1/compute/series/:seriesId", { params: { seriesId } }).data?.hosting?.machine;
  if (machine === undefined) return null;
  return (
    <Text size="sm">
      <b>
        {AS_STATED[language]}
        {isNamed && ` (${seriesName(BigInt(seriesId))})`}:
      </b>{" "}
      {machineText(machine)[language]}
    </Text>
  );
}
