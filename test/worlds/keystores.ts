import { existsSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";

import { encryptKeystoreJsonSync } from "ethers";

/** Writes a keystore that opens at once, and returns its URI. A public chain takes no plain key. */
export function writeKeystore(
  folder: string,
  { address, privateKey }: { address: string; privateKey: string },
): string {
  const [file, passwordFile] = [resolve(folder, `${address}.key`), resolve(folder, `${address}.password`)];
  if (!existsSync(file)) {
    writeFileSync(passwordFile, address, { mode: 0o600 });
    writeFileSync(file, encryptKeystoreJsonSync({ address, privateKey }, address, { scrypt: { N: 2 } }), {
      mode: 0o600,
    });
  }
  return `keystore:${file}?password-file=${passwordFile}`;
}
