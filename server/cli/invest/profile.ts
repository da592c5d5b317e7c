import { Command, Option } from "commander";

import { Failure } from "../../base/failure.ts";
import { profileOf } from "../../protocol/profile.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import type { CommandContext, SendingOptions } from "../commandContext.ts";
import { sendingVerb, type Work } from "./verb.ts";

interface Options extends SendingOptions {
  readonly name?: string;
  readonly website: string;
  readonly remove?: boolean;
}

/** `rackbond profile`: the name that the portal shows beside an account's address. */
export function profileCommand(): Command {
  const command = new Command("profile")
    .description("give your account a name, which is shown beside its address as self-declared")
    .option("--name <text>", "the name; it stays readable on the chain for ever")
    .option("--website <url>", "address of your website, with https", "")
    .addOption(new Option("--remove", "show the account without a name again").conflicts(["name", "website"]));
  return sendingVerb(command, setProfile, "account");
}

function setProfile({ contracts, deployment, signer }: CommandContext, options: Options): Promise<Work> {
  const { name: given = "" } = options;
  if (given.trim() === "" && options.remove !== true) throw new Failure("Config_NoName", "give --name or --remove");
  const { name, website } = profileOf(given, options.website);
  const data = demandContract(contracts, "profiles").interface.encodeFunctionData("setProfile", [name, website]);
  return Promise.resolve({
    calls: [{ to: demandContract(deployment.addresses, "profiles"), data }],
    preview: { account: signer.address, name, website },
  });
}
