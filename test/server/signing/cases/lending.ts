import type { Wallet } from "ethers";

import { gpuModel } from "../../../../world/catalogue.ts";
import { generateHost } from "../../../../world/exporter.ts";
import { fixDay } from "../../../../world/quotes.ts";
import { fund } from "../../../../world/seed.ts";
import { contractsAt, send, sendAppraisal } from "../../../../server/protocol/contracts.ts";
import { identityLines } from "../../../../server/protocol/telemetry/identityTree.ts";
import { at, DAY, USD } from "../../../contracts/facilityWorld.ts";
import { idle, later, Pen } from "../../../contracts/reports.ts";
import { startLeased } from "../../../worlds/leased.ts";
import type { Release } from "../../../worlds/older.ts";
import { serveChain } from "../../compute/served.ts";
import { DEVICE, NONCE, OVERALL, attestationService } from "../../protocol/attestationBench.ts";
import type { Case } from "../changing.ts";
import type { Stage } from "../stage.ts";

// The cases that need an appraised facility, or a published list for every lot, with their world. This file has no test.

const [START_AT, NOW_AT] = [at("2026-01-01"), at("2026-02-01")];
const LOT_IDS = [1n, 2n];
const MODEL = gpuModel("H100");

export async function startLending(release?: Release) {
  const host = { seed: "signing", gpuCount: 1, modelName: MODEL.name, tdpW: MODEL.tdpW, startAt: START_AT };
  const fleet = [0, 1].map((hostIndex) => ({
    model: MODEL,
    hosts: [generateHost({ ...host, hostIndex })],
    gpuCount: 1,
  }));
  const startEpoch = BigInt(NOW_AT / 3600 - 1);
  const { world, folder, chain, provider, stop } = await startLeased({
    seed: host.seed,
    fleet,
    genesisAt: START_AT - 2 * DAY,
    startAt: START_AT,
    firstPaymentAt: at("2026-02-03"),
    startEpoch,
    release,
  });
  const { cast, deployment } = world;
  const contracts = contractsAt(deployment.addresses, cast.admin.connect(provider));
  const [borrower, investor] = cast.investors as [Wallet, Wallet];
  await provider.send("evm_setNextBlockTimestamp", [NOW_AT]);
  await provider.send("evm_mine", []);
  const oracles = cast.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const pen = new Pen(contracts.telemetry, oracles, undefined as never); // it does not move this chain's clock
  pen.epoch = startEpoch;
  await send(pen.send(await pen.report(LOT_IDS.map((lotId) => later(idle(lotId, 1n))))));
  await fixDay(contracts.computeIndex, cast.publishers, fleet, NOW_AT - DAY);
  await sendAppraisal(contracts.valuation, deployment.facilities[0]!.address, LOT_IDS);
  await fund({ provider, addresses: deployment.addresses }, investor, investor.address, 10_000n * USD);
  const api = await serveChain(provider, deployment);
  let snapshot: unknown = await provider.send("evm_snapshot", []);
  return {
    folder,
    rpcUrl: chain.url,
    provider,
    deployment,
    api,
    contracts,
    borrower,
    investor,
    cast,
    async reset() {
      await provider.send("evm_revert", [snapshot]);
      snapshot = await provider.send("evm_snapshot", []);
    },
    stop: () => api.stop().finally(stop),
  };
}

export const LENDING_CASES: readonly Case<Stage<Awaited<ReturnType<typeof startLending>>>>[] = [
  { verbs: ["invest supply"], prepare: (s) => ({ by: s.investor, flags: "--amount 100" }) },
  {
    verbs: ["invest borrow"],
    async prepare(s) {
      await s.done(s.borrower, "invest supply-collateral --shares 1000");
      return { by: s.borrower, flags: "--amount 100" };
    },
  },
  {
    verbs: ["attest"],
    inputs: ["--identities", "--tokens", "--api"],
    async prepare(s) {
      for (const { lotId, devices } of s.deployment.identities) {
        const lines = identityLines(devices.map(({ name, nodeId }) => ({ name, nodeId: BigInt(nodeId) })));
        const { identityRoot } = await s.contracts.registry.lot(lotId);
        s.write(
          BigInt(lotId) === 1n ? "own.ndjson" : `oracle/identities/${identityRoot}`,
          `${[...lines].join("\n")}\n`,
        );
      }
      const service = await attestationService();
      const nowAt = (await s.provider.getBlock("latest"))!.timestamp;
      const times = { iat: nowAt, nbf: nowAt, exp: nowAt + DAY };
      const ueid = s.deployment.identities[0]!.devices[0]!.name;
      s.write("host.json", await service.bundle([{ ...DEVICE, ...times, ueid }], { ...OVERALL, ...times }));
      s.write("jwks.json", service.jwks);
      return {
        by: s.cast.auditor,
        flags: `--lot 1 --identities own.ndjson --tokens host.json --jwks jwks.json --nonce ${NONCE}`,
        variables: { RACKBOND_AUDITOR_KEY: `plain:${s.cast.auditor.privateKey}` },
        stoppedClockMs: nowAt * 1000,
        files: ["own.ndjson", "host.json"],
      };
    },
  },
];
