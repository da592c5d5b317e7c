import { Alert, Text } from "@mantine/core";
import type { Facility } from "../../../server/schemas/api.ts";
import { RAISE_WORDS, waitingRaiseOf } from "../../../server/wording/raiseWords.ts";
import { useApiQuery } from "../../api/api.tsx";
import { deadlineText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { ActionLink } from "../../action/ActionLink.tsx";

/** Tells subscribers of a raise that takes no more money, but that nobody has ended. */
export function WaitingRaise({ facility }: { facility: Facility }) {
  const { language } = useLanguage();
  const { address, raiseUntilAt } = facility;
  const value = useApiQuery("/v1/facilities/:address/value", { params: { address } }).data;
  const wait = value && waitingRaiseOf(facility, value.asOfAt);
  if (wait === undefined) return null;
  return (
    <Alert color={wait === "overdue" ? "yellow" : "gray"} mb="sm" role="note">
      <Text size="sm" mb={wait === "overdue" ? "xs" : 0}>
        {RAISE_WORDS[wait](deadlineText(raiseUntilAt, language))[language]}
      </Text>
      {wait === "overdue" && (
        <ActionLink action="operator start-funding" fields={{ facility: address }}>
          {RAISE_WORDS.end[language]}
        </ActionLink>
      )}
    </Alert>
  );
}
