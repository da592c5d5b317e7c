import { resolve } from "node:path";

import { getAddress, id } from "ethers";
import { Type } from "typebox";
import { Compile } from "typebox/compile";

import { replaceFileSync } from "../../base/disk.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import type { OfficeCall } from "./authority.ts";

// A transaction in the file format of Safe's Transaction Builder.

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
    meta: Type.Object({ createdFromSafeAddress: Address }),
    transactions: Type.Tuple([TransactionSchema]),
  }),
);

export function writeSafeFile(file: string, chainId: number, from: string, { to, data }: OfficeCall): void {
  const batch = {
    version: "1.0",
    chainId: String(chainId),
    createdAt: Date.now(),
    meta: { name: "Rackbond", createdFromSafeAddress: from },
    transactions: [{ to, value: "0", data }],
  };
  const text = JSON.stringify({ ...batch, meta: { ...batch.meta, checksum: checksumOf(batch) } }, null, 2);
  replaceFileSync(resolve(file), `${text}\n`, 0o644);
}

/** The transaction in a file, and the account that is to send it. */
export function readSafeFile(file: string, chainId: number): { from: string; transaction: OfficeCall } {
  let json: unknown;
  try {
    json = readJsonFile(file);
  } catch (error) {
    throw new Failure("Config_SafeFile", `cannot read ${file}: ${messageOf(error)}`);
  }
  if (!validator.Check(json))
    throw new Failure(
      "Config_SafeFile",
      `${file} is not a file as --safe-file writes it: it must name its Safe, and have one transaction with data and without value`,
    );
  if (json.chainId !== String(chainId))
    throw new Failure("Config_SafeFile", `${file} is for chain ${json.chainId}, but the deployment is on ${chainId}`);
  const [{ to, data }] = json.transactions;
  return {
    from: getAddress(json.meta.createdFromSafeAddress.toLowerCase()),
    transaction: { to: getAddress(to.toLowerCase()), data: data.toLowerCase() },
  };
}

/** The hash by which the Transaction Builder notices a changed file. The name of the batch does not count. */
export function checksumOf(batch: { readonly meta: object }): string {
  return id(hashedText({ ...batch, meta: { ...batch.meta, name: null } }));
}

/** Like JSON, but an object is the sorted list of its keys, followed by each value and a comma. */
function hashedText(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(hashedText).join()}]`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${JSON.stringify(fields.map(([key]) => key))}${fields.map(([, field]) => `${hashedText(field)},`).join("")}}`;
}
