import { X509Certificate, createHash, verify } from "node:crypto";

import { firmwareIdOf } from "./firmwareId.ts";
import type { AttestedDevice } from "../audit/attestation.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { identityAnchor } from "../protocol/telemetry/identity.ts";

// Checks what NVIDIA's GPUs say about themselves, without NVIDIA's service. `nvattest collect-evidence` prints for each
// GPU a measurement report (SPDM 1.1, the request and the answer), which the GPU signed, and the certificates of the key
// that signed it. They lead to NVIDIA's root.

/** The SHA-256 fingerprint of NVIDIA's root certificate "NVIDIA Device Identity CA", which NVIDIA's own tools pin too. */
export const NVIDIA_ROOT =
  "10:2B:F6:59:D5:41:96:14:C9:D8:E6:AE:CE:BC:80:45:4E:B2:6B:1D:F6:A7:69:AC:72:0B:9A:69:0B:16:7B:48";

/** What this check leaves out. NVIDIA's service and NVIDIA's own verifier check it. */
export const NOT_CHECKED =
  "not checked: whether the firmware's measurements are those that NVIDIA published, and whether NVIDIA revoked a certificate";

/** The facts that evidence is checked against. */
export interface GpuRules {
  /** The nonce that the GPUs had to sign: 64 hexadecimal digits without 0x. */
  readonly nonce: string;
  /** When the nonce was created, in unix seconds. The evidence cannot be older. */
  readonly madeAt: bigint;
  readonly nowAt: bigint;
  /** The SHA-256 fingerprint of the root certificate, as `X509Certificate` writes it. */
  readonly rootFingerprint: string;
}

/** The evidence of one GPU, as NVIDIA's tools write it: both values in base64. */
interface GpuEvidence {
  readonly arch: string;
  readonly certificate: string;
  readonly evidence: string;
}

const ARCHITECTURES = ["HOPPER", "BLACKWELL"];
const MAX_GPUS = 256;
const MAX_CHARS = 65_536;
const MAX_CERTIFICATES = 8;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

const SPDM_VERSION = 0x11;
const GET_MEASUREMENTS = 0xe0;
const MEASUREMENTS = 0x60;
const NONCE_BYTES = 32;
const REQUEST_BYTES = 37;
const SIGNATURE_BYTES = 96;
/** The request, and the eight bytes of the answer before the measurements. */
const HEAD_BYTES = REQUEST_BYTES + 8;
const FIRMWARE_FIELD = 20;
/** Newer firmware begins its fields with this and a header, and gives each field a type of its value. */
const NEW_FIELDS = Buffer.from("NVDAOD");
const NEW_HEADER_BYTES = 12;

/** Whether this is evidence of GPUs, and not tokens of NVIDIA's service. */
export function isGpuEvidence(json: unknown): boolean {
  if (Array.isArray(json)) return typeof (json[0] as Partial<GpuEvidence> | null)?.evidence === "string";
  return typeof json === "object" && json !== null && Object.hasOwn(json, "evidences");
}

/** Verifies the output of `nvattest collect-evidence`, or its list of evidences, and returns the boards. */
export function verifyGpus(json: unknown, rules: GpuRules): AttestedDevice[] {
  return evidencesIn(json).map((one, index) => {
    const name = `GPU-${index}`;
    demand(ARCHITECTURES.includes(one.arch), "Attestation_UnknownArchitecture", {
      name,
      arch: one.arch.slice(0, 40),
      known: ARCHITECTURES.join(" "),
    });
    const chain = chainOf(name, one.certificate, rules);
    const [own, board] = chain as [X509Certificate, X509Certificate];
    const report = Buffer.from(one.evidence, "base64");
    checkReport(name, report, own, rules.nonce);
    // NVIDIA's tokens name a board by this number, written in decimal digits.
    const ueid = BigInt(`0x${own.serialNumber}`).toString();
    return {
      ueid,
      anchor: identityAnchor(ueid),
      model: /^CN=(.*)$/m.exec(board.subject)?.[1]?.slice(0, 128) ?? "",
      madeAt: rules.madeAt,
      boardKey: createHash("sha256")
        .update(board.publicKey.export({ type: "spki", format: "der" }))
        .digest("hex"),
    };
  });
}

/** The evidences in the output of NVIDIA's tools. */
export function evidencesIn(json: unknown): GpuEvidence[] {
  const malformed = (reason: string) => new Refusal("Attestation_Malformed", { reason });
  const { evidences, result_code: code, result_message: message } = (json ?? {}) as Record<string, unknown>;
  const list: unknown = Array.isArray(json) ? json : evidences;
  if (!Array.isArray(list)) {
    const result = JSON.stringify([code, message]).slice(0, 200);
    throw malformed(`nvattest collected no evidence; its result was ${result}`);
  }
  if (list.length === 0 || list.length > MAX_GPUS)
    throw malformed(`the evidence is of ${list.length} GPUs; 1 to ${MAX_GPUS} are possible`);
  for (const one of list as (Partial<GpuEvidence> | null)[])
    for (const text of [one?.arch, one?.certificate, one?.evidence])
      if (typeof text !== "string" || text.length > MAX_CHARS)
        throw malformed(`a GPU's arch, certificate or evidence is missing, or has more than ${MAX_CHARS} characters`);
  return list as GpuEvidence[];
}

