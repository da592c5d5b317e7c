import type { Command } from "commander";
import { id } from "ethers";

import { placeVersion } from "../../deploy/deploy.ts";
import { planSteps } from "../../deploy/plan.ts";
import { Failure } from "../../base/failure.ts";
import { lacksAgreedEvidence, lacksWorkout } from "../../older/marks.ts";
import { answerOr, contractsAt } from "../../protocol/contracts.ts";
import { lotValueOf } from "../../protocol/lotValue.ts";
import { printResult, readDeployment, type SendingOptions } from "../commandContext.ts";
import { carryOut, checkCost, stepsLeft, withRun } from "./run.ts";
import { demandSameOptions, openRecord, stateToResume } from "./state.ts";

/** `rackbond deploy version`: deploys new code for facilities, and prints the call that adds it to the factory. */
export async function deployVersion(flags: SendingOptions, command: Command): Promise<void> {
  const deployment = readDeployment(flags.deployment);
  const { id: deploymentId, chainId, addresses } = deployment;
  await withRun(flags, command, deployment, async (run) => {
    const { facilities, vault, valuation } = contractsAt(addresses, run.provider);
    // Today's facilities call functions that the leases and the valuation beside an older factory lack.
    if ((await answerOr(facilities.currencies(), undefined)) === undefined)
      throw new Failure(
        "Deploy_NoVersions",
        "the contracts of this deployment are from before version 0.3.0, and too old for this version's facilities; those that exist run to their end, and new code needs a new deployment; make one with: rackbond deploy system",
      );
    if (await lacksWorkout("vault", vault))
      process.stderr.write(
        "Warning: the factory, leases and valuation of this deployment are from before version 0.4.0, and stay as they are. A facility with the new code cannot say who owns its hardware, and its standstill does not protect its lessees. Only a new deployment has all of today's rules.\n",
      );
    if (await lacksAgreedEvidence(await lotValueOf(valuation)))
      process.stderr.write(
        "Warning: this deployment is from 0.9.0 or earlier, and this code brings it none of the corrections made since: its factory refuses a table of call prices, and its leases and valuation stay as they are. Once the version is added, `deploy verify` lists the existing facilities as different. Only a new deployment has the corrections (docs/guide/running/upgrading.md#deployments-of-060-to-090).\n",
      );
    const place = { purpose: "version", chainId, deployer: run.signer.address } as const;
    // The state file of an earlier build must not pass its code off as this one's.
    const creations = await planSteps(place.deployer, 0, new Map(), placeVersion);
    const options = { deployment: deploymentId, build: id(creations.map(({ data }) => data).join()) };
    const startBlock = await run.provider.getBlockNumber();
    const state = stateToResume(run.stateFile, place) ?? {
      version: 1,
      ...place,
      deploymentId,
      startBlock,
      options,
      steps: [],
      openStep: null,
      signed: [],
      isComplete: false,
    };
    demandSameOptions(flags.state, state.options, options);
    const steps = await stepsLeft(run, state, placeVersion);
    await checkCost(run, steps, flags, {});
    if (flags.dryRun === true) return;
    const record = openRecord(run.stateFile, state);
    const { facilityCode, classTokenCode } = await carryOut(run, record, flags, steps.length, placeVersion);
    record.complete();
    const { to, data } = await facilities.addVersion.populateTransaction(facilityCode, classTokenCode);
    printResult({ facilityCode, classTokenCode, to, data }, flags.json === true);
    process.stderr.write(
      "New facilities get this code once the administrator has made this call (docs/rules/roles.md).\n",
    );
  });
}
