import { generateKeyPairSync } from "node:crypto";
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, concat, id } from "ethers";

import { pointOf } from "../../../../server/attestation/nodekey.ts";
import { readAgentSettings } from "../../../../server/cli/agent/settingsFile.ts";
import { addLaterFacilities } from "../../../../server/cli/laterFacilities.ts";
import { ROLES } from "../../../../server/deploy/governance.ts";
import { contractsAt, send } from "../../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../../server/protocol/deployment.ts";
import type { OracleCard } from "../../../../server/protocol/oracleCards.ts";
import { runHere } from "../../../worlds/commands.ts";
import { startWorld, type RunningWorld } from "../../../worlds/withProgram.ts";
import { serve, type Served } from "../../agent/places.ts";
import { ISSUED_AT, cardOf } from "./signed.ts";

const STRANGER = new Wallet(id("stranger"));

describe("a user's commands, with only a portal and a node", () => {
  let world: RunningWorld;
  /** It is the portal, and below /a to /d each of the oracles. */
  let portal: Served;
  let cards: OracleCard[];
  let served: { deployment: Deployment; cards: readonly OracleCard[] | null };
  let handedTo: string[];
  /** The oracles that do not take a list, each with its status. With 0 it never answers. */
  let failing: Record<string, number>;
  let model: string;
  const registry = () => contractsAt(world.deployment.addresses, world.provider).registry;
  const sentCount = () => world.provider.getTransactionCount(world.cast.operator.address);

  function run(...args: string[]) {
    const variables = {
      HOME: world.folder,
      RACKBOND_API: portal.url,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${world.cast.operator.privateKey}`,
    };
    return runHere(world.folder, variables, args);
  }
  async function resultOf(...args: string[]): Promise<Record<string, string>> {
    const { code, said, out } = await run(...args, "--json");
    expect(code, said).to.equal(0);
    return JSON.parse(out) as Record<string, string>;
  }
  const registering = () => [
    ..."operator register --devices fleet.csv --country Finland --grid-zone FI --cost 1000".split(" "),
    "--commissioned=2025-12-01",
    `--model=${model}`,
  ];

  before(async () => {
    world = await startWorld();
    portal = await serve((request, response) => {
      const oracle = request.url!.split("/")[1]!;
      if (request.method === "PUT" && oracle in failing) {
        request.resume().on("end", () => failing[oracle] === 0 || response.writeHead(failing[oracle]!).end());
        return;
      }
      if (request.method === "PUT") handedTo.push(oracle);
      const answers: Record<string, object> = {
        "/v1/deployment": served.deployment,
        "/v1/oracles": { cards: served.cards, reason: "it was not copied" },
      };
      const answer = request.method === "PUT" ? { outcome: "kept" } : answers[request.url!];
      request.resume().on("end", () => response.writeHead(answer ? 200 : 404).end(JSON.stringify(answer ?? {})));
    });
    cards = await Promise.all(
      world.cast.oracles.map((key, at) => cardOf(key, "abcd"[at]!, { url: `${portal.url}/${"abcd"[at]!}` })),
    );
    model = (await registry().models((await registry().lot(1)).modelId)).name;
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
    const { x, y } = pointOf(privateKey);
    writeFileSync(join(world.folder, "node.pem"), privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
    writeFileSync(join(world.folder, "fleet.csv"), `serial,hostname,node_point\nSN-1-000A,new,${concat([x, y])}\n`);
  });
  beforeEach(() => {
    served = { deployment: world.deployment, cards };
    handedTo = [];
    failing = {};
    rmSync(join(world.folder, ".rackbond"), { recursive: true, force: true });
  });
  after(async () => {
    await portal.close();
    await world.stop();
  });

  it("send nothing if the portal has no list, or cards that the signers have not signed", async () => {
    const before = await sentCount();
    const forged = { ...cards[2]!, url: `${portal.url}/thief` };
    for (const [list, expected] of [
      [null, "the portal has no list of oracles (it was not copied)"],
      [[cards[0]!, cards[1]!, forged, await cardOf(STRANGER, "x")], "no valid card of 2 of the 4 oracles"],
    ] as const) {
      served.cards = list;
      expect((await run(...registering())).said).to.contain(expected);
    }
    expect(await sentCount()).to.equal(before);
  });

  let lot: Record<string, string>;

  it("register the site and the lot once, and give the list to the signers alone", async () => {
    served.cards = [...cards, await cardOf(STRANGER, "x", { url: `${portal.url}/thief` })];
    const siteCount = await registry().siteCount();
    expect(await resultOf(...registering(), "--dry-run")).to.include({ transactionCount: 3 });
    lot = await resultOf(...registering());
    expect(lot).to.include({ siteId: String(siteCount + 1n), handedTo: 4 });
    expect(handedTo).to.have.members(["a", "b", "c", "d"]);
    const before = await sentCount();
    expect(await resultOf(...registering())).to.include({ lotId: lot["lotId"] });
    expect(await sentCount()).to.equal(before);
  });

  it("write settings that an agent reads, and that its options override", async () => {
    const check = (...args: string[]) => run("agent", "check", "--settings", lot["agentSettings"]!, ...args);
    const given = ["--node-id", String(await registry().nodeCount()), "--exporter", portal.url];
    const { out } = await check(...given);
    expect(out).to.match(new RegExp(`ok +configuration: 1 boards of node \\d+ in lot ${lot["lotId"]}\n`));
    for (const { url } of cards) expect(out).to.contain(`oracle ${url}:`);
    expect((await check(...given, "--lot-id", "77")).out).to.contain("in lot 77");
  });

  it("write settings from which a gateway takes what its own file leaves out", async () => {
    const hosts = [{ hostname: "new", nodeId: 999, key: "pem:node.pem", allocation: "pod" }];
    writeFileSync(join(world.folder, "gateway.json"), JSON.stringify({ listen: { host: "::1", port: 0 }, hosts }));
    const gateway = async (...args: string[]) => (await run("gateway", "--config", "gateway.json", ...args)).said;
    expect(await gateway()).to.contain("gateway.json must have chainId, unless --settings");
    expect(await gateway("--settings", lot["agentSettings"]!)).to.contain(
      `lot-${lot["lotId"]}/identities.ndjson: it has no GPU of node 999`,
    );
  });

  it("renew the agents' oracles, keep the operator's own lines, and never go back to an older card", async () => {
    const file = join(world.folder, lot["agentSettings"]!);
    appendFileSync(file, "RACKBOND_AGENT_ALLOCATION=dedicated\r\n");
    const moved = await cardOf(world.cast.oracles[0]!, "a", { url: `${portal.url}/moved`, issuedAt: ISSUED_AT + 1 });
    for (const list of [cards.with(0, moved), cards]) {
      served.cards = list;
      await resultOf("operator", "agents", "--lot", lot["lotId"]!);
      const { oracle, allocation } = readAgentSettings(file);
      expect(oracle!.split(",")).to.have.members(cards.with(0, moved).map(({ url }) => url));
      expect(allocation).to.equal("dedicated");
    }
    writeFileSync(file, `${readFileSync(file, "utf8")}RACKBOND_AGENT_ORACLES=https://typo.example\n`);
    expect(() => readAgentSettings(file)).to.throw(/agent\.env:\d+: this is no setting/);
  });

  it("add to a file only markets that exist, on the chain's terms, and while the risk manager alone creates them", async () => {
    const { deployment, provider } = world;
    const { authority, markets: lending } = contractsAt(deployment.addresses, world.cast.admin.connect(provider));
    const { selector } = lending.interface.getFunction("createMarket");
    const addWith = async (roleId: bigint) => {
      await send(authority.setTargetFunctionRole(deployment.addresses.markets, [selector], roleId));
      return (await addLaterFacilities({ ...deployment, facilities: [] }, provider, portal.url)).facilities;
    };
    const real = deployment.facilities[0]!;
    const { address, classTokens, markets } = real;
    expect(markets).to.not.have.length(0);
    const all = [...markets, { ...markets[0]!, id: id("not created") }];
    const named = { ...real, markets: all.map((one) => ({ ...one, oracle: STRANGER.address })) };
    served.deployment = { ...deployment, facilities: [named, { ...named, address: STRANGER.address }] };
    const place = { address, classTokens, prices: [] };
    expect(await addWith(await authority.PUBLIC_ROLE())).to.deep.equal([{ ...place, markets: [] }]);
    expect(await addWith(ROLES.RISK.roleId)).to.deep.equal([{ ...place, markets }]);
    expect(await addLaterFacilities(deployment, provider, portal.url)).to.deep.equal(deployment);
  });

  describe("while oracles are absent", () => {
    const listing = (serial: string) => {
      const { x, y } = pointOf(generateKeyPairSync("ec", { namedCurve: "prime256v1" }).privateKey);
      writeFileSync(join(world.folder, "fleet.csv"), `serial,hostname,node_point\n${serial},new,${concat([x, y])}\n`);
    };
    const replacing = (lotId: string, old: string, serial: string) =>
      `operator replace --lot ${lotId} --old ${old} --serial ${serial}`.split(" ");
    let lotId: string;

    it("register, swap and replace with a quorum, and do not wait for one that is stopped or silent", async () => {
      listing("SN-2-000A");
      failing = { d: 503 };
      const { code, said, out } = await run(...registering(), "--json");
      expect([code, said.includes("Warning: lot")], said).to.deep.equal([0, true]);
      expect(JSON.parse(out)).to.include({ handedTo: 3 });
      ({ lotId } = JSON.parse(out) as { lotId: string });
      listing("SN-2-000B");
      expect(await resultOf("operator", "swap", "--lot", lotId, "--devices", "fleet.csv")).to.include({ handedTo: 3 });
      failing = { d: 0 };
      expect(await resultOf(...replacing(lotId, "SN-2-000B", "SN-2-000C"))).to.include({ handedTo: 3 });
      failing = { d: 400 };
      expect((await run("operator", "publish", "--lot", lotId)).code, "publish needs all").to.equal(1);
    });

    it("fail below a quorum, with a command for the same shell, and let the next command run", async () => {
      const shell = { HOME: world.folder, RACKBOND_GAS_KEY: `plain:${world.cast.operator.privateKey}` };
      listing("SN-3-000A");
      for (const args of [replacing(lotId, "SN-2-000C", "SN-2-000D"), registering()]) {
        [failing, handedTo] = [{ c: 400, d: 400 }, []];
        const { code, said } = await run(...args, "--rpc", world.rpcUrl);
        expect([code, said.includes("did not receive the GPU list")], said).to.deep.equal([1, true]);
        failing = {};
        const advised = await runHere(
          world.folder,
          shell,
          /When the others run: rackbond (.*)/.exec(said)![1]!.split(" "),
        );
        expect(advised.code, advised.said).to.equal(0);
        expect(handedTo).to.have.members(["a", "b", "c", "d"]);
      }
      await resultOf("operator", "retire", "--lot", lotId);
    });
  });
});
