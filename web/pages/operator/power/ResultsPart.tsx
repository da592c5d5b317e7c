import { Stack, Text } from "@mantine/core";
import type { Commitment } from "../../../../server/protocol/api/power.ts";
import { hrefOf, useList } from "../../../api/api.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { useWords } from "../../../language.tsx";
import { Mark } from "../Mark.tsx";
import type { Money } from "../money.ts";
import { Energy, Named } from "./Figures.tsx";
import { powerWords } from "./powerWords.ts";

const TONES = { Committed: "news", Settled: "good", Lapsed: "plain" } as const;

/** The committed lots, with both baselines and the income of those that are settled. */
export function ResultsPart({ operator, money }: { operator: string | undefined; money: Money }) {
  const words = useWords(powerWords);
  const commitments = useList("/v1/power/commitments", "before", { query: { operator, limit: 20 } });
  return (
    <Section title={words.results} lead={words.resultsLead}>
      <Answered of={commitments} empty={<Empty title={words.noResults} />}>
        {(list) => (
          <DataTable<Commitment>
            caption={words.results}
            rows={list}
            rowKey={({ commitmentId }) => commitmentId}
            listHref={hrefOf("/v1/power/commitments", { query: { operator } })}
            more={commitments}
            columns={[
              {
                key: "event",
                title: words.event,
                cell: ({ eventId, kind, fromAt }) => (
                  <>
                    <Named id={eventId} title={words.kinds[kind]} />
                    <Text size="xs" c="dimmed">
                      <When at={fromAt} />
                    </Text>
                  </>
                ),
              },
              { key: "lot", title: words.lot, cell: ({ lotId }) => lotId },
              {
                key: "offered",
                title: words.offeredEnergy,
                isFigure: true,
                cell: (one) => <Energy wh={one.offeredWh} />,
              },
              { key: "sameDay", title: words.sameDay, isFigure: true, cell: (one) => <Energy wh={one.sameDayWh} /> },
              {
                key: "likeDays",
                title: words.likeDays,
                isFigure: true,
                cell: ({ likeDaysWh, likeDayCount }) => (
                  <>
                    <Energy wh={likeDaysWh} />
                    {likeDayCount !== null && (
                      <Text size="xs" c="dimmed">
                        {words.likeDayCount(likeDayCount)}
                      </Text>
                    )}
                  </>
                ),
              },
              { key: "used", title: words.used, isFigure: true, cell: (one) => <Energy wh={one.usedWh} /> },
              { key: "paid", title: words.paidEnergy, isFigure: true, cell: (one) => <Energy wh={one.paidWh} /> },
              {
                key: "income",
                title: words.income,
                isFigure: true,
                cell: ({ paidAssets }) => (paidAssets === null ? "—" : <Amount assets={paidAssets} {...money} />),
              },
              {
                key: "state",
                title: words.state,
                cell: ({ state, isFlagged }) => (
                  <Stack gap={4} align="flex-start">
                    <Mark tone={TONES[state]}>{words.commitmentStates[state]}</Mark>
                    {isFlagged === true && <Mark tone="warn">{words.flagged}</Mark>}
                  </Stack>
                ),
              },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}
