import { OVERDUE_SEC } from "../../model/heldMoney.ts";
import { HOLD_SEC } from "../../model/market.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { days, utc, type Duty } from "./duty.ts";
import type { Facts } from "./facts.ts";
import type { LoanWork } from "./loanWork.ts";

// The keeper's work for loans against shares. A borrower pays interest for as long as it is not done.

export function listLoanDuties(facts: Facts): Duty[] {
  return facts.loanWork.flatMap((market) => [...listHeldDuties(market, facts), ...listSweepDuties(market, facts)]);
}

function describeWork({ id, facility }: LoanWork, key: string) {
  return {
    deadlineId: `market/${id}/${key}`,
    role: "anyone",
    accounts: [],
    facilities: [facility],
    target: id,
    command: ["keeper", "--once"],
    page: `markets/${id}`,
  } satisfies Partial<Duty>;
}

function listHeldDuties(market: LoanWork, facts: Facts): Duty[] {
  if (market.held === undefined) return [];
  const { assets, sinceAt } = market.held;
  const [name, money] = [facts.nameOf(market.facility), facts.money(String(assets), market.asset)];
  const [actByAt, dueAt] = [sinceAt + Number(OVERDUE_SEC), sinceAt + Number(HOLD_SEC)];
  const isExpired = facts.nowAt > dueAt;
  return [
    {
      ...describeWork(market, "held"),
      kind: "LoanHeld",
      actByAt,
      dueAt,
      stages: { warning: actByAt, critical: dueAt - days(1) },
      what: {
        en: `Settle the ${money} that are held for loans against ${name}.`,
        ja: `${name}を担保とする借入のうち、留保中の${money}を精算してください。`,
      },
      otherwise: isExpired
        ? {
            en: `The oldest loan was not paid out by ${utc(dueAt)}. It costs interest until its money is taken back.`,
            ja: `最も古い借入は${utc(dueAt)}までに支払われませんでした。留保中の借入金が取り戻されるまで、利息がかかります。`,
          }
        : {
            en: `The keeper pays them out once the meters show that the GPUs worked. After ${utc(dueAt)} the oldest loan is taken back, and its borrower still owes the interest.`,
            ja: `GPUの稼働が計測値で示されると、キーパーが支払います。${utc(dueAt)}を過ぎると最も古い借入は取り戻され、借り手には利息の債務が残ります。`,
          },
    },
  ];
}

function listSweepDuties(market: LoanWork, facts: Facts): Duty[] {
  if (market.unswept === undefined) return [];
  const { assets, sinceAt } = market.unswept;
  const [name, money] = [facts.nameOf(market.facility), facts.money(String(assets), market.asset)];
  const dueAt = sinceAt + HOUR_SEC;
  return [
    {
      ...describeWork(market, "income"),
      kind: "IncomeUnswept",
      dueAt,
      stages: { warning: dueAt, critical: dueAt + days(7) },
      what: {
        en: `Repay the loans against ${name} with the ${money} that their shares have earned.`,
        ja: `${name}を担保とする借入を、持分の収益${money}で返済してください。`,
      },
      otherwise: {
        en: `The keeper does this. The income has waited since ${utc(sinceAt)}, and borrowers pay interest on the debt that it would repay.`,
        ja: `通常はキーパーが実行します。収益は${utc(sinceAt)}から充当されておらず、借り手はその分の債務にも利息を支払っています。`,
      },
    },
  ];
}
