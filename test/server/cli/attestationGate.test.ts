import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

import { expect } from "chai";
import { concat, id } from "ethers";

import { batchText } from "../../../server/protocol/safe.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { fund } from "../../../world/seed.ts";
import { writeKeystore } from "../../worlds/keystores.ts";
import { startAttesting, type AttestingStage, type StatedLot } from "./attestingStage.ts";
import { makeTwoNames } from "./twoNames.ts";

describe("On a public chain", function () {
  this.timeout(300_000);
  let stage: AttestingStage;
  before(async () => void (stage = await startAttesting()));
  after(() => stage.stop());

  const at = (name: string) => join(stage.world.folder, name);
  type Outcome = Awaited<ReturnType<AttestingStage["run"]>>;
  const expectRefused = ({ code, said }: Outcome, text: string) =>
    expect([code !== 0, said.includes(text)], said).to.deep.equal([true, true]);
  const expectPassed = ({ code, said }: Outcome) => expect(code, said).to.equal(0);
  /** The losses that the evidence on the chain records. */
  const readAccepted = async ({ lotId }: StatedLot) => {
    const { evidenceHash } = await stage.registry.attestations(lotId, 1);
    const text = readFileSync(resolve(at("evidence"), `${evidenceHash}.ndjson`), "utf8");
    const { accepted = [] } = JSON.parse(text.split("\n")[0]!) as { accepted?: { loss: string }[] };
    return accepted.map(({ loss }) => loss);
  };

  describe("govern", () => {
    it("gives neither level 1 nor level 2, by any call, for a multisig, or from a file", async () => {
      const lot = await stage.register();
      const { address: from } = stage.world.cast.auditor;
      const { to, data } = await stage.registry.attest.populateTransaction(lot.lotId, 1, 2n ** 32n, id("invented"));
      writeFileSync(at("made.json"), batchText({ chainId: 11_155_111, from, calls: [{ to, data }] }));
      await stage.inPublic("test", async () => {
        for (const outcome of [
          await stage.govern("attest", 3, lot),
          await stage.govern("attestSeen", 1, lot, "--as", from, "--safe-file", "safe.json"),
          await stage.govern("renew", 1, lot),
          await stage.govern("renewSeen", 2, lot),
          await stage.run("govern", "send", "made.json"),
        ])
          expectRefused(outcome, "Use rackbond auditor inventory");
      });
      expect(existsSync(at("safe.json"))).to.equal(false);
    });

    it("gives level 3 only if it can read the lot's list", async () => {
      const [lot, hidden] = [await stage.register(), await stage.register({}, stage.newList(2), false)];
      await stage.inPublic("real", async () => {
        expectPassed(await stage.govern("renewSeen", 3, lot, "--dry-run"));
        expectRefused(await stage.govern("renewSeen", 3, hidden), "cannot be counted");
      });
    });
  });

  describe("an inventory", () => {
    it("needs neither both names nor invoices for test money", async () => {
      const lot = await stage.register();
      expectPassed(await stage.inPublic("test", () => stage.inventory(lot, "--dry-run")));
    });

    it("needs both for real money, by each command, and records what was accepted", async () => {
      const flags = ["--accept-one-name", "--accept-no-invoices"];
      const withInventory = (lot: StatedLot, ...more: string[]) => stage.vendor(lot, "--with-inventory", ...more);
      for (const attest of [stage.inventory, withInventory]) {
        const lot = await stage.register();
        await stage.inPublic("real", async () => {
          expectPassed(await stage.vendor(lot)); // level 2 is no first inventory
          expectRefused(await attest(lot), `add ${flags.join(" ")}.`);
          expectRefused(await attest(lot, flags[0]!, "--as", stage.world.cast.auditor.address), `add ${flags[1]!}.`);
          expectPassed(await attest(lot, ...flags));
        });
        expect(await readAccepted(lot)).to.deep.equal(["oneName", "noInvoices"]);
      }
    });

    it("passes with both, and needs no invoices again for a renewal or a repair", async () => {
      const { uuids, inventory } = makeTwoNames(stage);
      const lot = await stage.register({}, uuids);
      writeFileSync(at("invoices.csv"), `lot,invoice,amount\n${lot.lotId},A-1,30000\n`);
      await stage.inPublic("real", async () => {
        expectPassed(await inventory(lot, "--invoices", "invoices.csv"));
        expectPassed(await inventory(lot, "--dry-run"));
      });
      expect(await readAccepted(lot)).to.deep.equal([]);
      const spares = makeTwoNames(stage);
      const repaired = await stage.swap(lot, spares.uuids);
      expectPassed(await stage.inPublic("real", () => spares.inventory(repaired, "--dry-run")));
    });

    it("needs invoices again after a revocation, before or after a repair", async () => {
      for (const steps of ["revoke", "revoke swap", "swap revoke"]) {
        let names = makeTwoNames(stage);
        let lot = await stage.register({}, names.uuids);
        await stage.bypass(lot, 1);
        for (const step of steps.split(" ")) {
          if (step === "swap") lot = await stage.swap(lot, (names = makeTwoNames(stage)).uuids);
          else expectPassed(await stage.run("govern", "call", "registry.revokeAttestation", String(lot.lotId), "1"));
        }
        expectRefused(await stage.inPublic("real", () => names.inventory(lot)), "add --accept-no-invoices.");
      }
    });

    it("is refused for a lot that is registered by attestation ids", async () => {
      const lot = await stage.register({}, stage.listOf(["4".repeat(48), "5".repeat(47)]));
      expectRefused(await stage.inPublic("real", () => stage.inventory(lot)), "by their attestation ids");
    });

    it("is not given by attest without a portal", async () => {
      const lot = await stage.register();
      expectRefused(
        await stage.inPublic("test", () => stage.vendor(lot, "--with-inventory", "--api", "")),
        "name it with --api",
      );
    });
  });

  describe("an operator", () => {
    it("takes in no GPU, and pays no deposit, that it could not compare with an attested lot", async () => {
      const [own, hidden] = [await stage.register(), await stage.register({}, stage.newList(2), false)];
      await stage.bypass(hidden, 1);
      const { x, y } = nodeKeyOf("stranger", "host");
      writeFileSync(
        at("new.csv"),
        `serial,hostname,node_point\nNEW-0001,h,${concat([x, y])}\nNEW-0002,h,${concat([x, y])}\n`,
      );
      const { name: model } = await stage.registry.models((await stage.registry.lot(1)).modelId);
      const site = await stage.registry.siteCount();
      const lines = [
        [
          ..."register --devices new.csv --cost 9 --commissioned 2025-01-01 --site".split(" "),
          String(site),
          "--model",
          model,
        ],
        ...[
          "swap --devices new.csv",
          `replace --old ${own.boards[0]!.name} --serial NEW-0001`,
          "correct --cost 9",
          "bond",
        ].map((line) => `${line} --lot ${own.lotId}`.split(" ")),
      ];
      const { addresses } = stage.world.deployment;
      await fund({ provider: stage.world.provider, addresses }, stage.operator, addresses.bonds, 10n ** 12n);
      const key = [
        "--gas-key",
        writeKeystore(stage.world.folder, stage.operator),
        "--oracles",
        stage.program.apiUrl,
        "--allow-private",
        "--dry-run",
      ];
      const run = (...words: string[]) => stage.run("operator", ...words, ...key);
      await stage.inPublic("real", async () => {
        for (const words of lines) {
          expectRefused(await run(...words), "add --accept-uncompared");
          expectPassed(await run(...words, "--accept-uncompared"));
        }
      });
      expectPassed(await run(...lines[0]!));
    });
  });
});
