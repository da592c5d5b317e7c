import { Signature, ZeroAddress, getAddress, isAddress } from "ethers";
import { Type } from "typebox";
import { Compile } from "typebox/compile";

import type { Hex } from "./bytes.ts";
import { firstFault } from "./files/firstFault.ts";
import { shownName } from "./profile.ts";
import { Refusal, demand } from "./refusal.ts";
import { signerOf } from "./telemetry/signature.ts";
import { structDigest, structPreimage, typedStruct } from "./typed.ts";

// An oracle's card says who runs it and where it answers. Its report key signs the card, so a card proves only that it
// comes from that key. Whether the key is an oracle's is for the chain to say.

/** The list's file is beside the deployment file. */
export const CARD_LIST_FILE = "oracles.json";
export const MAX_CARD_BYTES = 16_384;
export const MAX_CARD_LIST_BYTES = 1_048_576;
/** Twice the contract's limit of signers, so that a list can hold an old set and a new one. */
const MAX_CARD_COUNT = 512;
const MAX_URL_LENGTH = 256;
/** A card that is dated further ahead is refused, because no later card of its key could replace it. */
export const MAX_CARD_LEAD_SEC = 86_400;

/** A URL is written into lists, settings files and terminals, so it has no character that means something there. */
const PLAIN_URL = /^https?:\/\/([a-z0-9._-]+|\[[0-9a-f:]+\])(:\d+)?(\/[\w.~-]+)*$/;
const OWN_HOST = /^(localhost|127(\.\d+){3}|\[::1\])$/;

const Address = Type.String({ pattern: "^0x[0-9a-fA-F]{40}$" });
const Url = Type.String({ maxLength: MAX_URL_LENGTH });

/** A card may have further fields. They are not signed, so they are kept and never believed. */
export const OracleCardSchema = Type.Object({
  name: Type.String({ maxLength: 96 }),
  chainId: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
  reportAddress: Address,
  gasAddress: Address,
  /** Where agents send their readings. */
  url: Url,
  /** Where the other oracles send their votes. */
  peerUrl: Url,
  /** In Unix seconds. */
  issuedAt: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  signature: Type.String({ pattern: "^0x[0-9a-f]{130}$" }),
});

export type OracleCard = Type.Static<typeof OracleCardSchema>;
export type CardContent = Omit<OracleCard, "signature">;

/** The cards of a list are not checked yet, so that one bad card does not hide the others. */
export interface CardList {
  readonly cards: readonly unknown[];
}

const cardValidator = Compile(OracleCardSchema);
const listValidator = Compile(Type.Object({ cards: Type.Array(Type.Unknown(), { maxItems: MAX_CARD_COUNT }) }));

const CARD = typedStruct("OracleCard", {
  OracleCard: [
    { name: "name", type: "string" },
    { name: "reportAddress", type: "address" },
    { name: "gasAddress", type: "address" },
    { name: "url", type: "string" },
    { name: "peerUrl", type: "string" },
    { name: "issuedAt", type: "uint64" },
  ],
});

/** The domain names no contract, because cards are signed before the deployment. */
const cardDomain = (chainId: number) => ({ name: "Rackbond Oracle Card", version: "1", chainId: BigInt(chainId) });
const systemSec = () => Math.floor(Date.now() / 1000);

/** A firm's name as a card has it. The rules are those of an account's name. */
export function cardName(given: string): string {
  const name = shownName(given);
  demand(name !== undefined, "Card_BadName", {});
  return name;
}

/** A URL as a card has it: https, or http to this machine, without a user, a query or a slash at its end. */
export function cardUrl(given: string, field: string): string {
  const parsed = URL.canParse(given) ? new URL(given) : undefined;
  const url = parsed?.href.replace(/\/+$/, "") ?? "";
  demand(parsed !== undefined && url.length <= MAX_URL_LENGTH && PLAIN_URL.test(url), "Card_BadUrl", { field });
  demand(parsed.protocol === "https:" || OWN_HOST.test(parsed.hostname), "Card_NotSecure", { field, url });
  return url;
}

/** Signs a card. `sign` is the report key's: it signs the keccak256 of the bytes that it is given. */
export async function signCard(
  content: CardContent,
  sign: (preimage: Uint8Array) => Promise<Hex>,
): Promise<OracleCard> {
  const signature = await sign(structPreimage(CARD, cardDomain(content.chainId), content));
  const card = { ...content, signature: Signature.from(signature).serialized };
  return verifyCard(card, content.chainId, content.issuedAt);
}

/** Refuses anything but a card for this chain that its own report key has signed. Its addresses have checksums. */
export function verifyCard(json: unknown, chainId: number, nowSec = systemSec()): OracleCard {
  if (!cardValidator.Check(json)) throw new Refusal("Card_Malformed", firstFault(cardValidator, json));
  const { reportAddress, gasAddress, issuedAt } = json;
  demand(json.chainId === chainId, "Card_OtherChain", { cardChainId: json.chainId, chainId });
  demand(cardName(json.name) === json.name, "Card_BadName", {});
  for (const field of ["url", "peerUrl"] as const)
    demand(cardUrl(json[field], field) === json[field], "Card_BadUrl", { field });
  const isSigned =
    [reportAddress, gasAddress].every((address) => isAddress(address) && getAddress(address) === address) &&
    signerOf(structDigest(CARD, cardDomain(chainId), json), json.signature) === reportAddress;
  demand(isSigned, "Card_BadSignature", { reportAddress });
  demand(gasAddress !== reportAddress && gasAddress !== ZeroAddress, "Card_BadGasKey", { gasAddress });
  demand(issuedAt <= nowSec + MAX_CARD_LEAD_SEC, "Card_Future", { reportAddress, issuedAt });
  return json;
}

/** Reads a list of cards from JSON, with all its unknown fields. */
export function parseCardList(json: unknown): CardList {
  if (!listValidator.Check(json)) throw new Refusal("CardList_Malformed", firstFault(listValidator, json));
  return json;
}

/** The newest of each key's verified cards, by rising report address, which is the order of the signers on-chain. */
export function newestCards(cards: readonly OracleCard[]): OracleCard[] {
  // Of two cards of one second, the signature decides, so that every reader takes the same one.
  const byAge = cards.toSorted((a, b) => a.issuedAt - b.issuedAt || (a.signature < b.signature ? -1 : 1));
  const newest = new Map(byAge.map((card) => [card.reportAddress, card]));
  return [...newest.values()].toSorted((a, b) => (BigInt(a.reportAddress) < BigInt(b.reportAddress) ? -1 : 1));
}

/** Each key's newest valid card in a list, and why the cards at other positions are refused. */
export function verifyCardList(
  list: CardList,
  chainId: number,
  nowSec = systemSec(),
): { cards: OracleCard[]; refused: { position: number; refusal: Refusal }[] } {
  const refused: { position: number; refusal: Refusal }[] = [];
  const valid = list.cards.flatMap((json, position) => {
    try {
      return [verifyCard(json, chainId, nowSec)];
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      refused.push({ position, refusal: error });
      return [];
    }
  });
  return { cards: newestCards(valid), refused };
}

/** The newest card of each signer, in the signers' order; undefined for a signer that has none. */
export function cardsOfSigners(cards: readonly OracleCard[], signers: readonly string[]): (OracleCard | undefined)[] {
  const byKey = new Map(newestCards(cards).map((card) => [card.reportAddress.toLowerCase(), card]));
  return signers.map((signer) => byKey.get(signer.toLowerCase()));
}
