import { Anchor, Button, Group, Stack, Text } from "@mantine/core";
import { Link } from "wouter";
import { obstacleTexts } from "../../../../server/actions/operator/financing.ts";
import { loanFiguresOf } from "../../../../server/actions/operator/loanSheet.ts";
import { planLoanDraw, planRestOfApply, type AppliedLoan } from "../../../../server/actions/operator/loanSteps.ts";
import { planClosing } from "../../../../server/actions/sponsor/applying.ts";
import { LOAN_TERMS } from "../../../../server/model/financing/loanFile.ts";
import { DAY_SEC } from "../../../../server/protocol/units.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { deadlineText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { financingWords } from "../../../parts/servicing/financingWords.ts";
import { LoanFigures, Obstacles } from "../../../parts/servicing/LoanFigures.tsx";
import { usePriceFormatter } from "../../../parts/servicing/usePriceFormatter.ts";

/** A loan between its application and its draw: the offer's figures, whose turn it is, and the operator's one button. */
export function AppliedPart({ applied }: { applied: AppliedLoan }) {
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const { dossier, loan, raise, stage, unit, isEarly } = applied;
  const { applicationId } = dossier;
  const format = usePriceFormatter({ unit: unit.symbol, decimalCount: unit.decimalCount });
  const [amount, day] = [(assets = 0n) => format.amount(String(assets)), (at: bigint) => format.day(String(at))];
  const until = deadlineText(loan.closingAt, language);
  const missing = stage === "lapsed" ? [] : obstacleTexts(raise?.obstacles ?? [], unit).map((one) => one[language]);
  const isBegun = raise?.advance.state === "Funding";
  const status = {
    apply: raise === null ? words.lacksDeposit : words.approved(until),
    issuer: raise === null ? words.waitsForIssuer : words.waitsForRoles,
    investors: words.waitsForInvestors(amount(raise?.raisedAssets), amount(loan.principalAssets), until),
    draw: isBegun ? words.drawBegun : words.subscribed(raise?.equityAssets === 0n ? day(loan.lastDrawAt) : until),
    lapsed: raise === null ? words.notApproved : words.notSubscribed,
  };
  const finish = planned(words.finish, (context) => planRestOfApply(context, applicationId, format));
  const draw = planned(words.drawLoan, (context) => planLoanDraw(context, applicationId, format));
  const withdraw = planned(words.withdrawApplication, (context) =>
    planClosing(context, applicationId, words.withdrawn),
  );
  return (
    <>
      {stage !== "lapsed" && <LoanFigures figures={loanFiguresOf(loan, language, format)} />}
      <Obstacles lines={missing} />
      <Stack gap="sm" className="surface" p="md" data-testid={`loan-${stage}`}>
        <Text role="status">
          {status[stage]}{" "}
          {isEarly && !isBegun && words.comeBack(day(loan.closingAt - BigInt(LOAN_TERMS.earlyDays) * DAY_SEC), until)}
        </Text>
        <Group gap="sm">
          {stage === "apply" && <ActionButton action={{ ...finish, closesWhenDone: true }} />}
          {stage === "draw" && <ActionButton action={draw} disabled={missing.length > 0} />}
          {raise === null && <ActionButton action={{ ...withdraw, closesWhenDone: true }} variant="default" />}
          {raise !== null && (stage === "investors" || stage === "lapsed") && (
            <Button component={Link} href={`/facilities/${raise.advance.facility}`} variant="default">
              {words.toRaise}
            </Button>
          )}
          <Anchor component={Link} href={`/sponsor/${applicationId}`} size="sm">
            {words.application(applicationId)}
          </Anchor>
        </Group>
      </Stack>
    </>
  );
}
