import { deflateSync, inflateSync } from "node:zlib";

import stored from "../older/code.json" with { type: "json" };
import type { Builder } from "./builder.ts";
import { LINK, isCodeOf, noBuild, readArtifacts, type Artifact } from "./artifacts.ts";

// The creation code of 0.7.0 to 0.9.0, which 0.6.0 also has but for its markets. Most contracts differ from today's only by
// the hash of their sources, so each is compressed with today's code as the dictionary. zlib's checksums cover both the
// dictionary and the result, so another build gives an error and never other code.

/** The compressed code of each contract, by its file and name. scripts/compat/storeCode.ts writes it. */
const STORED: Readonly<Record<string, string>> = stored;

let built: Artifact[] | undefined;

/** Gives a creation the code of 0.9.0, with the same libraries and arguments. */
export function withOlderCode(creation: string): string {
  built ??= readArtifacts();
  const artifact = built.find(({ bytecode }) => isCodeOf(creation, bytecode));
  const older = artifact && readOlderCode(artifact);
  if (artifact === undefined || older === undefined) throw noBuild("it has other contracts than this program");
  const { bytecode } = artifact;
  const addressAt = (link: string) => creation.slice(bytecode.indexOf(link)).slice(0, 40);
  return older.replace(LINK, addressAt) + creation.slice(bytecode.length);
}

/** A builder that deploys the code of 0.9.0, for trials beside that version's programs. */
export function toOlderBuilder(builder: Builder): Builder {
  const place: Builder["place"] = async (name, creation) =>
    await builder.place(name, Promise.resolve({ data: withOlderCode((await creation).data) }));
  return { ...builder, place };
}

/** A contract's `bytecode` in the build of 0.9.0; undefined if none is stored. */
export function readOlderCode(today: Pick<Artifact, "sourceName" | "contractName" | "bytecode">): string | undefined {
  const { sourceName, contractName, bytecode } = today;
  const packed = STORED[`${sourceName}:${contractName}`];
  if (packed === undefined) return undefined;
  let code: string;
  try {
    code = inflateSync(Buffer.from(packed, "base64"), { dictionary: toBytes(bytecode) }).toString("hex");
  } catch {
    throw noBuild(`${contractName} is not the frozen code, from which that of 0.9.0 is derived`);
  }
  for (const link of new Set(bytecode.match(LINK))) code = code.replaceAll(toDigits(link), () => link);
  return `0x${code}`;
}

/** The stored form of a contract's older `bytecode`. */
export function packOlderCode(older: string, today: string): string {
  return deflateSync(toBytes(older), { dictionary: toBytes(today), level: 9 }).toString("base64");
}

/** Writes the marks around each library's place as digits. */
const toDigits = (code: string) => code.replace(/__\$|\$__/g, "000");
const toBytes = (bytecode: string) => Buffer.from(toDigits(bytecode).slice(2), "hex");
