import { Gate__factory } from "../../../types/factories/compliance/Gate__factory.ts";
import type { Credential, SignedCredential } from "../api/credentials.ts";
import type { Contracts } from "../contracts.ts";
import { INVESTOR_CATEGORIES } from "../deal.ts";
import { countryBytes } from "../leaseTerms.ts";
import type { TypedSigner } from "../order.ts";
import { domainOf, structOf } from "../typed.ts";

const CREDENTIAL = structOf(Gate__factory.abi, "present", "credential");

/** A credential as `Gate.present` takes it. */
export function gateCredential(credential: Credential) {
  const { country, category } = credential;
  return { ...credential, country: countryBytes(country), category: INVESTOR_CATEGORIES.indexOf(category) };
}

/** A KYC provider's signature of a credential. */
export async function signCredential(
  signer: TypedSigner,
  gate: Contracts["gate"],
  credential: Credential,
): Promise<SignedCredential> {
  const domain = domainOf(await gate.eip712Domain());
  return { credential, signature: await signer.signTypedData(domain, CREDENTIAL.types, gateCredential(credential)) };
}
