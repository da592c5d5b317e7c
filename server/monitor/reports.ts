import { hash } from "node:crypto";
import { existsSync, readFileSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";

import { SINGLE_TRY, apiAt } from "../base/apiClient.ts";
import { replaceFileSync } from "../base/disk.ts";
import { codeOf, messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { fetchCollateral, writePapers } from "../base/savedPapers.ts";
import type { Recipient } from "../notify/outbox.ts";
import { monthNameOf, monthOf } from "../protocol/calendar.ts";
import { epochEndAt, epochStartAt } from "../protocol/units.ts";
import type { Summary } from "../schemas/api.ts";
import { pathIn, termsIn, writeJson } from "./folder.ts";
import type { Ledger } from "./ledger.ts";

// Saves each month's collateral report once its hours are Final, and mails it.

/** Terms can change, so each month keeps those that it was made with. */
export const MONTH_TERMS = "terms.json";
const SUMMARY = "summary.txt";

/** The first and last day of a month such as 2027-01. */
export function daysOf(month: string): { from: string; to: string } {
  return { from: `${month}-01`, to: new Date(Number(monthOf(month).untilAt - 1n) * 1000).toISOString().slice(0, 10) };
}

export function savedMonths(folder: string): string[] {
  const reports = pathIn(folder, "reports");
  return (existsSync(reports) ? readdirSync(reports) : []).filter((name) => /^\d{4}-\d\d$/.test(name)).sort();
}

export async function saveMonths({ folder, contracts, say }: Ledger, apiUrl: string): Promise<void> {
  const { finalEpoch } = await apiAt(apiUrl, SINGLE_TRY).request<Summary>("GET", "v1/summary");
  const finalAt = finalEpoch === null ? 0n : epochEndAt(BigInt(finalEpoch));
  const first = monthOf(monthNameOf(epochStartAt(await contracts.telemetry.startEpoch())));
  for (let month = first; month.untilAt <= finalAt; month = monthOf(monthNameOf(month.untilAt))) {
    const saved = join(pathIn(folder, "reports"), month.name);
    if (existsSync(saved)) continue;
    const terms = termsIn(pathIn(folder, "terms"));
    const report = await fetchCollateral(apiUrl, { ...terms, ...daysOf(month.name) }).catch((error: unknown) => {
      if (codeOf(error) !== "Collateral_NoLots") throw error;
    });
    if (report?.isFinal !== true) continue;
    const fresh = `${saved}.new`;
    rmSync(fresh, { recursive: true, force: true });
    await writePapers(fresh, report.files);
    writeJson(join(fresh, MONTH_TERMS), terms);
    replaceFileSync(join(fresh, SUMMARY), `${report.lines.join("\n")}\n`);
    renameSync(fresh, saved);
    say(`saved the collateral report in ${saved}`);
  }
}

/** Mails each recipient the months that it lacks; a new one begins with the newest. Returns what failed. */
export async function mailMonths({ folder, say }: Ledger, recipients: readonly Recipient[]): Promise<string[]> {
  const [file, months] = [join(folder, "mailed.json"), savedMonths(folder)];
  const owedFrom = (existsSync(file) ? readJsonFile(file) : {}) as Record<string, string>;
  const owe = (key: string, month: string) => writeJson(file, Object.assign(owedFrom, { [key]: month }));
  const faults: string[] = [];
  for (const recipient of recipients) {
    const { key, name, subjects } = recipient;
    if (recipient.sendLetter === undefined || !subjects.has("CollateralReport")) continue;
    if (owedFrom[key] === undefined) owe(key, months.at(-1) ?? "");
    try {
      for (const month of months.filter((one) => one >= owedFrom[key]!)) {
        const read = (part: string) => readFileSync(join(pathIn(folder, "reports"), month, part));
        await recipient.sendLetter({
          id: `collateral-${month}-${hash("sha256", read(SUMMARY)).slice(0, 32)}`,
          madeMs: Date.now(),
          subject: `Collateral report for ${month}`,
          text: `${read(SUMMARY).toString()}\nKeep this mail. With its certificate hash, an auditor can detect a later change to the record.\n`,
          attachments: ["pdf", "xlsx"].map((kind) => ({
            filename: `collateral-report-${month}.${kind}`,
            content: read(`collateral-report.${kind}`),
          })),
        });
        owe(key, monthNameOf(monthOf(month).untilAt));
        say(`mailed the report for ${month} to ${name}`);
      }
    } catch (error) {
      faults.push(`The collateral report has not reached ${name}: ${messageOf(error)}`);
    }
  }
  return faults;
}
