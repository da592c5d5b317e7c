import { createHash, createPrivateKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";

import { replaceFileSync } from "../base/disk.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { isSignedBy, keyOf, pointOf, signReading } from "../attestation/nodekey.ts";
import { hexOf, type Hex } from "../protocol/bytes.ts";
import type { NodePoint } from "../protocol/telemetry/nodePoint.ts";
import { P256_ORDER, signedBytes } from "../protocol/telemetry/signature.ts";
import { parseEcdsa } from "./external.ts";
import { PKCS11_OPTIONS, openTokenKey } from "./pkcs11.ts";
import { readOpeningSecret, readPrivateFile, readSecret, type KeyRules } from "./secrets.ts";
import { parseKeyUri, type KeyUri } from "./uri.ts";

/** A node's P-256 key, wherever it is kept. */
export interface NodeSigner {
  readonly point: NodePoint;
  /** The signature over a reading's hash: ECDSA with SHA-256, 64 bytes r ‖ s, s in the lower half. */
  sign(readingHash: Hex): Promise<Hex>;
  /** Closes the signer's connections and sessions. */
  close(): Promise<void>;
}

const SCHEMES = { pem: ["password-file"], pkcs11: PKCS11_OPTIONS };
const PEM_LIMIT_BYTES = 16_384;

/** Opens the node key that a URI names (docs/guide/running/keys.md has their forms). */
export async function openNodeSigner(uri: string, rules: KeyRules, what = "the node key's URI"): Promise<NodeSigner> {
  const parsed = parseKeyUri(uri, what, SCHEMES);
  return parsed.scheme === "pem" ? pemSigner(parsed, rules) : await tokenSigner(parsed, rules);
}

/**
 * Makes the key that a pem: URI names, if its file does not exist. The key is encrypted if there is a password file.
 * Keys in tokens are made with the token's own tools.
 */
export function makeNodeKey(uri: string, rules: KeyRules, what = "the node key's URI"): void {
  const { scheme, place, options } = parseKeyUri(uri, what, SCHEMES);
  if (scheme !== "pem" || existsSync(place)) return;
  const passwordFile = options.get("password-file") ?? rules.passwordFile;
  const cipher =
    passwordFile === undefined
      ? {}
      : { cipher: "aes-256-cbc", passphrase: readSecret(passwordFile, "the password file") };
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
  try {
    mkdirSync(dirname(place), { recursive: true, mode: 0o700 });
    replaceFileSync(place, privateKey.export({ type: "pkcs8", format: "pem", ...cipher }) as string);
  } catch (error) {
    throw new Failure(
      "Key_Unwritable",
      `cannot write the node key ${place}: ${codeOf(error) ?? messageOf(error)}; check the folder and its permissions`,
    );
  }
}

/** A signer over a private key in memory. */
export function nodeSignerOf(key: KeyObject): NodeSigner {
  return {
    point: pointOf(key),
    sign: (readingHash) => Promise.resolve(signReading(key, readingHash)),
    close: () => Promise.resolve(),
  };
}

function pemSigner({ place, options }: KeyUri, rules: KeyRules): NodeSigner {
  const pem = readPrivateFile(place, "the node key", PEM_LIMIT_BYTES);
  const isEncrypted = pem.includes("ENCRYPTED");
  const passwordFile = options.get("password-file") ?? (isEncrypted ? rules.passwordFile : undefined);
  if (isEncrypted && passwordFile === undefined)
    throw new Failure(
      "Config_Key",
      `the node key ${place} is encrypted; name the file with its password: pem:FILE?password-file=FILE`,
    );
  const passphrase = passwordFile === undefined ? undefined : readOpeningSecret(passwordFile, "the password file");
  let key: KeyObject;
  try {
    key = createPrivateKey({ key: pem, format: "pem", ...(passphrase === undefined ? {} : { passphrase }) });
  } catch {
    const fault = isEncrypted
      ? `the password in ${passwordFile} is wrong`
      : "the file is damaged or has another format";
    throw new Failure(
      "Key_BadPem",
      `cannot read the private key ${place} (PEM): ${fault}; check the key file and its password`,
    );
  }
  const curve = key.asymmetricKeyDetails?.namedCurve;
  if (key.asymmetricKeyType !== "ec" || curve !== "prime256v1")
    throw new Failure(
      "Key_WrongCurve",
      `${place} holds a key of the type ${curve ?? key.asymmetricKeyType}; a node key must be P-256`,
    );
  return nodeSignerOf(key);
}

async function tokenSigner(uri: KeyUri, rules: KeyRules): Promise<NodeSigner> {
  const token = await openTokenKey(uri, rules, "P-256");
  const point = { x: hexOf(token.point.subarray(1, 33)), y: hexOf(token.point.subarray(33)) };
  const key = keyOf(point);
  return {
    point,
    async sign(readingHash) {
      const digest = createHash("sha256").update(signedBytes(readingHash)).digest();
      const { r, s } = parseEcdsa(await token.sign(digest), P256_ORDER, "the token");
      const signature: Hex = `0x${[r, s].map((value) => value.toString(16).padStart(64, "0")).join("")}`;
      if (!isSignedBy(key, readingHash, signature))
        throw new Failure(
          "Key_WrongSignature",
          "the token signed with another key than the one that was opened; check which key the signer uses",
        );
      return signature;
    },
    close: () => token.close(),
  };
}
