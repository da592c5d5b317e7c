import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { Wallet, id } from "ethers";

import { memorySigner } from "../../../../server/keys/signer.ts";
import { signCard, type CardContent, type OracleCard } from "../../../../server/protocol/oracleCards.ts";

export const ISSUED_AT = Date.UTC(2026, 0, 1) / 1000;

/** The card of a firm on the local chain. Its gas key and URLs follow from its name. */
export function cardOf(key: Pick<Wallet, "address" | "signingKey">, name: string, changed: Partial<CardContent> = {}) {
  const content: CardContent = {
    name: `Firm ${name}`,
    chainId: 31_337,
    reportAddress: key.address,
    gasAddress: new Wallet(id(`gas of ${name}`)).address,
    url: `https://${name}.example`,
    peerUrl: `https://peers.${name}.example`,
    issuedAt: ISSUED_AT,
    ...changed,
  };
  return signCard(content, (preimage) => memorySigner(key.signingKey).sign(preimage));
}

/** Replaces the folder `cards` by one with these files. */
export function writeCards(folder: string, files: Readonly<Record<string, OracleCard | undefined>>): void {
  rmSync(join(folder, "cards"), { recursive: true, force: true });
  for (const [name, card] of Object.entries(files)) {
    if (card === undefined) continue;
    const file = join(folder, "cards", name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify(card));
  }
}
