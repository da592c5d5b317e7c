import { Text } from "@mantine/core";
import { KWH_DECIMAL_COUNT } from "../../../../server/protocol/power/amounts.ts";
import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { Amount } from "../../../components/Amount.tsx";
import { When } from "../../../components/When.tsx";
import { useWords } from "../../../language.tsx";
import { powerWords } from "./powerWords.ts";

/** Energy in kWh; null is shown as a dash. */
export function Energy({ wh }: { wh: bigint | string | null }) {
  return wh === null ? "—" : <Amount assets={wh} decimalCount={KWH_DECIMAL_COUNT} unit="kWh" />;
}

/** The start and the length of an event. */
export function Hours({ fromAt, untilAt }: { fromAt: string; untilAt: string }) {
  const words = useWords(powerWords);
  return (
    <>
      <When at={fromAt} isLocal /> · {words.hourCount((Number(untilAt) - Number(fromAt)) / HOUR_SEC)}
    </>
  );
}

/** The id of a programme or an event, with its kind, and below them the name that its payer gave it. */
export function Named({ id, title, name }: { id: string; title: string; name?: string }) {
  return (
    <>
      {id} · {title}
      {name !== undefined && name !== "" && (
        <Text size="xs" c="dimmed" maw="14rem" truncate title={name}>
          {name}
        </Text>
      )}
    </>
  );
}
