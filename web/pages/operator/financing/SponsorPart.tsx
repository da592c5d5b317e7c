import { Anchor, Group, Stack, Text } from "@mantine/core";
import { Link } from "wouter";
import type { ActionContext, Plan } from "../../../../server/actions/action.ts";
import { payeeText } from "../../../../server/actions/lessee/payee.ts";
import { FACILITY, planDrawnWithdrawal, planStart, type Start } from "../../../../server/actions/operator/financing.ts";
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
  // The page has the facility's name from the API, so a dialog takes it from the chain.
  const named = (title: string, planOf: (context: ActionContext) => Promise<Plan>) =>
    planned(title, async (context) => {
      const [plan, after] = await Promise.all([planOf(context), payeeText(context, address)]);
      return { ...plan, effects: [...plan.effects, { label: FACILITY, after }] };
    });
  const start = (call: Start) => named(words[call], (context) => planStart(context, call, facility));
  const withdraw = named(words.withdraw, (context) => planDrawnWithdrawal(context, address, facility.asset));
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
