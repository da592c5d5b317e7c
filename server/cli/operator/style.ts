import type { Command } from "commander";

import { wholeNumber } from "../commandContext.ts";
import { flatJson, type VerbStyle } from "../verb.ts";

/** The verbs of `rackbond operator`. Scripts read ids from lines such as `lotId: 3`, so these keep their names. */
export const OPERATOR: VerbStyle = {
  whose: "operator",
  noGasCode: "Operator_NoGas",
  titles: { siteId: "siteId", lotId: "lotId", leaseId: "leaseId", draftId: "draftId", agentSettings: "agentSettings" },
  json: flatJson,
};

/** Adds `--lot`. */
export function withLot(command: Command): Command {
  return command.requiredOption("--lot <id>", "id of the lot", wholeNumber);
}
