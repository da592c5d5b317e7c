import { Stack } from "@mantine/core";
import { UNCOMMIT } from "../../../../server/actions/power/delivering.ts";
import type { Commitment } from "../../../../server/schemas/power.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { hrefOf, useList } from "../../../api/api.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { ListTable } from "../../../components/DataTable.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { Section } from "../../../components/Section.tsx";
import { When } from "../../../components/When.tsx";
import { useWords } from "../../../language.tsx";
import { Mark } from "../../../parts/fleet/Mark.tsx";
import type { Money } from "../../../parts/fleet/money.ts";
import { useOwnLots } from "../useOwnLots.ts";
import { Energy, Named } from "./Figures.tsx";
import { powerWords } from "./powerWords.ts";

const TONES = { Committed: "news", Settled: "good", Lapsed: "plain", Withdrawn: "plain" } as const;

/** The committed lots, with both baselines and the income of those that are settled. An operator withdraws its own here. */
export function ResultsPart({ operator, money }: { operator: string | undefined; money: Money }) {
  const words = useWords(powerWords);
  const commitments = useList("/v1/power/commitments", "before", { query: { operator, limit: 20 } });
  const own = useOwnLots();
  const events = useList("/v1/power/events", "before", { query: { operator, limit: 200 } });
  const canWithdraw = ({ state, lotId, eventId }: Commitment) =>
    state === "Committed" &&
    own.data?.some((lot) => lot.lotId === lotId) === true &&
    events.data?.some((event) => event.eventId === eventId && ["Open", "Closed"].includes(event.state)) === true;
  const buttonOf = (commitment: Commitment) => {
    const title = words.withdrawTitle(commitment.lotId, commitment.eventId);
    const action = planned(title, (context) => UNCOMMIT.plan(context, { commitment }));
    return (
      <ActionButton action={action} size="xs" variant="default" aria-label={title}>
        {words.withdraw}
      </ActionButton>
    );
  };
  if (commitments.data?.length === 0) return null;
  return (
    <Section title={words.results} lead={words.resultsLead}>
      <ListTable
        of={commitments}
        caption={words.results}
        rowKey={({ commitmentId }) => commitmentId}
        listHref={hrefOf("/v1/power/commitments", { query: { operator } })}
        columns={[
          {
            title: words.event,
            cell: ({ eventId, kind, fromAt }) => (
              <>
                <Named id={eventId} title={words.kinds[kind]} />
                <Hint isSmall>
                  <When at={fromAt} />
                </Hint>
              </>
            ),
          },
          { title: words.lot, cell: ({ lotId }) => lotId },
          { title: words.offeredEnergy, isFigure: true, cell: (one) => <Energy wh={one.offeredWh} /> },
          { title: words.sameDay, isFigure: true, cell: (one) => <Energy wh={one.sameDayWh} /> },
          {
            title: words.likeDays,
            isFigure: true,
            cell: ({ likeDaysWh, likeDayCount }) => (
              <>
                <Energy wh={likeDaysWh} />
                {likeDayCount !== null && <Hint isSmall>{words.likeDayCount(likeDayCount)}</Hint>}
              </>
            ),
          },
          { title: words.used, isFigure: true, cell: (one) => <Energy wh={one.usedWh} /> },
          { title: words.paidEnergy, isFigure: true, cell: (one) => <Energy wh={one.paidWh} /> },
          {
            title: words.income,
            isFigure: true,
            cell: ({ paidAssets }) => (paidAssets === null ? "—" : <Amount assets={paidAssets} {...money} />),
          },
          {
            title: words.state,
            cell: (one) => (
              <Stack gap={4} align="flex-start">
                <Mark tone={TONES[one.state]}>{words.commitmentStates[one.state]}</Mark>
                {one.isFlagged === true && <Mark tone="warn">{words.flagged}</Mark>}
                {canWithdraw(one) && buttonOf(one)}
              </Stack>
            ),
          },
        ]}
      />
    </Section>
  );
}
