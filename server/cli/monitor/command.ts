import { isAbsolute, relative, resolve } from "node:path";

import { Command, InvalidArgumentError, Option } from "commander";

import { toldToEnd } from "../../base/closing.ts";
import { Failure } from "../../base/failure.ts";
import { correctHosts, excludeGpus, replaceGpu, stateDebt } from "../../monitor/changes.ts";
import { backUp, exportRecord, restore, type ExportFlags } from "../../monitor/copies.ts";
import { MAX_WATTS } from "../../monitor/hostList.ts";
import { initMonitor, type InitOptions } from "../../monitor/init.ts";
import { counted } from "../../protocol/plural.ts";
import { printable } from "../../protocol/printable.ts";
import { MISSING_HOUR_COUNT } from "../../schemas/papers.ts";
import { countryCodeOf } from "../../wording/countries.ts";
import { typedCount } from "../../wording/typedAmount.ts";
import { bpsIn } from "../../wording/typedRate.ts";
import { monthIn, typedDay } from "../../wording/typedTime.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { argumentOf } from "../typedArgument.ts";
import type { RecordAuditFlags } from "./audit.ts";
import { restateMonth, saveReport, type ReportFlags, type RestateFlags } from "./reports.ts";

const print = (line: string) => void process.stdout.write(`${printable(line)}\n`);
const log = (line: string) => void process.stderr.write(`rackbond: monitor: ${printable(line)}\n`);

const dayOf = (text: string) => argumentOf(typedDay(text));
const LOAN = ["--loan <name>", "the loan's lender, reference or id, if there are several"] as const;
const AS_OF = ["--as-of <day>", "the day from which it holds, in UTC; by default today", dayOf] as const;
const SAVED_NOTE = "A month that is saved already changes only with rackbond monitor restate.";

