import { HttpProblem } from "../api/problems.ts";
import type { LoanSources } from "../api/routes/monitor.ts";
import { messageOf } from "../base/failure.ts";
import { monthNameOf } from "../protocol/calendar.ts";
import { HOUR_SEC } from "../protocol/seconds.ts";
import { DAY_SEC, epochStartAt, parseAssets } from "../protocol/units.ts";
import { dayStartAt } from "../readmodel/audit/paperTable.ts";
import type { MonitorLoan } from "../schemas/monitor.ts";
import type { CollateralQuery } from "../schemas/papers.ts";
import { declarationsOf, loansAt, schedulesOf, type Loan } from "./declarations.ts";
import { clockAt } from "./folder.ts";
import { daysOf, fileOf, manifestOf, savedMonths } from "./months.ts";
import { amountsOf, previousOf, unlessEmpty, type RecordSources } from "./reports.ts";

// What a monitor's API says of its loans. Only a saved month is a final certificate.

/** While the monitor catches up, the figures of the fleet page may take about a tenth of its time. */
const REST_FACTOR = 9;
/** From this age of the last hour on, the page says that its figures are old. */
const BEHIND_HOURS = 4;

export function openLoanSources(folder: string, sources: RecordSources): LoanSources {
  const periodOf = async ({ from, to }: CollateralQuery) => {
    const { lastEpoch, chainTimeAt } = await sources.summary();
    const newestAt = lastEpoch === null ? BigInt(chainTimeAt) : epochStartAt(BigInt(lastEpoch));
    const day = from ?? to;
    const month = monthNameOf(day === undefined ? newestAt : dayStartAt(day));
    return { month, from: from ?? daysOf(month).from, to: to ?? daysOf(month).to };
  };

  const report = async (query: CollateralQuery) => {
    const { holder, lot, lender, borrower, lifeMonths, advanceRate } = query;
    const { month, ...days } = await periodOf(query);
    const period = { fromAt: dayStartAt(days.from), untilAt: dayStartAt(days.to) + DAY_SEC };
    const declared = schedulesOf(folder, period).find((one) => one.holder === holder);
    if (declared === undefined || lot !== undefined) {
      const loans = loansAt(declarationsOf(folder));
      if (lot !== undefined && loans.some(({ currency }) => currency !== "USD"))
        throw new HttpProblem(422, "Monitor_LotReport", "a lot's report is in US dollars only; give only the holder");
      const only = loans.length === 1 ? loans[0] : undefined;
      const terms = {
        lender: lender ?? only?.lender,
        borrower: borrower ?? only?.borrower,
        lifeMonths: lifeMonths ?? only?.lifeMonths,
        advanceRate: advanceRate ?? only?.advanceRate,
      };
      return await sources.collateral({ ...query, ...terms }, { isDraft: true });
    }
    const other = {
      ...(lender !== undefined && { lender }),
      ...(borrower !== undefined && { borrower }),
      ...(lifeMonths !== undefined && { lifeMonthCount: Number(lifeMonths) }),
      ...(advanceRate !== undefined && { advanceRateBps: Number(parseAssets(advanceRate, 2)) }),
    };
    const earlier = savedMonths(folder, declared.loanId).findLast((one) => one.month < month);
    const loan = { schedule: { ...declared, ...other }, previous: await previousOf(sources, earlier) };
    const make = (isDraft: boolean) => sources.collateral({ ...query, ...days }, { ...loan, isDraft });
    const provisional = Object.keys(other).length === 0 ? await make(false) : undefined;
    return provisional?.isFinal === false ? provisional : await make(true);
  };

  const loanOf = async ({ loanId, holder, lender, borrower, reference }: Loan): Promise<MonitorLoan> => {
    const problems: string[] = [];
    const months = savedMonths(folder, loanId).flatMap((saved) => {
      const { month, restatement } = saved;
      const query = `holder=${holder}&from=${month}-01&restatement=${restatement}`;
      try {
        const { amounts, certificateHash, restatement: link } = manifestOf(saved);
        return { month, restatement, reason: link?.reason ?? null, certificateHash, amounts, query };
      } catch (error) {
        problems.push(messageOf(error));
        return [];
      }
    });
    const made = await unlessEmpty(report({ holder, samples: "0" })).catch(
      (error: unknown) => void problems.push(messageOf(error)),
    );
    const current = made && {
      amounts: amountsOf(made.figures),
      query: `holder=${holder}`,
      asOfAt: String(made.asOfAt),
      hosts: made.figures.hosts.map((host) => ({ ...host, gpus: [...host.gpus] })),
    };
    const names = { lender: lender ?? null, borrower: borrower ?? null, reference: reference ?? null };
    return { loanId, holder, ...names, current: current ?? null, months: months.reverse(), problems };
  };

  let kept: { inputs: string; lastEpoch: string | null; loans: Promise<MonitorLoan[]> } | undefined;
  let restUntilMs = 0;
  return {
    report,
    async saved({ restatement, ...query }) {
      const { month, from, to } = await periodOf(query);
      const loan = loansAt(declarationsOf(folder)).find(({ holder }) => holder === query.holder);
      const isPlain = Object.keys(query).every((name) => ["holder", "from", "to"].includes(name));
      if (loan === undefined || !isPlain || from !== daysOf(month).from || to !== daysOf(month).to) return undefined;
      const saved = savedMonths(folder, loan.loanId).findLast(
        (one) => one.month === month && one.restatement === Number(restatement ?? one.restatement),
      );
      return saved && { ...manifestOf(saved), ...saved, fromDay: from, toDay: to, read: (name) => fileOf(saved, name) };
    },
    async loans() {
      const { lastEpoch } = await sources.summary();
      const declared = declarationsOf(folder);
      const inputs = JSON.stringify([declared, savedMonths(folder)]);
      const startMs = performance.now();
      const isResting = startMs < restUntilMs && Number(lastEpoch) + BEHIND_HOURS < clockAt() / HOUR_SEC;
      if (kept?.inputs !== inputs || (kept.lastEpoch !== lastEpoch && !isResting)) {
        restUntilMs = Infinity;
        const rest = () => (restUntilMs = performance.now() + REST_FACTOR * (performance.now() - startMs));
        kept = { inputs, lastEpoch, loans: Promise.all(loansAt(declared).map(loanOf)).finally(rest) };
      }
      return { loans: await kept.loans };
    },
  };
}
