import { Group } from "@mantine/core";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Amount } from "../../components/Amount.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { financingWords } from "../servicing/financingWords.ts";
import type { Money } from "../fleet/money.ts";

interface RentPartProps {
  account: string;
  money: Money;
  /** For a lessee, whose money there is its deposit. */
  texts?: Record<"rentTitle" | "rentLead" | "collect", string>;
}

/** The rent that waits for an account in the lease contract, in each listed token that has some. */
export function RentPart(props: RentPartProps) {
  const { currencies = [], coinOf } = useCoins();
  const others = currencies.slice(1).map(({ asset }) => ({ asset, ...coinOf(asset) }));
  return [props.money, ...others].map((money) => <Waiting key={money.asset} {...props} money={money} />);
}

/** The rent in one token, and the button that collects it. */
function Waiting({ account, money, texts }: RentPartProps) {
  const words = { ...useWords(financingWords), ...texts };
  const rent = useApiQuery("/v1/payees/:address/rent", { params: { address: account }, query: { asset: money.asset } });
  const action = planned(words.collect, async (context) => {
    const { collectRent } = await import("../../../server/actions/operator/leases.ts");
    return await collectRent.plan(context, { asset: money.asset });
  });
  return (
    <Answered of={rent} loading={false}>
      {({ collectableAssets }) =>
        collectableAssets !== "0" && (
          <Section title={words.rentTitle} lead={words.rentLead}>
            <Group justify="space-between" gap="sm">
              <b className="figure small" data-testid="waiting-rent">
                <Amount assets={collectableAssets} {...money} />
              </b>
              <ActionButton action={action}>{words.collect}</ActionButton>
            </Group>
          </Section>
        )
      }
    </Answered>
  );
}
