import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet } from "ethers";

import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import { openNameIntake } from "../../../server/ingest/nameIntake.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import {
  NamesHash,
  namesDomain,
  parseNames,
  signNames,
  type NamesSignature,
} from "../../../server/audit/signedNames.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { boardLine, type Board } from "../../../server/protocol/telemetry/boardNames.ts";
import { identityLines } from "../../../server/protocol/telemetry/identityTree.ts";
import { openFiles, type Files } from "../../../server/store/files.ts";
import type { Store } from "../../../server/store/store.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";
import { openStoreIn } from "../../worlds/database.ts";

const HEAD_AT = 1_000_000n;

describe("PUT /v1/files/boards/{identityRoot}", () => {
  let folder: string;
  let store: Store;
  let files: Files;
  let app: Api;
  const [operator, stranger, buyer] = [Wallet.createRandom(), Wallet.createRandom(), Wallet.createRandom()];
  const domain = namesDomain(31_337, `0x${"11".repeat(20)}`);
  const [root, soldRoot, unknownRoot] = ["own", "sold", "nobody's"].map(keccakText) as [Hex, Hex, Hex];
  const longRoot = keccakText("long");
  const boards: Board[] = [1, 2].map((last) => ({
    name: `165492300010${last}`,
    nodeId: 1n,
    uuid: `GPU-5F2C9A10-77AA-4C1E-9D3B-1B0F6E2D4A0${last}`,
  }));

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-names-"));
    store = await openStoreIn(join(folder, "data"));
    const lot = (identityRoot: Hex) => ({ gpuCount: "2", tdpW: "700", identityRoot });
    const told: [string, Record<string, Json>][] = [
      ["LotRegistered", { lotId: "1", siteId: "1", operator: operator.address, lot: lot(root) }],
      // A copy of the root gives no right to speak for the first lot.
      ["LotRegistered", { lotId: "2", siteId: "2", operator: stranger.address, lot: lot(root) }],
      ["LotRegistered", { lotId: "3", siteId: "1", operator: operator.address, lot: lot(soldRoot) }],
      ["LotPassed", { lotId: "3", operator: buyer.address, seller: operator.address }],
      [
        "LotRegistered",
        { lotId: "4", siteId: "1", operator: stranger.address, lot: { ...lot(longRoot), gpuCount: "1025" } },
      ],
    ];
    for (const [index, [name, args]] of told.entries()) {
      const place = { block: BigInt(index), logIndex: 0, txHash: keccakText(String(index)), contract: "registry" };
      await insertBlocks(store.db, [{ number: place.block, hash: place.txHash, time: HEAD_AT }]);
      await insertEvents(store.db, [{ ...place, address: `0x${"11".repeat(20)}`, name, args }]);
    }
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(async () => {
    files = await openFiles(join(folder, "files"));
    for (const one of [root, soldRoot]) await files.put("identities", one, identityLines(boards));
    const names = openNameIntake({ db: store.db, files, minFreeBytes: 0, domain });
    app = await buildApp({ config: testConfig({}), sources: sampleSources({ names }) });
  });
  afterEach(async () => {
    await app.close();
    rmSync(join(folder, "files"), { recursive: true, force: true });
  });

  const put = async (identityRoot: Hex, text: string) => {
    const headers = { "content-type": "application/x-ndjson" };
    const url = `/v1/files/boards/${identityRoot}`;
    const answer = await app.inject({ method: "PUT", url, headers, payload: text });
    const { outcome, code } = answer.json<{ outcome?: string; code?: string }>();
    return `${answer.statusCode} ${outcome ?? code}`;
  };
  const joinedLines = (lines: readonly string[]) => lines.map((line) => `${line}\n`).join("");
  const signed = async (
    by: Wallet | typeof operator,
    list: readonly Board[] = boards,
    changed: Partial<NamesSignature> = {},
  ) => {
    const hash = new NamesHash();
    for (const board of list) hash.add(board);
    const names = { identityRoot: root, namesHash: hash.end(), signedAt: HEAD_AT, ...changed };
    return joinedLines([await signNames(by, domain, names), ...list.map(boardLine)]);
  };

  it("keeps names that the lot's operator signed, with the signature, and replaces them by later ones", async () => {
    expect(await put(root, await signed(operator))).to.equal("200 kept");
    expect(await put(root, await signed(operator))).to.equal("200 known");
    const read = await parseNames(domain, root, files.open("boards", root));
    expect(read).to.deep.equal({ boards, signer: operator.address });
    const more = boards.map((board, index) => ({ ...board, ueid: `${index}`.repeat(48) }));
    expect(await put(root, await signed(operator, more, { signedAt: HEAD_AT + 1n }))).to.equal("200 kept");
    expect(await put(root, await signed(operator)), "the earlier names again").to.equal("422 Names_Older");
    expect((await parseNames(domain, root, files.open("boards", root))).boards).to.deep.equal(more);
  });

  describe("of a long list", () => {
    const long = Array.from({ length: 1_025 }, (_, place): Board => ({ name: `SERIAL-${place}`, nodeId: 1n }));
    const rename = (list: Board[], digit: number) => list.with(0, { ...list[0]!, ueid: String(digit).repeat(48) });
    const putLong = async (digit: number) =>
      await put(longRoot, await signed(stranger, rename(long, digit), { identityRoot: longRoot }));
    beforeEach(() => files.put("identities", longRoot, identityLines(long)));

    it("are replaced once in ten minutes, and those of a short list at any time", async () => {
      const outcomes = [await putLong(1), await putLong(2), await putLong(3), await putLong(2)];
      expect(outcomes).to.deep.equal(["200 kept", "200 kept", "429 Names_TooOften", "200 known"]);
      for (const digit of [1, 2, 3])
        expect(await put(root, await signed(operator, rename(boards, digit)))).to.equal("200 kept");
    });

    it("do not go into the disk's reserve while the lot is not attested", async () => {
      await app.close();
      const names = openNameIntake({ db: store.db, files, minFreeBytes: 0, reservedBytes: 2 ** 60, domain });
      app = await buildApp({ config: testConfig({}), sources: sampleSources({ names }) });
      expect(await putLong(1)).to.equal("503 Files_DiskReserved");
      expect(await put(root, await signed(operator))).to.equal("200 kept");
    });
  });

  it("takes them from nobody else: not from a lot with the same root, nor from a former operator", async () => {
    expect(await put(root, await signed(stranger))).to.equal("422 Names_NotOperator");
    const sold = { identityRoot: soldRoot };
    expect(await put(soldRoot, await signed(operator, boards, sold))).to.equal("422 Names_NotOperator");
    expect(await put(soldRoot, await signed(buyer, boards, sold))).to.equal("200 kept");
    expect(await put(unknownRoot, await signed(operator))).to.equal("404 Lot_Unknown");
    expect(readdirSync(join(folder, "files", "boards"))).to.deep.equal([`${soldRoot}.ndjson.zst`]);
  });

  it("keeps nothing that was changed, is another lot's, or is not signed", async () => {
    const whole = await signed(operator);
    const [first, ...lines] = whole.trimEnd().split("\n");
    const swapped = [boards[1]!, boards[0]!];
    const cases: [string, string][] = [
      [joinedLines(boards.map(boardLine)), "422 Names_NotSigned"],
      [joinedLines([first!.replace('"version":1', '"version":2'), ...lines]), "422 Names_BadSignatureLine"],
      [whole.replaceAll("4A01", "4A09"), "422 Names_Changed"],
      [joinedLines([first!, lines[0]!]), "422 Names_OtherBoards"],
      [await signed(operator, swapped), "422 Names_OtherBoards"],
      [await signed(operator, boards, { identityRoot: soldRoot }), "422 Names_OtherRoot"],
      [await signed(operator, boards, { signedAt: HEAD_AT + 7_200n }), "422 Names_FromFuture"],
      [whole.trimEnd(), "422 Lines_Truncated"],
    ];
    for (const [text, expected] of cases) expect(await put(root, text), expected).to.equal(expected);
    rmSync(join(folder, "files", "identities", `${root}.ndjson.zst`));
    expect(await put(root, whole)).to.equal("422 Names_NoIdentities");
    expect(readdirSync(join(folder, "files", "boards"))).to.deep.equal([]);
  });

  it("are served without being cached for ever, because they can be replaced", async () => {
    const file = await files.find("identities", root);
    const served = await buildApp({
      config: testConfig({}),
      sources: sampleSources({ file: () => Promise.resolve(file) }),
    });
    try {
      const cacheOf = async (kind: string) =>
        (await served.inject(`/v1/files/${kind}/${root}`)).headers["cache-control"];
      expect([await cacheOf("boards"), await cacheOf("identities")]).to.deep.equal([
        "no-cache",
        "public, max-age=31536000, immutable",
      ]);
    } finally {
      await served.close();
    }
  });
});
