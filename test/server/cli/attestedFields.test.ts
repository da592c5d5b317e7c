import { expect } from "chai";
import { encodeBytes32String, hexlify, id, toUtf8Bytes } from "ethers";
import fc from "fast-check";

import { INTERFACES, contractsAt, send } from "../../../server/protocol/contracts.ts";
import { IS_DEEP } from "../../deep.ts";
import { START_AT } from "../../worlds/withProgram.ts";
import { startAttesting, type AttestingStage } from "./attestingStage.ts";

// One argument of a true lot's registration is changed. Every way to attest must refuse the lot, or print that value.

const RUN_COUNT = IS_DEEP ? 12 : 3;
const OTHER_MODELS = ["NVIDIA H200", "NVIDIA A100-SXM4-80GB", "NVIDIA GH200 480GB"];

/** A changed value, and the text by which an auditor would recognise it. */
type Change = { readonly value: unknown; readonly shown: string };

const grouped = (count: bigint) => count.toLocaleString("en-US");
const bytes32 = fc.uint8Array({ minLength: 32, maxLength: 32 }).map((bytes) => hexlify(bytes.fill(0xff, 0, 1)));
const dayText = (at: bigint) =>
  at < 253_402_300_800n ? new Date(Number(at) * 1000).toISOString().slice(0, 10) : "after the year 9999";

describe("An attestation of a lot with one field changed", () => {
  let stage: AttestingStage;
  const siteIds: bigint[] = [];
  const newSite = async (changed: Record<string, unknown> = {}) => {
    const { countryCode, gridZone } = { ...stage.trueSite, ...changed };
    await send(stage.registry.registerSite(countryCode, gridZone));
    return await stage.registry.siteCount();
  };
  before(async () => {
    stage = await startAttesting();
    const { deployment, cast, provider } = stage.world;
    const { registry } = contractsAt(deployment.addresses, cast.admin.connect(provider));
    for (const name of OTHER_MODELS) await send(registry.addModel(name, 700));
    while (siteIds.length < 3) siteIds.push(await newSite());
  });
  after(() => stage.stop());

  const CHANGES: Record<string, fc.Arbitrary<Change>> = {
    siteId: fc.nat(2).map((place) => ({ value: siteIds[place], shown: `Site ${siteIds[place]!} ` })),
    modelId: fc.constantFrom(...OTHER_MODELS).map((name) => ({ value: id(name), shown: name })),
    gpuCount: fc
      .oneof(fc.constant(1n), fc.bigInt(3n, 1000n), fc.bigInt(3n, 2n ** 32n - 1n))
      .map((value) => ({ value, shown: `Registered GPUs ${grouped(value)} ` })),
    costAssets: fc
      .oneof(fc.bigInt(1n, 10n ** 9n), fc.bigInt(1n, 2n ** 256n / 10n ** 6n))
      .map((dollars) => ({ value: dollars * 10n ** 6n, shown: ` ${grouped(dollars)}.00 tUSD` })),
    commissionedAt: fc
      .oneof(fc.bigInt(1n, BigInt(START_AT)), fc.bigInt(1n, 2n ** 32n), fc.bigInt(1n, 2n ** 64n - 1n))
      .map((value) => ({ value, shown: dayText(value) })),
    identityRoot: bytes32.map((value) => ({ value, shown: value })),
    countryCode: fc
      .stringMatching(/^[A-Z]{2}$/)
      .map((code) => ({ value: hexlify(toUtf8Bytes(code)), shown: `(${code})` })),
    gridZone: fc.oneof(
      fc.stringMatching(/^[A-Z][A-Z0-9-]{3,30}$/).map((name) => ({ value: encodeBytes32String(name), shown: name })),
      bytes32.map((value) => ({ value, shown: value })),
    ),
  };

  for (const verb of ["registerLot", "registerSite"] as const)
    for (const { name: field } of INTERFACES.registry.getFunction(verb).inputs)
      it(`refuses or prints ${field} of ${verb}`, async () => {
        expect(CHANGES, "add the values of this field").to.have.property(field);
        let shownCount = 0;
        const property = fc.asyncProperty(CHANGES[field]!, async ({ value, shown }) => {
          const changed = { [field]: value };
          const lot = await stage.register(verb === "registerLot" ? changed : { siteId: await newSite(changed) });
          for (const [name, attest] of Object.entries(stage.ways)) {
            const { code, text } = await attest(lot);
            if (code === 0) expect(text.replace(/:?\s+/g, " "), name).to.include(shown);
            else expect(text, name).to.match(/Inventory_|_NotAsSeen|_OtherModel|_WrongRoot|are not published/);
            if (code === 0) shownCount++;
          }
        });
        await fc.assert(property, { numRuns: RUN_COUNT, endOnFailure: true });
        // Only these two can contradict the evidence of every way.
        if (!["gpuCount", "commissionedAt"].includes(field)) expect(shownCount).to.be.above(0);
      });
});
