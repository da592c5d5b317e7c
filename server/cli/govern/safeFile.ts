import { existsSync } from "node:fs";
import { resolve } from "node:path";

import { getAddress } from "ethers";
import { Type } from "typebox";
import { Compile } from "typebox/compile";

import { replaceFileSync } from "../../base/disk.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { batchText, checkedText, type Batch } from "../../protocol/safe.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { outlined } from "./outline.ts";

// Reads and writes the files of Safe's Transaction Builder.

const Address = Type.String({ pattern: "^0x[0-9a-fA-F]{40}$" });
const TransactionSchema = Type.Object({
  to: Address,
  value: Type.Literal("0"),
  data: Type.String({ pattern: "^0x([0-9a-fA-F]{2})+$" }),
  // With a method, the file could say one thing in its data and another in the method's values.
  contractMethod: Type.Optional(Type.Null()),
});
const validator = Compile(
  Type.Object({
    chainId: Type.String({ pattern: "^[0-9]+$" }),
    meta: Type.Object({
      createdFromSafeAddress: Address,
      name: Type.Optional(Type.Unknown()),
      description: Type.Optional(Type.String()),
    }),
    transactions: Type.Array(TransactionSchema, { minItems: 1 }),
  }),
);

/** The batches of other commands are named after their verbs. */
const OFFICE_BATCH = "Rackbond";

/** `shown` is what the command says of the transaction, which the file carries to its signers. */
export async function writeSafeFile(
  file: string,
  { deployment: { chainId }, provider }: Governance,
  from: string,
  { to, data }: OfficeCall,
  shown: object,
): Promise<void> {
  const description = [...outlined(shown).lines!, checkedText(await provider.getBlockNumber()).en].join("\n");
  const text = batchText({ chainId, from, calls: [{ to, data }], name: OFFICE_BATCH, description });
  replaceFileSync(resolve(file), text, 0o644);
}

/** Only an office's own earlier transaction may be replaced: the deployment file can be in the same folder. */
export function demandReplaceable(file: string, chainId: number): void {
  if (!existsSync(file)) return;
  const { name, description } = readSafeFile(file, chainId);
  if (description !== undefined && name !== OFFICE_BATCH)
    throw new Failure("Config_SafeFile", `${file} has the batch of another command; name a new file`);
}

/** The only transaction in a file, and the account that is to send it. */
export function readSafeFile(file: string, chainId: number): Batch & { transaction: OfficeCall } {
  const batch = readBatchFile(file, chainId);
  if (batch.calls.length > 1) throw misshapen(file);
  return { ...batch, transaction: batch.calls[0]! };
}

/** The calls in a file, and the account that is to send them. */
export function readBatchFile(file: string, chainId: number): Batch {
  let json: unknown;
  try {
    json = readJsonFile(file);
  } catch (error) {
    throw new Failure("Config_SafeFile", unreadableText(file, error));
  }
  if (!validator.Check(json)) throw misshapen(file);
  if (json.chainId !== String(chainId))
    throw new Failure(
      "Config_SafeFile",
      `${file} is for chain ${json.chainId}, but the deployment is on ${chainId}; use the deployment file of that chain`,
    );
  return {
    from: getAddress(json.meta.createdFromSafeAddress.toLowerCase()),
    chainId,
    calls: json.transactions.map(({ to, data }) => ({ to: getAddress(to.toLowerCase()), data: data.toLowerCase() })),
    ...(typeof json.meta.name === "string" && { name: json.meta.name }),
    ...(json.meta.description && { description: json.meta.description }),
  };
}

function misshapen(file: string): Failure {
  return new Failure(
    "Config_SafeFile",
    `${file} is not a file as --safe-file writes it: it must name its Safe, and have one transaction with data and without value (several only outside rackbond govern)`,
  );
}
