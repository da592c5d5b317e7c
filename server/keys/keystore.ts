import { decryptKeystoreJson, encryptKeystoreJson, type EncryptOptions, type KeystoreAccount } from "ethers";

// Programs differ in how they turn a password into bytes. ethers normalises its characters, so that full-width letters
// become ASCII. Foundry's `cast` takes them as they are, and drops the white space at the end of a password file.

/** A V3 keystore that `cast` opens with the same password file. */
export async function encryptKeystore(
  { address, privateKey }: KeystoreAccount,
  password: string,
  options?: EncryptOptions,
): Promise<string> {
  const json = await encryptKeystoreJson({ address, privateKey }, Buffer.from(trimEnd(password)), options);
  // ethers spells this field with a capital, but the format does not.
  const { Crypto: crypto, ...rest } = JSON.parse(json) as Record<string, unknown>;
  return JSON.stringify({ ...rest, crypto });
}

/** The private key in a keystore; undefined if no form of the password opens it. */
export async function decryptKeystore(json: string, password: string): Promise<string | undefined> {
  for (const form of new Set([password.normalize("NFKC"), password, trimEnd(password)])) {
    try {
      return (await decryptKeystoreJson(json, Buffer.from(form))).privateKey;
    } catch (error) {
      if (!String(error).includes("incorrect password")) throw error;
    }
  }
  return undefined;
}

function trimEnd(password: string): string {
  return password.replace(/(?<=\P{White_Space})\p{White_Space}+$/u, "");
}