/** `rackbond monitor`. The commands that serve an API load it only when they run. */
export function monitorCommand(): Command {
  const monitor = new Command("monitor").description(DESCRIPTIONS.monitor);
  const command = (name: string, description: string, folder = "the monitor's folder") =>
    monitor.command(name).description(description).argument("<folder>", folder);

  command("init", "find the fleet in Prometheus and list its hosts; repeat it to add hosts or change a setting")
    .option("--prometheus <url>", "address of Prometheus or a compatible server, with any path prefix")
    .option("--token-file <file>", "file with its bearer token")
    .option("--user <name>", "user for its basic authentication")
    .option("--password-file <file>", "file with that user's password")
    .option("--ca-file <file>", "file with the certificates of its private authority")
    .option("--tenant <id>", "its tenant (X-Scope-OrgID)")
    .option("--cost-per-gpu <amount>", "price of one GPU in the loan's currency, for the rows that have none")
    .option("--commissioned <day>", "first day of service, for the rows that have none", dayOf)
    .option("--watts <n>", "design power of one GPU, for models that are not known", countFrom(1, MAX_WATTS))
    .option(
      "--country <name>",
      "country in which new hosts stand",
      (text) => countryCodeOf(text) ?? refuse("Give a country's English name or ISO 3166 code."),
    )
    .option("--lender <name>", "the lender's name in the report", nameOf)
    .option("--borrower <name>", "the borrower's name in the report", nameOf)
    .option("--life-months <n>", "months of straight-line depreciation; 60 at first", (text) =>
      String(countFrom(1, 240)(text)),
    )
    .option("--window-hours <n>", "a GPU counts only if it worked in so many last hours; 72 at first", (text) =>
      String(countFrom(1, MISSING_HOUR_COUNT)(text)),
    )
    .option("--advance-rate <percent>", "share of the eligible value that may be borrowed", rateOf)
    .option("--reference <text>", "the loan's number or name in the report", nameOf)
    .option("--currency <code>", "currency of the loan and its hosts' costs; USD at first", currencyOf)
    .option("--debt <amount>", "the outstanding debt")
    .option("--deal <file>", "the loan's deal file, whose plan each report compares with the meters; or none")
    .option(...AS_OF)
    .option(...LOAN)
    .addOption(
      new Option("--add-lender <name>", "add a loan from this lender, with the terms that are given")
        .argParser(filledNameOf)
        .conflicts(["loan", "lender"]),
    )
    .option("--import-days <n>", "days of history that the first start imports; by default up to 31", countFrom(0, 365))
    .addOption(
      new Option(
        "--allocation <mode>",
        "a GPU is allocated while its labels name a pod or a job, or always; pod at first",
      ).choices(["pod", "dedicated"]),
    )
    .option("--max-gap-sec <n>", "a longer gap between two scrapes is downtime; 150 at first", countFrom(60, 600))
    .addOption(
      new Option("--host <address>", "where the portal listens; 127.0.0.1 at first").choices(["127.0.0.1", "0.0.0.0"]),
    )
    .option("--port <n>", "the portal's port; 3000 at first", countFrom(0, 65_535))
    .action(async (folder: string, { deal, ...flags }: InitOptions & { deal?: string }) => {
      if (deal !== undefined) flags.plan = deal === "none" ? "" : (await import("./plan.ts")).readPlan(deal, print);
      // A file inside the folder is still found after a restore to another place.
      for (const name of ["tokenFile", "passwordFile", "caFile"] as const) {
        if (!flags[name]) continue;
        const inner = relative(folder, flags[name]);
        flags[name] = inner.startsWith("..") || isAbsolute(inner) ? resolve(flags[name]) : inner;
      }
      await initMonitor(folder, flags, print);
    });

  command("start", "register, attest and pledge the listed hosts, then report every hour and serve the portal").action(
    async (folder: string) => {
      const stopping = new AbortController();
      void toldToEnd().then(() => stopping.abort());
      await (await import("../../monitor/service.ts")).runMonitor(folder, stopping.signal, log);
    },
  );

  command("report", "save a collateral report now, by default of the running month", "the monitor's folder, or a copy")
    .option("--from <day>", "first day, in UTC", dayOf)
    .option("--to <day>", "last day, in UTC", dayOf)
    .option(...LOAN)
    .requiredOption("--out <folder>", "folder for the report")
    .action(async (folder: string, flags: ReportFlags) => {
      for (const line of await saveReport(folder, flags, log)) print(line);
    });

  command("restate", "save a month again with what is declared now, beside its original, and have it mailed")
    .requiredOption(
      "--month <month>",
      "a saved month, such as 2027-01",
      (text) => monthIn(text) ?? refuse("Give a month such as 2027-01."),
    )
    .requiredOption("--reason <text>", "why, as the lender will read it", restatedReasonOf)
    .option(...LOAN)
    .action(async (folder: string, flags: RestateFlags) => {
      for (const line of await restateMonth(folder, flags, log)) print(line);
    });

  command("replace", "record that a GPU was replaced by another of its model")
    .requiredOption("--old <uuid>", "the GPU that was taken out")
    .requiredOption("--new <uuid>", "the GPU that took its place")
    .action((folder: string, flags: { old: string; new: string }) => replaceGpu(folder, flags.old, flags.new, print));

  command("correct", "put the new, changed and deleted rows of the list of hosts in force")
    .option("--lot <id>", "only the rows of this lot", countFrom(1, 1_000_000))
    .action(async (folder: string, { lot }: { lot?: number }) => {
      await correctHosts(folder, lot, print);
      print(`The changes are in force. ${SAVED_NOTE}`);
    });

  command("debt", "state the outstanding debt, also while the monitor runs")
    .argument("<amount>", "in the loan's currency")
    .option(...AS_OF)
    .option(...LOAN)
    .action(async (folder: string, debt: string, flags: { asOf?: string; loan?: string }) => {
      await stateDebt(folder, { ...flags, debt }, print);
      print(flags.asOf === undefined ? "For last month's report, give its last day with --as-of." : SAVED_NOTE);
    });

  command("exclude", "take GPUs out of the eligible collateral, or put them back")
    .requiredOption("--gpu <uuid...>", "the GPUs")
    .option("--reason <text>", "why, for the lender", filledNameOf)
    .addOption(new Option("--undo", "end their exclusion").conflicts("reason"))
    .option(...AS_OF)
    .action(async (folder: string, flags: { gpu: string[]; reason?: string; undo?: true; asOf?: string }) => {
      if (!flags.reason && !flags.undo) throw new Failure("Config_Missing", "give the lender a --reason, or --undo");
      await excludeGpus(folder, flags.gpu, flags.reason ?? "", flags.asOf, print);
      if (flags.asOf !== undefined) print(SAVED_NOTE);
    });

  command("export", "copy the record and the reports for an auditor, without any key")
    .argument("<copy>", "a new folder")
    .option(...LOAN)
    .addOption(
      new Option("--all-loans", "the terms, hosts and reports of all lenders, for an auditor").conflicts("loan"),
    )
    .action(async (folder: string, copy: string, flags: ExportFlags) => {
      await exportRecord(folder, copy, flags, log);
      print(`Saved in ${resolve(copy)}. It has no keys; rackbond monitor audit checks it.`);
    });

  command(
    "audit",
    "recompute every hour and every monthly report; the exit code is 1 if anything differs",
    "a copy from export",
  )
    .option(
      "--hash <hash>",
      "certificate hash of a monthly report, or last report hash of any report; may be repeated",
      withHash,
    )
    .option("--out <folder>", "folder for the recomputed reports")
    .action(async (folder: string, flags: RecordAuditFlags) => {
      const faults = await (await import("./audit.ts")).auditRecord(folder, flags, print);
      for (const line of [
        ...faults,
        faults.length === 0 ? "No differences." : `${counted(faults.length, "difference")}.`,
      ])
        print(line);
      if (faults.length > 0) process.exitCode = 1;
    });

  command("backup", "copy the monitor with its keys, also while it runs")
    .argument("<backup>", "a new folder")
    .action(async (folder: string, backup: string) => {
      await backUp(folder, backup, log);
      print(`Saved in ${resolve(backup)}. It has the monitor's keys, so keep it private.`);
    });

  monitor
    .command("restore")
    .description("check a backup and make a monitor's folder from it")
    .argument("<backup>", "a folder from backup")
    .argument("<folder>", "a new folder")
    .action(async (backup: string, folder: string) => {
      await restore(backup, folder);
      print(`Restored ${resolve(folder)}. Make sure that the old monitor is off, then start this one.`);
      print(
        "The hours since the backup are reported again, as far as Prometheus has them. Later changes and restatements must be repeated. A month that was saved since then gets a new report with other hashes, so tell the lender first.",
      );
    });
  return monitor;
}

