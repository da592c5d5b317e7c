import { INTERNAL_CODES, knownErrors, type KnownError } from "./errorCatalogue.ts";

const INTRODUCTION = `# Errors

Made by \`npm run reference\` from the messages of the commands, the API and the portal. Search it for the code, or for a
few words of your message. \`{name}\` stands for a value, and square brackets for a part that depends on the case. A
message about a line of a file or a typed value can be more specific than its row.

Scripts should rely on the code, which is stable, and not on the wording. The API sends it as \`code\`, with the message
in \`detail\` and the values in \`facts\`.
`;

/** The page of errors, with the meaning and the remedy of each. */
export function errorsPage(): string {
  const errors = knownErrors();
  const shown = errors.filter(({ code }) => !INTERNAL_CODES.has(code));
  const ofContracts = shown.filter(({ fragments }) => fragments.length > 0);
  const ofPrograms = shown.filter(({ fragments }) => fragments.length === 0);
  const internal = [...new Set(INTERNAL_CODES.values())].map((reason) => [
    `${reason}.`,
    errors
      .filter(({ code }) => INTERNAL_CODES.get(code) === reason)
      .map(({ code, fragments }) => `\`${[code, ...fragments.map(({ selector }) => selector)].join(" ")}\``)
      .join(", "),
  ]);
  return [
    INTRODUCTION,
    "## Contracts\n",
    "Some of these, such as the vault's, come only from [an older deployment](../guide/running/upgrading.md#older-contracts).\n",
    table(
      ["error", "meaning and remedy", "selector and arguments"],
      byMessage(ofContracts).map(([message, alike]) => [codesOf(alike), message, alike.map(signatures).join("<br>")]),
    ),
    "## Commands, API and portal\n",
    table(
      ["code", "meaning and remedy"],
      byMessage(ofPrograms).map(([message, alike]) => [codesOf(alike), message]),
    ),
    "## Internal checks\n",
    "No input to a command, the API or the portal should cause these. If you meet one, report it as a bug.\n",
    table(["why it is internal", "errors"], internal),
  ].join("\n");
}

/** Errors with the same message share a row. */
function byMessage(errors: KnownError[]): [message: string, alike: KnownError[]][] {
  return [...Map.groupBy(errors, ({ messages }) => messages.map(cellText).join("<br>"))];
}

function codesOf(errors: KnownError[]): string {
  return errors.map(({ code }) => `\`${code}\``).join(", ");
}

function signatures({ fragments }: KnownError): string {
  return fragments
    .map(({ selector, inputs }) => `\`${selector}(${inputs.map((input) => input.format("full")).join(", ")})\``)
    .join("<br>");
}

/** A message on one line, in which nothing but its code spans is read as Markdown. */
function cellText(message: string): string {
  return message
    .replace(/\s+/g, " ")
    .replace(/`[^`]*`|[<*]|(?<=\])\(/g, (found) => (found.length > 1 ? found : `\\${found}`))
    .replaceAll("|", "\\|");
}

/** A table whose cells are not padded. Padding every row to the longest message would multiply the page's size. */
function table(head: string[], rows: string[][]): string {
  const lines = [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |\n`);
  return `<!-- prettier-ignore -->\n${lines.join("")}`;
}
