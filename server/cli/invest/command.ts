import { Command } from "commander";

import { hasUsableApi, usingDefaultApiIf } from "../apiOption.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { addActions } from "../groupVerbs.ts";
import { addAction } from "../verb.ts";
import { mint } from "./mint.ts";
import { addOrders } from "./orders.ts";
import { addPositions } from "./positions.ts";
import { addReading } from "./reading.ts";
import { INVEST } from "./style.ts";

/** `rackbond invest`: what a holder of shares does. Most of its verbs are made from server/actions. */
export function investCommand(): Command {
  const command = new Command("invest").description(DESCRIPTIONS.invest);
  addPositions(command);
  addReading(command);
  addOrders(command);
  addActions(command, INVEST);
  addAction(command, INVEST, mint);
  // The portal only adds an estimate to these previews, so a wrong RACKBOND_API must not stop the verbs.
  for (const verb of command.commands.filter((one) => ["supply", "borrow"].includes(one.name())))
    verb.hook("preAction", usingDefaultApiIf(hasUsableApi));
  return command;
}
