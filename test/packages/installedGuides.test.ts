import { chmodSync, mkdtempSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";

import { expect } from "chai";
import { Wallet, toQuantity } from "ethers";

import { LOCAL_CHAIN_ID, startChain } from "../../world/chain.ts";
import { freePort } from "../../server/base/freePort.ts";
import { connectChain } from "../../server/local.ts";
import { PATH, textAt, useInstallation } from "./installation.ts";
import { followTrial } from "./trial.ts";

describe("the installed package rackbond, used as the guides say", function () {
  this.timeout(900_000);
  const { rackbond, closing, folder, modules } = useInstallation();

  it("deploys with fresh keys, and serves that as API with portal and as oracle", async () => {
    const chain = await startChain({
      genesisAt: Math.floor(Date.now() / 1000),
      port: 0,
      folder: folder(),
      isKept: false,
    });
    closing.add(() => chain.stop());
    const provider = await connectChain(chain.url, chain.chainId);
    closing.add(() => provider.destroy());
    const payer = Wallet.createRandom();
    const oracles = Array.from({ length: 4 }, () => Wallet.createRandom());
    await provider.send("hardhat_setBalance", [payer.address, toQuantity(10n ** 21n)]);
    const settings = {
      RACKBOND_RPC_URL: chain.url,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_GAS_KEY: `plain:${payer.privateKey}`,
      RACKBOND_DATA: "data",
    };
    const parties = `--oracles ${oracles.map(({ address }) => address).join()} --auditor ${payer.address}`;
    await rackbond(`deploy --chain-id ${LOCAL_CHAIN_ID} --asset test ${parties}`, settings).output();
    await rackbond("deploy verify", settings).output();
    const { id } = JSON.parse(readFileSync(join(folder(), "deployment.json"), "utf8")) as { id: string };

    const api = rackbond("api", settings);
    const url = await api.ready();
    expect(await textAt(`${url}/v1/deployment`)).to.contain(id);
    await textAt(url + /src="(\/[^"]+\.js)"/.exec(await textAt(url))![1]!);
    await textAt(`${url}/docs`);
    await api.stop("SIGKILL"); // returns only if no Node stays behind

    const port = await freePort();
    const own = `http://127.0.0.1:${port}`;
    await rackbond("oracle", {
      ...settings,
      RACKBOND_PORT: String(port),
      RACKBOND_REPORT_KEY: `plain:${oracles[0]!.privateKey}`,
      RACKBOND_PEERS: oracles.map(() => own).join(),
    }).ready();
    expect(await textAt(`${own}/ready`)).to.contain("ready");
  });

  it("leads from an empty chain to the first reading and the first draw, word for word", async () => {
    const empty = mkdtempSync(join(folder(), "work-"));
    chmodSync(empty, 0o755);
    await followTrial(empty, [join(modules(), ".bin"), PATH].join(delimiter));
  });

  it("simulates a shipped deal on threads", async () => {
    const result = await rackbond("simulate --deal xai-2026 --paths 4 --json").output();
    expect(JSON.parse(result)).to.have.keys("deal", "paths");
  });
});
