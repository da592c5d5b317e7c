import { Group, Stack, Text } from "@mantine/core";
import { BASTION, LIST_BUYERS, PAUSE, RESUME } from "../../../../server/actions/compute/hosting.ts";
import type { Series } from "../../../../server/schemas/compute/series.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { forgetKept } from "../../../kept.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { seriesFacts } from "../../../parts/compute/facts.ts";
import { Fields } from "../../../parts/compute/fields.tsx";
import { AccountsField, BastionFields, useAccounts, useBastion } from "./hostingFields.tsx";
import { sellingWords } from "./sellingWords.ts";

/** What the seller of a hosted series can change: its bastion, whether it sells, and to whom. */
export function HostingForm({ series }: { series: Series }) {
  const words = useWords(sellingWords);
  const { language } = useLanguage();
  const hosting = series.hosting!;
  const facts = { series: seriesFacts(series) };
  const keptAs = `bastion/${series.seriesId}`;
  const bastion = useBastion(keptAs, hosting);
  const buyers = useAccounts();
  const isOlderSystem = useIsOlderSystem();
  const selling = hosting.isPaused ? RESUME : PAUSE;
  return (
    <Stack>
      <Fields>
        <BastionFields input={bastion} />
      </Fields>
      {hosting.isPaused && <Text size="sm">{words.paused}</Text>}
      <Group>
        <ActionButton
          action={{
            ...planned(BASTION.title, (context) => BASTION.plan(context, { ...facts, ...bastion.value! })),
            onDone: () => forgetKept(keptAs),
          }}
          disabled={bastion.value === undefined}
        />
        {!(isOlderSystem && hosting.isPaused) && (
          <ActionButton action={planned(selling.title, (context) => selling.plan(context, facts))} variant="default" />
        )}
      </Group>
      {hosting.hasBuyerList && (
        <>
          <AccountsField label={LIST_BUYERS.title[language]} hint={words.accountsHint} input={buyers} />
          <Group>
            {(["add", "remove"] as const).map((way) => (
              <ActionButton
                key={way}
                variant="default"
                action={planned(LIST_BUYERS.fields[way].label, (context) =>
                  LIST_BUYERS.plan(context, { ...facts, [way]: buyers.accounts }),
                )}
                disabled={(buyers.accounts ?? []).length === 0}
              />
            ))}
          </Group>
        </>
      )}
    </Stack>
  );
}
