import { existsSync } from "node:fs";

import type { Command } from "commander";

import { connectFirst } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import {
  readDeployment,
  withContext,
  type CommandContext,
  type PlaceOptions,
  type SendingOptions,
} from "../commandContext.ts";
import { demandPayable } from "../deploy/run.ts";
import { governanceOf, type Governance, type OfficeCall } from "./authority.ts";
import { printOutline } from "./outline.ts";
import { describeActs, rehearse, simulate } from "./review.ts";
import { readSafeFile, writeSafeFile } from "./safeFile.ts";
import { actsOf } from "./transactions.ts";

/** The options of a verb that an office holder runs. With `from`, there is no key. */
export interface ActingFlags extends SendingOptions {
  readonly from?: string;
  readonly safeFile?: string;
  readonly rehearsal?: boolean;
}

/** Makes the transaction of a verb for the account that acts. */
export type Intent = (governance: Governance, from: string) => OfficeCall | Promise<OfficeCall>;

/** Opens the chain for a verb that needs no key, and prints its result. */
export async function look(flags: PlaceOptions, work: (governance: Governance) => Promise<object>): Promise<void> {
  const deployment = readDeployment(flags.deployment);
  const provider = await connectFirst(flags.rpc, deployment);
  try {
    printOutline(await work(await governanceOf(deployment, provider)), flags.json === true);
  } finally {
    provider.destroy();
  }
}

/** Reviews a transaction. Then sends it with the key, or gives it to the holder who signs elsewhere. */
export async function act(flags: ActingFlags, command: Command, intent: Intent): Promise<void> {
  const { from, safeFile } = flags;
  if (from === undefined) {
    if (safeFile !== undefined) throw new Failure("Config_SafeFile", "--safe-file needs the Safe's address in --from");
    await sendWithKey(flags, command, intent);
    return;
  }
  await look(flags, async (governance) => {
    const { chainId } = governance.deployment;
    // Only a file of the same kind is replaced: the deployment file may be in the same folder.
    if (safeFile !== undefined && existsSync(safeFile)) readSafeFile(safeFile, chainId);
    const result = await review(governance, from, flags, intent);
    if (safeFile === undefined || flags.dryRun === true) return result;
    writeSafeFile(safeFile, chainId, from, result.transaction);
    return { ...result, safeFile };
  });
}

async function review(governance: Governance, from: string, flags: ActingFlags, intent: Intent) {
  const { to, data } = await intent(governance, from);
  const gasUnits = await simulate(governance, from, { to, data });
  return {
    calls: await describeActs(governance, from, { to, data }),
    rehearsal: flags.rehearsal === false ? undefined : await rehearse(governance, from, { to, data }),
    transaction: { chainId: governance.deployment.chainId, from, to, value: "0", data },
    gasUnits: String(gasUnits),
    isSent: false,
  };
}

async function sendWithKey(flags: ActingFlags, command: Command, intent: Intent): Promise<void> {
  const work = async ({ deployment, provider, signer, sender: open }: CommandContext) => {
    const sender = flags.dryRun === true ? undefined : open();
    const earlier = await sender?.resume();
    // This may be the same command again, and a call such as vault.subscribe must not happen twice.
    if (earlier !== undefined)
      throw new Failure(
        "Govern_Resumed",
        `the transaction ${earlier.hash} of an interrupted command is now in block ${earlier.blockNumber}. Nothing else was sent; if this is another command, run it again`,
      );
    const governance = await governanceOf(deployment, provider);
    const result = await review(governance, signer.address, flags, intent);
    const { to, data } = result.transaction;
    await demandPayable(provider, signer.address, { name: "call", to, data, gasUnits: BigInt(result.gasUnits) });
    if (sender === undefined) return result;
    const receipt = await sender.send({ to, data });
    const sent = { ...result, isSent: true, hash: receipt.hash, block: receipt.blockNumber };
    if (!actsOf(governance, { to, data }).every(({ verb }) => verb === "propose")) return sent;
    // The delay of a proposal counts from its block.
    const nowAt = (await provider.getBlock(receipt.blockNumber))?.timestamp ?? governance.nowAt;
    return { ...sent, calls: await describeActs({ ...governance, nowAt }, signer.address, { to, data }) };
  };
  await withContext(flags, command, work, printOutline);
}
