import type { Command } from "commander";

import { Failure } from "../../base/failure.ts";
import type { Builder } from "../../deploy/builder.ts";
import { placeVault } from "../../deploy/deploy.ts";
import { ROLES, roleCalls } from "../../deploy/governance.ts";
import { adminDelayCall } from "../../deploy/handover.ts";
import { lacksWorkout } from "../../older/marks.ts";
import { INTERFACES, contractsAt } from "../../protocol/contracts.ts";
import { tokenNamed, vaultsOf } from "../../protocol/currencies.ts";
import { stateOfVaults } from "../../protocol/modules.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { readDeployment } from "../commandContext.ts";
import { governanceOf, type Governance } from "../govern/authority.ts";
import { printOutline } from "../govern/outline.ts";
import { switchesOf } from "../govern/switches.ts";
import { toAuthority } from "../govern/transactions.ts";
import type { DueCall } from "../govern/turns.ts";
import { askOffices } from "./askOffices.ts";
import { hasEffect } from "./facilityProgress.ts";
import type { VaultFlags } from "./flags.ts";
import { abandoned, readSteps } from "./otherBuild.ts";
import { carryOut, checkCost, stepsLeft, withRun } from "./run.ts";
import { demandSameOptions, hasBegun, openRecord, stateToResume } from "./state.ts";
import { writeDeployment } from "./system.ts";

/** `rackbond deploy vault`: deploys the vault of a currency, and has the offices give it its roles. */
export async function deployVault(flags: VaultFlags, command: Command): Promise<void> {
  const deployment = readDeployment(flags.deployment);
  const { id: deploymentId, chainId, addresses, vaults = [] } = deployment;
  await withRun(flags, command, deployment, async (run) => {
    const {
      token: asset,
      code,
      decimalCount,
    } = await tokenNamed(run.provider, deployment, flags.currency).catch((error: unknown) => {
      throw error instanceof Refusal && "en" in error.facts
        ? new Failure(error.code, String(error.facts["en"]))
        : error;
    });
    const place = { purpose: "vault", chainId, deployer: run.signer.address } as const;
    const options = { deployment: deploymentId, currency: asset };
    let state = stateToResume(run.stateFile, place) ?? {
      version: 1,
      ...place,
      deploymentId,
      startBlock: await run.provider.getBlockNumber(),
      options,
      steps: [],
      openStep: null,
      signed: [],
      isComplete: false,
    };
    demandSameOptions(flags.state, state.options, options);
    const known = vaultsOf(deployment).find((one) => one.code === code)?.address;
    if (known !== undefined && !state.steps.some(({ address }) => address === known))
      throw new Failure("Deploy_VaultExists", `the deployment has a vault in ${code} already; use that one, ${known}`);
    const build = async (builder: Builder) => {
      const vault = await placeVault(builder, { ...addresses, asset }, code);
      await builder.call("seniors", vault, INTERFACES.vault.encodeFunctionData("keepToSeniors"));
      return vault;
    };
    // A vault that is linked to the library of another version might never fill a redemption.
    if (!hasBegun(state, `vault ${code}`) && (await readSteps(state, build)).isOtherBuild) {
      process.stderr.write(`Another version began the vault in ${flags.state}, so its library is deployed again.\n`);
      state = abandoned(state);
    }
    const steps = await stepsLeft(run, state, build);
    const switches = switchesOf(await governanceOf(deployment, run.provider));
    const vaultsNow = vaultsOf(deployment).map((one) => one.address);
    const isClosed =
      (await stateOfVaults(vaultsNow, switches)) !== "open" ||
      (known !== undefined && (await switches.isPaused(known)));
    if (isClosed)
      process.stderr.write(
        `Note: this vault starts closed. To open it, have the staff call gate.listHolder vault${code} true and vault${code}.resume (docs/guide/running/govern.md#modules).\n`,
      );
    await checkCost(run, steps, flags, { currency: code, asset });
    if (flags.dryRun === true) return;
    const record = openRecord(run.stateFile, state);
    const address = await carryOut(run, record, flags, steps.length, build);
    if (known === undefined) {
      const added = { code, address, asset, assetDecimalCount: decimalCount, startBlock: state.startBlock };
      writeDeployment(flags.deployment, { ...deployment, vaults: [...vaults, added] });
      process.stderr.write("Restart the keeper and every server, so that they read the deployment file again.\n");
    }
    const due = (governance: Governance) => callsDue(governance, place.deployer, address, state.startBlock, isClosed);
    printOutline({ vault: address, ...(await askOffices(run, record, flags, due)) }, flags.json === true);
  });
}

/** The calls that a new vault still needs: its roles, their delay after the hand-over, and leave to hold shares or a pause. */
async function callsDue(
  governance: Governance,
  account: string,
  vault: string,
  fromBlock: number,
  isClosed: boolean,
): Promise<DueCall[]> {
  const { authority, gate } = governance.contracts;
  const { isMember, executionDelay } = await authority.hasRole(ROLES.ADMIN.roleId, account);
  const own = contractsAt({ ...governance.deployment.addresses, vault }, governance.provider).vault;
  const hasWorkout = !(await lacksWorkout("vault", own));
  const rules = [
    ...roleCalls("vault", vault, hasWorkout),
    ...(isMember && executionDelay === 0n ? [] : [adminDelayCall(vault)]),
  ];
  const due: DueCall[] = [];
  for (const [index, data] of rules.entries()) {
    const call = toAuthority(governance, data);
    if (!(await hasEffect(governance, call, fromBlock))) due.push({ name: `access ${index}`, ...call });
  }
  if (isClosed) {
    // The pause comes first, while the function is still the administrator's.
    const pause = { name: "pause", to: vault, data: INTERFACES.vault.encodeFunctionData("pause") };
    return (await own.isPaused()) ? due : [pause, ...due];
  }
  const { to, data } = await gate.listHolder.populateTransaction(vault, true);
  return (await gate.holderOf(vault)).listed ? due : [...due, { name: "holder", to, data }];
}
