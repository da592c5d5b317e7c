import { Alert, Group, Text } from "@mantine/core";
import { unflagLoan } from "../../../server/actions/lending/liquidation.ts";
import { claimIncome, repayFromIncome } from "../../../server/actions/lending/markets.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { Fact } from "../../components/Fact.tsx";
import { When } from "../../components/When.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { placeOf, type OwnMarket } from "../../parts/loans/marketNow.ts";

interface OwnProps {
  market: Market;
  own: OwnMarket;
  formatter: MarketFormatter;
}

/** The payments that the pledged shares have earned, which can repay the loan. */
export function WaitingIncome({ market, own, formatter: { words, cash } }: OwnProps) {
  if (own.incomeAssets === 0n) return null;
  const actions = own.position.borrowShares > 0n ? [repayFromIncome, claimIncome] : [claimIncome];
  return (
    <div className="surface loan-remark">
      <div className="spread">
        <small>{words.income}</small>
        <b>{cash(own.incomeAssets)}</b>
      </div>
      <Group gap="xs" mt="xs">
        {actions.map((one) => (
          <ActionButton
            key={one.name}
            action={planned(one.title, (context) => one.plan(context, { market: placeOf(market) }))}
            size="xs"
            variant="default"
            flex="auto"
          />
        ))}
      </Group>
    </div>
  );
}

/** What the flag of the visitor's position means now. */
export function OwnFlag({ market, own: { sale }, formatter }: OwnProps) {
  const { words } = formatter;
  if (sale === "healthy")
    return (
      <Alert color="yellow" mb="md">
        <Text size="sm" mb="xs">
          {words.recovered}
        </Text>
        <ActionButton
          action={planned(unflagLoan.title, (context) => unflagLoan.plan(context, { market: placeOf(market) }))}
          size="xs"
          variant="default"
        />
      </Alert>
    );
  return (
    <Alert color="red" mb="md">
      {words.flagged}
      {sale !== undefined && (
        <>
          <Text size="sm" my="xs">
            {words.offered}
          </Text>
          <dl className="facts">
            <Fact label={words.asked}>{formatter.price(sale.askedPrice)}</Fact>
            <Fact label={words.paidPrice}>{formatter.price(sale.paidPrice)}</Fact>
            <Fact label={words.leftSteps}>{sale.leftStepCount}</Fact>
            <Fact label={words.nextStep}>
              <When at={sale.nextStepAt} isLocal />
            </Fact>
          </dl>
        </>
      )}
    </Alert>
  );
}
