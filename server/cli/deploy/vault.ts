import type { Command } from "commander";

import { Failure } from "../../base/failure.ts";
import { inTurn } from "../../chain/events.ts";
import type { Builder } from "../../deploy/builder.ts";
import { placeVault } from "../../deploy/deploy.ts";
import { ROLES, roleCalls } from "../../deploy/governance.ts";
import { adminDelayCall } from "../../deploy/handover.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { tokenNamed, vaultsOf } from "../../protocol/currencies.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { readDeployment } from "../commandContext.ts";
import { governanceOf, type Governance } from "../govern/authority.ts";
import { printOutline } from "../govern/outline.ts";
import { toAuthority } from "../govern/transactions.ts";
import { assign, turnsOf, type DueCall } from "../govern/turns.ts";
import { candidatesOf, handOut, openSteps } from "./facilityOffices.ts";
import { hasEffect } from "./facilityProgress.ts";
import type { VaultFlags } from "./flags.ts";
import { carryOut, checkCost, stepsLeft, withRun, type Run } from "./run.ts";
import { demandSameOptions, openRecord, stateToResume, type StepRecord } from "./state.ts";
import { writeDeployment } from "./system.ts";

/** `rackbond deploy vault`: deploys the vault of a currency, and has the offices give it its roles. */
export async function deployVault(flags: VaultFlags, command: Command): Promise<void> {
  const deployment = readDeployment(flags.deployment);
  const { id: deploymentId, chainId, addresses, vaults = [] } = deployment;
  await withRun(flags, command, chainId, async (run) => {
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
    const state = stateToResume(run.stateFile, place) ?? {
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
    const steps = await stepsLeft(run, state, build);
    await checkCost(run, steps, flags, { currency: code, asset });
    if (flags.dryRun === true) return;
    const record = openRecord(run.stateFile, state);
    const address = await carryOut(run, record, flags, steps.length, build);
    if (known === undefined) {
      const added = { code, address, asset, assetDecimalCount: decimalCount, startBlock: state.startBlock };
      writeDeployment(flags.deployment, { ...deployment, vaults: [...vaults, added] });
      process.stderr.write("Restart the keeper and every server, so that they read the deployment file again.\n");
    }
    printOutline({ vault: address, ...(await askOffices(run, record, flags, address)) }, flags.json === true);
  });
}

/** Sends what the key's own offices can do now, and writes a Safe file for each other holder. */
async function askOffices(run: Run, record: StepRecord, flags: VaultFlags, vault: string): Promise<object> {
  const { address: account } = run.signer;
  const plan = async () => {
    const governance = await governanceOf(readDeployment(flags.deployment), run.provider);
    const candidates = candidatesOf(governance, flags.seats);
    const due = await callsDue(governance, account, vault, record.state().startBlock);
    const assignments = await inTurn(due, (call) => assign(governance, call, account, candidates));
    return { governance, assignments, turns: await turnsOf(governance, assignments) };
  };
  const first = await plan();
  const own = first.turns.find(({ holder }) => holder === account);
  const name = `office ${record.state().steps.length}`;
  if (own !== undefined) await carryOut(run, record, flags, 1, (builder) => builder.call(name, own.to, own.data));
  const { governance, assignments, turns } = own === undefined ? first : await plan();
  const isComplete = assignments.length === 0;
  if (isComplete) record.complete();
  else
    process.stderr.write("Offices have calls left to make. Run this command again after each signature and delay.\n");
  return {
    isComplete,
    open: openSteps(governance, assignments),
    toSign: await handOut(governance, flags.state, turns),
  };
}

/** The calls that a new vault still needs: its roles, their delay after the hand-over, and leave to hold shares. */
async function callsDue(governance: Governance, account: string, vault: string, fromBlock: number): Promise<DueCall[]> {
  const { authority, gate } = governance.contracts;
  const { isMember, executionDelay } = await authority.hasRole(ROLES.ADMIN.roleId, account);
  const rules = [...roleCalls("vault", vault), ...(isMember && executionDelay === 0n ? [] : [adminDelayCall(vault)])];
  const due: DueCall[] = [];
  for (const [index, data] of rules.entries()) {
    const call = toAuthority(governance, data);
    if (!(await hasEffect(governance, call, fromBlock))) due.push({ name: `access ${index}`, ...call });
  }
  const { to, data } = await gate.listHolder.populateTransaction(vault, true);
  return (await gate.holderOf(vault)).listed ? due : [...due, { name: "holder", to, data }];
}