function refuse(remedy: string): never {
  throw new InvalidArgumentError(remedy);
}

const nameOf = (text: string) => (text.length <= 100 ? printable(text).trim() : refuse("Give at most 100 characters."));
const restatedReasonOf = (text: string) =>
  (text.length <= 300 && printable(text).trim()) || refuse("Give 1 to 300 characters.");
const countFrom = (least: number, most: number) => (text: string) =>
  typedCount(text, least, most) ?? refuse(`Give a whole number from ${least} to ${most}.`);

const filledNameOf = (text: string) => nameOf(text) || refuse("It must not be empty.");

function currencyOf(text: string): string {
  const code = text.trim().toUpperCase();
  return Intl.supportedValuesOf("currency").includes(code) ? code : refuse("Give an ISO 4217 code, such as JPY.");
}

function rateOf(text: string): string {
  const typed = bpsIn(text);
  if (typed.kind === "amount" && typed.units > 100n && typed.units <= 10_000n) return String(Number(typed.units) / 100);
  return text === "" ? text : refuse("Give a percentage above 1 and up to 100, such as 65.");
}

/** A hash that was copied from a PDF may be broken over lines. */
function withHash(text: string, earlier: readonly string[] = []): string[] {
  const digits = /^(?:0x)?([\da-f]{64})$/.exec(text.replace(/\s/g, "").toLowerCase())?.[1];
  return [...earlier, `0x${digits ?? refuse("Give 0x and 64 hexadecimal digits.")}`];
}
