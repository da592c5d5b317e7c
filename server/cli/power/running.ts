import type { Command } from "commander";

import type { NamedEvent } from "../../chain/eventFields.ts";
import { connectFirst } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import { explainRevert } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { readDeployment, withContext, type PlaceOptions, type SendingOptions } from "../commandContext.ts";
import type { Plan } from "../invest/plans.ts";
import { eventOf, openProgrammes, type PowerContext } from "./context.ts";
import type { Party } from "./plans.ts";
import { textOf, wordsOf } from "./words.ts";

// Runs a verb of `rackbond power`: opens the chain, prints the result, and turns a refusal into a sentence.

/** The plan of a verb that sends. */
export interface Work extends Plan {
  /** Further results, from the contract's events in the transactions. It is not called in a dry run. */
  readonly finish?: (events: readonly NamedEvent<"power">[]) => object | Promise<object>;
}

/** Runs a verb that needs no key. */
export async function runReading(
  options: PlaceOptions,
  work: (context: PowerContext) => object | Promise<object>,
): Promise<void> {
  const deployment = readDeployment(options.deployment);
  const provider = await connectFirst(options.rpc, deployment);
  try {
    const context = await openProgrammes(provider, deployment);
    await printed(context, options, async () => await work(context));
  } finally {
    provider.destroy();
  }
}

/** Shows a verb's effect, then sends its calls. A dry run only asks the chain whether the first would succeed. */
export async function runSending(
  options: SendingOptions,
  command: Command,
  plan: (party: Party) => Promise<Work>,
): Promise<void> {
  await withContext(
    options,
    command,
    async ({ provider, deployment, signer, sender: openSender }) => {
      const sender = options.dryRun === true ? undefined : openSender();
      const resumed = await sender?.resume();
      // Going on could announce the same event twice, and pay for it twice.
      if (resumed !== undefined && resumed.to === deployment.addresses.power)
        throw new Failure(
          "Power_Resumed",
          `the transaction ${resumed.hash} of an interrupted command has now taken effect, and nothing else was sent; look at rackbond power list before you repeat the command, and after a commitment run rackbond power windows`,
        );
      const context = await openProgrammes(provider, deployment);
      await printed(context, options, async () => {
        const { calls, preview, finish } = await plan({ ...context, account: signer.address });
        const [first] = calls;
        if (first !== undefined) await provider.estimateGas({ from: signer.address, ...first });
        if (sender === undefined) return { dryRun: true, preview, transactionCount: calls.length };
        if (options.json !== true) process.stderr.write(textOf({ preview }, context.asset, false));
        const receipts = [];
        for (const call of calls) receipts.push(await sender.send(call));
        const logs = receipts
          .flatMap((receipt) => receipt.logs)
          .filter(({ address }) => address === context.power.target);
        return {
          ...(options.json === true ? { dryRun: false, preview } : {}),
          ...(await finish?.(logs.map(eventOf))),
          transactions: receipts.map(({ hash }) => hash),
          gasUsed: receipts.reduce((sum, { gasUsed }) => sum + gasUsed, 0n),
        };
      });
      return {};
    },
    () => undefined,
  );
}

async function printed({ asset }: PowerContext, options: PlaceOptions, work: () => Promise<object>): Promise<void> {
  try {
    process.stdout.write(textOf(await work(), asset, options.json === true));
  } catch (error) {
    const refusal = error instanceof Refusal ? error : explainRevert(error);
    throw refusal === undefined ? error : new Failure(refusal.code, wordsOf(refusal, asset), { cause: error });
  }
}
