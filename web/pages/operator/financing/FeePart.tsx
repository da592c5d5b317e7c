import { Group } from "@mantine/core";
import { planDrawnWithdrawal, waitingIn } from "../../../../server/actions/operator/financing.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { Section } from "../../../components/Section.tsx";
import { WalletFailure } from "../../../components/WalletFailure.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { financingWords } from "../../../parts/servicing/financingWords.ts";
import { useChainQuery } from "../../../parts/servicing/useChainQuery.ts";

/** What a facility holds for the operator of a lot, if anything. */
export function FeePart({
  facility: { address, name, asset, assetSymbol, assetDecimalCount },
}: {
  facility: Facility;
}) {
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const { data: assets = 0n, error } = useChainQuery(["fee", address], async (context) => {
    const { claimAssets, incomeAssets } = await waitingIn(context, address);
    return claimAssets + incomeAssets;
  });
  if (error !== null) return <WalletFailure error={error} />;
  if (assets === 0n) return null;
  return (
    <Section title={words.waiting} lead={words.feeLead(shownName(name, language))}>
      <Group justify="space-between" data-testid="fee">
        <b className="figure small">
          <Amount assets={assets} unit={assetSymbol} decimalCount={assetDecimalCount} />
        </b>
        <ActionButton action={planned(words.withdraw, (context) => planDrawnWithdrawal(context, address, asset))} />
      </Group>
    </Section>
  );
}
