import { Button, Group } from "@mantine/core";
import { Link } from "wouter";
import { planDrawnWithdrawal } from "../../../../server/actions/operator/financing.ts";
import { standingOf } from "../../../../server/actions/operator/loans.ts";
import type { Facility, LotDetail } from "../../../../server/schemas/api.ts";
import type { Advance } from "../../../../server/schemas/operators.ts";
import { LOAN_WORDS } from "../../../../server/wording/loanWords.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { StateBadge } from "../../../components/Badges.tsx";
import { Figure } from "../../../components/Figure.tsx";
import { Money } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { WalletFailure } from "../../../components/WalletFailure.tsx";
import { deadlineText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { financingActions } from "./financingActions.ts";
import { financingWords } from "../../../parts/servicing/financingWords.ts";
import { mayPayOff } from "../../../parts/servicing/mayPayOff.ts";
import { RunningDebt } from "../../../parts/servicing/RunningDebt.tsx";
import { useChainQuery } from "../../../parts/servicing/useChainQuery.ts";
import { usePriceFormatter } from "../../../parts/servicing/usePriceFormatter.ts";
import { useWallet } from "../../../wallet/wallet.tsx";

/** A running loan, for its borrower. */
export function OwnLoanPart({ lot, advance, of }: { lot: LotDetail; advance: Advance; of: Facility }) {
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const format = usePriceFormatter({ unit: of.assetSymbol, decimalCount: of.assetDecimalCount });
  const { facility, asset, state } = advance;
  const { data, error } = useChainQuery(["own loan", facility, lot.lotId], (context) =>
    standingOf(context, facility, BigInt(lot.lotId)),
  );
  const withdraw = planned(words.withdraw, (context) => planDrawnWithdrawal(context, facility, asset));
  const canPayOff = mayPayOff(of, useWallet().account);
  const payOff = planned(words.payOff, async (context) => {
    const { payOff: action } = await import("../../../../server/actions/workout/payoff.ts");
    return await action.plan(context, { facility });
  });
  const buttons = (
    <Group gap="sm">
      {(error !== null || (data?.waitingAssets ?? 0n) > 0n) && <ActionButton action={withdraw} />}
      {advance.releaseObstacles.length === 0 && <ActionButton action={financingActions(words, lot, advance).release} />}
      {canPayOff && <ActionButton action={payOff} variant="default" />}
      <Button component={Link} href={`/sponsor/facilities/${facility}`} variant="default">
        {words.toServicing}
      </Button>
      <Link href={`/facilities/${facility}`} className="link">
        {words.toFacility}
      </Link>
    </Group>
  );
  const badge = <StateBadge state={state} isInArrears={of.arrears !== null} />;
  return (
    <div data-testid="own-loan" aria-busy={data === undefined && error === null}>
      <Section title={words.ownTitle} actions={badge} footer={buttons}>
        {error !== null && <WalletFailure error={error} />}
        <RunningDebt facility={of}>
          {data !== undefined && data.waitingAssets > 0n && (
            <Figure label={words.waiting} note={words.waitingNote(format.amount(String(data.feeAssets)))}>
              <Money assets={data.waitingAssets} />
            </Figure>
          )}
          {data !== undefined && state !== "Enforcement" && (
            <Figure label={LOAN_WORDS[language].lienEnd} note={words.lienNote}>
              {format.day(String(data.lienEndAt))}
            </Figure>
          )}
          {canPayOff && of.callableAt !== null && state !== "Enforcement" && (
            <Figure label={words.payOffFrom} note={deadlineText(of.callableAt, language)}>
              {format.day(of.callableAt)}
            </Figure>
          )}
        </RunningDebt>
      </Section>
    </div>
  );
}
