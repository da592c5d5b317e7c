import { planInventory } from "../../actions/auditor/inventory.ts";
import { verdictOf } from "../../actions/risks.ts";
import { readAtMost } from "../../base/boundedFile.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import {
  MAX_INVENTORY_BYTES,
  MAX_INVENTORY_DAYS,
  compareInventory,
  readInventory,
  type BoardDifference,
  type SeenBoard,
} from "../../audit/inventory.ts";
import { devicesUnder, nodeKeyHashes, seenNow } from "../../audit/lotRecord.ts";
import { otherAttestedLots, servedBoards } from "../../audit/servedLots.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { someOf } from "../../protocol/files/records.ts";
import { gpusText } from "../../protocol/hardware/modelNames.ts";
import { demandAccepted } from "../../protocol/losses.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { keepEvidence } from "../attest/evidenceFile.ts";
import type { SendingOptions } from "../commandContext.ts";
import { plainLines } from "../printer.ts";
import type { VerbContext, VerbResult } from "../verb.ts";
import { invoiceFilesAt } from "./invoiceFiles.ts";
import { openApi, type ApiOptions } from "./portalApi.ts";

// `rackbond auditor inventory`: compares the auditor's own list with a lot, and attests level 1 if nothing differs.

export interface InventoryOptions extends SendingOptions, ApiOptions {
  readonly lot: bigint;
  readonly list: string;
  readonly invoices?: readonly string[];
  readonly validDays: bigint;
  readonly out: string;
}

export async function attestInventory(context: VerbContext, options: InventoryOptions): Promise<VerbResult> {
  const { lot: lotId, validDays } = options;
  if (validDays === 0n || validDays > MAX_INVENTORY_DAYS)
    throw new Failure("Config_ValidDays", `--valid-days must be a whole number from 1 to ${MAX_INVENTORY_DAYS}`);
  const listed = inventoryIn(options.list);
  const invoiceFiles = options.invoices && (await invoiceFilesAt(options.invoices));
  const { registry } = context.contracts;
  const { read } = openApi(options, context.provider);
  const lot = await answerOrRefusal(seenNow(registry, lotId));
  if (lot instanceof Refusal)
    throw new Failure(lot.code, `there is no lot ${lotId}; the newest is lot ${await registry.lotCount()}`);
  const { identityRoot } = lot.seen;
  const boards = await servedBoards(read, identityRoot);
  if (boards === undefined)
    throw new Failure(
      "Inventory_NotPublished",
      `the GPUs of lot ${lotId} are not published at this API; ask its operator to run: rackbond operator publish`,
    );
  const keyHashes = await nodeKeyHashes(
    context,
    boards.map(({ nodeId }) => nodeId),
  );
  devicesUnder(identityRoot, boards, (nodeId) => keyHashes.get(nodeId));
  const { compared, uncomparedIds } = await otherAttestedLots(read, lotId);
  const { modelId, gpuCount } = await registry.lot(lotId);
  const { name: model } = await registry.models(modelId);
  const { foundCount, differences, lacksUuids } = compareInventory(listed, boards, compared, model);
  const unnamedCount = listed.filter((row) => (row.model ?? row.notGpu) === undefined).length;

  const result = { lotId, identityRoot, registeredCount: Number(gpuCount), foundCount, differences, uncomparedIds };
  const lines = [
    ...differences.map(differenceText),
    `lot ${lotId} is registered as ${gpusText(gpuCount, model)}`,
    ...(unnamedCount === 0
      ? []
      : [
          `your list names no known model in ${unnamedCount} of its rows; check the model yourself, or add the column model`,
        ]),
    ...(lacksUuids
      ? ["the lot registered its GPUs by UUID; add the column uuid to your list (nvidia-smi -L shows them)"]
      : []),
    ...(uncomparedIds.length === 0
      ? []
      : [`not compared with lots ${uncomparedIds.join(", ")}, whose GPUs could not be read`]),
  ];
  const sumOf = (differenceCount: number) =>
    `lot ${lotId}: ${foundCount} of ${gpuCount} registered GPUs are in your list; differences: ${differenceCount}`;
  if (differences.length > 0) {
    const ending = [sumOf(differences.length), "nothing was attested"];
    return { json: { ...result, txHash: null }, lines: [...lines, ...ending], isAmiss: true };
  }

  const makePlan = () =>
    planInventory(context, { lotId, listed, boards, identityRoot, dayCount: validDays, invoiceFiles });
  const plan = await makePlan();
  demandAccepted(options, verdictOf(plan).stops); // before the evidence says so
  const file = await keepEvidence(options.out, plan.evidenceHash, plan.evidence);
  const sum = sumOf(plan.registration.differing.length);
  if (!context.isJson) process.stdout.write(plainLines([...lines, sum, `the evidence is in ${file}`]));
  return await context.carryOut(makePlan, { ...plan, preview: { ...result, ...plan.preview, file } });
}

function inventoryIn(file: string): SeenBoard[] {
  try {
    return readInventory(readAtMost(file, MAX_INVENTORY_BYTES), (titles) => {
      process.stderr.write(plainLines([`${file}: these columns are not used: ${someOf(titles)}`]));
    });
  } catch (error) {
    throw new Failure("File_Unreadable", unreadableText(file, error));
  }
}

function differenceText(difference: BoardDifference): string {
  const { name } = difference;
  switch (difference.kind) {
    case "missing":
      return `${name}: registered (index ${difference.deviceIndex}, node ${difference.nodeId}), but not in your list`;
    case "extra":
      return `${name}: in your list (line ${difference.line}), but not registered in this lot`;
    case "repeated":
      return `${name}: twice in your list (lines ${difference.firstLine} and ${difference.line})`;
    case "registeredTwice":
      return `${name}: the GPU of line ${difference.line} is registered a second time (index ${difference.deviceIndex})`;
    case "otherModel":
      return `${name}: your list (line ${difference.line}) says ${difference.model}, but a lot holds only GPUs of its model`;
    case "notGpu":
      return `${name}: in your list (line ${difference.line}), but ${difference.why}`;
    case "elsewhere":
      return `${name}: in your list (line ${difference.line}), but lot ${difference.lotId} was attested with it`;
  }
}
