import { createDecipheriv, hkdfSync } from "node:crypto";

import { expect } from "chai";
import { TypedDataEncoder, ZeroAddress } from "ethers";

import { diceOf } from "../../../scripts/chaos/dice.ts";
import { readingOf, simulateFleet } from "../../../scripts/chaos/fleet.ts";
import { measureSealing } from "../../../server/cli/measure/sealing.ts";
import { bytesOf, hexOf, type Hex } from "../../../server/protocol/bytes.ts";
import { GROUP_ORDER, addCommitments } from "../../../server/protocol/sealed/commitment.ts";
import { keyFileText, readKeyFile } from "../../../server/protocol/sealed/keyFile.ts";
import { keyOf, scopeOf, scopeText } from "../../../server/protocol/sealed/keys.ts";
import {
  checkHidden,
  checkHiddenGrowth,
  checkSeal,
  opened,
  sealReading,
  withKey,
} from "../../../server/protocol/sealed/seal.ts";
import { SUM_NAMES } from "../../../server/protocol/sealed/sums.ts";
import { checkTotals, totalsByLot, totalsOf } from "../../../server/protocol/sealed/totals.ts";
import { aggregate, initialState, parseState, stateJson } from "../../../server/protocol/telemetry/aggregate.ts";
import { packReading, unpackReading } from "../../../server/protocol/telemetry/packed.ts";
import {
  SEALED_READING_TYPE,
  parseReading,
  readingDomain,
  readingHash,
  readingJson,
  type Reading,
} from "../../../server/protocol/telemetry/reading.ts";
import { checkReading } from "../../../server/protocol/telemetry/rules.ts";

/** The last hour of January 2026. */
const EPOCH = BigInt(Date.UTC(2026, 1, 1) / 3_600_000 - 1);
const DOMAIN = readingDomain(1n, ZeroAddress);
const SECRET: Hex = `0x${"5e".repeat(32)}`;
const KEYS = new Map([["lot 1", SECRET]]);
const SITE = { overheadE4: 12_345n, pueE4: 12_500n, cfeBps: 4_092n, gCO2ePerKWh: 369n, waterMlPerKWh: 1_800n };
const LOT = { lotId: 1n, gpuCount: 24n, tdpW: 700n, site: SITE };

