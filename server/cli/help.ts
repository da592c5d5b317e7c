import { Help, Option, type Command } from "commander";

// The layout of every command's help: its own options come first, with the required ones on top, and shared ones last.

const PLAIN = new Help();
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
export function withHelpLayout(command: Command): Command {
  command.commands.forEach(withHelpLayout);
  return command.configureHelp({ ...command.configureHelp(), optionDescription, groupItems });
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
