import { Anchor, Group, Stack, Text } from "@mantine/core";
import { Link } from "wouter";
import { planDrawnWithdrawal, planStart, type Start } from "../../../../server/actions/operator/financing.ts";
import type { Facility, LotDetail } from "../../../../server/schemas/api.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { StateBadge } from "../../../components/Badges.tsx";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { useFormatter } from "../../../parts/fleet/useFormatter.ts";
import { financingWords } from "../../../parts/servicing/financingWords.ts";

/** The facilities that the account sponsors, and the lots that wait for its draw. Nothing for other accounts. */
export function SponsorPart({
  facilities,
  offered,
  shown,
}: {
  facilities: readonly Facility[];
  offered: readonly LotDetail[];
  /** The facility whose money the page already offers with the chosen lot. */
  shown: string | null;
}) {
  const words = useWords(financingWords);
  if (facilities.length === 0) return null;
  return (
    <Section title={words.sponsorTitle} lead={words.sponsorLead}>
      <Stack gap="sm">
        {facilities.map((facility) => (
          <Sponsored key={facility.address} facility={facility} isShown={facility.address === shown} />
        ))}
        <Group gap="xs" fz="sm">
          {offered.length === 0 ? words.noOffers : words.offers}
          {offered.map(({ lotId }) => (
            <Anchor key={lotId} component={Link} href={`/operator/financing?lot=${lotId}`} fz="inherit">
              {words.ofLot(lotId)}
            </Anchor>
          ))}
        </Group>
      </Stack>
    </Section>
  );
}

function Sponsored({ facility, isShown }: { facility: Facility; isShown: boolean }) {
  const words = useWords(financingWords);
  const { address, name, state, escrowAssets, drawnAssets } = facility;
  const format = useFormatter({ unit: facility.assetSymbol, decimalCount: facility.assetDecimalCount });
  const start = (call: Start) => planned(`${words[call]}: ${name}`, (context) => planStart(context, call, facility));
  const withdraw = planned(`${words.withdraw}: ${name}`, (context) =>
    planDrawnWithdrawal(context, address, facility.asset),
  );
  return (
    <Group justify="space-between" gap="sm">
      <Text size="sm" component="div">
        <b>{name}</b> <StateBadge state={state} />{" "}
        {words.escrowOf(format.amount(escrowAssets), format.amount(drawnAssets))}
      </Text>
      <Group gap="xs">
        {state === "Raising" && (
          <ActionButton size="xs" variant="default" action={start("startFunding")}>
            {words.startFunding}
          </ActionButton>
        )}
        {state === "Funding" && drawnAssets !== "0" && (
          <ActionButton size="xs" variant="default" action={start("startPerforming")}>
            {words.startPerforming}
          </ActionButton>
        )}
        {drawnAssets !== "0" && !isShown && (
          <ActionButton size="xs" variant="default" action={withdraw}>
            {words.withdraw}
          </ActionButton>
        )}
      </Group>
    </Group>
  );
}
