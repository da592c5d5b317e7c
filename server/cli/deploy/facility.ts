import { basename } from "node:path";

import type { Command } from "commander";
import { ZeroAddress, id } from "ethers";

import { inTurn } from "../../chain/events.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { parseDeal, type Deal } from "../../model/dealFile.ts";
import { calendarOf, facilityTermsOf } from "../../model/dealTerms.ts";
import { amountOf } from "../../actions/fields.ts";
import { readDeployment } from "../commandContext.ts";
import { governanceOf, type Governance } from "../govern/authority.ts";
import { printOutline } from "../govern/outline.ts";
import { assign, turnsOf, type Candidates } from "../govern/turns.ts";
import { chooseListings, hasOlderFactory, listingsIn, listingsText, warningsOf } from "./facilityListing.ts";
import { candidatesOf, handOut, openSteps } from "./facilityOffices.ts";
import { demandTime, runRound, type Round, type RoundResult } from "./facilityRound.ts";
import type { FacilityFlags } from "./flags.ts";
import { carryOut, checkCost, stepsLeft, withRun, type Run } from "./run.ts";
import { demandSameOptions, openRecord, stateToResume, type StepRecord, type StepState } from "./state.ts";
import { resultOf, writeDeployment } from "./system.ts";

/** What stays the same in all rounds of a run. */
interface Job {
  readonly flags: FacilityFlags;
  readonly run: Run;
  readonly deal: Deal;
  readonly record: StepRecord;
  readonly candidates: Candidates;
  /** What the facility lists, and what it lacks. */
  readonly disclosed: object;
}

type Plan = Awaited<ReturnType<typeof planRound>>;

/**
 * `rackbond facility`: creates a facility from a deal file, and adds it to the deployment file. A run sends all that its
 * key can send now, and says what is left to other offices or to a later run.
 */
export async function deployFacility(flags: FacilityFlags, command: Command): Promise<void> {
  const deal = readDealFile(flags.deal);
  const payees = flags.payees ?? [];
  if (payees.length !== deal.fees.length)
    throw new Failure(
      "Config_Payees",
      `--payees names ${payees.length} accounts, but the deal has ${deal.fees.length} fees (${deal.fees.map(({ name }) => name).join(", ")}); name one for each, in this order`,
    );
  const deployment = readDeployment(flags.deployment);
  await withRun(flags, command, deployment.chainId, async (run) => {
    const governance = await governanceOf(deployment, run.provider);
    const record = openRecord(run.stateFile, await stateOf(flags, run, governance, deal));
    const listings = listingsIn(record.state().options["listings"]);
    const warnings = await warningsOf(governance, deal, listings);
    for (const warning of warnings) process.stderr.write(`Warning: ${warning}\n`);
    const listed = listings.map(({ lotId, leaseId }) => ({
      lotId: String(lotId),
      leaseId: leaseId === 0n ? null : String(leaseId),
    }));
    const disclosed = flags.json === true ? { listed, warnings } : { listed };
    const job = { flags, run, deal, record, candidates: candidatesOf(governance, flags.seats), disclosed };
    // The plan is read from the chain, so what an interrupted run sent has to be there first.
    if (flags.dryRun !== true) await carryOut(run, record, flags, 0, () => Promise.resolve());
    let plan = await planRound(job);
    const facts = {
      deal: deal.name,
      sponsor: flags.sponsor,
      ...disclosed,
      open: openSteps(plan.round.governance, plan.assignments, true),
    };
    if (flags.dryRun === true) {
      await checkCost(run, plan.steps, flags, facts);
      return;
    }
    while (plan.steps.length > 0) {
      await checkCost(run, plan.steps, flags, facts);
      await sendRound(job, plan);
      plan = await planRound(job);
    }
    await conclude(job, plan);
  });
}

/** What the key and the other offices can do now. Refuses what the chain would refuse. */
async function planRound({ flags, run, deal, record, candidates }: Job) {
  const governance = await governanceOf(readDeployment(flags.deployment), run.provider);
  const options = await optionsOf(flags, governance, record.state(), deal);
  const round: Round = { governance, options, state: () => record.state(), isPlan: true };
  let result: RoundResult = { built: undefined, due: [] };
  const steps = await stepsLeft(run, record.state(), async (builder) => (result = await runRound(builder, round)));
  const assignments = await inTurn(result.due, (call) => assign(governance, call, run.signer.address, candidates));
  for (const { name, readyAt } of assignments) if (name === "facility") demandTime(options, readyAt, true);
  const turns = await turnsOf(governance, assignments);
  const own = turns.find(({ holder }) => holder === run.signer.address);
  const ownStep = own && { ...own, name: `office ${record.state().steps.length}` };
  if (ownStep !== undefined) steps.push(ownStep);
  return { round, built: result.built, steps, ownStep, assignments, turns };
}

