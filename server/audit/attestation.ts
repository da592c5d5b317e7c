import { createLocalJWKSet, decodeProtectedHeader, errors, jwtVerify, type JSONWebKeySet, type JWTPayload } from "jose";

import { hexOf, type Hex } from "../protocol/bytes.ts";
import { catalogued } from "../protocol/hardware/gpuModels.ts";
import { isUeid, mayShare, namesOf, type Board } from "../protocol/telemetry/boardNames.ts";
import { canonicalDeviceName, identityAnchor } from "../protocol/telemetry/identity.ts";
import { Refusal, demand } from "../protocol/refusal.ts";

// NVIDIA's remote attestation service (NRAS) answers with a detached EAT bundle (RFC 9711): [["JWT", overall token], {
// "GPU-0": its token, … }]. The overall token has the SHA-256 of each board's token. Every token is signed with ES384
// by a key of the service's JWKS.

/** The facts that a bundle is checked against. */
export interface AttestationRules {
  readonly issuer: string;
  /** The nonce that was sent with the request: hexadecimal, without 0x. */
  readonly nonce: string;
  readonly nowAt: bigint;
  /** How far the service's clock may be off. */
  readonly skewSec: bigint;
}

/** A board that its vendor attests. */
export interface AttestedDevice {
  readonly ueid: string;
  readonly anchor: Hex;
  readonly model: string;
  /** When the evidence was made, in unix seconds, or a time before that. */
  readonly madeAt: bigint;
  /**
   * The SHA-256 digest of the key that the board certifies its attestation keys with. A board has one such key, whatever
   * its ueid is. Tokens do not name it.
   */
  readonly boardKey?: string;
}

const DAY_SEC = 86_400n;
/** Evidence counts for this many days from the moment it was made, if the auditor names no other number. */
export const VALID_DAYS = 30n;
/** The most that an auditor can name. */
export const MAX_VALID_DAYS = 90n;

/**
 * When evidence expires. Refuses evidence that has expired already. Its life begins when it was made, so it gains nothing
 * if it is shown again later.
 */
export function expiryOf(madeAt: bigint, validDays: bigint, nowAt: bigint): bigint {
  const expiresAt = madeAt + validDays * DAY_SEC;
  demand(expiresAt > nowAt, "Attestation_TooOld", { madeAt: timeText(Number(madeAt)), validDays });
  return expiresAt;
}

const MAX_DEVICES = 64;
const MAX_TOKEN_CHARS = 65_536;
const SDK_WRAPPER = "REMOTE_GPU_CLAIMS";

const RIMS = ["gpu-driver-rim", "gpu-vbios-rim"];
const REPORT = "gpu-attestation-report";

/** Checks of a board that must be present and true, as in NVIDIA's own policy for relying parties. */
const CHECKS = namedByNvidia([
  "gpu-arch-check",
  "gpu-vbios-index-no-conflict",
  ...["parsed", "nonce-match", "signature-verified"].map((it) => `${REPORT}-${it}`),
  ...RIMS.flatMap((rim) => ["fetched", "signature-verified", "measurements-available"].map((it) => `${rim}-${it}`)),
]);
/** Further checks in claims of version 2.0. */
const CHECKS_2 = namedByNvidia([
  `${REPORT}-cert-chain-validated`,
  ...RIMS.flatMap((rim) => [`${rim}-schema-validated`, `${rim}-cert-validated`]),
]);
/** Further checks in claims of version 3.0. There, each certificate chain is an object with its state. */
const CHECKS_3 = namedByNvidia([`${REPORT}-cert-chain-fwid-match`, ...RIMS.map((rim) => `${rim}-version-match`)]);
const CHAINS_3 = namedByNvidia([REPORT, ...RIMS].map((it) => `${it}-cert-chain`));

function namedByNvidia(claims: readonly string[]): string[] {
  return claims.map((name) => `x-nvidia-${name}`);
}

/** The keys of a JWKS that may sign tokens: public P-384 keys, each with its own id. */
export function parseJwks(text: string): JSONWebKeySet {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    json = undefined;
  }
  const { keys } = (json ?? {}) as { keys?: unknown };
  if (!Array.isArray(keys)) throw new Refusal("Jwks_Malformed", { reason: "it has no array of keys" });
  const good = (keys as (Record<string, unknown> | null)[]).filter(
    (key) => key?.kty === "EC" && key.crv === "P-384" && typeof key.kid === "string" && key.d === undefined,
  );
  demand(good.length > 0, "Jwks_NoKey", { keyCount: keys.length });
  const ids = new Set(good.map((key) => key?.kid));
  demand(ids.size === good.length, "Jwks_KeyTwice", { keyCount: good.length });
  return { keys: good as JSONWebKeySet["keys"] };
}

