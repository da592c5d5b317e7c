import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { freePort } from "../../../server/base/freePort.ts";
import type { CheckLine } from "../../../server/status/findings.ts";
import { reportFindings } from "../../../server/status/contracts.ts";
import { readNetwork } from "../../../server/status/network.ts";
import { askOracle } from "../../../server/status/oracles.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { ENFORCER_ROLE_ID } from "../../../server/protocol/roles.ts";
import { openCheckedNetwork, type CheckedNetwork } from "../../worlds/checkedNetwork.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { serve } from "../agent/places.ts";
import { HASH, sampleSources } from "../api/sample.ts";

describe("rackbond deploy status", () => {
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let network: CheckedNetwork;
  before(async () => (world = await startDeployed()));
  after(() => world.stop());
  beforeEach(async () => (network = await openCheckedNetwork(world)));
  afterEach(() => network.close());

  const run = (api: string, ...args: string[]) =>
    runHere(world.folder, { RACKBOND_RPC_URL: world.chain.url }, ["deploy", "status", "--api", api, ...args]);
  /** The exit code, and each line as "state subject text. remedy". */
  const check = async (api?: string, ...args: string[]) => {
    const { code, out, said } = await run(api ?? (await network.openPortal()), "--json", ...args);
    expect(said).to.equal("");
    const { hasFailed, checks } = JSON.parse(out) as { hasFailed: boolean; checks: CheckLine[] };
    expect(code).to.equal(Number(hasFailed));
    const lines = checks.map(({ state, subject, text, remedy = "" }) =>
      `${state} ${subject} ${text}. ${remedy}`.trim(),
    );
    const starting = (start: string) => lines.filter((line) => line.startsWith(start));
    const consequences = checks.flatMap(({ state, consequence }) => (state === "fail" ? String(consequence) : []));
    return { failed: starting("fail"), starting, consequences };
  };
  const expectLines = (lines: readonly string[], ...patterns: RegExp[]) => {
    expect(lines, lines.join("\n")).to.have.length(patterns.length);
    patterns.forEach((pattern, index) => expect(lines[index]).to.match(pattern));
  };

  it("says of a new network what is well and what is still to do, and that test money secures nothing", async () => {
    const { code, out } = await run(await network.openPortal());
    expectLines(
      out.trimEnd().split("\n"),
      /^ok {4}Chain {4}chain 31337, block \d+$/,
      /^ok {4}Oracles {2}4 of 4 run 9\.9\.9, reach each other, and have the same methodology and time$/,
      /^todo {2}Reports {2}none yet; the first comes within a quarter of an hour after 2026-01-01 01:00 UTC$/,
      /^todo {2}Reports {2}no lot is registered\. An operator runs `rackbond operator register`/,
      /^ok {4}Portal {3}ready/,
      /^ok {4}Keeper {3}runs 9\.9\.9/,
      /^warn {2}Bonds .*Firm A, Firm B, Firm C and Firm D .*secure nothing.*`rackbond oracle bond`$/,
      /^ok {4}Gas {6}the lowest of 5 keys, that of .*, can pay for/,
      new RegExp(`^todo {2}Roles {4}the deployer ${world.cast.admin.address} .*rackbond deploy handover`),
    );
    expect(code).to.equal(0);
  });

  it("fails for an agent whose delay is being lowered, and without an agent", async () => {
    const { admin } = world.cast;
    const { authority } = contractsAt(world.deployment.addresses, admin.connect(world.provider));
    const snapshot: unknown = await world.provider.send("evm_snapshot", []);
    try {
      await send(authority.grantRole(ENFORCER_ROLE_ID, admin, 60));
      expectLines(
        (await check()).failed,
        /^fail Roles \w+ can sell or free collateral after 60 seconds.*govern grant AGENT/,
      );
      await send(authority.revokeRole(ENFORCER_ROLE_ID, admin));
      expectLines((await check()).failed, /^fail Roles No account holds both roles/);
    } finally {
      await world.provider.send("evm_revert", [snapshot]);
    }
  });

  it("names a stopped oracle once, and not its peer port", async () => {
    const { publicPort, peerPort } = network.firms[1]!;
    await Promise.all([publicPort.close(), peerPort.close()]);
    await network.probe();
    const { failed, starting, consequences } = await check();
    expect(consequences).to.deep.equal(["Reports go on while the others vote, but stop if 1 more oracle fails"]);
    expectLines(failed, /^fail Oracles Firm B does not answer \(.*ECONNREFUSED\)\. Its firm starts `rackbond oracle`/);
    expectLines(starting("ok Oracles"), /3 of 4 run/);
  });

  it("names the appointment as a remedy only if a card leads to a key that does not sign", async () => {
    const { changed } = network.firms[1]!;
    Object.assign(changed, { reportAddress: new Wallet(id("new")).address, isSigner: false });
    expectLines((await check()).failed, /Firm B leads to .* new key, .*`rackbond deploy oracles`.* corrects the URL/);
    changed.isSigner = true;
    expectLines((await check()).failed, /Firm B leads to the oracle \w+\. Its firm corrects the URL/);
  });

  describe("without a quorum", () => {
    type Firm = CheckedNetwork["firms"][number];
    const FAULTS: Record<string, (firm: Firm) => unknown> = {
      "has stopped": ({ publicPort, peerPort }) => Promise.all([publicPort.close(), peerPort.close()]),
      "is not ready": ({ changed }) => (changed.blockCount = null),
      "does not know that it signs": ({ changed }) => (changed.isSigner = false),
      "has another methodology": ({ changed }) => (changed.methodologyHash = id("other")),
      "has made way for a key that is not appointed yet": ({ changed }) =>
        Object.assign(changed, { reportAddress: new Wallet(id("new")).address, isSigner: false, peers: [] }),
      "has a closed peer port": ({ peerPort }) => peerPort.close(),
    };
    for (const [fault, cause] of Object.entries(FAULTS))
      it(`gives the deadline and promises nothing, if one oracle has stopped and another ${fault}`, async () => {
        await FAULTS["has stopped"]!(network.firms[1]!);
        await cause(network.firms[2]!);
        await network.probe();
        const { code, out } = await run(await network.openPortal());
        expect(code).to.equal(1);
        expect(out).to.match(
          /^FAIL +Oracles +no quorum: 2 of 4 can vote together, and 3 are needed\. No report is made\. Unless reports resume by 2026-01-04 01:00 UTC, in 3 days,/m,
        );
        expect(out).to.contain("none yet, and none comes without a quorum");
        expect(out).to.not.match(/^ok +(?:Oracles|Reports)|the first comes|Reports go on/m);
      });

    it("is not said of oracles whose peers still reach them", async () => {
      await Promise.all(network.firms.slice(2).map(({ publicPort }) => publicPort.close()));
      expectLines((await check()).failed, /Firm C .* peers last reached it/, /Firm D .* peers last reached it/);
    });

    it("is said although one firm claims to reach two that have stopped", async () => {
      for (const firm of network.firms.slice(2)) await FAULTS["has stopped"]!(firm);
      await network.firms[0]!.probes.probe();
      expect((await check()).failed[0]).to.contain("no quorum: 2 of 4");
    });

    it("names this machine as a possible cause if no oracle answers", async () => {
      const api = await network.openPortal();
      await Promise.all(network.firms.map(({ publicPort }) => publicPort.close()));
      expect((await check(api)).failed[0]).to.match(/no quorum: 0 of 4.*First check this machine's connection/);
    });

    it("is said although the last word of a hanging oracle was that it reached them", async () => {
      for (const firm of network.firms.slice(1)) await FAULTS["has stopped"]!(firm);
      network.firms[0]!.changed.blockCount = null;
      expect((await check()).failed[0]).to.contain("no quorum: 0 of 4");
    });
  });

  it("names a closed peer port, and tells it from one firm's wrong address", async () => {
    const api = await network.openPortal();
    const { peerPort, peerUrl } = network.firms[2]!;
    await peerPort.close();
    await network.firms[0]!.probes.probe();
    expectLines((await check(api)).failed, /the peer port of Firm C is closed to Firm A\. Others reach it/);
    await network.probe();
    expect((await check(api)).failed).to.deep.equal([
      `fail Oracles the peer port of Firm C is closed to Firm A, Firm B and Firm D. Its firm opens ${peerUrl} to the other oracles, and checks RACKBOND_PEER_PORT and its proxy. If they are in order, its voting process may hang, so it runs \`rackbond oracle check\``,
    ]);
  });

  it("names another methodology, a wrong clock, and a keeper that cannot work", async () => {
    network.firms[0]!.changed.methodologyHash = id("other");
    network.firms[3]!.changed.nowAt = String(Math.floor(Date.now() / 1000) + 650);
    network.keeperProbe.obstacle = "failing";
    expectLines(
      (await check()).failed,
      /Firm A has another methodology .* than Firm B, Firm C and Firm D.*copies the platform's methodology\.json/,
      /the clock of Firm D is 10 minutes ahead\. Its firm runs an NTP client/,
      /^fail Keeper the keeper runs, but its last turn or its search of the chain's events failed\. .*reads its log/,
    );
  });

  it("names all oracles if two methodologies have as many", async () => {
    for (const { changed } of network.firms.slice(2)) changed.methodologyHash = id("other");
    const { failed, starting } = await check();
    expect([failed.length, starting("ok Oracles")]).to.deep.equal([5, []]);
    expect(failed[0]).to.contain("no quorum: 2 of 4");
  });

  it("names empty gas keys, also the keeper's, and the key that an oracle uses instead of its card's", async () => {
    const [{ gasAddress }, unfunded] = [network.firms[1]!, Wallet.createRandom().address];
    await network.setBalance(gasAddress, "0");
    await network.setBalance(world.cast.keeper.address, "0");
    network.firms[2]!.changed.gasAddress = unfunded;
    const { failed, starting } = await check();
    expect(failed).to.deep.equal([
      `fail Keeper the keeper runs, but its gas key cannot pay for another hour. Send ETH to ${world.cast.keeper.address}`,
      `fail Gas the gas key of Firm B is empty. Send ETH to ${gasAddress}`,
      `fail Gas the gas key of Firm C is empty. Send ETH to ${unfunded}`,
      `fail Gas the gas key of the keeper is empty. Send ETH to ${world.cast.keeper.address}`,
    ]);
    expectLines(starting("warn Oracles"), /Firm C pays with .* but its card names/);
  });

  it("names a stopped keeper, whose address the portal does not reveal", async () => {
    await network.keeper.close();
    const api = await network.openPortal();
    expectLines((await check(api)).failed, /^fail Keeper the keeper does not answer .* starts `rackbond keeper`/);
    expect(await (await fetch(`${api}/v1/status/keeper`)).json()).to.deep.equal({ state: "silent", keeper: null });
  });

  it("names a list that has another key in the place of a signer", async () => {
    const [first, ...others] = network.firms;
    const stranger = new Wallet(id("stranger"));
    const card = await first!.cardWith({ name: "Firm E", reportAddress: stranger.address }, stranger);
    network.publish([card, ...others.map((firm) => firm.card)]);
    const { failed, starting } = await check();
    expectLines(failed, new RegExp(`no valid card of oracle ${first!.reportAddress}.*rackbond deploy oracles`));
    expectLines(starting("warn Oracles"), /a card of Firm E .* no signer/);
  });

  it("names a portal without the published readings", async () => {
    const sample = sampleSources();
    const hashes = {
      configDigest: HASH,
      readingsRoot: HASH,
      prevReportHash: HASH,
      dataHash: HASH,
      methodologyHash: HASH,
    };
    const counts = { periodStartAt: "1", periodEndAt: "1", devicesRegisteredCount: "8", devicesReportingCount: "8" };
    const epoch = async (number: bigint) => {
      return { ...(await sample.epoch(number))!, report: { ...hashes, ...counts, epoch: String(number), meters: [] } };
    };
    const api = await network.openPortal({ epochs: (page) => sample.epochs(page), epoch });
    expectLines((await check(api)).failed, /^fail Portal it lacks the published readings.*RACKBOND_FILES/);
  });

  it("calls an older oracle unchecked, and does not fail", async () => {
    const older = await serve(({ url }, response) =>
      response.writeHead(url === "/v1/deployment" ? 200 : 404).end(JSON.stringify(world.deployment)),
    );
    const [first, ...others] = network.firms;
    network.publish([await first!.cardWith({ url: older.url }), ...others.map(({ card }) => card)]);
    const { failed, starting } = await check().finally(() => older.close());
    expect(failed).to.deep.equal([]);
    expectLines(starting("ok Oracles"), /3 of 4 run 9\.9\.9 and are ready/);
    expectLines(starting("warn Oracles"), /Firm A answers, but is not checked/);
  });

  it("calls oracles without cards and a keeper without a probe unchecked, and does not fail", async () => {
    const { failed, starting } = await check(
      await network.openPortal({}, { deploymentFile: undefined, keeperUrl: undefined }),
    );
    expect([...failed, ...["Oracles", "Keeper", "Gas"].flatMap((subject) => starting(`ok ${subject}`))]).to.deep.equal(
      [],
    );
    for (const subject of ["Oracles", "Keeper", "Gas"]) expectLines(starting(`warn ${subject}`), /not checked/);
  });

  it("checks the oracles without the portal if it has the deployment file, and the portal without a node", async () => {
    const away = `http://127.0.0.1:${await freePort()}`;
    const alone = await check(away);
    expect([alone.failed.length, alone.starting("ok")]).to.deep.equal([1, []]);
    const withFile = await check(away, "--deployment", "deployment.json");
    expectLines(withFile.failed, /^fail Portal .*starts `rackbond api`/);
    expectLines(withFile.starting("ok Oracles"), /4 of 4/);
    const noNode = await check(await network.openPortal(), "--rpc", away);
    expectLines(noNode.failed, /^fail Chain no chain answers/);
    expectLines(noNode.starting("ok"), /Portal/, /Keeper/);
  });

  it("keeps a server's text from steering the terminal", async () => {
    const detail = `\u001b[2J\u009b\u202e\nok    Oracles${"x".repeat(5_000)}`;
    const hostile = await serve((_request, response) => response.writeHead(503).end(JSON.stringify({ detail })));
    const { out } = await run(hostile.url).finally(() => hostile.close());
    expect(out.replaceAll("\n", "")).to.not.match(/\p{C}/u);
    expect([out.trimEnd().split("\n").length, out.length < 1_500]).to.deep.equal([8, true]);
  });

  describe("with a deployment file", () => {
    const other = new Wallet(id("other")).address;
    const vault = { code: "JPY", address: other, asset: other, assetDecimalCount: 18, startBlock: 1 };
    const compare = async (inFile: Partial<Deployment>, atPortal: Partial<Deployment>) => {
      writeFileSync(join(world.folder, "own.json"), JSON.stringify({ ...world.deployment, ...inFile }));
      const api = await network.openPortal({ deployment: () => ({ ...world.deployment, ...atPortal }) });
      const { failed, starting } = await check(api, "--deployment", "own.json");
      return { failed, warned: starting("warn Portal") };
    };

    it("fails if the portal names another address for a contract or a vault", async () => {
      const { addresses } = world.deployment;
      const { failed } = await compare(
        { vaults: [{ ...vault, address: addresses.asset }] },
        { addresses: { ...addresses, asset: other, exchange: other, faults: other }, vaults: [vault] },
      );
      expectLines(failed, /^fail Portal it gives its users other addresses than the file/);
      for (const name of ["contract asset", "contract exchange", "contract faults", "vault in JPY"])
        expect(failed[0]).to.contain(name);
    });

    it("only warns that the file is older than `deploy feed`, `deploy faults`, a vault and a facility", async () => {
      const { lotFeed: _, ...addresses } = world.deployment.addresses;
      const { failed, warned } = await compare(
        { addresses: { ...addresses, faults: other } },
        {
          replacedFaults: [{ address: other, untilBlock: 1 }],
          vaults: [vault],
          facilities: [{ address: other, classTokens: [], prices: [], markets: [] }],
        },
      );
      expect(failed).to.deep.equal([]);
      expectLines(warned, /the platform's newest file/);
      for (const name of ["lotFeed (only the portal has it)", "contract faults", "vault in JPY", other.toLowerCase()])
        expect(warned[0]).to.contain(name);
    });

    it("says nothing of a market that the risk manager has yet to create", async () => {
      const place = { address: other, classTokens: [], prices: [], markets: [] };
      const terms = { loanToken: other, collateralToken: other, oracle: other, irm: other, lltv: "1" };
      const markets = [{ id: `0x${"12".repeat(32)}`, ...terms }];
      const { warned } = await compare({ facilities: [place] }, { facilities: [{ ...place, markets }] });
      expect(warned).to.deep.equal([]);
    });

    it("warns of another id, and says nothing of the order and the case of addresses", async () => {
      const lower = Object.entries(world.deployment.addresses).map(([name, one]) => [name, one.toLowerCase()]);
      const addresses = Object.fromEntries(lower.reverse()) as Deployment["addresses"];
      const { failed, warned } = await compare({ addresses }, { id: `v3-${"0".repeat(36)}` });
      expectLines([...failed, ...warned], /^warn Portal its deployment differs from the file in the id\. /);
    });
  });

  it("does not follow a card into a private network unless that is allowed", async () => {
    const { card, name, reportAddress: signer } = network.firms[0]!;
    const asked = await askOracle(await readNetwork(world.deployment, world.provider), { card, name, signer }, false);
    expect([asked.status, asked.finding?.state]).to.deep.equal([undefined, "warn"]);
    expect(asked.finding?.remedy).to.contain("--allow-private");
  });

  it("calls no report late that only waits for the grace period and the vote", async () => {
    const listAt = async (minute: number) => {
      const snapshot = (await world.provider.send("evm_snapshot", [])) as string;
      await world.provider.send("evm_mine", [Date.UTC(2026, 0, 1, 1, minute) / 1000]);
      const findings = await readNetwork(world.deployment, world.provider)
        .then((read) => reportFindings(read, undefined, false))
        .finally(() => world.provider.send("evm_revert", [snapshot]));
      return findings.filter(({ watch }) => watch?.key === "late").map(({ state }) => state);
    };
    expect([await listAt(25), await listAt(26)]).to.deep.equal([[], ["warn"]]);
  });

  it("fails when no hour has been reported for long", async () => {
    const snapshot = (await world.provider.send("evm_snapshot", [])) as string;
    await world.provider.send("evm_mine", [Date.UTC(2026, 0, 1, 2, 10) / 1000]);
    const { failed, starting } = await check().finally(() => world.provider.send("evm_revert", [snapshot]));
    expectLines(
      failed,
      /^fail Oracles no quorum: 0 of 4/,
      /^fail Reports the hour that ended 70 minutes ago has no report/,
    );
    expectLines(starting("warn Portal"), /behind the chain/);
  });
});
