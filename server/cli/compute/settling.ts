import type { ContractRunner } from "ethers";

import { chainTimeAt } from "../../actions/action.ts";
import { bookOf, headOf, marketOf, seriesOf, type SeriesFacts } from "../../actions/compute/book.ts";
import type { KeeperAction, Turn } from "../../keeper/action.ts";
import { seriesKeeper } from "../../keeper/compute/series.ts";
import { openRecorder } from "../../keeper/meters.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import { waitText } from "../../protocol/waits.ts";
import type { VerbContext } from "../verb.ts";

/** Does for one series what the keeper would, with the account's own gas. Each step is printed before it is sent. */
export async function settle(context: VerbContext, facts: SeriesFacts, mayVoid = false): Promise<object> {
  const { provider, deployment, sender, isDryRun } = context;
  const series = seriesOf(await bookOf(context), facts.seriesId);
  const say = (text: string) => (context.isJson ? process.stderr : process.stdout).write(`${text}\n`);
  const transactions: string[] = [];
  const runner: ContractRunner = {
    provider,
    call: (request) => provider.call(request),
    async sendTransaction({ to, data }) {
      const receipt = await sender!.send({ to: to as string, data: data! });
      transactions.push(receipt.hash);
      return await receipt.getTransaction();
    },
  };
  const contracts = contractsAt(deployment.addresses, runner);
  const keeper = seriesKeeper(contracts, contracts.compute!, openRecorder(contracts), mayVoid ? 0n : undefined);
  const actions: KeeperAction[] = [];
  const waits: { readonly waits: string }[] = [];
  const turn: Turn = {
    nowAt: await chainTimeAt(context),
    isDryRun,
    actions,
    async act(action, send) {
      if (actions.some(({ verb, subject }) => verb === action.verb && subject === action.subject)) return;
      say(`${isDryRun ? "would " : ""}${action.verb} ${action.subject}`);
      if (!isDryRun) await send();
      actions.push(action);
    },
    isolate: (_, keep) => keep(),
    defer: (wait) => void waits.push({ waits: waitText(wait) }),
  };
  await keeper.watch(series, turn);
  const { isAuctionOpen, endAt } = await marketOf(context).statusOf(series.seriesId);
  // The keeper leaves an auction that was taken back to its errands.
  if (isAuctionOpen && endAt < series.terms.untilAt) await keeper.clear(series, turn);
  const wait = await keeper.settle(series, 0n, turn);
  if (wait !== undefined) turn.defer(wait);
  await keeper.count(series, turn);
  const { settledUntilAt } = await marketOf(context).statusOf(series.seriesId);
  return {
    dryRun: isDryRun,
    ...headOf(facts),
    stepCount: actions.length,
    settledUntilAt,
    waiting: waits,
    transactions,
  };
}