/**
 * Verifies a bundle and returns the boards that it attests. Every token is checked, and none may be missing or added.
 */
export async function verifyBundle(
  bundle: unknown,
  jwks: JSONWebKeySet,
  rules: AttestationRules,
): Promise<AttestedDevice[]> {
  const { overall, detached } = splitBundle(bundle);
  const keys = createLocalJWKSet(jwks);
  const claims = await verifyToken("overall", overall, keys, rules);
  requireClaim("overall", claims, "x-nvidia-overall-att-result", true);
  const digests = digestsOf(claims.submods);
  const names = [...new Set([...digests.keys(), ...detached.keys()])].sort((a, b) =>
    a.localeCompare(b, "en", { numeric: true }),
  );
  const devices: AttestedDevice[] = [];
  for (const name of names) {
    const [digest, token] = [digests.get(name), detached.get(name)];
    demand(digest !== undefined, "Attestation_NotVouched", { name });
    demand(token !== undefined, "Attestation_TokenMissing", { name });
    demand((await sha256(token)) === digest, "Attestation_WrongDigest", { name });
    devices.push(deviceOf(name, await verifyToken(name, token, keys, rules), issuedAtOf(claims)));
  }
  demand(devices.length > 0, "Attestation_NoDevice", { count: 0 });
  requireDistinct(devices);
  return devices;
}

/** Whether the attestation id of a board is known. A lot can be registered by it. */
function hasUeid({ name, ueid }: Board): boolean {
  return ueid !== undefined || isUeid(name);
}

/** The boards whose attestation id is not known and that no token names. */
export function boardsWithoutUeid(devices: readonly Board[], attested: readonly AttestedDevice[]): Board[] {
  const named = new Set(attested.map(({ ueid }) => canonicalDeviceName(ueid)));
  return devices.filter((device) => !hasUeid(device) && !namesOf(device).some((name) => named.has(name)));
}

/** Gives the attestation ids that no board has to the boards without one, in the order of both. */
export function withUeidsInOrder(devices: readonly Board[], attested: readonly AttestedDevice[]): Board[] {
  const known = new Set(devices.flatMap(namesOf));
  const free = attested.filter(({ ueid }) => !known.has(ueid)).values();
  const open = new Set(boardsWithoutUeid(devices, attested));
  return devices.map((device) => {
    const next = open.has(device) ? free.next().value : undefined;
    return next === undefined ? device : { ...device, ueid: next.ueid };
  });
}

/**
 * When the oldest evidence for a lot's devices was made. Each device must be attested exactly once, by any of its names,
 * and no other board may be attested. `others` are the devices of other lots: a board may be in one lot only.
 */
export function evidenceMadeAt(
  devices: readonly Board[],
  attested: readonly AttestedDevice[],
  others: readonly Board[] = [],
): bigint {
  const byName = new Map(attested.map((device) => [canonicalDeviceName(device.ueid), device]));
  requireDistinct(attested);
  const elsewhere = new Set(others.flatMap(namesOf));
  const own = new Map<string, Board>();
  const used = new Set<AttestedDevice>();
  let madeAt: bigint | undefined;
  for (const [deviceIndex, device] of devices.entries()) {
    const { name } = device;
    const names = namesOf(device);
    const isNew = names.every((one) => !own.has(one) || mayShare(one, device, own.get(one)!));
    demand(isNew, "Attestation_DeviceTwice", { deviceIndex, name });
    demand(!names.some((one) => elsewhere.has(one)), "Attestation_OtherLot", { deviceIndex, name });
    for (const one of names) own.set(one, device);
    const found = names.map((one) => byName.get(one)).find((one) => one !== undefined);
    if (found === undefined) throw new Refusal("Attestation_DeviceMissing", { deviceIndex, name });
    demand(!used.has(found), "Attestation_DeviceTwice", { deviceIndex, name });
    used.add(found);
    if (madeAt === undefined || found.madeAt < madeAt) madeAt = found.madeAt;
  }
  for (const device of attested) demand(used.has(device), "Attestation_ForeignDevice", { ueid: device.ueid });
  if (madeAt === undefined) throw new Refusal("Attestation_NoDevice", { count: 0 });
  return madeAt;
}

/**
 * The chips of NVIDIA's data-centre boards, and the names of the models that are made with each. A chip is the first
 * word of `hwmodel`: "GH100 A01 GSP BROM" is the chip of an H100. "GB20X" stands for a whole family of chips. The
 * evidence does not tell the models of one row apart, so the auditor's inventory must.
 */
