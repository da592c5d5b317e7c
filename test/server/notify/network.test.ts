import { copyFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { expect } from "chai";

import { watchNetwork } from "../../../server/notify/network.ts";
import type { NoticeUpdate } from "../../../server/notify/notice.ts";
import { openOutbox } from "../../../server/notify/outbox.ts";
import { readNotifySettings } from "../../../server/notify/settings.ts";
import { openCheckedNetwork, type CheckedNetwork } from "../../worlds/checkedNetwork.ts";
import { runHere } from "../../worlds/commands.ts";
import { openDatedCertificates } from "../../worlds/datedCertificates.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { serve } from "../agent/places.ts";
import { openDoubles } from "./doubles.ts";

/** What notices.md promises for one check of four oracles without a facility, and for one of a firm's own oracle. */
const [MAX_REQUEST_COUNT, MAX_OWN_REQUEST_COUNT] = [45, 25];

describe("notices of a network's faults", () => {
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let network: CheckedNetwork;
  let doubles: ReturnType<typeof openDoubles>;
  let hook: Awaited<ReturnType<typeof doubles.web>>;
  let portal: Awaited<ReturnType<typeof openRelay>>;
  let node: typeof portal;

  /** Passes requests on while `isAway` is false, and counts them. */
  async function openRelay(target: string) {
    const state = { isAway: false, count: 0 };
    const server = await serve(({ url }, response) => {
      void text(response.req).then(async (body) => {
        if (state.isAway) return void response.writeHead(404).end();
        state.count += body === "" ? 1 : [JSON.parse(body)].flat().length;
        const sent = { method: "POST", body, headers: { "content-type": "application/json" } };
        const answer = await fetch(`${target}${url!}`, body === "" ? {} : sent);
        response.writeHead(answer.status, { "content-type": "application/json" }).end(await answer.text());
      });
    });
    return Object.assign(state, server);
  }

  before(async () => (world = await startDeployed()));
  after(() => world.stop());
  beforeEach(async () => {
    network = await openCheckedNetwork(world);
    doubles = openDoubles();
    hook = await doubles.web();
    [portal, node] = [await openRelay(await network.openPortal()), await openRelay(world.chain.url)];
  });
  afterEach(async () => {
    doubles.close();
    await Promise.all([portal.close(), node.close(), network.close()]);
  });

  const configure = (settings: object = {}) =>
    doubles.write("notify.json", {
      api: portal.url,
      rpc: node.url,
      network: {},
      recipients: [{ webhook: hook.url, secretFile: "secret" }],
      ...settings,
    });
  /** Runs the command as cron does, so many times. Returns the notices of each run, as "change severity subject text". */
  const run = async (count: number, ...args: string[]) => {
    const runs: string[] = [];
    while (runs.length < count) {
      const { code, said } = await runHere(doubles.folder, {}, [
        "notify",
        "--config",
        "notify.json",
        "--once",
        ...args,
      ]);
      expect(code, said).to.equal(0);
      const bodies = hook.got.splice(0).map(({ body }) => JSON.parse(body) as { data: { notices: NoticeUpdate[] } });
      const notices = bodies.flatMap(({ data }) => data.notices);
      runs.push(notices.map((one) => `${one.change} ${one.severity} ${one.subject} ${one.text}`).join("\n"));
    }
    return runs;
  };
  /** The world's oracles have no bonds, which is told once. */
  const begin = async (settings?: object) => {
    configure(settings);
    expect((await run(2)).join("|")).to.match(/^\|began warning NetworkFault Bonds: [^\n]*$/);
  };
  const expectOnce = async (pattern: RegExp) => {
    const [first, second, third] = await run(3);
    expect([first, third]).to.deep.equal(["", ""]);
    expect(second).to.match(pattern);
  };
  const stop = async (...indexes: number[]) => {
    for (const { publicPort, peerPort } of indexes.map((index) => network.firms[index]!))
      await Promise.all([publicPort.close(), peerPort.close()]);
    await network.probe();
  };

  it("tells of a stopped keeper once, with the remedy", async () => {
    await network.keeper.close();
    configure({ api: await network.openPortal() });
    await expectOnce(/^began critical NetworkFault Keeper: the keeper does not answer.*starts `rackbond keeper`/);
  });

  it("tells that one stopped oracle stops nothing, and later of the lost quorum and of its end", async () => {
    await begin();
    await stop(1);
    await expectOnce(
      /^began critical .*Firm B does not answer .*\. Reports go on while the others vote, but stop if 1 more oracle fails\. .*$/,
    );
    network.firms[2]!.changed.blockCount = null;
    await expectOnce(
      /^began critical NetworkFault Oracles: no quorum: .* by 2026-01-04 01:00 UTC.*\n.*Firm C is not ready.*$/,
    );
    delete network.firms[2]!.changed.blockCount;
    await expectOnce(/^ended critical NetworkFault Oracles: no quorum.*\nended .*Firm C is not ready.*$/);
  });

  it("tells of two stopped oracles in one message, within the budget of requests", async () => {
    await begin();
    expect(node.count / 2).to.be.within(1, MAX_REQUEST_COUNT);
    await stop(1, 2);
    await expectOnce(
      /^began critical NetworkFault Oracles: no quorum.*\n.*Firm B does not answer.*\n.*Firm C does not answer.*$/,
    );
  });

  it("passes over a fault that comes and goes, and takes a changing figure for the same fault", async () => {
    await begin();
    const { changed } = network.firms[0]!;
    const runAhead = async (sec: number) => {
      changed.nowAt = String(Math.floor(Date.now() / 1000) + sec);
      return (await run(1))[0]!.split(" ")[0];
    };
    const told = [];
    for (const sec of [700, 0, 700, 900, 0, 1_200, 0, 0, 0]) told.push(await runAhead(sec));
    expect(told).to.deep.equal(["", "", "", "began", "", "", "", "ended", ""]);
  });

  it("does not end a fault of an oracle that no longer answers", async () => {
    await begin();
    network.firms[0]!.changed.blockCount = null;
    await expectOnce(/Firm A is not ready/);
    await stop(0);
    await expectOnce(/^began .*Firm A does not answer.*$/);
  });

  it("says once that the portal is away, and goes on with the deployment and the cards of the last run", async () => {
    await begin({ gasKeys: ["oracles"] });
    portal.isAway = true;
    await expectOnce(/^began critical Unwatched The portal is away: .*starts `rackbond api`.*$/);
    await stop(3);
    await expectOnce(/^began .*Firm D does not answer.*$/);
    portal.isAway = false;
    await expectOnce(/^ended critical Unwatched The portal is away.*$/);
  });

  it("watches the oracles while the node is away too, and ends nothing that only the chain shows", async () => {
    await begin();
    [node.isAway, portal.isAway] = [true, true];
    await stop(3);
    await expectOnce(/^began .*The node is away.*\nbegan .*Firm D does not answer.*\nbegan .*The portal is away.*$/);
  });

  it("tells of a certificate that two ports share, until it is renewed", async () => {
    const dated = openDatedCertificates();
    try {
      const [first, ...others] = network.firms;
      const old = dated.issue(87, 3.5);
      const proxies = [await dated.openProxy(first!.url, old), await dated.openProxy(first!.peerUrl, old)];
      await begin();
      const card = await first!.cardWith({ url: proxies[0]!.url, peerUrl: proxies[1]!.url });
      network.publish([card, ...others.map((firm) => firm.card)]);
      configure({ api: await network.openPortal() });
      await expectOnce(/^began warning NetworkFault Certificates: .*public port of Firm A and the peer.* 3 days.*$/);
      const renewed = dated.issue(0.1, 90);
      for (const { server } of proxies) server.setSecureContext(renewed);
      await expectOnce(/^ended warning NetworkFault Certificates.*$/);
    } finally {
      dated.close();
    }
  });

  it("tells a firm only of its own oracle and of the quorum", async () => {
    await begin({ network: { onlyOracle: network.firms[0]!.reportAddress.toLowerCase() } });
    expect(node.count / 2).to.be.within(1, MAX_OWN_REQUEST_COUNT);
    portal.isAway = true;
    await stop(0);
    await expectOnce(/^began critical NetworkFault Oracles: Firm A does not answer.*$/);
    await stop(1);
    await expectOnce(/^began critical NetworkFault Oracles: no quorum.*$/);
  });

  it("takes the node and the files from a folder: the platform's watches all, another only its oracle", async () => {
    const init = ["oracle", "init", "firm", "--name", "New", "--chain-id", String(world.chain.chainId)];
    const urls = ["--rpc", node.url, "--url", portal.url, "--peer-url", node.url];
    expect((await runHere(doubles.folder, {}, [...init, ...urls])).code).to.equal(0);
    for (const name of ["deployment.json", "oracles.json"])
      copyFileSync(join(world.folder, name), join(doubles.folder, "firm", name));
    configure({ rpc: undefined, network: undefined });
    portal.isAway = true;
    await stop(1);
    expect((await run(2, "--folder", "firm"))[1]).to.match(/^began critical .* is no signer on the chain.*$/);
    const made = await runHere(doubles.folder, {}, [...init, "--portal-url", "https://portal.example.org"]);
    expect(made.code, made.said).to.equal(0);
    expect((await run(2, "--folder", "firm"))[1]).to.match(/Firm B does not answer[^]*The portal is away/);
    rmSync(join(doubles.folder, "firm", "deployment.json"));
    expect((await run(2, "--folder", "firm"))[1]).to.match(
      /^began critical Unwatched The network cannot be checked.*$/,
    );
  });

  it("checks the network in every fifth turn of a service, and sends no reminder", async () => {
    const settings = readNotifySettings(configure());
    const [file, log] = [join(doubles.folder, "state"), () => undefined];
    const nothing = () => Promise.resolve({ bySource: new Map(), unasked: new Set<string>() });
    const options = { file: `${file}.network`, isDryRun: false, turnCount: 5, log };
    const check = watchNetwork(nothing, settings.network!, options);
    const outbox = openOutbox({ ...settings, file, portal: settings.watched.api, log });
    const counts = [];
    for (let day = 0; day < 8; day++) {
      await outbox.take(await check(), day * 86_400_000);
      await outbox.deliver(day * 86_400_000);
      counts.push(hook.got.length);
    }
    expect(counts).to.deep.equal([0, 0, 0, 0, 0, 1, 1, 1]);
  });

  it("is left out unless the settings ask for it", () => {
    expect(readNotifySettings(configure({ network: undefined, gasKeys: ["keeper"] })).network).to.equal(undefined);
    expect(() => readNotifySettings(configure({ rpc: undefined }))).to.throw('"network" needs "rpc"');
  });
});
