import type { Command, Option } from "commander";

import { Failure } from "../../base/failure.ts";
import { readDeployment } from "../commandContext.ts";
import { FROM_KEYSTORE } from "../gasKey.ts";
import { markRequired } from "../help.ts";

/** The options that a network can fill in. */
const FILLED = ["rpc", "gasKey", "chainId"];

interface NetworkFlags {
  readonly network?: string;
  readonly deployment: string;
  readonly chainId?: bigint;
  readonly gasKey?: string;
  readonly as?: string;
}

/** Adds `--network` to a verb. The options that it can fill in are demanded only after it has been read. */
export function withNetwork(command: Command): Command {
  const filled = command.options.filter((option) => FILLED.includes(option.attributeName()));
  for (const option of filled) markRequired(option.makeOptionMandatory(false), "--network");
  return command
    .option(
      "--network <name|url>",
      "a network of the Hardhat configuration in this folder, with its URL, chain id and account; or a URL, like --rpc",
    )
    .hook("preAction", async () => {
      const { network, as } = command.opts<NetworkFlags>();
      const needed = filled.filter((option) => as === undefined || option.attributeName() !== "gasKey");
      if (network !== undefined) await fillIn(command, network, needed);
      for (const option of needed)
        if (command.getOptionValue(option.attributeName()) === undefined)
          command.error(`error: required option '${option.flags}' not specified, and no --network gives it`);
    });
}

async function fillIn(command: Command, name: string, needed: readonly Option[]): Promise<void> {
  if (command.getOptionValueSource("rpc") === "cli")
    throw new Failure("Config_Network", "--network and --rpc both name the chain; leave one of them out");
  if (/[:/]/.test(name)) {
    command.setOptionValueWithSource("rpc", name, "implied");
    return;
  }
  const flags = command.opts<NetworkFlags>();
  const needs = (attribute: string) => needed.some((option) => option.attributeName() === attribute);
  const { hardhatNetwork } = await import("./hardhatNetwork.ts");
  const { url, chainId, key } = await hardhatNetwork(name, needs("gasKey") && flags.gasKey === undefined);
  command.setOptionValueWithSource("rpc", url, "config");
  if (key !== undefined)
    command.setOptionValueWithSource("gasKey", `plain:${key.privateKey}`, key.isStored ? FROM_KEYSTORE : "config");
  if (chainId === undefined) return;
  const [source, meant] = needs("chainId")
    ? ["--chain-id", flags.chainId ?? chainId]
    : [flags.deployment, readDeployment(flags.deployment).chainId];
  if (Number(meant) !== chainId)
    throw new Failure(
      "Config_Network",
      `the network ${name} is chain ${chainId}, but ${source} names chain ${meant}; name another network`,
    );
  if (needs("chainId")) command.setOptionValueWithSource("chainId", BigInt(chainId), "config");
}
