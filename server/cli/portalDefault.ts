import type { Command } from "commander";

import { apiOption, portalIn } from "./apiOption.ts";
import { markRequired } from "./help.ts";

// Lets a user's commands read, or work on a local chain, without a deployment file: they then take the portal's.

/** The source of a `--deployment` that came from the portal. */
const FROM_PORTAL = "portal";

/** The verbs that need a deployment file or a portal. */
const needing = new WeakSet<Command>();

/** The verbs that take a key only to know the account, or to sign in at the portal. Any other key signs or sends. */
const READING = [
  ...["positions", "portfolio", "tax", "book", "orders"].map((verb) => `invest ${verb}`),
  ...["models", "status", "compare", "advance", "borrow"].map((verb) => `operator ${verb}`),
  "credential status",
  "credential list",
  "sponsor list",
  "sponsor show",
  "lease drafts",
  "lease show",
  "lessee drafts",
  "compute positions",
];

function isReading(verb: Command): boolean {
  const name = `${verb.parent?.name() ?? ""} ${verb.name()}`;
  // The agents sign their readings for the contracts in their settings.
  if (!verb.options.some(({ long }) => long === "--gas-key")) return name !== "operator agents";
  return READING.includes(name) && verb.getOptionValue("apply") !== true;
}

/** Lets `--api` stand in for `--deployment`, in a command and all its verbs. */
export function withPortalDefault(command: Command): Command {
  command.commands.forEach(withPortalDefault);
  const deployment = command.options.find(({ long, mandatory }) => long === "--deployment" && mandatory);
  if (deployment === undefined) return command;
  markRequired(deployment.makeOptionMandatory(false), ...(isReading(command) ? ["--api"] : []));
  needing.add(command);
  if (command.options.some(({ long }) => long === "--api")) return command;
  // The value has another name, because a verb that finds `api` among its options asks the portal for more.
  const api = apiOption("which names the contracts");
  api.attributeName = () => "portal";
  return command.addOption(api);
}

/** The portal that a verb was given, by its option or the environment. */
export function portalOf(verb: Command): string | undefined {
  return portalIn(verb.opts());
}

/** Whether a verb runs without a deployment file of the user's own. */
export function usesPortalDeployment(verb: Command): boolean {
  return verb.getOptionValueSource("deployment") === FROM_PORTAL;
}

/** Gives a verb that needs it the portal's deployment. It must run before the verb's own hooks, which read the file. */
export async function fillInDeployment(verb: Command): Promise<void> {
  if (!needing.has(verb)) return;
  if (verb.getOptionValue("deployment") !== undefined) return void verb.setOptionValue("addsFacilities", true);
  const portal = portalOf(verb);
  if (portal === undefined)
    verb.error("error: required option '--deployment <file>' not specified, and no --api gives it");
  await takePortalDeployment(verb, portal, String(verb.getOptionValue("rpc")), isReading(verb));
}

/** Sets a verb's `--deployment` to the portal's. Unless the verb only reads, that needs a local chain. */
export async function takePortalDeployment(
  verb: Command,
  portal: string,
  rpc: string,
  onlyReads: boolean,
): Promise<void> {
  const { savePortalDeployment } = await import("./portalDeployment.ts");
  verb.setOptionValueWithSource("deployment", await savePortalDeployment(portal, rpc, onlyReads), FROM_PORTAL);
}
