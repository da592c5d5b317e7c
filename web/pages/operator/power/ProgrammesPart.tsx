import { JOIN, LEAVE } from "../../../../server/actions/power/delivering.ts";
import type { Programme } from "../../../../server/schemas/power.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { hrefOf, useList } from "../../../api/api.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { ListTable } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Empty } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { Mark } from "../../../parts/fleet/Mark.tsx";
import type { Money } from "../../../parts/fleet/money.ts";
import { Named } from "./Figures.tsx";
import { powerWords } from "./powerWords.ts";

interface ProgrammesPartProps {
  operator: string | undefined;
  ownSiteIds: readonly string[];
  money: Money;
}

/** The programmes that are offered to sites. A site's operator joins and leaves them here. */
export function ProgrammesPart({ operator, ownSiteIds, money }: ProgrammesPartProps) {
  const words = useWords(powerWords);
  const isOlderSystem = useIsOlderSystem();
  const query = { operator };
  const programmes = useList("/v1/power/programmes", "before", { query });
  const buttonOf = (programme: Programme) => {
    const isJoining = !programme.isJoined;
    if (isJoining && isOlderSystem) return null;
    const title = (isJoining ? words.joinTitle : words.leaveTitle)(programme.programmeId);
    const action = planned(title, (context) => (isJoining ? JOIN : LEAVE).plan(context, { programme }));
    return (
      <ActionButton action={action} size="xs" variant={isJoining ? "filled" : "default"} aria-label={title}>
        {isJoining ? words.join : words.leave}
      </ActionButton>
    );
  };
  return (
    <Section title={words.programmes} lead={words.programmesLead}>
      <ListTable
        of={programmes}
        empty={<Empty title={words.noProgrammes}>{words.noProgrammesHint}</Empty>}
        caption={words.programmes}
        rowKey={({ programmeId }) => programmeId}
        listHref={hrefOf("/v1/power/programmes", { query })}
        columns={[
          {
            title: words.programme,
            cell: ({ programmeId, kind, name }) => <Named id={programmeId} title={words.kinds[kind]} name={name} />,
          },
          { title: words.site, cell: ({ siteId }) => siteId },
          { title: words.payer, cell: ({ payer }) => <AddressText value={payer} /> },
          { title: words.cap, isFigure: true, cell: (one) => <Amount assets={one.mwhCapAssets} {...money} /> },
          { title: words.evidence, isFigure: true, cell: (one) => one.minEvidenceClass },
          { title: words.income, isFigure: true, cell: (one) => <Amount assets={one.paidAssets} {...money} /> },
          {
            title: words.state,
            cell: ({ isJoined }) => (
              <Mark tone={isJoined ? "good" : "plain"}>{isJoined ? words.joined : words.offered}</Mark>
            ),
          },
          { title: "", cell: (one) => ownSiteIds.includes(one.siteId) && buttonOf(one) },
        ]}
      />
    </Section>
  );
}
