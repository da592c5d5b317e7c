import { claimAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Position } from "../../../server/schemas/money.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { amountText, dateText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useDefaults } from "../../parts/loans/useDefaults.ts";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { arrearsWords } from "../../words/arrears.ts";
import { dealWords } from "../../words/deal.ts";
import { listClaims, listDebtFree, listLentFacilities, listTranches, type Books } from "./holdings.ts";
import { LoanTask } from "./LoanTask.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { TaskLink, TaskRow, useTaskAmount } from "./TaskRow.tsx";
import { listTasks } from "./tasks.ts";
import { taskWords } from "./taskWords.ts";

/** What the account should do or know now, the worst first. Without a task there is no card. */
export function Attention({ books }: { books: Books }) {
  const words = useWords(taskWords);
  const { refund } = useWords(portfolioWords);
  const tasks = listTasks(books, useDefaults(listLentFacilities(books)));
  if (tasks.length === 0) return null;
  return (
    <section className="card section attention" aria-label={words.attention}>
      {tasks.map((task) => {
        if ("loan" in task) return <LoanTask key={task.kind + task.loan.marketId} books={books} task={task} />;
        if ("position" in task) return <SharesTask key={task.kind + task.position.token} {...task} />;
        if (task.kind === "claim") return <ClaimTask key={task.kind} books={books} />;
        if (!("facility" in task))
          return (
            <TaskRow key={task.kind} title={words.uncheckedTitle} tone="warn">
              {words.unchecked}
            </TaskRow>
          );
        const { address, name } = task.facility;
        if (task.kind === "trouble") return <TroubleTask key={address} books={books} facility={task.facility} />;
        const link = <TaskLink href={`/facilities/${address}`} text={refund} />;
        return (
          <TaskRow key={address} title={words.refundTitle(name)} actions={link}>
            {words.refund}
          </TaskRow>
        );
      })}
    </section>
  );
}

function TroubleTask({ books, facility }: { books: Books; facility: Facility }) {
  const [words, deal, late] = [useWords(taskWords), useWords(dealWords), useWords(arrearsWords)];
  const { language } = useLanguage();
  const amount = useTaskAmount(books.portfolio);
  const { address, name, asset, state, arrears, unwoundAt } = facility;
  const isWoundDown = state === "Enforcement" || state === "EarlyAmortisation";
  const [title, hint] =
    unwoundAt !== null
      ? [deal.unwound, words.unwound]
      : isWoundDown
        ? [deal.state[state], deal.stateHint[state]]
        : [late.title, late.hint];
  // A lender's market may lend another token than its collateral pays.
  const isNamed = books.portfolio.wealth.some((one) => one.asset === asset);
  return (
    <TaskRow
      title={words.named(name, title)}
      tone="bad"
      actions={<TaskLink href={`/facilities/${address}`} text={words.toFacility} />}
    >
      {hint}
      {arrears !== null &&
        isNamed &&
        words.arrears(amount(arrears.totalAssets, asset), dateText(arrears.sinceAt, language))}
    </TaskRow>
  );
}

function SharesTask({ kind, position }: { kind: "frozen" | "price"; position: Position }) {
  const words = useWords(taskWords);
  const { language } = useLanguage();
  const { token, facility, facilityName, frozenShares, assetDecimalCount, valueState, valueComputedAt } = position;
  const name = useTrancheTitle()(token) ?? facilityName;
  const link = <TaskLink href={`/facilities/${facility}`} text={words.toFacility} />;
  if (kind === "frozen")
    return (
      <TaskRow title={words.named(name, words.frozenTitle)} tone="warn" actions={link}>
        {words.frozen(amountText(frozenShares, assetDecimalCount, language))}
      </TaskRow>
    );
  const state = valueState === "Stale" || valueState === "Held" ? valueState : "None";
  return (
    <TaskRow title={words.named(name, words.priceTitles[state])} tone="warn" actions={link}>
      {state === "None" || valueComputedAt === null
        ? words.noAppraisal
        : words.oldPrice(dateText(valueComputedAt, language))}
    </TaskRow>
  );
}

/** All money that is ready. */
function ClaimTask({ books }: { books: Books }) {
  const words = useWords(taskWords);
  const { portfolio } = books;
  const amount = useTaskAmount(portfolio);
  const titleOf = useTrancheTitle();
  const inEachToken = (parts: (readonly [token: string, assets: bigint | string])[]) =>
    [...Map.groupBy(parts, ([token]) => token)]
      .map(([token, own]) => amount(sum(own.map(([, assets]) => BigInt(assets))), token))
      .join(words.and);
  const ready = listClaims(books);
  const payers = listTranches(books)
    .filter(({ readyAssets }) => readyAssets > 0n)
    .map(({ position }) => titleOf(position.token) ?? position.facilityName);
  const claimable = { ...portfolio, loans: listDebtFree(portfolio.loans) };
  return (
    <TaskRow
      title={words.ready(inEachToken(ready), ready.length)}
      actions={<ActionButton action={planned(words.claimAll, (context) => claimAllPlan(context, claimable))} />}
    >
      {payers.length > 0 && words.paymentsOf(payers.join(words.comma))}
    </TaskRow>
  );
}
