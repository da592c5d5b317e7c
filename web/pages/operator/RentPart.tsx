import { Group, Stack, Text } from "@mantine/core";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useAnswer } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Amount } from "../../components/Amount.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { financingWords } from "./financing/financingWords.ts";
import type { Money } from "./money.ts";

/** The rent that waits for an account in the lease contract: in dollars, and in each other listed token that has some. */
export function RentPart({ account, money }: { account: string; money: Money }) {
  const words = useWords(financingWords);
  const { currencies = [], coinOf } = useCoins();
  return (
    <Section title={words.rentTitle} lead={words.rentLead}>
      <Stack gap="sm">
        <Waiting account={account} money={money} isAlwaysShown />
        {currencies.slice(1).map(({ asset }) => (
          <Waiting key={asset} account={account} money={{ asset, ...coinOf(asset) }} isAlwaysShown={false} />
        ))}
      </Stack>
    </Section>
  );
}

/** The rent in one token, and the button that collects it. */
function Waiting({ account, money, isAlwaysShown }: { account: string; money: Money; isAlwaysShown: boolean }) {
  const words = useWords(financingWords);
  const rent = useAnswer("/v1/payees/:address/rent", { params: { address: account }, query: { asset: money.asset } });
  const action = planned(words.collect, async (context) => {
    const { collectRent } = await import("../../../server/actions/operator/leases.ts");
    return await collectRent.plan(context, { asset: money.asset });
  });
  return (
    <Answered of={rent}>
      {({ collectableAssets }) =>
        (isAlwaysShown || collectableAssets !== "0") && (
          <Group justify="space-between" gap="sm">
            <Text fw={600} component="div" data-testid="waiting-rent">
              <Amount assets={collectableAssets} {...money} />
            </Text>
            {collectableAssets !== "0" && <ActionButton action={action}>{words.collect}</ActionButton>}
          </Group>
        )
      }
    </Answered>
  );
}
