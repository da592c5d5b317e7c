import { Group, Text } from "@mantine/core";
import { ActionButton, type Plan } from "../../action/action.tsx";
import { useAnswer } from "../../api/api.tsx";
import type { Chain } from "../../wallet/chain.ts";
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
  const amount = (assets: bigint | string) => <Amount assets={assets} {...money} />;
  const plan = async ({ contracts: { leases, classToken } }: Chain): Promise<Plan> => {
    const [assets, balance] = await Promise.all([
      leases.collect.staticCall(money.asset),
      classToken(money.asset).balanceOf(account), // `classToken` fits any ERC-20
    ]);
    return {
      effects: [
        { label: words.waiting, before: amount(assets), after: amount(0n) },
        { label: words.balance, before: amount(balance), after: amount(balance + assets), tone: "good" },
      ],
      steps: [{ label: words.collect, run: () => leases.collect(money.asset) }],
    };
  };
  return (
    <Section title={words.rentTitle} lead={words.rentLead}>
      <Answered of={rent}>
        {({ collectableAssets }) => (
          <Group justify="space-between" gap="sm">
            <Text fw={600} component="div" data-testid="waiting-rent">
              {amount(collectableAssets)}
            </Text>
            {collectableAssets !== "0" && (
              <ActionButton action={{ title: words.collect, plan }}>{words.collect}</ActionButton>
            )}
          </Group>
        )}
      </Answered>
    </Section>
  );
}
