import { Help, Option, type Command } from "commander";

import { VERB_GROUPS } from "./verbGroups.ts";

// The layout of every command's help: its own options come first, with the required ones on top, and shared ones last.
// Long lists of verbs have headings, and all text is wrapped to the terminal.

const PLAIN = new Help();
/** Commander's width for output that goes to no terminal. */
const PIPE_WIDTH = 80;
/** With less room beside the terms of a list, each description goes below its term. */
const LEAST_COLUMN_WIDTH = 30;
const OTHER_HEADING = "Other commands:";
const OWN_HEADING = "Options:";
const SHARED_HEADING = "Shared options (docs/reference/commands.md):";
const SHARED_FLAGS = [
  "--api",
  "--deployment",
  "--rpc",
  "--rpc-url",
  "--network",
  "--gas-key",
  "--state",
  "--confirmations",
  "--dry-run",
  "--json",
];

/** The options that a command demands by itself, each with the flags that can stand in for it. */
const demanded = new WeakMap<Option, readonly string[]>();

/** Shows an option as required, also if the parser does not demand it. Any flag in `instead` makes it unnecessary. */
export function markRequired(option: Option, ...instead: string[]): void {
  demanded.set(option, [...(demanded.get(option) ?? []), ...instead]);
}

/** Gives a command and all its verbs this layout. */
export function withHelpLayout(command: Command, name = command.name()): Command {
  for (const verb of command.commands) withHelpLayout(verb, `${name} ${verb.name()}`);
  const groups = VERB_GROUPS[name];
  return command.configureHelp({
    ...command.configureHelp(),
    minWidthToWrap: 1,
    formatItem,
    optionDescription,
    subcommandTerm,
    subcommandDescription,
    groupItems: (all, visible, headingOf) =>
      groups === undefined || visible[0] instanceof Option
        ? groupItems(all, visible, headingOf)
        : groupVerbs(visible, groups),
  });
}

export function helpWidthOf(command: Command): number {
  return command.configureOutput().getOutHelpWidth?.() ?? PIPE_WIDTH;
}

/** A list of terms for the end of a command's help, in the layout of its options. */
export function helpList(command: Command, heading: string, rows: readonly (readonly [string, string])[]): string {
  const help = Object.assign(command.createHelp(), { helpWidth: helpWidthOf(command) });
  const termWidth = Math.max(...rows.map(([term]) => term.length));
  const items = rows.map(([term, text]) => help.formatItem(term, termWidth, text, help));
  return ["", help.boxWrap(heading, help.helpWidth), ...items].join("\n");
}

function formatItem(term: string, termWidth: number, description: string, help: Help): string {
  const width = help.helpWidth ?? PIPE_WIDTH;
  if (width - termWidth - 4 >= LEAST_COLUMN_WIDTH)
    return Help.prototype.formatItem.call(help, term, termWidth, description, help);
  const indent = " ".repeat(6);
  return `  ${term}\n${help.boxWrap(description, width - indent.length).replace(/^/gm, indent)}`;
}

/** Nearly every verb has options, so the list does not say that. Other names follow the description. */
function subcommandTerm(verb: Command): string {
  return PLAIN.subcommandTerm(verb).replace(/\|\S+| \[options\]/g, "");
}

function subcommandDescription(verb: Command): string {
  const aliases = verb.aliases().join(", ");
  return `${PLAIN.subcommandDescription(verb)}${aliases === "" ? "" : ` (also: ${aliases})`}`;
}

function groupVerbs<Verb extends Command | Option>(
  verbs: Verb[],
  groups: Readonly<Record<string, string>>,
): Map<string, Verb[]> {
  const named = (name: string) => verbs.filter((verb) => verb.name() === name);
  const listed = Object.entries(groups).map(([heading, names]) => [heading, names.split(" ").flatMap(named)] as const);
  const others = verbs.filter((verb) => !listed.some(([, own]) => own.includes(verb)));
  return new Map([...listed, [OTHER_HEADING, others]]);
}

function isRequired(option: Option): boolean {
  return (option.mandatory || demanded.has(option)) && option.defaultValue === undefined;
}

function optionDescription(option: Option): string {
  const text = PLAIN.optionDescription(option);
  if (!isRequired(option)) return text;
  const instead = demanded.get(option) ?? [];
  return `(required${instead.length === 0 ? "" : ` without ${instead.join(" or ")}`}) ${text}`;
}

/** Commander groups both options and verbs with this function. The verbs keep their order. */
function groupItems<Item extends Command | Option>(
  all: Item[],
  visible: Item[],
  headingOf: (item: Item) => string,
): Map<string, Item[]> {
  const options = visible.filter((item): item is Item & Option => item instanceof Option);
  if (options.length === 0) return PLAIN.groupItems(all, visible, headingOf);
  const flagged = (flag: string) => options.filter(({ long }) => long === flag);
  const shared = SHARED_FLAGS.flatMap(flagged);
  if (shared.length > 0) shared.push(...flagged("--help"));
  const own = options
    .filter((one) => !shared.includes(one))
    .sort((a, b) => Number(isRequired(b)) - Number(isRequired(a)));
  return new Map([[OWN_HEADING, []], ...PLAIN.groupItems(own, own, headingOf), [SHARED_HEADING, shared]]);
}
