import { Failure } from "../../base/failure.ts";
import { NOT_CHECKED, isGpuEvidence, verifyGpus } from "../../attestation/gpuEvidence.ts";
import { outboundUrl } from "../../base/outbound.ts";
import {
  boardsWithoutUeid,
  parseJwks,
  verifyBundle,
  withUeidsInOrder,
  type AttestedDevice,
} from "../../audit/attestation.ts";
import { askPatiently } from "../../base/retryAfter.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Board } from "../../protocol/telemetry/boardNames.ts";
import { readBounded, readJson } from "./boundedFiles.ts";
import { nonceAtOf, type AttestOptions } from "./options.ts";

/** Checked evidence for the boards of a lot. */
export interface Gathered {
  readonly attested: readonly AttestedDevice[];
  /** The lot's boards, with the attestation ids that became known by the evidence. */
  readonly devices: readonly Board[];
  /** What the first line of the evidence file says of it. */
  readonly about: Readonly<Record<string, string>>;
  /** The other lines of the evidence file. */
  readonly lines: readonly string[];
  /** What this program cannot check of such evidence. */
  readonly notChecked?: string;
}

const JWKS_LIMIT_BYTES = 1 << 20;
const FILE_LIMIT_BYTES = 8 << 20;
const SKEW_SEC = 120n;

/** Checks the files that the auditor got from the hosts: tokens of NVIDIA's service, or evidence of the GPUs. */
export async function fromFiles(
  options: AttestOptions & { readonly tokens: readonly string[] },
  boards: readonly Board[],
  nowAt: bigint,
  rootFingerprint: string,
): Promise<Gathered> {
  const { nonce, issuer } = options;
  if (nonce === undefined || !/^[0-9a-fA-F]{64}$/.test(nonce))
    throw new Failure("Config_Nonce", "--nonce must have 64 hexadecimal digits");
  const files: [string, unknown][] = [];
  for (const file of options.tokens) files.push([file, await readJson(file, FILE_LIMIT_BYTES)]);
  const lines = files.map(([, json]) => JSON.stringify(json));
  const gpuFileCount = files.filter(([, json]) => isGpuEvidence(json)).length;
  if (gpuFileCount === files.length) {
    const rules = { nonce, madeAt: nonceAtOf(options, nowAt), nowAt, rootFingerprint };
    const attested = await inEach(files, (json) => verifyGpus(json, rules));
    const devices = namedByEvidence(boards, attested, options);
    return { attested, devices, about: { kind: "gpus", nonce }, lines, notChecked: NOT_CHECKED };
  }
  if (gpuFileCount > 0)
    throw new Failure(
      "Config_Tokens",
      "some files have tokens and others evidence of GPUs; a lot's files must all be of the same kind",
    );
  const jwksText = await readJwks(options);
  const jwks = parseJwks(jwksText);
  const rules = { issuer, nonce, nowAt, skewSec: SKEW_SEC };
  const attested = await inEach(files, (json) => verifyBundle(json, jwks, rules));
  const devices = namedByEvidence(boards, attested, options);
  const keys = JSON.stringify(JSON.parse(jwksText));
  return { attested, devices, about: { kind: "nras", issuer, nonce }, lines: [keys, ...lines] };
}

/** The boards of all files. A refusal names the file that it is about. */
async function inEach(
  files: readonly [string, unknown][],
  verify: (json: unknown) => AttestedDevice[] | Promise<AttestedDevice[]>,
): Promise<AttestedDevice[]> {
  const attested: AttestedDevice[] = [];
  for (const [file, json] of files) {
    try {
      attested.push(...(await verify(json)));
    } catch (error) {
      if (error instanceof Refusal) throw new Refusal(error.code, { file, ...error.facts });
      throw error;
    }
    process.stderr.write(`${file}: ${attested.length} GPUs so far\n`);
  }
  return attested;
}

/** The lot's boards, with the attestation ids of the evidence if the auditor says that these are in order. */
function namedByEvidence(
  devices: readonly Board[],
  attested: readonly AttestedDevice[],
  { inOrder, identities }: AttestOptions,
): readonly Board[] {
  const { length: count } = boardsWithoutUeid(devices, attested);
  if (count === 0) return devices;
  if (inOrder) {
    process.stderr.write(`${count} boards take the attestation ids of the tokens, in the order given\n`);
    return withUeidsInOrder(devices, attested);
  }
  process.stderr.write(
    `${identities} has no attestation id (ueid) for ${count} boards, and tokens name boards by nothing else. ` +
      "Add the ids with rackbond operator names, or use --in-order if the tokens are in the order of the lot's boards\n",
  );
  return devices;
}

async function readJwks({ jwks, allowPrivate }: AttestOptions): Promise<string> {
  if (jwks === undefined)
    throw new Failure(
      "Config_Jwks",
      "the files have tokens: name the keys of the service that signed them with --jwks",
    );
  if (!/^https?:/i.test(jwks)) return await readBounded(jwks, JWKS_LIMIT_BYTES);
  const bounds = { timeoutMs: 10_000, limitBytes: JWKS_LIMIT_BYTES, isPrivateAllowed: allowPrivate };
  const { status, body } = await askPatiently(outboundUrl(jwks, "--jwks"), bounds);
  if (status !== 200)
    throw new Failure(
      "Jwks_Unreachable",
      `the address of the service's keys answered with status ${status}; try again, or give --jwks a saved file`,
    );
  return body.toString("utf8");
}