const CHIPS: readonly (readonly [chip: string, models: RegExp])[] = [
  ["GA100", /\bA(100|800|30)\b/],
  ["AD102", /\bL(40S?|20)\b/],
  ["AD104", /\bL4\b/],
  ["GH100", /\b(G?H(100|200)|H800|H20)\b/],
  ["GB100", /\bG?B(100|200)\b/],
  ["GB110", /\bG?B300\b/],
  ["GB20X", /\bRTX PRO 6000\b/],
];

/**
 * Refuses boards that are not of the lot's registered model. `given` is the auditor's own statement of the chip, for a
 * model that is not in `CHIPS`.
 */
export function requireModel(attested: readonly AttestedDevice[], modelName: string, given?: string): void {
  const name = catalogued(modelName)?.name ?? modelName;
  const chips = CHIPS.flatMap(([chip, models]) => (models.test(name) ? [chip] : []));
  if (chips.length === 0 && given !== undefined) chips.push(given);
  demand(chips.length > 0, "Attestation_UnknownModel", { modelName });
  for (const { ueid, model } of attested) {
    const [chip = ""] = model.split(" ");
    demand(chips.includes(chip), "Attestation_OtherModel", { ueid, hwmodel: model, modelName, chips: chips.join(" ") });
  }
}

function requireDistinct(devices: readonly AttestedDevice[]): void {
  const seen = new Set<string>();
  for (const { ueid, anchor, boardKey } of devices) {
    demand(!seen.has(anchor), "Attestation_UeidTwice", { ueid });
    seen.add(anchor);
    if (boardKey === undefined) continue;
    demand(!seen.has(boardKey), "Attestation_BoardTwice", { ueid });
    seen.add(boardKey);
  }
}

function splitBundle(bundle: unknown): { overall: string; detached: Map<string, string> } {
  const malformed = (reason: string) => new Refusal("Attestation_Malformed", { reason });
  // `nvattest attest --format json` prints an object with its result and the bundle.
  if (typeof bundle === "object" && bundle !== null && Object.hasOwn(bundle, "detached_eat")) {
    const { detached_eat: inner, result_code: code, result_message: message } = bundle as Record<string, unknown>;
    if (Array.isArray(inner)) return splitBundle(inner);
    const result = JSON.stringify([code, message]).slice(0, 200);
    throw malformed(`nvattest wrote no tokens; its result was ${result}`);
  }
  if (!Array.isArray(bundle) || bundle.length !== 2) throw malformed("the file is not a bundle with two parts");
  const [head, rest] = bundle as [unknown, unknown];
  if (!Array.isArray(head) || head.length !== 2 || head[0] !== "JWT") throw malformed("the first part is not a JWT");
  if (typeof rest !== "object" || rest === null || Array.isArray(rest))
    throw malformed("the second part is not an object");
  // NVIDIA's SDK wraps the service's answer in another bundle, which is not signed.
  if (Object.hasOwn(rest, SDK_WRAPPER)) {
    const inner = (rest as Record<string, unknown>)[SDK_WRAPPER];
    if (Array.isArray(inner) && Object.hasOwn((inner[1] ?? {}) as object, SDK_WRAPPER))
      throw malformed("a bundle is nested more than once");
    return splitBundle(inner);
  }
  const detached = new Map(Object.entries(rest));
  const tokens: unknown[] = [head[1], ...detached.values()];
  if (detached.size > MAX_DEVICES) throw malformed(`more than ${MAX_DEVICES} tokens`);
  if (!tokens.every((token) => typeof token === "string" && token.length <= MAX_TOKEN_CHARS))
    throw malformed(`a token is not text, or is longer than ${MAX_TOKEN_CHARS} characters`);
  return { overall: head[1] as string, detached: detached as Map<string, string> };
}

