import { copyFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id, parseEther, toQuantity } from "ethers";

import { readCard } from "../../../server/base/cardFiles.ts";
import { replaceFileSync } from "../../../server/base/disk.ts";
import { freePort } from "../../../server/base/freePort.ts";
import type { CheckLine } from "../../../server/status/findings.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { signCard, type OracleCard } from "../../../server/protocol/oracleCards.ts";
import { methodologyText } from "../../../server/protocol/telemetry/methodology.ts";
import { SITE_FACTORS } from "../../../world/catalogue.ts";
import { until } from "../../../world/until.ts";
import { runHere, startProcess, type Running, type Variables } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { signingWith } from "../../worlds/peerPorts.ts";
import { serve } from "../agent/places.ts";

// One firm's way: it prepares its folder, runs before it is a signer, becomes one, and posts its bond.

const FOLDER = "moved folder";

describe("an oracle firm's folder", function () {
  this.timeout(300_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let peers: Awaited<ReturnType<typeof serve>>;
  let card: OracleCard;
  let oracle: Running | undefined;
  // While a peer refuses, the oracle asks all of them more often.
  let refusing = "/old1";
  const tokenPaths = new Set<string>();
  const at = (...names: string[]) => join(world.folder, ...names);
  const run = (args: string[], variables: Variables = {}) => runHere(world.folder, variables, args);
  const contracts = () => contractsAt(world.deployment.addresses, world.cast.admin.connect(world.provider));
  const fund = (address: string) => world.provider.send("anvil_setBalance", [address, toQuantity(parseEther("9"))]);

  async function check() {
    const { code, out, said } = await run(["oracle", "check", "--folder", FOLDER, "--json"]);
    expect(out, said).not.to.equal("");
    const { checks } = JSON.parse(out) as { checks: CheckLine[] };
    const textOf = (subject: string) =>
      checks.flatMap((line) => (line.subject === subject ? `${line.state} ${line.text}` : [])).join("\n");
    return { code, textOf };
  }

  async function writeList(path: string, issuedAt: number) {
    const others = world.cast.oracles.map((wallet, n) => {
      const [url, gasAddress] = [`${peers.url}/${path}${n}`, new Wallet(id(`gas ${n}`)).address];
      const named = { name: `Firm ${n}`, chainId: card.chainId, reportAddress: wallet.address };
      return signCard({ ...named, gasAddress, url, peerUrl: url, issuedAt }, signingWith(wallet));
    });
    replaceFileSync(at(FOLDER, "oracles.json"), JSON.stringify({ cards: [card, ...(await Promise.all(others))] }));
  }

  before(async () => {
    world = await startDeployed();
    peers = await serve(({ url = "", headers }, response) => {
      if (url.endsWith("/challenge")) response.end(JSON.stringify({ challenge: id("challenge") }));
      else if ("rackbond-token" in headers) {
        tokenPaths.add(url.split("/")[1]!);
        response.writeHead(url.startsWith(refusing) ? 401 : 200).end();
      } else response.writeHead(404).end();
    });
    const [url, peerUrl] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
    const chain = ["--chain-id", String(world.chain.chainId), "--rpc", world.chain.url];
    const urls = ["--url", url, "--peer-url", peerUrl, "--portal-url", "https://portal.example.org"];
    const { code, said } = await run(["oracle", "init", "first", "--name", "Newcomer", ...chain, ...urls]);
    expect(code, said).to.equal(0);
    renameSync(at("first"), at(FOLDER));
    card = readCard(at(FOLDER, "card.json"), world.chain.chainId);
  });
  after(async () => {
    await oracle?.stop();
    await peers.close();
    await world.stop();
  });

  it("is checked before there is a deployment, also after it was moved", async () => {
    const { code, textOf } = await check();
    expect(code).to.equal(0);
    expect(textOf("Keys")).to.match(new RegExp(`^ok .*${card.reportAddress}`));
    expect(["Chain", "Events", "Gas", "Signer"].map((one) => textOf(one).split(" ")[0])).to.deep.equal([
      "ok",
      "ok",
      "todo",
      "todo",
    ]);
    const otherChain = await serve((request, response) => {
      void request.toArray().then((chunks) => {
        const answer = (call: { id: number }) => ({ jsonrpc: "2.0", id: call.id, result: "0x1" });
        const asked = JSON.parse(chunks.join("")) as { id: number } | { id: number }[];
        response.end(JSON.stringify(Array.isArray(asked) ? asked.map(answer) : answer(asked)));
      });
    });
    const wrong = await run(["oracle", "check", "--folder", FOLDER], { RACKBOND_RPC_URL: otherChain.url });
    await otherChain.close();
    expect(wrong).to.include({ code: 1 });
    expect(wrong.out).to.match(/^FAIL +Chain/m);
    expect(wrong.said).to.contain("RACKBOND_RPC_URL of the environment replaces");
  });

  it("runs an oracle that says that it is no signer, and not with the shell's gas key", async () => {
    const { itPerGpuEnergyE4: overheadE4, ...factors } = SITE_FACTORS;
    const methodology = methodologyText({ factors: { overheadE4, ...factors }, exceptions: new Map() });
    writeFileSync(at(FOLDER, "methodology.json"), methodology);
    copyFileSync(at("deployment.json"), at(FOLDER, "deployment.json"));
    await writeList("old", 1);
    expect((await check()).textOf("Service")).to.equal("todo the oracle has not been started yet");
    const variables = { RACKBOND_GAS_KEY: "keystore:deployer.json", RACKBOND_CLOCK: "chain", RACKBOND_PORT: undefined };
    oracle = startProcess(world.folder, variables, ["oracle", "--folder", FOLDER]);
    expect(await oracle.ready()).to.equal(card.url);
    await until(() => oracle!.printed.said.includes("is not among the signers"), "the warning");
    expect(oracle.printed.said).to.contain("RACKBOND_GAS_KEY of the environment is not used");
    const { code, textOf } = await check();
    expect([code, textOf("Signer").slice(0, 4), textOf("Gas")]).to.deep.equal([1, "fail", "fail the gas key is empty"]);
    expect(textOf("Service")).to.match(/^ok the oracle runs/);
    expect(textOf("Events")).to.match(/^ok .*first events/);
    expect(textOf("Receipts")).to.match(/^ok .*can serve a crowded block/);
    expect([...tokenPaths]).to.deep.equal([]);
  });

  it("follows a change of signers, and a new list, without a restart", async () => {
    const signers = [card.reportAddress, ...world.cast.oracles.slice(1).map(({ address }) => address)];
    signers.sort((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1));
    const { timestamp } = (await world.provider.getBlock("latest"))!;
    await send(contracts().telemetry.setConfig(signers, 1, timestamp + 30 * 86_400));
    await until(() => tokenPaths.size === 3, "a token at each peer");
    expect([...tokenPaths]).to.have.members(["old1", "old2", "old3"]);
    await writeList("new", 2);
    await until(() => tokenPaths.has("new1"), "a token at the new address", { limitMs: 120_000 });
  });

  it("is checked while its oracle runs, and names a peer that refuses it", async () => {
    await fund(card.gasAddress);
    const good = await check();
    expect([good.code, good.textOf("Peers")]).to.deep.equal([0, "ok 3 other oracles take this key's token"]);
    expect(good.textOf("Address")).to.equal(`ok this oracle answers agents at ${card.url}`);
    refusing = "/new1";
    const file = at(FOLDER, "methodology.json");
    const text = readFileSync(file, "utf8");
    writeFileSync(file, text.replace(/(overheadE4\D+)\d+/, "$119999"));
    const { code, textOf } = await check();
    expect(code).to.equal(1);
    expect(textOf("Peers")).to.match(/^fail Firm 1 is not reached[^\n]*$/);
    expect(textOf("Methodology")).to.match(/^fail the running oracle/);
    writeFileSync(file, text);
  });

  it("saves a backup while its oracle holds the embedded database", async () => {
    const { code, said } = await run(["backup", "save", "backup", "--folder", FOLDER]);
    expect(code, said).to.equal(0);
    await oracle!.stop();
  });

  it("fails its check once its oracle has stopped", async () => {
    refusing = "/none";
    const { code, textOf } = await check();
    expect(textOf("Address")).to.match(/^warn nothing answers/);
    expect(textOf("Service")).to.match(/^fail the oracle has run here, but does not answer/);
    expect(code).to.equal(1);
  });

  it("gives the keeper its own key, and `prove` none", async () => {
    const keeper = await run(["keeper", "--folder", FOLDER, "--dry-run"], { RACKBOND_GAS_KEY: "keystore:none" });
    expect(keeper.code, keeper.said).to.equal(0);
    const { code, out, said } = await run(["prove", "--folder", FOLDER]);
    expect([code, out], said).to.deep.equal([0, "0 reports, 0 faults, 0 not checked\n"]);
  });

  it("lets `prove` begin before the deployment while no hour is filed, but not after it", async () => {
    const startEpoch = await contracts().telemetry.startEpoch();
    const prove = async (epoch: bigint) => (await run(["prove", "--folder", FOLDER, "--from", String(epoch)])).code;
    expect(await prove(startEpoch - 1n)).to.equal(0);
    expect(await prove(startEpoch)).to.not.equal(0);
  });

  describe("rackbond oracle bond", () => {
    const OWNER = "keystore:owner.json?password-file=owner.password";
    const bond = (key: string, ...args: string[]) =>
      run(["oracle", "bond", "--folder", FOLDER, ...args], { RACKBOND_GAS_KEY: key });
    const standing = async () => {
      const { bonds } = contracts();
      return await bonds.standingAssets(await bonds.oracleBondId(card.reportAddress));
    };
    let owner: string;

    before(async () => {
      const made = await run(["operator", "key", "--out", "owner.json", "--password-file", "owner.password", "--json"]);
      ({ address: owner } = JSON.parse(made.out) as { address: string });
      await fund(owner);
      const place = ["--deployment", "deployment.json", "--rpc", world.chain.url];
      await run(["invest", "mint", "--amount", "9000000", ...place], { RACKBOND_GAS_KEY: OWNER });
    });

    it("refuses the oracle's own keys", async () => {
      for (const name of ["report", "gas"]) {
        const { code, said } = await bond(
          `keystore:${FOLDER}/keys/${name}.json?password-file=${FOLDER}/keys/${name}.password`,
        );
        expect([code, said.includes("an oracle's report or gas key")], said).to.deep.equal([2, true]);
      }
    });

    it("saves a Safe's calls, pays what is missing once, and says that test money secures nothing", async () => {
      const saved = await bond(OWNER, "--as", owner, "--safe-file", "safe.json", "--session", "session.json");
      expect(readFileSync(at("safe.json"), "utf8"), saved.said).to.contain(world.deployment.addresses.bonds);
      expect(await standing()).to.equal(0n);
      await bond(OWNER, "--amount", "1000");
      expect(await standing()).to.equal(1000n * 10n ** 6n);
      expect((await bond(OWNER)).out).to.contain("secures nothing");
      expect((await bond(OWNER)).out).to.contain("required amount already");
      expect(await standing()).to.equal(await contracts().bonds.requiredOracleAssets());
    });

    it("withdraws only after the oracle has left, and after the notice", async () => {
      expect((await bond(OWNER, "--withdraw")).said).to.contain("once the oracle is replaced");
      const { telemetry, bonds, classToken } = contracts();
      const signers = world.cast.oracles.map(({ address }) => address).sort((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1));
      await send(telemetry.setConfig(signers, 1, (await world.provider.getBlock("latest"))!.timestamp + 30 * 86_400));
      const step = async () => /"step":"(\w+)"/.exec((await bond(OWNER, "--withdraw", "--json")).out)?.[1];
      expect([await step(), await step()]).to.deep.equal(["Notice", "Wait"]);
      const { unbondsAt } = await bonds.stakeOf(await bonds.oracleBondId(card.reportAddress), owner);
      await world.provider.send("evm_mine", [Number(unbondsAt)]);
      expect(await step()).to.equal("Withdraw");
      expect(await classToken(world.deployment.addresses.asset).balanceOf(owner)).to.equal(9_000_000_000_000n);
    });
  });
});