async function sendRound({ flags, run, record }: Job, { round, steps, ownStep }: Plan): Promise<void> {
  await carryOut(run, record, flags, steps.length, async (builder) => {
    const { built } = await runRound(builder, { ...round, isPlan: false });
    addFacility(flags.deployment, built);
    if (ownStep !== undefined) await builder.call(ownStep.name, ownStep.to, ownStep.data);
  });
}

function addFacility(file: string, built: RoundResult["built"]): void {
  const deployment = readDeployment(file);
  if (built === undefined || deployment.facilities.some(({ address }) => address === built.facility.address)) return;
  writeDeployment(file, {
    ...deployment,
    facilities: [...deployment.facilities, built.facility],
    indexFeeds: [...deployment.indexFeeds, ...built.indexFeeds],
  });
  process.stderr.write("Restart the keeper and the API, so that they read the deployment file again.\n");
}

/** Ends a run in which the key has nothing more to send. */
async function conclude({ flags, record, disclosed }: Job, { round, built, assignments, turns }: Plan): Promise<void> {
  addFacility(flags.deployment, built);
  const isComplete = assignments.length === 0;
  if (isComplete) record.complete();
  else record.save();
  const result = {
    toSign: await handOut(round.governance, flags.state, turns),
    open: openSteps(round.governance, assignments),
    isComplete,
    facility: built?.facility.address ?? null,
    ...disclosed,
    deployment: flags.deployment,
    ...resultOf(record.state()),
  };
  printOutline(result, flags.json === true);
  if (isComplete) return;
  process.stderr.write(
    `The facility is not complete. Keep ${flags.state}, and run the same command again when a holder has sent its transaction or a delay is over.\n`,
  );
  process.exitCode = 1;
}

function readDealFile(file: string): Deal {
  try {
    return parseDeal(basename(file), readJsonFile(file)).content;
  } catch (error) {
    throw new Failure("Config_Deal", `cannot use the deal ${file}: ${messageOf(error)}`);
  }
}

async function stateOf(flags: FacilityFlags, run: Run, governance: Governance, deal: Deal): Promise<StepState> {
  const { deployment } = governance;
  const { chainId, signer, provider, stateFile } = run;
  const place = { purpose: "facility", chainId, deployer: signer.address } as const;
  const options: StepState["options"] = {
    deployment: deployment.id,
    deal: id(JSON.stringify(deal)),
    sponsor: flags.sponsor,
    payees: String(flags.payees),
    sequencer: flags.sequencer ?? ZeroAddress,
    vaultCap: flags.vaultCap ?? "none",
  };
  if (flags.lots !== undefined) options["lots"] = flags.lots.join() || "none";
  const kept = stateToResume(stateFile, place);
  if (kept?.isComplete === true)
    throw new Failure(
      "Deploy_Complete",
      `the facility in ${flags.state} is complete, and its addresses are in ${flags.deployment}; to add another one, name another file with --state`,
    );
  if (kept !== undefined) {
    const { listings: _, ...given } = kept.options;
    demandSameOptions(flags.state, given, options);
    return kept;
  }
  const listings = await chooseListings(governance, deal, flags.lots);
  if (listings.length > 0) options["listings"] = listingsText(listings);
  return {
    version: 1,
    ...place,
    deploymentId: deployment.id,
    startBlock: await provider.getBlockNumber(),
    options,
    steps: [],
    openStep: null,
    signed: [],
    isComplete: false,
  };
}

async function optionsOf(
  flags: FacilityFlags,
  governance: Governance,
  { startBlock, options }: StepState,
  deal: Deal,
): Promise<Round["options"]> {
  const { provider, deployment, assetDecimalCount } = governance;
  const { addresses, indexFeeds } = deployment;
  const { fundedAt } = calendarOf(deal);
  // Every run dates the curves with the time of the first, because a call must be executed exactly as it was proposed.
  const nowAt = (await provider.getBlock(startBlock))?.timestamp;
  if (nowAt === undefined)
    throw new Failure("Chain_NodeLate", `the chain node does not have the block ${startBlock}; run the command again`);
  const models = [...new Set(deal.lots.map(({ model }) => model))];
  return {
    addresses,
    deal,
    terms: facilityTermsOf(deal, flags.payees ?? []),
    listings: listingsIn(options["listings"]),
    isOlderFactory: await hasOlderFactory(governance),
    sponsor: flags.sponsor,
    raiseUntilAt: fundedAt,
    assetDecimalCount,
    nowAt,
    newModels: models,
    modelsWithoutFeed: models.filter((model) => !indexFeeds.some((feed) => feed.model === model)),
    sequencer: flags.sequencer,
    vaultCapAssets: flags.vaultCap === undefined ? undefined : amountOf(flags.vaultCap, assetDecimalCount),
  };
}
