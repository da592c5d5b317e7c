import { expect } from "chai";
import { id } from "ethers";

import { INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { runHere } from "../../worlds/commands.ts";
import { START_AT } from "../../worlds/withProgram.ts";
import { YEAR_SEC, startAttesting, type AttestingStage, type StatedLot } from "./attestingStage.ts";

const FUTURE = { commissionedAt: START_AT + 60 * YEAR_SEC };
const CONTRADICTIONS = [
  ["256 GPUs and a list of two", { gpuCount: 256 }, "Inventory_WrongCount", "256 GPUs, but its list has 2"],
  ["a first day of service in the future", FUTURE, "Inventory_NotInService", "in the future (2085-12-17"],
] as const;

describe("What an operator states of a lot", () => {
  let stage: AttestingStage;
  before(async () => void (stage = await startAttesting()));
  after(() => stage.stop());

  const classOf = async ({ lotId }: StatedLot) => Number(await stage.registry.evidenceClass(lotId));
  const expectAll = async (lot: StatedLot, wantedCode: number, ...parts: string[]) => {
    for (const [name, attest] of Object.entries(stage.ways)) {
      const { code, text } = await attest(lot);
      expect(code, `${name}: ${text}`).to.equal(wantedCode);
      for (const part of parts) expect(text, name).to.include(part);
    }
  };

  describe("if it is true", () => {
    it("is attested by each command, one level after the other", async () => {
      const lot = await stage.register();
      expect((await stage.inventory(lot)).out).to.include("2 of 2 registered GPUs are in your list; differences: 0");
      await stage.vendor(lot);
      for (const level of [3, 4]) await stage.govern("renewSeen", level, lot, "--api", stage.program.apiUrl);
      expect(await classOf(lot)).to.equal(4);
    });

    it("is shown by each way, with what that leaves unchecked", async () => {
      const lot = await stage.register();
      const shown = ["Iran (IR)", "IR-NORTH", "30,000.00 tUSD", "2023-01-02", stage.operator.address, lot.root];
      await expectAll(lot, 0, ...shown, "the exact model, the cost, the age, who owns the GPUs, the site, its country");
      const uncheckedIn = ({ out }: { out: string }) =>
        (JSON.parse(out) as { registration: { unchecked: string[] } }).registration.unchecked;
      const open = [
        "gpuNames",
        "modelName",
        "costAssets",
        "commissionedAt",
        "operator",
        "siteId",
        "country",
        "gridZone",
      ];
      expect(uncheckedIn(await stage.inventory(lot, "--dry-run", "--json"))).to.deep.equal(open);
      expect(uncheckedIn(await stage.vendor(lot, "--dry-run", "--json"))).to.deep.equal(open);
      expect((await stage.govern("attest", 1, lot, "--dry-run")).said).to.include("that the GPUs exist, both the");
    });

    it("is shown to a co-signer by govern decode", async () => {
      const { lotId } = await stage.register();
      const data = INTERFACES.registry.encodeFunctionData("attest", [lotId, 4, 2n ** 32n, id("seen")]);
      const { auditor } = stage.world.cast;
      const { out } = await stage.run("govern", "decode", auditor.address, await stage.registry.getAddress(), data);
      expect(out).to.include("Registered GPUs: 2").and.include("Country: Iran (IR)");
    });

    it("has its model checked against the chain if the auditor's list names it in every row", async () => {
      const lot = await stage.register();
      const exact = "NVIDIA H100 80GB HBM3";
      expect((await stage.dialog(lot, [exact, exact])).text).not.to.include("the exact model");
      for (const models of [[exact], [exact, "H100"]])
        expect((await stage.dialog(lot, models)).text).to.include("the exact model");
      expect((await stage.dialog(lot, ["H100", "NVIDIA A100"])).text).to.include("Inventory_OtherModel");
    });

    it("gets no call from attest without a chain, which can compare nothing", async () => {
      const words = [...(await stage.vendorArguments(await stage.register())), "--json"];
      const { out } = await runHere(stage.world.folder, {}, words);
      expect(JSON.parse(out)).to.include({ deviceCount: 2, verb: null, data: null });
    });
  });

  for (const [name, stated, refusal, difference] of CONTRADICTIONS)
    describe(`with ${name}`, () => {
      it("is refused by each way, and nothing is sent", async () => {
        const lot = await stage.register(stated);
        await expectAll(lot, 1, refusal, difference);
        await stage.inventory(lot);
        await stage.vendor(lot, "--with-inventory");
        await stage.govern("attest", 4, lot);
        expect(await classOf(lot)).to.equal(0);
      });

      it("is not renewed if the operator has pledged the lot to itself", async () => {
        const lot = await stage.register(stated);
        await stage.bypass(lot);
        await stage.pledge(lot, stage.operator.address);
        await expectAll(lot, 1, refusal);
      });

      it("is not renewed without a lien, and is renewed in a facility with the difference shown", async () => {
        const lot = await stage.register(stated);
        await stage.bypass(lot);
        await expectAll(lot, 1, refusal);
        await stage.pledge(lot, stage.facility);
        await expectAll(lot, 0, "DIFFERENCE:", difference, `pledged to the facility ${stage.facility}`);
        expect((await stage.inventory(lot)).out).to.include("differences: 1");
        expect((await stage.registry.attestations(lot.lotId, 1)).evidenceHash).not.to.equal(id("unchecked"));
      });
    });

  describe("of a pledged lot", () => {
    it("gets level 3 again after a move, although its count is wrong", async () => {
      const lot = await stage.register({ gpuCount: 3 });
      await stage.bypass(lot);
      await stage.pledge(lot, stage.facility);
      await send(stage.registry.moveLot(lot.lotId, await stage.registry.siteCount()));
      await stage.govern("renewSeen", 3, lot);
      expect(await classOf(lot)).to.equal(3);
    });

    it("is refused if the list was shortened after the draw", async () => {
      const lot = await stage.register();
      await stage.bypass(lot);
      await stage.pledge(lot, stage.facility);
      await expectAll(await stage.swap(lot, stage.listOf([lot.boards[0]!.name])), 1, "Inventory_WrongCount");
    });

    it("keeps its way after a repair if only its day is wrong", async () => {
      const lot = await stage.register(FUTURE);
      await stage.bypass(lot);
      await stage.pledge(lot, stage.facility);
      await expectAll(await stage.swap(lot, stage.newList(2)), 0, "in the future");
    });
  });

  describe("in the review of govern", () => {
    it("counts a GPU once that the list has twice", async () => {
      const { name } = stage.newList(1).boards[0]!;
      const lot = await stage.register({}, stage.listOf([name, name]));
      expect((await stage.govern("attest", 4, lot)).said).to.include("2 GPUs, but its list has 1 distinct GPU");
    });

    it("names the count as unchecked without the list, and refuses one that no list can have", async () => {
      const unpublished = (gpuCount: number) => stage.register({ gpuCount }, stage.newList(1), false);
      const { code, said } = await stage.govern("attest", 1, await unpublished(2 ** 20), "--dry-run");
      expect([code, said.includes("GPU, the number of GPUs,")], said).to.deep.equal([0, true]);
      expect((await stage.govern("attest", 1, await unpublished(2 ** 20 + 1))).said).to.include("Inventory_WrongCount");
    });
  });
});

describe("auditor reserves", () => {
  let stage: AttestingStage;
  before(async () => void (stage = await startAttesting()));
  after(() => stage.stop());

  it("fails for each attested or pledged lot that it cannot check, or that contradicts its registration", async () => {
    const codes = async () => [
      (await stage.run("auditor", "reserves")).code,
      (await stage.run("auditor", "reserves", "--accept-partial")).code,
    ];
    expect(await codes()).to.deep.equal([0, 0]);
    const short = await stage.register({ gpuCount: 256 });
    const early = await stage.register(FUTURE);
    const hidden = await stage.register({}, stage.newList(2), false);
    const revoked = await stage.register({ gpuCount: 8, commissionedAt: 2n ** 64n - 1n });
    await stage.bypass(hidden);
    expect(await codes()).to.deep.equal([1, 0]);
    for (const lot of [short, early, revoked, await stage.register()]) await stage.bypass(lot);
    await stage.pledge(short, stage.operator.address);
    await stage.pledge(revoked, stage.facility);
    await send(stage.bypassing.revokeAttestation(revoked.lotId, 1));
    await stage.register({ gpuCount: 256, ...FUTURE });

    expect(await codes()).to.deep.equal([1, 1]);
    const { out } = await stage.run("auditor", "reserves");
    expect(out)
      .to.include(`registry.revokeAttestation ${short.lotId} 1`)
      .and.include(`It is pledged to the facility ${stage.facility}`)
      .and.include("7 attested lots; contradicting the registration: 3; list not read: 1");
    const { lotWarnings } = JSON.parse((await stage.run("auditor", "reserves", "--json")).out) as {
      lotWarnings: { lotId: string; kind: string }[];
    };
    expect(lotWarnings.map(({ lotId, kind }) => [BigInt(lotId), kind])).to.deep.equal([
      [short.lotId, "wrongCount"],
      [early.lotId, "futureDay"],
      [hidden.lotId, "unchecked"],
      [revoked.lotId, "wrongCount"],
      [revoked.lotId, "futureDay"],
    ]);
  });
});
