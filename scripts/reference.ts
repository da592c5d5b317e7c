// Writes the pages of docs/reference, test/proofs/README.md, the tables of docs/rules/roles.md and the known issues.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { settingsTable } from "../server/base/config.ts";
import { SCRIPT_DESCRIPTIONS, SCRIPTS_HEADING } from "../server/cli/descriptions.ts";
import { program } from "../server/cli/program.ts";
import { dealFieldsPage } from "./checks/dealFieldsPage.ts";
import { errorsPage } from "./checks/errorsPage.ts";
import { describeKnownIssues } from "./checks/knownIssuesPage.ts";
import { gasPage, propertiesPage, routesPage, subjectsSection } from "./checks/referencePages.ts";
import { CONTRACT_ROLES, delayText, RESTRICTIONS, ROLES, type RoleName } from "../server/deploy/governance.ts";

const INTRODUCTION = `# Settings

Made by \`npm run reference\` from the table in [settings.ts](../../server/base/settings.ts). A value of another form, or a variable
named \`RACKBOND_…\` that is not listed, is refused at the start. For \`npm start\` the option \`--port\` comes before
its variable, and \`--data\` alone gives the data folder. No refusal repeats what was given for a secret.
`;

/** The page of settings, as it is committed. */
export function settingsPage(): string {
  const rows = settingsTable().map((row) => [
    row.description,
    `\`${row.env}\``,
    row.form.replaceAll("|", "\\|"),
    row.default === "" ? "none" : `\`${row.default}\``,
    row.secret,
  ]);
  return `${INTRODUCTION}\n${table(["setting", "variable", "type", "default", "secret"], rows)}`;
}

const COMMANDS_INTRODUCTION = `# All commands

Made by \`npm run reference\` from the commands' help. Add \`--help\` to a command for its options, and see
[what all commands share](commands.md).
`;

/** The full name and the description of a command, and of each one below it. */
function commandRows(command: Command, prefix = ""): [string, string][] {
  const name = prefix + command.name();
  return [[name, command.description()], ...command.commands.flatMap((verb) => commandRows(verb, `${name} `))];
}

/** The page of all commands, under the headings of `rackbond --help`. */
export async function commandsPage(): Promise<string> {
  const section = (heading: string, rows: [string, string][]) =>
    `\n## ${heading.replace(/:$/, "")}\n\n${rows.map(([name, text]) => `- \`${name}\`: ${text}\n`).join("")}`;
  const { commands } = await program();
  const sections = [...Map.groupBy(commands, (command) => command.helpGroup())].map(([heading, group]) =>
    section(
      heading,
      group.flatMap((command) => commandRows(command)),
    ),
  );
  return [COMMANDS_INTRODUCTION, ...sections, section(SCRIPTS_HEADING, Object.entries(SCRIPT_DESCRIPTIONS))].join("");
}

/** The table of roles: holder, delay and reason. */
export function rolesTable(): string {
  const rows = (Object.keys(ROLES) as RoleName[]).map((role) => {
    const { roleId, delaySec, why } = ROLES[role];
    const holders = role in CONTRACT_ROLES ? CONTRACT_ROLES[role as keyof typeof CONTRACT_ROLES].join(", ") : "a seat";
    return [role, String(roleId), holders, delayText(delaySec), why];
  });
  return table(["role", "id", "held by", "waits", "what for, and why so long"], rows);
}

/** The table of restricted functions: role and effect. */
export function functionsTable(): string {
  const rows = RESTRICTIONS.map(({ contract, name, role, why }) => [contract, `\`${name}\``, role, why]);
  return table(["contract", "function", "role", "what it does"], rows);
}

/** The other generated pages of docs/reference by their names. */
export function referencePages(): Record<string, string> {
  return {
    "settings.md": settingsPage() + subjectsSection(table),
    "errors.md": errorsPage(),
    "routes.md": routesPage(table),
    "deal-fields.md": dealFieldsPage(table),
    "gas.md": gasPage(table),
  };
}

/** The text of test/proofs/README.md. */
export const proofsPage = (): string => propertiesPage(table);

/** A page with new lines between the two comments of a name. */
function placed(text: string, name: string, lines: string): string {
  const [before, after] = [text.indexOf(`<!-- ${name} -->\n`), text.indexOf(`<!-- /${name} -->`)];
  if (before < 0 || after < before) throw new Error(`the page has no comments that mark a place for ${name}`);
  return `${text.slice(0, before)}<!-- ${name} -->\n\n${lines}\n${text.slice(after)}`;
}

/** The text of docs/rules/roles.md with its tables written anew. */
export function governancePage(page: string): string {
  return placed(placed(page, "roles", rolesTable()), "functions", functionsTable());
}

/** The text of docs/rules/known-issues.md with its issues written anew. */
export const renewKnownIssues = (page: string): string => placed(page, "issues", describeKnownIssues());

/** A Markdown table with columns as wide as prettier makes them. */
function table(head: string[], rows: string[][]): string {
  const widths = head.map((_, column) => Math.max(3, ...[head, ...rows].map((row) => row[column]!.length)));
  const rule = widths.map((width) => "-".repeat(width));
  const lines = [head, rule, ...rows].map((row) => row.map((cell, column) => cell.padEnd(widths[column]!)));
  return lines.map((cells) => `| ${cells.join(" | ")} |\n`).join("");
}

if (import.meta.main) {
  const folder = join(import.meta.dirname, "../docs/reference");
  mkdirSync(folder, { recursive: true });
  for (const [name, page] of Object.entries(referencePages())) writeFileSync(join(folder, name), page);
  writeFileSync(join(folder, "command-list.md"), await commandsPage());
  writeFileSync(join(folder, "../../test/proofs/README.md"), proofsPage());
  const governance = join(folder, "../rules/roles.md");
  writeFileSync(governance, governancePage(readFileSync(governance, "utf8")));
  const issues = join(folder, "../rules/known-issues.md");
  writeFileSync(issues, renewKnownIssues(readFileSync(issues, "utf8")));
}
