import { Command, Option } from "commander";

import { connectFirst } from "../../chain/provider.ts";
import { holdingsOf } from "../../exit/holdings.ts";
import { move } from "../../exit/move.ts";
import type { Choice } from "../../exit/places.ts";
import { openHolder, type Exit } from "../../exit/steps.ts";
import { VERBS } from "../../exit/verbs.ts";
import { buyLot } from "../../exit/windUp.ts";
import { printResult, readDeployment, wholeNumber, withKey, withPlace, type PlaceOptions } from "../commandContext.ts";
import { accountIn } from "../deploy/flags.ts";
import { runInTerminal, type ExitOptions } from "./terminal.ts";

interface Options extends ExitOptions, Choice {
  readonly from: string;
  readonly to: string;
  readonly lot: bigint;
}

const CHOICES: Record<keyof Choice, () => Option> = {
  facility: () => new Option("--facility <address>", "only this facility").argParser(accountIn),
  lease: () => new Option("--lease <number>", "only this lease, which need not be yours").argParser(wholeNumber),
  market: () => new Option("--market <id>", "only this market, which need not be in the deployment file"),
};

/** `rackbond exit` and its verbs (docs/guide/leaving.md). */
export function exitCommand(): Command {
  const command = new Command("exit").description("get your money out with the chain and the deployment file alone");
  const showing = withPlace(command.command("show"))
    .description("show what an account has and owes; needs no key")
    .requiredOption("--account <address>", "account to show", accountIn)
    .action(show);
  for (const option of Object.values(CHOICES)) showing.addOption(option());
  const verb = (name: string, about: string, run: (exit: Exit, options: Options) => Promise<void>) =>
    withKey(command.command(name), "holder")
      .description(about)
      .option("--yes", "send each step without asking")
      .action((options: Options, own: Command) => runInTerminal(options, own, (exit) => run(exit, options)));
  for (const { name, about, choices, run } of VERBS) {
    const own = verb(name, about, run);
    for (const choice of choices) own.addOption(CHOICES[choice]());
  }
  verb("buy", "buy a lot in its auction", (exit, { lot }) => buyLot(exit, lot)).requiredOption(
    "--lot <number>",
    "lot to buy",
    wholeNumber,
  );
  verb("move", "as a sponsor: pay a facility's holders out, and move it to a successor", (exit, { from, to }) =>
    move(exit, from, to),
  )
    .requiredOption("--from <address>", "facility that ends", accountIn)
    .requiredOption("--to <address>", "facility that takes over its lots and leases", accountIn);
  return command;
}

async function show(options: PlaceOptions & Choice & { readonly account: string }): Promise<void> {
  const deployment = readDeployment(options.deployment);
  const provider = await connectFirst(options.rpc, deployment);
  try {
    const holdings = await holdingsOf(await openHolder(deployment, provider, options.account), options);
    const lines = holdings.map(({ place, what, amount }) => `${place}, ${what}: ${amount}\n`);
    if (options.json === true) printResult({ holdings }, true);
    else process.stdout.write(lines.join("") || "This account has nothing here.\n");
  } finally {
    provider.destroy();
  }
}