async function verifyToken(
  name: string,
  token: string,
  keys: ReturnType<typeof createLocalJWKSet>,
  { issuer, nonce, nowAt, skewSec }: AttestationRules,
): Promise<JWTPayload> {
  const bad = (reason: string) => new Refusal("Attestation_BadToken", { name, reason });
  let claims: JWTPayload;
  try {
    if (typeof decodeProtectedHeader(token).kid !== "string") throw bad("it does not name its key");
    const { payload } = await jwtVerify(token, keys, {
      algorithms: ["ES384"],
      issuer,
      requiredClaims: ["exp", "nbf", "iat", "eat_nonce"],
      currentDate: new Date(Number(nowAt) * 1000),
      clockTolerance: Number(skewSec),
    });
    claims = payload;
  } catch (error) {
    if (error instanceof errors.JWTExpired)
      throw bad(
        `${error.code}: ${error.message}: it expired at ${timeText(error.payload.exp)}. NVIDIA's tokens are valid for an ` +
          "hour: request new ones with the same nonce, and run this command at once",
      );
    if (error instanceof errors.JOSEError) throw bad(`${error.code}: ${error.message}`);
    throw error instanceof Refusal ? error : bad("it is not a JWT");
  }
  for (const time of ["exp", "nbf", "iat"] as const)
    demand(Number.isSafeInteger(claims[time]), "Attestation_BadTime", { name, claim: time });
  demand(BigInt(claims.iat as number) <= nowAt + skewSec, "Attestation_FromFuture", {
    name,
    issuedAt: claims.iat ?? 0,
  });
  const claimed = claims.eat_nonce;
  const isSame = typeof claimed === "string" && claimed.toLowerCase().replace(/^0x/, "") === nonce.toLowerCase();
  demand(isSame, "Attestation_WrongNonce", { name, nonce: String(claimed).slice(0, 140), expected: nonce });
  return claims;
}

function digestsOf(submods: unknown): Map<string, string> {
  const malformed = (name: string) =>
    new Refusal("Attestation_Malformed", { reason: `the digest of ${name} is missing or not valid` });
  if (typeof submods !== "object" || submods === null || Array.isArray(submods)) throw malformed("any device");
  return new Map(
    Object.entries(submods as Record<string, unknown>).map(([name, entry]) => {
      const [kind, pair] = Array.isArray(entry) && entry.length === 2 ? (entry as [unknown, unknown]) : [];
      const [algorithm, digest] = Array.isArray(pair) && pair.length === 2 ? (pair as [unknown, unknown]) : [];
      const isSha = algorithm === "SHA-256" || algorithm === "SHA256";
      if (kind !== "DIGEST" || !isSha || typeof digest !== "string" || !/^[0-9a-fA-F]{64}$/.test(digest))
        throw malformed(name.slice(0, 80));
      return [name, digest.toLowerCase()];
    }),
  );
}

function deviceOf(name: string, claims: JWTPayload, overallIssuedAt: bigint): AttestedDevice {
  requireClaim(name, claims, "measres", "success");
  requireClaim(name, claims, "secboot", true);
  requireClaim(name, claims, "dbgstat", "disabled");
  const isVersion3 = claims["x-nvidia-gpu-claims-version"] === "3.0" || CHAINS_3.some((chain) => chain in claims);
  for (const claim of [...CHECKS, ...(isVersion3 ? CHECKS_3 : CHECKS_2)]) requireClaim(name, claims, claim, true);
  if (isVersion3) for (const chain of CHAINS_3) requireChain(name, claims, chain);
  // Any other check that the service reports must have passed too.
  for (const [claim, value] of Object.entries(claims))
    demand(!claim.startsWith("x-nvidia-") || value !== false, "Attestation_NotMet", { name, claim, value: "false" });
  const { ueid, hwmodel } = claims;
  demand(typeof ueid === "string" && ueid.length <= 128, "Attestation_BadUeid", { name, ueid: typeof ueid });
  const own = issuedAtOf(claims);
  return {
    ueid: canonicalDeviceName(ueid),
    anchor: identityAnchor(ueid),
    model: typeof hwmodel === "string" ? hwmodel.slice(0, 128) : "",
    madeAt: own < overallIssuedAt ? own : overallIssuedAt,
  };
}

/** Refuses a certificate chain that is not valid, or not good by OCSP. */
function requireChain(name: string, claims: JWTPayload, chain: string): void {
  const state = claims[chain];
  const found = (typeof state === "object" && state !== null ? state : {}) as Record<string, unknown>;
  const isGood =
    found["x-nvidia-cert-status"] === "valid" &&
    found["x-nvidia-cert-ocsp-status"] === "good" &&
    !Object.values(found).includes(false);
  const value = state === undefined ? "missing" : JSON.stringify(state).slice(0, 300);
  demand(isGood, "Attestation_NotMet", { name, claim: chain, value });
}

function requireClaim(name: string, claims: JWTPayload, claim: string, wanted: boolean | string): void {
  const value = claims[claim];
  const shown = value === undefined ? "missing" : JSON.stringify(value).slice(0, 80);
  demand(value === wanted, "Attestation_NotMet", { name, claim, value: shown });
}

function issuedAtOf({ iat }: JWTPayload): bigint {
  return BigInt(iat as number);
}

function timeText(at: number | undefined): string {
  return new Date((at ?? 0) * 1000).toISOString();
}

async function sha256(text: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
  return hexOf(new Uint8Array(digest)).slice(2);
}
