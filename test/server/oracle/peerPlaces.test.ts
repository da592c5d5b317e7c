import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { openPeerBook } from "../../../server/oracle/peerBook.ts";
import { placeFinder, type PlaceRules } from "../../../server/oracle/peerPlaces.ts";
import { signCard } from "../../../server/protocol/oracleCards.ts";
import { CALLERS, signingWith } from "../../worlds/peerPorts.ts";
import { serve } from "../agent/places.ts";

const [OWN, PEER, NEXT, GAS] = CALLERS as [Wallet, Wallet, Wallet, Wallet];

const cardOf = (wallet: Wallet, host: string, issuedAt = 1) =>
  signCard(
    {
      name: "Firm",
      chainId: 1,
      reportAddress: wallet.address,
      gasAddress: GAS.address,
      url: `https://${host}/public`,
      peerUrl: `https://${host}`,
      issuedAt,
    },
    signingWith(wallet),
  );

describe("the places of an oracle's peers", () => {
  let folder: string;
  let rules: PlaceRules;
  const list = (...cards: unknown[]) => writeFileSync(rules.listFile, JSON.stringify({ cards }));
  const urlsOf = ({ places }: ReturnType<ReturnType<typeof placeFinder>>) => places.map(({ url }) => url);
  const signers = [OWN.address, PEER.address];

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-places-"));
    const keys = { reportAddress: OWN.address, gasAddress: GAS.address };
    rules = {
      ...keys,
      peerUrls: undefined,
      listFile: join(folder, "oracles.json"),
      chainId: 1,
      isPrivateAllowed: false,
    };
    list(await cardOf(NEXT, "next"), await cardOf(PEER, "peer", 2), await cardOf(OWN, "own"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("are those of the signers' cards in the chain's order, and its own listener", () => {
    const find = placeFinder(rules);
    expect(urlsOf(find(signers, "http://here"))).to.deep.equal(["http://here", "https://peer"]);
    expect(urlsOf(find([NEXT.address, OWN.address], "http://here"))).to.deep.equal(["https://next", "http://here"]);
    expect(find(signers).places[1]).to.include({ isPublicOnly: true, isPublicPort: false });
  });

  it("are the public ports while its key is no signer", () => {
    const { places } = placeFinder(rules)([PEER.address]);
    expect(places[0]).to.include({ url: "https://peer/public", isPublicPort: true });
  });

  it("follow a newer card, but not an older, a forged or a damaged list", async () => {
    const find = placeFinder(rules);
    find(signers);
    const forged = { ...(await cardOf(NEXT, "forged", 9)), reportAddress: PEER.address };
    list(await cardOf(PEER, "old", 1), forged);
    expect(urlsOf(find(signers))).to.deep.equal(["https://own", "https://peer"]);
    expect(find(signers).warnings.join()).to.match(/card 2 .* is left out: Card_BadSignature/);
    writeFileSync(rules.listFile, "{");
    expect(urlsOf(find(signers))).to.deep.equal(["https://own", "https://peer"]);
    expect(find(signers).warnings.join()).to.contain("cannot read the list");
    list(await cardOf(PEER, "moved", 3));
    expect(find(signers).warnings).to.deep.equal([]);
    expect(urlsOf(find(signers))).to.deep.equal(["https://own", "https://moved"]);
  });

  it("come with a warning if the list has lost a peer's newest card, which the next start would lack", async () => {
    const find = placeFinder(rules);
    expect(find(signers).warnings).to.deep.equal([]);
    for (const left of [[await cardOf(PEER, "old", 1)], []]) {
      list(await cardOf(OWN, "own"), ...left);
      expect(find(signers).warnings.join()).to.contain(`lacks the newest card of the signer ${PEER.address}`);
    }
  });

  it("name a signer without a card, and another gas key than the own card's", () => {
    const { warnings } = placeFinder({ ...rules, gasAddress: NEXT.address })([OWN.address, GAS.address]);
    expect(warnings.join()).to.contain(`the gas key is ${NEXT.address}`).and.contain(`signer ${GAS.address}`);
  });

  it("are RACKBOND_PEERS if that is set", () => {
    expect(urlsOf(placeFinder({ ...rules, peerUrls: "http://a,http://b" })(signers))).to.deep.equal([
      "http://a",
      "http://b",
    ]);
  });
});

describe("a book of peers", () => {
  let asked: string[];
  let server: Awaited<ReturnType<typeof serve>>;
  beforeEach(async () => {
    asked = [];
    server = await serve(({ url }, response) => response.end(void asked.push(url!)));
  });
  afterEach(() => server.close());

  it("lets a peer that a running vote holds ask its new address", async () => {
    const book = openPeerBook(10_000, undefined, () => undefined);
    book.set([{ url: undefined }]);
    const [peer] = book.peers();
    expect(await peer!.inventory(1n).catch(String)).to.contain("has no card");
    for (const path of ["old", "new"]) {
      book.set([{ url: `${server.url}/${path}` }]);
      await peer!.inventory(1n);
    }
    expect(asked).to.deep.equal(["/old/peer/v1/inventory/1", "/new/peer/v1/inventory/1"]);
  });

  it("does not follow a card to this machine, by address or by name", async () => {
    const book = openPeerBook(10_000, undefined, () => undefined);
    book.set([server.url, server.url.replace("127.0.0.1", "localhost")].map((url) => ({ url, isPublicOnly: true })));
    for (const peer of book.peers()) expect(await peer.inventory(1n).catch(String)).to.contain("private network");
    expect(asked).to.deep.equal([]);
  });
});
