import { Command, Option } from "commander";

import { profilePlan, readProfile } from "../../actions/profile.ts";
import { Failure } from "../../base/failure.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { runSending } from "../verb.ts";
import { INVEST } from "./style.ts";

interface Options extends SendingOptions {
  readonly name?: string;
  readonly website?: string;
  readonly remove?: boolean;
}

/** `rackbond profile`: the name that the portal shows beside an account's address. */
export function profileCommand(): Command {
  return withKey(new Command("profile"), "account")
    .description(DESCRIPTIONS.profile)
    .option("--name <text>", "the name; it stays readable on the chain for ever")
    .option("--website <url>", 'address of your website, with https, or "" for none; default: the present one')
    .addOption(new Option("--remove", "show the account without a name again").conflicts(["name", "website"]))
    .action(async (options: Options, own: Command) => {
      const given = options.remove === true ? { name: "", website: "" } : options;
      const demandName = (name = "") => {
        if (name.trim() === "" && options.remove !== true)
          throw new Failure("Config_NoName", "give --name or --remove");
      };
      if (given.website === undefined) demandName(given.name);
      await runSending(options, own, INVEST, async (context) => {
        // The contract takes only a whole profile, so a part that is left out is written again.
        const present =
          given.name === undefined || given.website === undefined ? await readProfile(context) : undefined;
        const { name = present!.name, website = present!.website } = given;
        demandName(name);
        return await context.carryOut(() => profilePlan(context, { name, website }, present));
      });
    });
}
