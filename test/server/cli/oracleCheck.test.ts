import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { freePort } from "../../../server/base/freePort.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { methodologyText } from "../../../server/protocol/telemetry/methodology.ts";
import { checkNetwork } from "../../../server/status/checks.ts";
import { ORACLE_CHECK } from "../../../server/status/findings.ts";
import { SITE_FACTORS } from "../../../world/catalogue.ts";
import { read } from "../../architecture/project.ts";
import { openCheckedNetwork, type CheckedNetwork } from "../../worlds/checkedNetwork.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

// Each fault is Firm A's. `deploy status` or `notify` sends that firm to `oracle check`, which must then fail.

describe("rackbond oracle check", () => {
  const { itPerGpuEnergyE4: overheadE4, ...factors } = SITE_FACTORS;
  const methodology = methodologyText({ factors: { overheadE4, ...factors }, exceptions: new Map() });
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let network: CheckedNetwork;
  let firm: CheckedNetwork["firms"][number];
  let reportKey: Wallet;
  let snapshot: unknown;

  before(async () => {
    world = await startDeployed();
    writeFileSync(join(world.folder, "methodology.json"), methodology);
  });
  after(() => world.stop());
  beforeEach(async () => {
    network = await openCheckedNetwork(world);
    firm = network.firms[0]!;
    reportKey = world.cast.oracles.find(({ address }) => address === firm.reportAddress)!;
    for (const { changed } of network.firms) changed.methodologyHash = keccakText(methodology);
    snapshot = await world.provider.send("evm_snapshot", []);
  });
  afterEach(() => Promise.all([network.close(), world.provider.send("evm_revert", [snapshot])]));

  const check = (rpc = world.chain.url) => {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: rpc,
      RACKBOND_REPORT_KEY: `plain:${reportKey.privateKey}`,
      RACKBOND_GAS_KEY: `plain:${id(firm.name)}`,
      RACKBOND_PORT: new URL(firm.url).port,
      RACKBOND_PRIVATE_PEERS: "on",
      RACKBOND_CLOCK: "chain",
    };
    return runHere(world.folder, variables, ["oracle", "check"]);
  };
  /** As if the proxy in front of its public port had stopped. */
  const hidePublicPort = async () => {
    const card = await firm.cardWith({ url: `http://127.0.0.1:${await freePort()}` });
    network.publish([card, ...network.firms.slice(1).map((other) => other.card)]);
  };
  const closePeerPort = () => firm.peerPort.close().then(network.probe);

  /** For each remedy that names the command: words of its fault, each way to cause that, and the check's line. */
  const FAULTS: Record<string, Record<string, [cause: () => unknown, line: RegExp]>> = {
    "is not ready": {
      "its voting process hangs": [() => (firm.changed.blockCount = null), /Service +the oracle is not ready/],
      "only its own port says so": [
        () => hidePublicPort().then(() => (firm.changed.blockCount = null)),
        /Service +the oracle is not ready/,
      ],
    },
    "behind the chain": {
      "it has stopped reading": [
        async () => {
          const { timestamp } = (await world.provider.getBlock("latest"))!;
          await world.provider.send("evm_mine", [timestamp + 700]);
        },
        /Service +the oracle is 11 minutes behind/,
      ],
    },
    "has not read yet that it is a signer": {
      "it has missed its appointment": [() => (firm.changed.isSigner = false), /Service +the oracle has not read yet/],
    },
    "does not answer (": {
      "it has stopped": [() => firm.publicPort.close().then(closePeerPort), /Peers +no other oracle reaches/],
      "it runs behind a dead proxy": [() => hidePublicPort().then(closePeerPort), /Peers +no other oracle reaches/],
    },
    "is closed to": { "its peer port is dead": [closePeerPort, /Peers +no other oracle reaches/] },
    "has not been checked by Firm A": {
      "it asks no peer": [() => (firm.changed.peers = []), /Service +the oracle has not checked the peer port/],
    },
    "is no signer on the chain": {
      "it has another key": [() => (reportKey = new Wallet(id("stranger"))), /Signer .*not among the signers/],
    },
  };

  it("passes a sound oracle without a warning, and examines each of two nodes once", async () => {
    const { code, out } = await check([world.chain.url, world.chain.url].join());
    expect([code, out.match(/^(?:FAIL|warn).*/gm)], out).to.deep.equal([0, null]);
    expect(out.match(/^ok +Receipts/gm)).to.have.length(2);
  });

  it("only warns if the oracle cannot reach its own public address, while its peers reach it", async () => {
    await hidePublicPort();
    const { code, out } = await check();
    expect(code, out).to.equal(0);
    expect(out).to.match(/^warn +Address/m);
  });

  for (const [fault, ways] of Object.entries(FAULTS))
    for (const [way, [cause, line]] of Object.entries(ways))
      it(`fails for "${fault}" if ${way}`, async () => {
        const api = await network.openPortal();
        await cause();
        const onlyOracle = reportKey.address === firm.reportAddress ? undefined : reportKey.address;
        const { lines } = await checkNetwork({ api, rpc: world.chain.url, onlyOracle });
        const sending = lines.filter(({ remedy }) => remedy?.includes(ORACLE_CHECK)).map(({ text }) => text);
        if (way !== "only its own port says so") expect(sending.join("\n")).to.contain(fault);
        const { code, out } = await check();
        expect(code, out).to.equal(1);
        expect(out.match(/^FAIL.*/gm)!.join("\n")).to.match(line);
      });

  it("has a case above for each remedy that names it", () => {
    const sources = read("server/", ".ts").map(({ path, text }) => ({ path, text: text.replace(/^\s*\/\/.*/gm, "") }));
    const useCount = sources.flatMap(({ text }) => text.match(/\$\{ORACLE_CHECK\}/g) ?? []).length;
    expect(useCount).to.equal(Object.keys(FAULTS).length);
    // Besides the constant, these name it for a new firm, and in a text that the check signs.
    expect(sources.filter(({ text }) => text.includes("oracle check")).map(({ path }) => path)).to.have.members([
      "server/status/findings.ts",
      "server/cli/deploy/oracles.ts",
      "server/cli/oracle/check.ts",
    ]);
  });
});
