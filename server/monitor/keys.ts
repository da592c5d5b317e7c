import { createECDH, createHmac, createPrivateKey } from "node:crypto";

import { Wallet } from "ethers";

import { replaceFileSync } from "../base/disk.ts";
import { makeToken } from "../base/tokens.ts";
import { readSecret } from "../keys/secrets.ts";
import { hexOf } from "../protocol/bytes.ts";
import { nodeKeyHash } from "../protocol/telemetry/identity.ts";
import { FIRST_LOAN } from "../schemas/schedule.ts";
import { hasFile, pathIn } from "./folder.ts";

export type Keys = ReturnType<typeof keysOf>;

/** The portal's token. A folder that has none gets one. It is not derived from the secret, so that it can be replaced. */
export function ensureToken(folder: string): string {
  if (!hasFile(folder, "token")) replaceFileSync(pathIn(folder, "token"), `${makeToken()}\n`);
  return readSecret(pathIn(folder, "token"), "the portal's token");
}

/** All keys of a monitor. They are derived from one secret, so an old backup also has those of newer hosts. */
export function keysOf(folder: string) {
  const secret = readSecret(pathIn(folder, "secret"), "the monitor's secret");
  const bytesFor = (name: string) => createHmac("sha256", secret).update(name).digest();
  const walletOf = (name: string) => new Wallet(hexOf(bytesFor(name)));
  return {
    /** It deploys, registers and attests. So the record itself shows that the attestations are self-declared. */
    operator: walletOf("operator"),
    holder: walletOf("lien holder"),
    holderOf: (loanId: string) => walletOf(loanId === FIRST_LOAN ? "lien holder" : `lien holder ${loanId}`),
    transmitter: walletOf("transmitter"),
    oracles: [0, 1, 2, 3].map((index) => walletOf(`oracle ${index}`)),
    nodeOf(hostId: string) {
      const [scalar, curve] = [bytesFor(`host ${hostId}`), createECDH("prime256v1")];
      curve.setPrivateKey(scalar);
      const [x, y] = [curve.getPublicKey().subarray(1, 33), curve.getPublicKey().subarray(33)];
      const parts = { d: scalar.toString("base64url"), x: x.toString("base64url"), y: y.toString("base64url") };
      const key = createPrivateKey({ format: "jwk", key: { kty: "EC", crv: "P-256", ...parts } });
      return { key, point: { x: hexOf(x), y: hexOf(y) }, keyHash: nodeKeyHash(hexOf(x), hexOf(y)) };
    },
  };
}
