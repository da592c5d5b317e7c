import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { keepBoards } from "../../../server/cli/operator/boardFiles.ts";
import { runHere } from "../../worlds/commands.ts";
import { serve } from "../agent/places.ts";
import { startAttesting, type AttestingStage, type StatedLot } from "./attestingStage.ts";

// An operator wants a second loan on the same GPUs. The auditor lists the serial and the UUID of each, with a key.

const BANK = new Wallet(id("bank")).address;

describe("GPUs on which somebody has lent", function () {
  this.timeout(600_000);
  let stage: AttestingStage;
  before(async () => void (stage = await startAttesting()));
  after(() => stage.stop());

  /** Two GPUs are attested by their serials and pledged, and then swapped out of the pledged lot. */
  const pledgeAndSwap = async (holder: string) => {
    const serials = stage.newList(2);
    const uuids = stage.listOf(serials.boards.map(({ name }) => `GPU-AAAAAAAA-1111-2222-3333-${name.slice(1)}`));
    const inventory = ({ lotId }: StatedLot, ...flags: string[]) => {
      const rows = serials.boards.map(({ name }, index) => `${name},${uuids.boards[index]!.name}\n`);
      writeFileSync(join(stage.world.folder, "both.csv"), `serial,uuid\n${rows.join("")}`);
      return stage.run("auditor", "inventory", "--lot", String(lotId), "--list", "both.csv", ...flags);
    };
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
