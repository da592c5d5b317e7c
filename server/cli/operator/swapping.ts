import type { ActionContext } from "../../actions/action.ts";
import { givesRoot } from "../../actions/duplicates/verified.ts";
import { openHostKeys } from "../../actions/operator/hostKeys.ts";
import { ownLot } from "../../actions/operator/lots.ts";
import { Failure } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { addHostKeys, keepRows, type HostedGpu } from "../../protocol/hardware/keptRows.ts";
import { MissingHistory } from "../../protocol/history.ts";
import type { DeviceList } from "../../protocol/telemetry/deviceList.ts";

/** The list that a swap registers, and the one that it replaces, if any source has that. */
export async function arrangeSwap(context: ActionContext, lotId: bigint, list: DeviceList, isAsListed: boolean) {
  const before = await readRegisteredGpus(context, lotId);
  const isSwapped = (await ownLot(context, lotId)).identityRoot === list.identityRoot;
  if (before === undefined && !isAsListed && !isSwapped)
    throw new Failure(
      "Operator_NoIdentities",
      `no source has the registered list of lot ${lotId}, and each host in which a GPU gets another row would stop reporting; name the list's folder with --publish or an oracle with --oracles, or add --as-listed to take the file's order`,
    );
  // The plan refuses a list of another length.
  const isArranged = !isAsListed && before?.length === list.names.length;
  return { list: isArranged ? keepRows(list, before) : list, before };
}

async function readRegisteredGpus(context: ActionContext, lotId: bigint): Promise<HostedGpu[] | undefined> {
  const root = (await ownLot(context, lotId)).identityRoot as Hex;
  const hostKeys = openHostKeys(context);
  try {
    const boards = await context.boardsOf?.(root, (found) => givesRoot(found, root, hostKeys));
    return boards && addHostKeys(boards, await hostKeys.hashesOf(boards));
  } catch (error) {
    // A node without the hosts' events cannot confirm any list.
    if (error instanceof MissingHistory) return undefined;
    throw error;
  }
}