describe("a sealed reading", () => {
  const { nodes } = simulateFleet("sealed", 1, 12, 2)[0]!;
  const dice = diceOf("sealed", "hours");
  const wholes = nodes.map((node) => readingOf(node, EPOCH, dice));
  const whole = wholes[0]!;
  const seal = (reading: Reading) => sealReading(reading, KEYS);
  const published = (reading: Reading) => parseReading(readingJson(reading));
  const changed = (reading: Reading, change: object) => ({
    ...reading,
    devices: reading.devices.map((device) => ({ ...device, ...change })),
  });

  it("opens with other libraries, by the steps of the rules", () => {
    const sealed = published(seal(whole));
    const { nonce, ciphertext } = sealed.seal!;
    const step = (key: Uint8Array, text: string, size = 32) =>
      new Uint8Array(hkdfSync("sha256", key, "rackbond sealed 1", text, size));
    const month = step(step(bytesOf(SECRET), "lot 1 node 1"), "lot 1 node 1 month 2026-01");
    const cipher = step(step(month, `lot 1 node 1 month 2026-01 reading ${nonce}`), "cipher", 44);
    const decipher = createDecipheriv("aes-256-gcm", cipher.subarray(0, 32), cipher.subarray(32));
    decipher.setAuthTag(bytesOf(ciphertext).subarray(-16));
    const plain = Buffer.concat([decipher.update(bytesOf(ciphertext).subarray(0, -16)), decipher.final()]);
    expect(hexOf(plain)).to.equal(hexOf(packReading(whole)));

    const member = (text: string) => ({ type: text.split(" ")[0]!, name: text.split(" ")[1]! });
    const structs = [...SEALED_READING_TYPE.matchAll(/(\w+)\((.*?)\)/g)];
    const types = Object.fromEntries(structs.map(([, name, members]) => [name!, members!.split(",").map(member)]));
    const reading = { ...sealed, isItMetered: false, itEnergyStartMJ: 0, itEnergyEndMJ: 0 };
    const domain = { name: "Rackbond Reading", version: "1", chainId: 1, verifyingContract: ZeroAddress };
    expect(readingHash(DOMAIN, sealed)).to.equal(TypedDataEncoder.hash(domain, types, { reading, ...sealed.seal }));
  });

  it("keeps the bytes under which earlier readings were published", () => {
    expect(readingHash(DOMAIN, seal(whole))).to.equal(
      "0x9ee4d38bceff9ef9394273a2dc668c506be48cbdfbfae389a31239068b992dca",
    );
  });

  it("shows the same of an idle host and of a busy one, and shares no nonce", () => {
    const idle = changed({ ...whole, itEnergy: null }, { allocatedSec: 0n, workUnits: 0n, flagsBitmap: 9 });
    const [{ seal: one, ...shown }, { seal: other, ...shownToo }] = [readingJson(seal(whole)), readingJson(seal(idle))];
    expect(shown).to.deep.equal(shownToo);
    expect(one).to.have.keys("nonce", "commitment", "ciphertext");
    expect(one!.ciphertext).to.have.length(other!.ciphertext.length);
    expect(one!.nonce).not.to.equal(other!.nonce);
    expect(readingJson(opened(unpackReading(packReading(seal(whole)))))).to.deep.equal(readingJson(whole));
  });

  it("opens with its month's key, and with that of no other month or node", () => {
    const key = keyOf(KEYS, scopeOf(whole))!;
    const open = (sealed: Reading, name: string) => withKey(sealed, keyOf(new Map([[name, key]]), scopeOf(sealed))!);
    const name = scopeText(scopeOf(whole));
    expect(readingJson(opened(open(published(seal(whole)), name)))).to.deep.equal(readingJson(whole));
    for (const other of [readingOf(nodes[0]!, EPOCH + 1n, dice), wholes[1]!]) {
      expect(keyOf(new Map([[name, key]]), scopeOf(seal(other)))).to.equal(undefined);
      expect(() => open(published(seal(other)), scopeText(scopeOf(other)))).to.throw("Seal_WrongKey");
    }
  });

  it("is refused if its parts disagree, in words without a hidden figure", () => {
    const sealed = seal(whole);
    const forged = (change: object) => ({ ...sealed, seal: { ...sealed.seal!, ...change } });
    expect(() => checkSeal(changed(sealed, { availableSec: 3600n }))).to.throw("Seal_OtherReading");
    expect(() => checkSeal(forged({ commitment: seal(wholes[1]!).seal!.commitment }))).to.throw("Seal_WrongCommitment");
    expect(() => checkReading(forged({ ciphertext: "0x00" }), EPOCH, LOT)).to.throw("Seal_WrongSize");
    expect(() => checkReading(changed(sealed, { workUnits: 1n }), EPOCH, LOT)).to.throw("Seal_NotBlank");
    expect(() => checkReading({ ...sealed, itEnergy: { startMJ: 0n, endMJ: 1n } }, EPOCH, LOT)).to.throw(
      "Seal_NotBlank",
    );
    expect(() => published({ ...sealed, seal: undefined })).to.throw("Reading_Malformed");
    expect(() => published({ ...whole, seal: sealed.seal })).to.throw("Reading_Malformed");
    expect(() => checkHidden(seal(changed(whole, { workUnits: 1n << 25n })), LOT)).to.throw(
      /^Reading_WorkImplausible: nodeId 1, epoch \d+$/,
    );
  });

  for (const [name, overheadE4, wallMJ] of [
    ["usual hosts", SITE.overheadE4, undefined],
    ["an overhead that puts some hosts above their bound", 31_111n, undefined],
    ["wall meters that run wild", SITE.overheadE4, 2n ** 64n - 1n],
  ] as const) {
    it(`gives the meter of open readings, also beside them: ${name}`, () => {
      const lot = { ...LOT, site: { ...SITE, overheadE4 } };
      const given = wholes.map((one, i) =>
        wallMJ && i < 3 ? { ...one, itEnergy: { startMJ: 0n, endMJ: wallMJ } } : one,
      );
      const stateWith = (sealedCount: number) => {
        const readings = given.map((one, i) => (i < sealedCount ? seal(one) : one));
        const set = readings.map((reading) => ({ reading, readingHash: SECRET, signature: hexOf(new Uint8Array(64)) }));
        const { state } = aggregate(EPOCH, initialState(EPOCH), [lot], set, totalsByLot([lot], set));
        const { sealed, ...rest } = parseState(stateJson(state)).lots[0]!;
        if (sealedCount === 0) return rest;
        checkTotals(lot, readings.slice(0, sealedCount).map(published), sealed!);
        expect(sealed!.cappedE4MJ > 0n).to.equal(name !== "usual hosts");
        expect(() => aggregate(EPOCH, initialState(EPOCH), [lot], set)).to.throw("Aggregate_TotalsUnmatched");
        return rest;
      };
      for (const sealedCount of [9, 12]) expect(stateWith(sealedCount)).to.deep.equal(stateWith(0));
    });
  }

  it("may begin its counters anew after as long a silence as an open one", () => {
    const after = (count: bigint) => () =>
      checkHiddenGrowth(seal(readingOf(nodes[0]!, EPOCH + count, dice)), seal(whole));
    expect(after(73n)).to.throw("Reading_CounterFell");
    expect(after(74n)).not.to.throw();
  });

  it("fits no total that is off by one, or by the order of the group", () => {
    const totals = totalsOf(LOT, wholes.map(seal));
    const sealed = wholes.map(seal).map(published);
    const check = (name: keyof typeof totals, by: bigint) => () =>
      checkTotals(LOT, sealed, { ...totals, [name]: totals[name] + by });
    for (const name of [...SUM_NAMES, "blinding"] as const) {
      for (const by of [1n, -1n]) expect(check(name, by), name).to.throw("Seal_WrongSum");
      expect(check(name, GROUP_ORDER), name).to.throw("Seal_TotalOutOfBounds");
    }
    expect(check("cappedE4MJ", totals.gpuMJ * 10_000n)).to.throw("Seal_TotalOutOfBounds");
    expect(() => checkTotals(LOT, [...sealed, sealed[0]!], totals)).to.throw("Seal_WrongSum");
    expect(() => addCommitments([`0x${"01".repeat(64)}`])).to.throw("Seal_NotAPoint");
  });

  it("has a file of keys that reads after an editor saved it, and whose errors quote no key", () => {
    const saved = `\ufeff${keyFileText(KEYS).toUpperCase().replaceAll("\n", " \r\n")}`;
    for (const encoding of ["utf8", "utf16le"] as const)
      expect(readKeyFile(Buffer.from(saved, encoding))).to.deep.equal(KEYS);
    for (const text of ["", `lot 1 ${SECRET}0`, `lot 1 ${SECRET}\nlot 1 ${SECRET.replace("5", "6")}`])
      expect(() => readKeyFile(Buffer.from(text))).to.throw(/^(?!.*5e5e).*; /);
  });

  it("is measured beside an open one", () => {
    const rows: Record<string, unknown>[] = [];
    measureSealing(2, (row) => rows.push(row));
    expect(rows.map(({ measure, sentBytes }) => [measure, sentBytes])).to.deep.equal([
      ["open", 828],
      ["sealed", 1736],
    ]);
  });
});
