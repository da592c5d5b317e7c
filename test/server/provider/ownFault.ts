import { chmodSync, copyFileSync, mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { needsSshd, shell } from "./ground.ts";
import { startSeller, until, type Seller } from "./stage.ts";

describe("watch on a second machine, whose own ssh cannot use the key", function () {
  this.timeout(120_000);
  let s: Seller;
  before(async function () {
    needsSshd(this);
    s = await startSeller();
  });
  after(() => (s as Seller | undefined)?.stop());

  it("does not stop a host that works", async () => {
    const hosting = `--bastion ${s.bastion.address} --host-key ${s.bastion.keyFile} --daemon ${s.daemon.address}`;
    const offer = `offer --lot 1 --from today --days 1 --price 2 --floor 2 --step 0 ${hosting}`;
    const { seriesId } = await s.json<{ seriesId: string }>(s.operator, offer);
    s.start(s.daemon, ["provider", "--config", "provider.json", "--every", "1"]);
    await until("wiped", () => s.phase() === "wiped");
    const { hosts, identityFile } = await s.json<{ identityFile: string; hosts: { ssh: string }[] }>(
      s.alice,
      `rent --series ${seriesId} --price 3 --hours 21 --wait 30`,
    );
    expect((await shell(`${hosts[0]!.ssh} touch checkpoint`)).fault).to.equal(undefined);

    // The key arrives with the usual mode of a copied file or a mounted secret.
    const folder = s.ground.at("second");
    mkdirSync(folder);
    copyFileSync(identityFile, join(folder, basename(identityFile)));
    chmodSync(join(folder, basename(identityFile)), 0o644);
    const watch = s.start(s.alice, ["compute", "watch", "--api", s.apiUrl, "--every", "1", "--folder", folder]);
    await s.nextHour();
    await until("watch speaks", () => watch.printed.said !== "");
    expect((await shell(`${hosts[0]!.ssh} ls`)).out).to.equal("checkpoint\n");
    await s.wait(610);
    for (let count = 0; count < 25 && s.phase() !== "wiped"; count++) await sleep(200);
    const burnedAssets = await s.marketOf(s.alice).burnedAssets(1);
    expect({ burnedAssets, phase: s.phase() }, watch.printed.said).to.deep.equal({ burnedAssets: 0n, phase: "open" });
    expect(watch.printed.said).to.contain("its logins are not watched");
  });
});
