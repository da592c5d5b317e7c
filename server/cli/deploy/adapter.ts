import type { Command } from "commander";

import { Failure } from "../../base/failure.ts";
import type { Builder } from "../../deploy/builder.ts";
import { adapterName, placeAdapter, type Adapter } from "../../deploy/feed.ts";
import { withImplementations } from "../../protocol/clones.ts";
import { answerOrRefusal, contractsAt } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_HOUR_COUNT } from "../../protocol/telemetry/feed.ts";
import { explained } from "../../wording/refusals/explain.ts";
import { printResult, readDeployment } from "../commandContext.ts";
import type { AdapterFlags } from "./flags.ts";
import { carryOut, checkCost, stepsLeft, withRun, type Run } from "./run.ts";
import { demandSameOptions, openRecord, stateToResume, type StepState } from "./state.ts";
import { checkFolder, writeDeployment } from "./system.ts";

/** `rackbond deploy adapter`: deploys a Chainlink feed of one figure of one lot. */
export async function deployAdapter(flags: AdapterFlags, command: Command): Promise<void> {
  const deployment = readDeployment(flags.deployment);
  const adapter = { lotId: String(flags.lot), figure: flags.figure, minHourCount: Number(flags.minHours) };
  if (adapter.figure === "energy" && adapter.minHourCount < DAY_HOUR_COUNT)
    throw new Failure(
      "Deploy_PartOfDay",
      "the energy of a part of a day would read as a saving; leave --min-hours out for this figure",
    );
  await withRun(flags, command, deployment, async (run) => {
    const { lotFeed, registry } = contractsAt(deployment.addresses, run.provider);
    if (lotFeed === undefined)
      throw new Failure(
        "Deploy_NoFeed",
        "this deployment has no telemetry feed; use one that `rackbond deploy system` of this version made",
      );
    const lotCount = await registry.lotCount();
    if (flags.lot > lotCount)
      throw new Failure(
        "Deploy_NoLot",
        `there is no lot ${flags.lot}, because the registry has ${lotCount}; give the id of a registered lot with --lot`,
      );
    const feed = await lotFeed.getAddress();
    const address =
      deployment.figureFeeds?.find((one) => adapterName(one) === adapterName(adapter))?.address ??
      (await placeAndList(run, flags, deployment, feed, adapter));
    if (address === undefined) return;
    printResult({ address, ...adapter }, flags.json === true);
    const day = await answerOrRefusal(lotFeed.latest(flags.lot));
    if (day instanceof Refusal) process.stderr.write(`Note: the adapter has no answer at present. ${explained(day)}\n`);
  });
}

/** Deploys an adapter and adds it to the deployment file. Returns its address, or nothing in a dry run. */
async function placeAndList(
  run: Run,
  flags: AdapterFlags,
  { id: deploymentId, chainId }: Deployment,
  feed: string,
  adapter: Adapter,
): Promise<string | undefined> {
  checkFolder(flags.deployment);
  const place = (builder: Builder) => placeAdapter(builder, feed, adapter);
  const own = { purpose: "feed", chainId, deployer: run.signer.address } as const;
  // One state file takes any number of adapters, because their steps have different names.
  const options = { deployment: deploymentId, feed };
  const kept = stateToResume(run.stateFile, own) ?? {
    version: 1,
    ...own,
    deploymentId,
    startBlock: await run.provider.getBlockNumber(),
    options,
    steps: [],
    openStep: null,
    signed: [],
  };
  const state: StepState = { ...kept, isComplete: false };
  demandSameOptions(flags.state, state.options, options);
  const steps = await stepsLeft(run, state, place);
  await checkCost(run, steps, flags, {});
  if (flags.dryRun === true) return undefined;
  const record = openRecord(run.stateFile, state);
  const address = await carryOut(run, record, flags, steps.length, place);
  const now = readDeployment(flags.deployment);
  const listed = { ...now, figureFeeds: [...(now.figureFeeds ?? []), { ...adapter, address }] };
  writeDeployment(flags.deployment, await withImplementations(run.provider, listed));
  record.complete();
  return address;
}
