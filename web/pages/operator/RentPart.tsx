import { Group, Text } from "@mantine/core";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useAnswer } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { financingWords } from "./financing/financingWords.ts";
import type { Money } from "./money.ts";

/** The rent that waits for an account in the lease contract, and the button that collects it. */
export function RentPart({ account, money }: { account: string; money: Money }) {
  const words = useWords(financingWords);
  const rent = useAnswer("/v1/payees/:address/rent", { params: { address: account } });
  const action = planned(words.collect, async (context) => {
    const { collectRent } = await import("../../../server/actions/operator/leases.ts");
    return await collectRent.plan(context, { asset: money.asset });
  });
  return (
    <Section title={words.rentTitle} lead={words.rentLead}>
      <Answered of={rent}>
        {({ collectableAssets }) => (
          <Group justify="space-between" gap="sm">
            <Text fw={600} component="div" data-testid="waiting-rent">
              <Amount assets={collectableAssets} {...money} />
            </Text>
            {collectableAssets !== "0" && <ActionButton action={action}>{words.collect}</ActionButton>}
          </Group>
        )}
      </Answered>
    </Section>
  );
}