/** The certificates from the attestation key's to the root's. Each must be valid now, and signed with the next one's key. */
function chainOf(name: string, text: string, { nowAt, rootFingerprint }: GpuRules): X509Certificate[] {
  const bad = (reason: string) => new Refusal("Attestation_BadChain", { name, reason });
  const texts = Buffer.from(text, "base64").toString("latin1").match(CERTIFICATE) ?? [];
  if (texts.length < 3 || texts.length > MAX_CERTIFICATES)
    throw bad(`it has ${texts.length} certificates; 3 to ${MAX_CERTIFICATES} are possible`);
  let chain: X509Certificate[];
  try {
    chain = texts.map((pem) => new X509Certificate(pem));
  } catch {
    throw bad("a certificate is damaged");
  }
  const now = Number(nowAt) * 1000;
  for (const [index, certificate] of chain.entries()) {
    const what = `certificate ${index} (${certificate.subject.replaceAll("\n", ", ").slice(0, 200)})`;
    const { validFrom, validTo } = certificate;
    if (!(Date.parse(validFrom) <= now && now <= Date.parse(validTo)))
      throw bad(`${what} is valid from ${validFrom} to ${validTo} only`);
    if (index > 0 && !certificate.ca) throw bad(`${what} may not sign other certificates`);
    const issuer = chain[index + 1];
    if (issuer !== undefined && !(certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)))
      throw bad(`${what} was not signed with the key of the certificate after it`);
  }
  const { fingerprint256 } = chain.at(-1)!;
  if (fingerprint256 !== rootFingerprint)
    throw bad(`its root has the fingerprint ${fingerprint256}, and the vendor's root has ${rootFingerprint}`);
  return chain;
}

/** Refuses a report that the board did not sign, or not for this nonce, or with a key of other firmware. */
function checkReport(name: string, report: Buffer, own: X509Certificate, nonce: string): void {
  const bad = (reason: string) => new Refusal("Attestation_BadReport", { name, reason });
  const signedLength = report.length - SIGNATURE_BYTES;
  if (signedLength < HEAD_BYTES + NONCE_BYTES + 2) throw bad("it is too short");
  const isReport =
    report[0] === SPDM_VERSION &&
    report[1] === GET_MEASUREMENTS &&
    report[REQUEST_BYTES] === SPDM_VERSION &&
    report[REQUEST_BYTES + 1] === MEASUREMENTS;
  if (!isReport) throw bad("it is not a request for measurements and its answer, in SPDM 1.1");
  const fieldsAt = HEAD_BYTES + report.readUIntLE(HEAD_BYTES - 3, 3) + NONCE_BYTES + 2;
  if (fieldsAt > signedLength || fieldsAt + report.readUInt16LE(fieldsAt - 2) !== signedLength)
    throw bad("its parts do not have the lengths that it states");

  const key = { key: own.publicKey, dsaEncoding: "ieee-p1363" } as const;
  const isP384 = own.publicKey.asymmetricKeyDetails?.namedCurve === "secp384r1";
  if (!isP384 || !verify("sha384", report.subarray(0, signedLength), key, report.subarray(signedLength)))
    throw new Refusal("Attestation_BadSignature", { name });
  const said = report.subarray(4, 4 + NONCE_BYTES).toString("hex");
  demand(said === nonce.toLowerCase(), "Attestation_WrongNonce", { name, nonce: said, expected: nonce });

  const firmwareId = firmwareIn(report.subarray(fieldsAt, signedLength), bad);
  if (firmwareId === undefined) return; // older firmware does not state it
  let certified: Buffer | undefined;
  try {
    certified = firmwareIdOf(own);
  } catch {
    throw new Refusal("Attestation_BadChain", { name, reason: "the firmware id in its first certificate is damaged" });
  }
  demand(certified?.equals(firmwareId) === true, "Attestation_OtherFirmware", {
    name,
    reported: firmwareId.toString("hex"),
    certified: certified?.toString("hex") ?? "none",
  });
}

/** The digest of the board's firmware among the fields of a report. */
function firmwareIn(fields: Buffer, bad: (reason: string) => Refusal): Buffer | undefined {
  const isNew = fields.subarray(0, NEW_FIELDS.length).equals(NEW_FIELDS);
  const headBytes = isNew ? 6 : 4; // the type, in new fields the type of the value, and the length
  let at = isNew ? NEW_HEADER_BYTES : 0;
  while (at < fields.length) {
    if (at + headBytes > fields.length) throw bad("its last field is cut off");
    const from = at + headBytes;
    const next = from + fields.readUInt16LE(from - 2);
    if (next > fields.length) throw bad("its last field is cut off");
    if (fields.readUInt16LE(at) === FIRMWARE_FIELD) return fields.subarray(from, next);
    at = next;
  }
  return undefined;
}
