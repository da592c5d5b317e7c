import { createECDH, createHash, createPrivateKey, type KeyObject } from "node:crypto";

import { keccak256, toUtf8Bytes, Wallet } from "ethers";

import { FastSigningKey } from "../server/base/secp256k1.ts";
import { hexOf, type Hex } from "../server/protocol/bytes.ts";
import { OFFICES, type Office } from "../server/deploy/governance.ts";

/**
 * Everybody in the simulated world, with the key that each signs with. The keys follow from the seed: worthless
 * elsewhere.
 */
export interface Cast {
  /** Deploys and seeds the system; has no role after the hand-over. */
  admin: Wallet;
  /** The account that has each role after the hand-over. */
  offices: Record<Office, Wallet>;
  auditor: Wallet;
  operator: Wallet;
  sponsor: Wallet;
  trustee: Wallet;
  servicer: Wallet;
  kycProvider: Wallet;
  /** Sign their leases. The first one's rent is fixed, the others' is metered. */
  lessees: Wallet[];
  /** Hold senior shares. */
  investors: Wallet[];
  /** Holds the residual class. */
  equity: Wallet;
  /** Lends settlement tokens against senior shares. */
  lender: Wallet;
  /** Has a credential and no shares, until it buys some after the first payment date. */
  saver: Wallet;
  /** Sign the price of a GPU-hour for each day; hold no coins. */
  publishers: Wallet[];
  /** Sign reports; hold no coins. */
  oracles: Wallet[];
  /** Pays for reports. */
  transmitter: Wallet;
  /** Pays for invoices and payment dates. */
  keeper: Wallet;
  /** Pays sites of the demo for the power that they give up. */
  gridOperator: Wallet;
  /** Lets the demo's visitors in. */
  usher: Wallet;
  /** Hold senior shares until a visiting investor of the demo takes them over; hold no coins. */
  nominees: Wallet[];
  /** Quotes shares in the demo. */
  dealer: Wallet;
  /** Keep loans open in the demo. */
  borrowers: Wallet[];
}

const ORACLES = 4;
const PUBLISHERS = 3;
const NOMINEES = 12;

export function castOf(seed: string, lesseeCount: number): Cast {
  const wallet = (name: string) => new Wallet(new FastSigningKey(keccak256(toUtf8Bytes(`rackbond/${seed}/${name}`))));
  const several = (name: string, count: number) =>
    Array.from({ length: count }, (_, index) => wallet(`${name}${index}`));
  const auditor = wallet("auditor");
  const offices = Object.fromEntries(OFFICES.map((office) => [office, wallet(`office/${office}`)]));
  return {
    admin: wallet("admin"),
    offices: { ...(offices as Record<Office, Wallet>), AUDITOR: auditor },
    auditor,
    operator: wallet("operator"),
    sponsor: wallet("sponsor"),
    trustee: wallet("trustee"),
    servicer: wallet("servicer"),
    kycProvider: wallet("kycProvider"),
    lessees: several("lessee", lesseeCount),
    investors: several("investor", 2),
    equity: wallet("equity"),
    lender: wallet("lender"),
    saver: wallet("saver"),
    publishers: several("publisher", PUBLISHERS),
    oracles: several("oracle", ORACLES),
    transmitter: wallet("transmitter"),
    keeper: wallet("keeper"),
    gridOperator: wallet("gridOperator"),
    usher: wallet("usher"),
    nominees: several("nominee", NOMINEES),
    dealer: wallet("dealer"),
    borrowers: several("borrower", 2),
  };
}

/** A node's P-256 key with its public point. It follows from the seed and the host's name. */
export function nodeKeyOf(seed: string, hostname: string): { key: KeyObject; x: Hex; y: Hex } {
  const ecdh = createECDH("prime256v1");
  ecdh.setPrivateKey(createHash("sha256").update(`rackbond/${seed}/node/${hostname}`).digest());
  const point = ecdh.getPublicKey();
  const [x, y] = [point.subarray(1, 33), point.subarray(33)];
  const text = (bytes: Buffer) => bytes.toString("base64url");
  const key = createPrivateKey({
    format: "jwk",
    key: { kty: "EC", crv: "P-256", d: text(ecdh.getPrivateKey()), x: text(x), y: text(y) },
  });
  return { key, x: hexOf(x), y: hexOf(y) };
}
