import type { Command } from "commander";
import { id } from "ethers";

import { placeVersion } from "../../deploy/deploy.ts";
import { planSteps } from "../../deploy/plan.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { printResult, readDeployment, type SendingOptions } from "../commandContext.ts";
import { carryOut, checkCost, stepsLeft, withRun } from "./run.ts";
import { demandSameOptions, openRecord, stateToResume } from "./state.ts";

/** `rackbond deploy version`: deploys new code for facilities, and prints the call that adds it to the factory. */
export async function deployVersion(flags: SendingOptions, command: Command): Promise<void> {
  const deployment = readDeployment(flags.deployment);
  demandNewBusiness(deployment);
  const { id: deploymentId, chainId, addresses } = deployment;
  await withRun(flags, command, deployment, async (run) => {
    const { facilities } = contractsAt(addresses, run.provider);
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
