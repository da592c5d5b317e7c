import { Button } from "@mantine/core";
import { useState } from "react";
import { hrefOf, useList } from "../../../api/api.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { Amount } from "../../../components/Amount.tsx";
import { ListTable } from "../../../components/DataTable.tsx";
import { Opened } from "../../../components/Opened.tsx";
import { Section } from "../../../components/Section.tsx";
import { Empty } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { Mark } from "../../../parts/fleet/Mark.tsx";
import type { Money } from "../../../parts/fleet/money.ts";
import { CommitForm } from "./CommitForm.tsx";
import { Energy, Hours, Named } from "./Figures.tsx";
import { powerWords } from "./powerWords.ts";

const TONES = { Open: "news", Closed: "plain", Running: "good", Over: "plain" } as const;

interface EventsPartProps {
  operator: string | undefined;
  ownSiteIds: readonly string[];
  money: Money;
}

/** The events of the programmes, and the form that commits a lot to one. */
export function EventsPart({ operator, ownSiteIds, money }: EventsPartProps) {
  const words = useWords(powerWords);
  const isOlderSystem = useIsOlderSystem();
  const query = { operator, limit: 10 };
  const events = useList("/v1/power/events", "before", { query });
  const [chosenId, choose] = useState<string>();
  const chosen = events.data?.find(({ eventId, state }) => eventId === chosenId && state === "Open");
  return (
    <>
      <Section title={words.events} lead={words.eventsLead}>
        <ListTable
          of={events}
          empty={<Empty title={words.noEvents}>{words.noEventsHint}</Empty>}
          caption={words.events}
          rowKey={({ eventId }) => eventId}
          listHref={hrefOf("/v1/power/events", { query: { operator } })}
          columns={[
            {
              title: words.event,
              cell: ({ eventId, kind, name }) => <Named id={eventId} title={words.kinds[kind]} name={name} />,
            },
            { title: words.site, cell: ({ siteId }) => siteId },
            { title: words.hours, cell: (event) => <Hours {...event} /> },
            { title: words.price, isFigure: true, cell: (one) => <Amount assets={one.mwhPriceAssets} {...money} /> },
            { title: words.wanted, isFigure: true, cell: ({ wantedWh }) => <Energy wh={wantedWh} /> },
            {
              title: words.open,
              isFigure: true,
              cell: (one) => <Energy wh={one.state === "Open" ? one.openWh : null} />,
            },
            { title: words.state, cell: ({ state }) => <Mark tone={TONES[state]}>{words.eventStates[state]}</Mark> },
            {
              title: "",
              cell: ({ eventId, siteId, state }) =>
                state === "Open" &&
                !isOlderSystem &&
                ownSiteIds.includes(siteId) && (
                  <Button size="xs" aria-label={words.commitTitle(eventId)} onClick={() => choose(eventId)}>
                    {words.commit}
                  </Button>
                ),
            },
          ]}
        />
      </Section>
      {chosen !== undefined && (
        <Opened key={chosenId}>
          <CommitForm event={chosen} onClose={() => choose(undefined)} />
        </Opened>
      )}
    </>
  );
}
