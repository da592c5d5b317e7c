import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { keepBoards } from "../../../server/cli/operator/boardFiles.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { runHere } from "../../worlds/commands.ts";
import { serve } from "../agent/places.ts";
import { startAttesting, type AttestingStage } from "./attestingStage.ts";
import { makeTwoNames } from "./twoNames.ts";

// An operator wants a second loan on the same GPUs. The auditor lists the serial and the UUID of each, with a key.

const BANK = new Wallet(id("bank")).address;

describe("GPUs on which somebody has lent", function () {
  this.timeout(600_000);
  let stage: AttestingStage;
  before(async () => void (stage = await startAttesting()));
  after(() => stage.stop());

  /** Two GPUs are attested by their serials and pledged, and then swapped out of the pledged lot. */
  const pledgeAndSwap = async (holder: string) => {
    const { serials, uuids, inventory } = makeTwoNames(stage);
    const first = await stage.register({}, serials);
    const said = (await inventory(first)).said + (await stage.vendor(first)).said;
    expect(await stage.registry.evidenceClass(first.lotId), said).to.equal(2n);
    await stage.pledge(first, holder);
    await stage.swap(first, stage.newList(2));
    expect(await stage.registry.isBound(first.lotId, first.root)).to.equal(true);
    return { serials, uuids, first, inventory };
  };

  it("holds: are refused under the same names, if the lender is a bank", async () => {
    const { serials, inventory } = await pledgeAndSwap(BANK);
    expect((await inventory(await stage.register({}, serials))).said).to.include("Attestation_OtherLot");
  });

  it("are refused under their other names, if the lender is a bank", async () => {
    const { serials, uuids, inventory } = await pledgeAndSwap(BANK);
    const copy = await stage.register({}, uuids);
    const { text } = await inventory(copy);
    const vendor = await stage.vendor({ ...copy, boards: serials.boards });
    expect(await stage.registry.evidenceClass(copy.lotId), text + vendor.text).to.equal(0n);
  });

  for (const end of ["expired", "was revoked"])
    it(`do not include those of a seller that takes a lien after its evidence ${end}`, async () => {
      const { serials, uuids, inventory, lapse } = makeTwoNames(stage);
      const sold = await stage.register({}, serials);
      if (end === "expired") await lapse(sold);
      else {
        await stage.bypass(sold, 1);
        await send(stage.bypassing.revokeAttestation(sold.lotId, 1));
      }
      const bought = await stage.register({}, uuids);
      expect((await inventory(bought)).code).to.equal(0);
      await stage.pledge(bought, stage.facility);
      const repaired = await stage.swap(bought, stage.listOf(uuids.boards.map(({ name }) => name).toReversed()));
      await stage.pledge(sold, BANK);
      expect(await inventory(repaired, "--dry-run")).to.include({ code: 0 });
      await stage.swap(sold, stage.newList(2));
      expect(await stage.registry.isBound(sold.lotId, sold.root)).to.equal(false);
      expect(await inventory(repaired, "--dry-run")).to.include({ code: 0 });
    });

  it("stay bound after their evidence expires, until a strike that a new lien does not undo", async () => {
    const { serials, uuids, inventory, lapse } = makeTwoNames(stage);
    const first = await stage.register({}, serials);
    const takeLien = async () => {
      await send(stage.registry.offerLien(first.lotId, stage.operator.address));
      await send(stage.registry.takeLien(first.lotId));
    };
    await lapse(first, takeLien);
    const copy = await stage.register({}, uuids);
    expect((await inventory(copy, "--dry-run")).said).to.include("A lien on lot");
    const { deployment, cast, provider } = stage.world;
    await send(
      contractsAt(deployment.addresses, cast.admin.connect(provider)).registry.strikeRoot(first.lotId, first.root),
    );
    await send(stage.registry.releaseLien(first.lotId));
    await takeLien();
    expect(await inventory(copy, "--dry-run")).to.include({ code: 0 });
  });

  /** Attests a new lot by `govern`, with its list and no portal. */
  const govern = async (flags: string) => {
    const { folder, rpcUrl, cast } = stage.world;
    const { lotId, root, boards } = await stage.register();
    await keepBoards(join(folder, "published"), root, boards);
    return await runHere(
      folder,
      {
        RACKBOND_RPC_URL: rpcUrl,
        RACKBOND_DEPLOYMENT: "public.json",
        RACKBOND_GAS_KEY: `plain:${cast.auditor.privateKey}`,
      },
      `govern call registry.attest ${lotId} 1 2040-01-01 ${id("seen")} ${flags}`.split(" "),
    );
  };

  it("holds: do not stop an auditor that attests another lot by `govern`, with its list and no portal", async () => {
    await pledgeAndSwap(BANK);
    const { code, out, said } = await govern("--dry-run");
    expect(code, said).to.equal(0);
    expect(out + said).to.include("were not compared");
  });

  it("could be attested again while a Safe waits, which `govern` says in the Safe's file", async () => {
    const warning = "Have this attestation executed before you prepare another one";
    expect((await govern("--dry-run")).said).not.to.include(warning);
    const { said } = await govern(`--as ${stage.world.cast.auditor.address} --safe-file waiting.json`);
    expect(said).to.include(warning);
    expect(readFileSync(join(stage.world.folder, "waiting.json"), "utf8")).to.include(warning);
  });

  it("get no first evidence while the portal withholds the list of a facility's lot", async () => {
    const { uuids, first, inventory } = await pledgeAndSwap(stage.facility);
    const copy = await stage.register({}, uuids);
    expect((await inventory(copy, "--dry-run")).said, "the true portal").to.include("Attestation_OtherLot");
    const portal = await serve(({ url = "" }, response) => {
      const headers = { "content-type": "application/json" };
      if (url.endsWith(first.root)) response.writeHead(404, headers).end("{}");
      else
        void fetch(stage.program.apiUrl + url).then(async (real) =>
          response.writeHead(real.status, headers).end(await real.text()),
        );
    });
    const { text } = await inventory(copy, "--api", portal.url).finally(() => portal.close());
    expect(await stage.registry.evidenceClass(copy.lotId), text).to.equal(0n);
  });
});
