import { expect } from "chai";
import { Wallet, id, verifyTypedData } from "ethers";

import {
  MAX_CARD_LEAD_SEC,
  cardName,
  cardUrl,
  cardsOfSigners,
  parseCardList,
  signCard,
  verifyCard,
  verifyCardList,
  type CardContent,
} from "../../../server/protocol/oracleCards.ts";
import { memorySigner } from "../../../server/keys/signer.ts";

const [A, B, GAS] = ["a", "b", "gas"].map((name) => new Wallet(id(name))) as [Wallet, Wallet, Wallet];
const CHAIN_ID = 84_532;
const NOW_SEC = 1_800_000_000;

function cardOf(wallet: Wallet, changed: Partial<CardContent> = {}) {
  const content = {
    name: "Firm A",
    chainId: CHAIN_ID,
    reportAddress: wallet.address,
    gasAddress: GAS.address,
    url: "https://oracle.example.org",
    peerUrl: "https://peers.example.org",
    issuedAt: NOW_SEC,
    ...changed,
  };
  return signCard(content, (preimage) => memorySigner(wallet.signingKey).sign(preimage));
}

describe("an oracle's card", () => {
  it("is signed as a wallet would sign its typed data, in a domain of its own", async () => {
    const card = await cardOf(A);
    const members = "string name,address reportAddress,address gasAddress,string url,string peerUrl,uint64 issuedAt";
    const OracleCard = members.split(",").map((one) => ({ type: one.split(" ")[0]!, name: one.split(" ")[1]! }));
    const domain = { name: "Rackbond Oracle Card", version: "1", chainId: CHAIN_ID };
    expect(verifyTypedData(domain, { OracleCard }, card, card.signature)).to.equal(A.address);
  });

  it("is refused after a change of any field", async () => {
    const card = await cardOf(A);
    const other = "https://other.example.org";
    for (const changed of [
      { name: "Firm B" },
      { reportAddress: B.address },
      { gasAddress: B.address },
      { url: other },
      { peerUrl: other },
      { issuedAt: NOW_SEC + 1 },
    ])
      expect(() => verifyCard({ ...card, ...changed }, CHAIN_ID, NOW_SEC)).to.throw("Card_BadSignature");
    expect(() => verifyCard(card, 1, NOW_SEC)).to.throw("Card_OtherChain");
    expect(() => verifyCard({ ...card, chainId: 1 }, 1, NOW_SEC)).to.throw("Card_BadSignature");
  });

  it("is refused with a bad name, URL or gas key, although its key signed it", async () => {
    for (const [changed, code] of [
      [{ name: "Firm\u001b[2J" }, "Card_BadName"],
      [{ name: "Firm \u202eA" }, "Card_BadName"],
      [{ url: "https://user:secret@oracle.example.org" }, "Card_BadUrl"],
      [{ peerUrl: "http://peers.example.org" }, "Card_NotSecure"],
      [{ gasAddress: A.address }, "Card_BadGasKey"],
    ] as const)
      expect(await cardOf(A, changed).catch(String)).to.contain(code);
  });

  it("has URLs that mean nothing to a shell or a list, and plain http only to this machine", () => {
    expect(cardUrl("https://Oracle.example.org:443/a/", "url")).to.equal("https://oracle.example.org/a");
    expect(cardUrl("http://[::1]:3010", "url")).to.equal("http://[::1]:3010");
    for (const url of ["https://a,b.org", "https://a$(id).org", "https://a.org/?key=1", "ftp://a.org", "a.org"])
      expect(() => cardUrl(url, "url"), url).to.throw("Card_BadUrl");
    for (const url of ["http://10.0.0.1", "http://127.0.0.1.example.org"])
      expect(() => cardUrl(url, "url"), url).to.throw("Card_NotSecure");
    expect(() => cardName("x".repeat(97))).to.throw("Card_BadName");
  });
});

describe("a list of cards", () => {
  it("gives each key's newest card in any order, and keeps unknown fields", async () => {
    const [old, other] = [await cardOf(A), await cardOf(B)];
    const moved = { ...(await cardOf(A, { url: "https://new.example.org", issuedAt: NOW_SEC + 1 })), later: 1 };
    for (const cards of [
      [old, moved, other],
      [other, moved, old],
    ]) {
      const list = parseCardList({ cards, later: 2 });
      expect(list).to.include({ later: 2 });
      const found = cardsOfSigners(verifyCardList(list, CHAIN_ID, NOW_SEC).cards, [B.address, GAS.address, A.address]);
      expect(found).to.deep.equal([other, undefined, moved]);
    }
  });

  it("leaves out a card of the far future and a damaged one, and keeps the others", async () => {
    const [now, future] = [await cardOf(A), await cardOf(A, { issuedAt: NOW_SEC + MAX_CARD_LEAD_SEC + 1 })];
    const { cards, refused } = verifyCardList({ cards: [future, null, now] }, CHAIN_ID, NOW_SEC);
    expect(cards).to.deep.equal([now]);
    expect(refused.map(({ refusal }) => refusal.code)).to.deep.equal(["Card_Future", "Card_Malformed"]);
  });

  it("is refused above its size", () => {
    expect(() => parseCardList({ cards: Array.from({ length: 513 }, () => 0) })).to.throw("CardList_Malformed");
  });
});
