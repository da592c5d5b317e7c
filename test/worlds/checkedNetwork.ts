import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { Wallet, id, parseEther, toQuantity } from "ethers";
import Fastify from "fastify";

import { buildApp } from "../../server/api/app.ts";
import { buildKeeperListener } from "../../server/api/keeperListener.ts";
import { statusRoutes } from "../../server/api/routes/status.ts";
import { openClosing } from "../../server/base/closing.ts";
import { memorySigner } from "../../server/keys/signer.ts";
import { openPeerProbes } from "../../server/oracle/peerProbe.ts";
import { tokenCheck, tokenSigner } from "../../server/oracle/peerToken.ts";
import { signCard } from "../../server/protocol/oracleCards.ts";
import { ballotDomain } from "../../server/protocol/telemetry/ballot.ts";
import type { Sources } from "../../server/readmodel/readmodel.ts";
import { ProblemSchema } from "../../server/schemas/api.ts";
import type { KeeperProbe, OracleStatus } from "../../server/schemas/status.ts";
import { sampleSources } from "../server/api/sample.ts";
import { testConfig } from "../server/testConfig.ts";
import type { startDeployed } from "./deployed.ts";
import { openPeerPort, signingWith } from "./peerPorts.ts";

// The ports of four oracles, a keeper and a portal around the world "deployed", in this process. The oracles probe each
// other's real peer ports, but do not vote, and the portal's read model is a sample.

export type CheckedNetwork = Awaited<ReturnType<typeof openCheckedNetwork>>;

const LOOPBACK = { host: "127.0.0.1", port: 0 };

export async function openCheckedNetwork({
  deployment,
  cast,
  provider,
  folder,
}: Pick<Awaited<ReturnType<typeof startDeployed>>, "deployment" | "cast" | "provider" | "folder">) {
  const closing = openClosing();
  const { chainId, addresses } = deployment;
  const service = { version: "9.9.9", chainId: String(chainId), telemetry: addresses.telemetry };
  const setBalance = (address: string, ether: string) =>
    provider.send("anvil_setBalance", [address, toQuantity(parseEther(ether))]);
  const blockCount = String((await provider.getBlockNumber()) + 1);
  const ready = () =>
    Promise.resolve({ status: "ready", blockCount, lastEpoch: null, chainId: service.chainId } as const);
  const wallets = cast.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const signers = () => wallets.map(({ address }) => address);
  const domain = ballotDomain(BigInt(chainId), addresses.telemetry);
  const places: { url: string }[] = [];

  const openFirm = async (wallet: Wallet, index: number) => {
    const [name, reportAddress] = [`Firm ${"ABCD"[index]!}`, wallet.address];
    const gasAddress = new Wallet(id(name)).address;
    await setBalance(gasAddress, "10");
    const tokens = tokenCheck(domain, signers);
    const peerPort = await openPeerPort({ peer: { inventory: () => Promise.resolve([]) }, tokens } as never);
    places[index] = { url: peerPort.url };
    const probes = openPeerProbes({
      address: reportAddress,
      signers,
      places: () => places,
      signToken: tokenSigner(domain, signingWith(wallet)),
      ownChallenge: () => tokens.challenge(),
      log: () => undefined,
    });
    /** What a test changes in the oracle's status. */
    const changed: Partial<OracleStatus> = {};
    const publicPort = Fastify().addSchema({ ...ProblemSchema, $id: "Problem" });
    statusRoutes(publicPort, { ready }, testConfig(), () => {
      const nowAt = String(Math.floor(Date.now() / 1000));
      const own = { reportAddress, gasAddress, methodologyHash: id("usual"), nowAt, isSigner: true };
      return { ...service, ...own, peers: probes.peers(), ...changed };
    });
    const url = await publicPort.listen(LOOPBACK);
    closing.add(() => Promise.all([publicPort.close(), peerPort.app.close()]));
    const content = { name, chainId, reportAddress, gasAddress, url, peerUrl: peerPort.url, issuedAt: 1 };
    const cardWith = (other: Partial<typeof content>, key = wallet) =>
      signCard({ ...content, ...other }, (preimage) => memorySigner(key.signingKey).sign(preimage));
    return { ...content, card: await cardWith({}), cardWith, changed, probes, publicPort, peerPort: peerPort.app };
  };
  const firms = await Promise.all(wallets.map(openFirm));
  const probe = () => Promise.all(firms.map(({ probes }) => probes.probe()));
  const publish = (cards: readonly unknown[]) => writeFileSync(join(folder, "oracles.json"), JSON.stringify({ cards }));
  publish(firms.map(({ card }) => card));
  await probe();

  const keeperProbe: KeeperProbe = { ...service, gasAddress: cast.keeper.address, obstacle: null, facilities: [] };
  await setBalance(cast.keeper.address, "100");
  const keeper = buildKeeperListener({ config: testConfig(), probe: () => keeperProbe } as never);
  const keeperUrl = await keeper.listen(LOOPBACK);
  closing.add(() => keeper.close());

  /** Starts a portal, and returns its address. */
  const openPortal = async (replaced: Partial<Sources> = {}, settings: Parameters<typeof testConfig>[0] = {}) => {
    const members = [{ account: cast.admin.address, name: null, delaySec: 0, sinceAt: "1" }];
    const role = {
      roleId: "0",
      role: "ADMIN",
      adminRoleId: "0",
      guardianRoleId: "0",
      grantDelaySec: 0,
      functionCount: 0,
    };
    const sources = sampleSources({
      ready,
      chainId: () => chainId,
      deployment: () => deployment,
      epochs: () => Promise.resolve([]),
      roles: () =>
        Promise.resolve([
          { ...role, members },
          { ...role, roleId: "20", role: "ENFORCER", members },
        ]),
      ...replaced,
    });
    const config = testConfig({ deploymentFile: join(folder, "deployment.json"), keeperUrl, ...settings });
    const app = await buildApp({ config, sources });
    closing.add(() => app.close());
    return await app.listen(LOOPBACK);
  };

  return {
    firms,
    places,
    keeper,
    keeperUrl,
    keeperProbe,
    probe,
    publish,
    openPortal,
    setBalance,
    close: () => closing.close(),
  };
}
