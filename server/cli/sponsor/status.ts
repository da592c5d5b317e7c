import { Command } from "commander";

import type { Deadline } from "../../schemas/deadlines.ts";
import { formatterOf } from "../../actions/operator/amounts.ts";
import { priceFormatter } from "../../actions/operator/price.ts";
import { debtFiguresOf } from "../../actions/sponsor/debtFigures.ts";
import { servicingSheet, type SheetPart } from "../../actions/sponsor/servicingSheet.ts";
import { apiAt } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import type { Facility } from "../../schemas/api.ts";
import { checkCommand } from "../../schemas/deadlineCommands.ts";
import type { NextPayment } from "../../schemas/facilities.ts";
import type { ReportListItem } from "../../schemas/reports.ts";
import type { Servicing } from "../../schemas/servicing.ts";
import { apiOption } from "../apiOption.ts";
import { deadlineLines } from "../deadlines/command.ts";
import { indented, tableLines } from "../printer.ts";
import { printVerbResult } from "../verb.ts";

interface Flags {
  readonly facility: string;
  readonly api: string;
  readonly json?: boolean;
}

const SHOWN_REPORT_COUNT = 3;
const SHOWN_DAYS = 90;

/** `rackbond sponsor status`. All that it shows is public, so it needs no key. */
export function statusCommand(): Command {
  return new Command("status")
    .description(
      "show a facility's next payments, its rent, its covenant headroom, deadlines and reports; needs no key",
    )
    .requiredOption("--facility <facility>", "address or name of the facility")
    .addOption(apiOption().makeOptionMandatory())
    .option("--json", "print the result as one line of JSON")
    .action(status);
}

async function status(flags: Flags): Promise<void> {
  const api = apiAt(flags.api);
  const facility = facilityNamed(await api.list<Facility>("v1/facilities", "after"), flags.facility);
  const { address, name, state, arrears } = facility;
  const path = `v1/facilities/${address}`;
  const servicing = await api.request<Servicing>("GET", `${path}/servicing`);
  const { wait } = await api.request<NextPayment>("GET", `${path}/next-payment`);
  const deadlines = (await api.list<Deadline>("v1/deadlines", "after", { facility: address })).map((one) =>
    checkCommand(one, { portal: flags.api }),
  );
  const { items: months } = await api.request<{ items: ReportListItem[] }>("GET", `${path}/reports`);
  const reports = months.map(({ month }) => `${flags.api.replace(/\/$/, "")}/${path}/reports/${month}.pdf`).sort();
  const isHeldUp = wait !== null && wait.kind !== "DateToCome" && wait.kind !== "NotPaying";
  const untilAt = Number(servicing.asOfAt) + SHOWN_DAYS * DAY_SEC;
  const near = deadlines.filter(({ severity, actByAt }) => severity !== null || Number(actByAt) <= untilAt);
  const unit = { symbol: facility.assetSymbol, decimalCount: facility.assetDecimalCount };
  const { amount, time } = formatterOf(unit);
  const lines = [
    `${name} (${address}): ${state}`,
    ...debtFiguresOf(facility, servicing, "en", priceFormatter(unit)).map(
      ({ label, value, note }) => `${label}: ${value} (${note})`,
    ),
    ...(arrears === null ? [] : [`In arrears since ${time(arrears.sinceAt)}: ${amount(arrears.totalAssets)}`]),
    ...(isHeldUp ? [`The payment date is waiting: ${wait.text}`] : []),
    ...servicingSheet(facility, servicing).flatMap(partLines),
    ...section("Deadlines", [
      ...near.flatMap(deadlineLines),
      `Beyond ${SHOWN_DAYS} days: rackbond deadlines --facility ${address} --api ${flags.api}`,
    ]),
    ...section("Reports", [
      ...reports.slice(-SHOWN_REPORT_COUNT),
      "The credit report: rackbond deal report DEAL_FILE --pdf report.pdf",
    ]),
  ];
  printVerbResult(
    { json: { name, state, arrears, ...servicing, wait, deadlines, reports }, lines },
    flags.json === true,
  );
}

function facilityNamed(facilities: readonly Facility[], typed: string): Facility {
  const having = (field: "address" | "name") =>
    facilities.filter((one) => one[field].toLowerCase() === typed.trim().toLowerCase());
  const found = having("address").length > 0 ? having("address") : having("name");
  if (found.length === 1) return found[0]!;
  const known = facilities.map(({ name, address }) => `${JSON.stringify(name)} (${address})`).join(", ");
  throw new Failure(
    "Invest_UnknownFacility",
    `--facility must name one of the portal's facilities: ${known || "there is none yet"}`,
  );
}

function section(title: string, lines: readonly string[]): string[] {
  return ["", title, ...indented(lines).map((line) => line.trimEnd())];
}

function partLines({ title, lead, warning, tables }: SheetPart): string[] {
  const lines = tables.flatMap(({ heads, rows, firstFigure }) => {
    const texts = rows.map(({ cells, account }) => (account ? cells.with(0, `${cells[0]}: ${account}`) : cells));
    if (firstFigure !== undefined) return ["", ...tableLines(heads, texts, firstFigure)];
    // The last column has sentences, which get a line of their own.
    const [head, ...figures] = tableLines(heads.slice(0, -1), texts, 1);
    return ["", head!, ...figures.flatMap((line, place) => [line, ...indented(texts[place]!.slice(-1))])];
  });
  return section(title, [lead, ...(warning === undefined ? [] : [`Note: ${warning}`]), ...lines]);
}
