import { hash } from "node:crypto";
import { existsSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";

import type { PapersJobs } from "../api/papers/papersThread.ts";
import { openApart } from "../base/apart.ts";
import { syncFolder } from "../base/disk.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { summaryLines, unpackedPapers, writePapers, type PaperFiles } from "../base/savedPapers.ts";
import type { Recipient } from "../notify/outbox.ts";
import { monthNameOf, monthOf } from "../protocol/calendar.ts";
import { epochEndAt, epochStartAt, formatSigned } from "../protocol/units.ts";
import type { Figures } from "../readmodel/collateral/figures.ts";
import type { CollateralReport } from "../readmodel/collateral/report.ts";
import type { Sources } from "../readmodel/readmodel.ts";
import type { LoanAmounts } from "../schemas/monitor.ts";
import { PLAN_MARKS } from "../schemas/plan.ts";
import { FIRST_LOAN, type Schedule } from "../schemas/schedule.ts";
import { declarationsOf, loansAt, schedulesOf } from "./declarations.ts";
import { exclusively, termsIn, writeJson, type Say } from "./folder.ts";
import type { Ledger } from "./ledger.ts";
import * as months from "./months.ts";
import { FORMAT, MONTH_FILES, daysOf, manifestOf, savedMonths, type Manifest, type SavedMonth } from "./months.ts";

// Saves each loan's collateral report once a month's hours are Final, restates it, and mails it.

export type RecordSources = Pick<Sources, "collateral" | "summary">;

const thread = openApart<PapersJobs>(new URL("../api/papers/papersThread.ts", import.meta.url));

/** Undefined if nothing was pledged in the report's period. */
export const unlessEmpty = (report: Promise<CollateralReport>) =>
  report.catch((error: unknown) => {
    if (codeOf(error) !== "Collateral_NoLots") throw error;
    return undefined;
  });

export function amountsOf({ currency, amounts, debtCents }: Figures): LoanAmounts {
  const whole = (cents: string | null = null) => cents && formatSigned(cents, 2);
  const { eligibleCents, baseCents, excessCents } = amounts ?? {};
  const eligible = whole(eligibleCents);
  return { currency, eligible, base: whole(baseCents), debt: whole(debtCents), excess: whole(excessCents) };
}

/** A month of 0.5.0, computed again. */
export const firstFormatReport = (sources: RecordSources, { path, month }: SavedMonth) =>
  sources.collateral({ ...termsIn(join(path, MONTH_FILES.terms)), ...daysOf(month) });

/** What the next report begins with. 0.5.0 saved no closing state. */
export async function previousOf(sources: RecordSources, saved: SavedMonth | undefined) {
  if (saved === undefined) return undefined;
  const { certificateHash, closing = (await firstFormatReport(sources, saved)).figures.closing } = manifestOf(saved);
  return { hash: certificateHash, closing };
}

/** A report's files, which show `shownHash` as their certificate hash. */
export async function papersOf(report: CollateralReport, shownHash: string): Promise<PaperFiles> {
  const tables = report.tables.map((table) => ({
    ...table,
    rows: table.rows.map((row) => ({
      ...row,
      cells: row.cells.map((cell) => (cell === report.certificateHash ? shownHash : cell)),
    })),
  }));
  const { files } = unpackedPapers(await thread.run("collateralZip", { ...report, tables }));
  return { ...files, [MONTH_FILES.summary]: Buffer.from(`${summaryLines(files).join("\n")}\n`) };
}

/** Each loan's Final months from `firstEpoch` on that are not saved. */
export async function unsavedMonths(folder: string, sources: RecordSources, firstEpoch: bigint): Promise<SavedMonth[]> {
  const { finalEpoch } = await sources.summary();
  const finalAt = finalEpoch === null ? 0n : epochEndAt(BigInt(finalEpoch));
  const loans = loansAt(declarationsOf(folder));
  const all: SavedMonth[] = [];
  const first = monthOf(monthNameOf(epochStartAt(firstEpoch)));
  for (let month = first; month.untilAt <= finalAt; month = monthOf(monthNameOf(month.untilAt)))
    all.push(...loans.map(({ loanId }) => months.monthAt(folder, loanId, month.name)));
  return all.filter(({ path }) => !existsSync(path));
}

/** Saves the months that are due, and returns what failed. That holds up only the later months of the same loan. */
export async function saveMonths({ folder, contracts, say }: Ledger, sources: RecordSources): Promise<string[]> {
  const faults = new Map<string, string>();
  for (const due of await unsavedMonths(folder, sources, await contracts.telemetry.startEpoch())) {
    if (faults.has(due.loanId)) continue;
    await saveMonth(folder, sources, due, say).catch((error: unknown) =>
      faults.set(due.loanId, `The monthly report ${due.name} is not saved yet: ${messageOf(error)}`),
    );
  }
  return [...faults.values()];
}

/** What a month would be made from now. */
export function inputsOf(folder: string, { loanId, month }: SavedMonth) {
  const earlier = savedMonths(folder, loanId).findLast((one) => one.month < month);
  return { earlier, schedule: schedulesOf(folder, monthOf(month)).find((one) => one.loanId === loanId) };
}

/** A plan's marks follow from the version that saved the month, and nobody declares them. */
function declaredIn(schedule: Schedule | undefined) {
  return schedule?.plan === undefined ? schedule : { ...schedule, plan: { ...schedule.plan, ...PLAN_MARKS } };
}

/** Saves a month again, beside `last`, with what is declared now. */
export async function restate(folder: string, sources: RecordSources, last: SavedMonth, reason: string, say: Say) {
  const { format, certificateHash, previous, amounts } = manifestOf(last);
  const { schedule, earlier } = inputsOf(folder, last);
  const isSame = () => isDeepStrictEqual(declaredIn(schedule), declaredIn(months.scheduleOf(last)));
  if (format === FORMAT && previous?.name === earlier?.name && isSame())
    throw new Failure(
      "Monitor_NoChange",
      `nothing that is declared for ${last.month} has changed; first run rackbond monitor correct, or change a term with --as-of a day of that month`,
    );
  const next = months.monthAt(folder, last.loanId, last.month, last.restatement + 1);
  await saveMonth(folder, sources, next, say, { name: last.name, hash: certificateHash, reason, base: amounts.base });
  if (existsSync(next.path)) return next;
  throw new Failure("Monitor_NoSchedule", `no host is declared for ${last.name}; start the monitor once, then repeat`);
}

/** Saves nothing if the loan had no host in the month. */
export async function saveMonth(
  folder: string,
  sources: RecordSources,
  target: SavedMonth,
  say: Say,
  restatement?: Manifest["restatement"],
): Promise<void> {
  const { schedule, earlier } = inputsOf(folder, target);
  if (schedule === undefined) return;
  const previous = await previousOf(sources, earlier);
  const report = await unlessEmpty(sources.collateral(daysOf(target.month), { schedule, previous, restatement }));
  if (report?.isFinal !== true) return;
  const { certificateHash: figuresHash, figures, exceptionCount } = report;
  const filesWith = async (certificateHash: string) => {
    const json = (value: unknown) => Buffer.from(`${JSON.stringify(value, null, 2)}\n`);
    const papers = { ...(await papersOf(report, certificateHash)), [MONTH_FILES.schedule]: json(schedule) };
    const manifest: Manifest = {
      format: FORMAT,
      certificateHash,
      figuresHash,
      ...(earlier && { previous: { name: earlier.name, hash: previous!.hash } }),
      ...(restatement && { restatement }),
      amounts: amountsOf(figures),
      exceptionCount,
      files: [...Object.keys(papers), MONTH_FILES.manifest],
      closing: figures.closing,
    };
    return { ...papers, [MONTH_FILES.manifest]: json(manifest) };
  };
  const certificateHash = months.certificateHashOf(await filesWith(figuresHash), figuresHash, figuresHash);
  const files = await filesWith(certificateHash);
  if (months.certificateHashOf(files, certificateHash, figuresHash) !== certificateHash)
    throw new Error("the report's layout depends on its certificate hash");
  await exclusively(folder, say, async () => {
    const fresh = `${target.path}.new`;
    rmSync(fresh, { recursive: true, force: true });
    await writePapers(fresh, files);
    await syncFolder(fresh);
    renameSync(fresh, target.path);
    await syncFolder(dirname(target.path));
  });
  say(`saved the collateral report in ${target.path}`);
}

/** Mails each of a loan's recipients the reports that it lacks; a new one begins with the newest. Returns what failed. */
export async function mailMonths(
  { folder, say }: Pick<Ledger, "folder" | "say">,
  recipients: readonly Recipient[],
  loanId = FIRST_LOAN,
): Promise<string[]> {
  const file = join(folder, "mailed.json");
  const all = savedMonths(folder, loanId);
  // The reports that each recipient needs no more. 0.5.0 noted the first month that it still owed.
  const mailed = (existsSync(file) ? readJsonFile(file) : {}) as Record<string, string[] | string>;
  const faults: string[] = [];
  for (const recipient of recipients) {
    if (recipient.sendLetter === undefined || !recipient.subjects.has("CollateralReport")) continue;
    const key = loanId === FIRST_LOAN ? recipient.key : `${loanId} ${recipient.key}`;
    const noted = mailed[key] ?? all.slice(0, -1).map(({ name }) => name);
    const done = Array.isArray(noted) ? noted : all.map(({ month }) => month).filter((month) => month < noted);
    const note = () => writeJson(file, Object.assign(mailed, { [key]: done }));
    if (mailed[key] === undefined) note();
    try {
      for (const saved of all.filter(({ name }) => !done.includes(name))) {
        const summary = months.fileOf(saved, MONTH_FILES.summary).toString();
        await recipient.sendLetter({
          id: `collateral-${saved.month}-${hash("sha256", summary).slice(0, 32)}`,
          madeMs: Date.now(),
          subject: `Collateral report for ${saved.month}${saved.restatement === 0 ? "" : ", restated"}`,
          text: `${summary}\nKeep this mail. With its certificate hash, an auditor can detect a later change to the record.\n`,
          attachments: ["pdf", "xlsx"].map((kind) => ({
            filename: `collateral-report-${basename(saved.name)}.${kind}`,
            content: months.fileOf(saved, `collateral-report.${kind}`),
          })),
        });
        done.push(saved.name);
        note();
        say(`mailed the report for ${saved.name} to ${recipient.name}`);
      }
    } catch (error) {
      faults.push(`The collateral report has not reached ${recipient.name}: ${messageOf(error)}`);
    }
  }
  return faults;
}
