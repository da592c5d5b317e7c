import { AuditStatements__factory } from "../../types/factories/audit/AuditStatements__factory.ts";
import type { Hex } from "./bytes.ts";
import type { TypedSigner } from "./order.ts";
import { structDigest, structOf, type Domain } from "./typed.ts";

// An auditor's statement about some hours of a contract's history: how it is hashed and signed (contracts/audit).

/** The opinions that an auditor can have, in the order of the contract's enum. */
export const OPINIONS = ["unqualified", "qualified", "adverse", "disclaimer"] as const;

export type Opinion = (typeof OPINIONS)[number];

/** The statement that an auditor signs. It has the fields of the contract's struct. */
export interface AuditStatement {
  readonly auditor: string;
  readonly subject: string; // the contract that it is about
  readonly fromEpoch: bigint;
  readonly toEpoch: bigint;
  readonly headHash: string; // hash of the report of the last hour
  readonly findingsHash: string; // keccak256 of the published findings
  readonly opinion: bigint; // index in `OPINIONS`
  readonly signedAt: bigint;
}

/** The EIP-712 types of a statement, read from the ABI. */
export const STATEMENT = structOf(AuditStatements__factory.abi, "record", "statement");

/** The id of a statement, which is also the digest that its auditor signs. */
export function statementHash(domain: Domain, statement: AuditStatement): Hex {
  return structDigest(STATEMENT, domain, statement);
}

/** A statement as the API lists it, in the form that the contract takes. */
export function statementCall(
  listed: Record<Exclude<keyof AuditStatement, "opinion">, string> & { opinion: Opinion },
): AuditStatement {
  const { auditor, subject, headHash, findingsHash } = listed;
  return {
    auditor,
    subject,
    fromEpoch: BigInt(listed.fromEpoch),
    toEpoch: BigInt(listed.toEpoch),
    headHash,
    findingsHash,
    opinion: BigInt(OPINIONS.indexOf(listed.opinion)),
    signedAt: BigInt(listed.signedAt),
  };
}

/** An auditor's signature of a statement. */
export async function signStatement(signer: TypedSigner, domain: Domain, statement: AuditStatement): Promise<Hex> {
  return (await signer.signTypedData(domain, STATEMENT.types, { ...statement })) as Hex;
}
