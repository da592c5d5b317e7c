import { readFileSync } from "node:fs";
import { resolve } from "node:path";

import { expect } from "chai";

import { send } from "../../../server/protocol/contracts.ts";
import { serve } from "../agent/places.ts";
import { startAttesting, type AttestingStage, type StatedLot } from "./attestingStage.ts";
import { makeTwoNames } from "./twoNames.ts";

describe("while a portal withholds the list of another lot", function () {
  this.timeout(600_000);
  let stage: AttestingStage;
  before(async () => void (stage = await startAttesting()));
  after(() => stage.stop());

  /** Runs a command with the address of a portal that lacks the list of `hidden`. */
  const without = async <T>(hidden: StatedLot, run: (url: string) => Promise<T>) => {
    const portal = await serve(({ url = "" }, response) => {
      const headers = { "content-type": "application/json" };
      if (url.startsWith("/v1/lots?")) response.writeHead(200, headers).end('{"items":[],"next":null}');
      else if (url.endsWith(hidden.root)) response.writeHead(404, headers).end("{}");
      else
        void fetch(stage.program.apiUrl + url).then(async (real) =>
          response.writeHead(real.status, headers).end(await real.text()),
        );
    });
    return await run(portal.url).finally(() => portal.close());
  };

  it("attest gives no level 1 to a list that was never published, which would stop other lots", async () => {
    const lot = await stage.register({}, stage.newList(1), false);
    expect((await stage.vendor(lot, "--with-inventory")).said).to.include("not published at this API");
    expect(await stage.registry.evidenceClass(lot.lotId)).to.equal(0n);
  });

  it("attest gives no level 1 to a list that only another source has", async () => {
    const lot = await stage.register();
    const attest = (url: string) => stage.vendor(lot, "--api", url, "--with-inventory", "--dry-run");
    expect((await without(lot, attest)).said).to.include("not published at this API");
    expect((await attest(stage.program.apiUrl)).code).to.equal(0);
  });

  it("attest renews the evidence of its own list from another source", async () => {
    const lot = await stage.register();
    expect((await stage.vendor(lot, "--with-inventory")).code).to.equal(0);
    const { code, said } = await without(lot, (url) =>
      stage.vendor(lot, "--api", url, "--with-inventory", "--dry-run"),
    );
    expect(code, said).to.equal(0);
  });

  it("a copy is refused before the first pledge, until that lot's evidence is revoked", async () => {
    const { serials, uuids, inventory } = makeTwoNames(stage);
    const first = await stage.register({}, serials);
    expect((await inventory(first)).code).to.equal(0);
    const copy = await stage.register({}, uuids);
    const attempt = () => without(first, (url) => inventory(copy, "--api", url));
    expect((await attempt()).said).to.include("Attestation_ListWithheld");
    await send(stage.bypassing.revokeAttestation(first.lotId, 1));
    expect((await attempt()).code).to.equal(0);
  });

  it("a lapsed copy gets no level 1 again, by either command", async () => {
    const { serials, uuids, inventory, lapse } = makeTwoNames(stage);
    const copy = await stage.register({}, uuids);
    await lapse(copy);
    const first = await stage.register({}, serials);
    expect((await inventory(first)).code).to.equal(0);
    await stage.pledge(first, stage.facility);
    const words = await stage.vendorArguments({ ...copy, boards: serials.boards });
    const outcomes = await without(first, async (url) => [
      await inventory(copy, "--api", url, "--dry-run"),
      await stage.run(...words.with(words.indexOf("--files") + 1, url), "--api", url, "--with-inventory", "--dry-run"),
    ]);
    expect(outcomes.map(({ said }) => said.includes("Attestation_ListWithheld"))).to.deep.equal([true, true]);
  });

  it("valid evidence is renewed, and a facility's lot after a lapse, but its new list takes a flag", async () => {
    const [hidden, valid] = [await stage.register(), await stage.register()];
    for (const lot of [hidden, valid]) await stage.bypass(lot, 1);
    const { serials, lapse } = makeTwoNames(stage);
    const financed = await stage.register({}, serials);
    await lapse(financed, () => stage.pledge(financed, stage.facility));
    const expectAccepted = async (lot: StatedLot) => {
      const { code, text } = await without(hidden, (url) => stage.inventory(lot, "--api", url, "--dry-run"));
      expect([code, text.includes("were not compared")], text).to.deep.equal([0, true]);
    };
    await expectAccepted(valid);
    await expectAccepted(financed);
    const repaired = await stage.swap(financed, stage.newList(2));
    await without(hidden, async (url) => {
      const words = await stage.vendorArguments(repaired);
      const vendor = await stage.run(...words.with(words.indexOf("--files") + 1, url), "--api", url);
      for (const { code, said } of [vendor, await stage.inventory(repaired, "--api", url)])
        expect([code, said.includes("add --accept-uncompared")], said).to.deep.equal([1, true]);
      const { out } = await stage.inventory(repaired, "--api", url, "--accept-uncompared", "--json");
      const { file } = JSON.parse(out) as { file: string };
      expect(readFileSync(resolve(stage.world.folder, file), "utf8")).to.include('"accepted":[{"loss":"uncompared"');
    });
    expect(await stage.registry.evidenceClass(repaired.lotId)).to.equal(1n);
  });
});
