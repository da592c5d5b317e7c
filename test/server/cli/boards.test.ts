import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { concat, type Wallet } from "ethers";

import { startAgentHost } from "../../../server/agent/host.ts";
import { devicesOf } from "../../../server/cli/agent/command.ts";
import { signReading } from "../../../server/attestation/nodekey.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityLines } from "../../../server/protocol/telemetry/identityTree.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { openFiles } from "../../../server/store/files.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { facilitySettings } from "../../../world/facility.ts";
import { fund } from "../../../world/seed.ts";
import { keyFolder } from "../keys/bench.ts";
import { DEVICE_3, NONCE, OVERALL, attestationService } from "../protocol/attestationBench.ts";
import { startStage, type Stage } from "../../worlds/withOracles.ts";
import { runHere } from "../../worlds/commands.ts";
import { createLoan } from "../../worlds/loans.ts";

const BOARDS = [
  {
    uuid: "GPU-5f2c9a10-77aa-4c1e-9d3b-1b0f6e2d4a01",
    serial: "1654923000101",
    ueid: `48185831157023654${"7".repeat(31)}`,
  },
  {
    uuid: "GPU-5f2c9a10-77aa-4c1e-9d3b-1b0f6e2d4a02",
    serial: "1654923000102",
    ueid: `48185831157023654${"8".repeat(31)}`,
  },
];

const COST = 60_000;
const COST_ASSETS = BigInt(COST) * 10n ** 6n;
const SENIOR_ASSETS = COST_ASSETS / 2n;

/** What dcgm-exporter prints with its stock counters: boards have their UUID, and no serial. */
function exporterText(energyMJ: bigint): string {
  const labels = (gpu: number) =>
    `{gpu="${gpu}",UUID="${BOARDS[gpu]!.uuid}",pci_bus_id="00000000:${gpu}B:00.0",device="nvidia${gpu}",` +
    'modelName="NVIDIA H100 80GB HBM3",Hostname="gpu-a-01",DCGM_FI_DRIVER_VERSION="550.90.07",pod="train-0"}';
  const family = (name: string, kind: string, value: bigint) => [
    `# HELP ${name} As DCGM names it.`,
    `# TYPE ${name} ${kind}`,
    ...BOARDS.map((_, gpu) => `${name}${labels(gpu)} ${value}`),
  ];
  const energy = family("DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", "counter", energyMJ);
  return [...energy, ...family("DCGM_FI_DEV_POWER_USAGE", "gauge", 400n), ""].join("\n");
}

describe("a lot of H100, listed by UUID and serial", function () {
  const folder = keyFolder();
  let stage: Stage;

  before(async () => {
    stage = await startStage();
  });
  after(async () => {
    await stage.stop();
    folder.remove();
  });

  const run = async (...args: string[]) => await runAs(stage.world.cast.operator, ...args);
  const runAs = async (payer: Wallet, ...args: string[]) => {
    const keys = {
      RACKBOND_GAS_KEY: `plain:${payer.privateKey}`,
      RACKBOND_AUDITOR_KEY: `plain:${stage.world.cast.auditor.privateKey}`,
    };
    const { code, out, said } = await runHere(folder.path, keys, [
      ...args,
      "--deployment",
      "deployment.json",
      "--json",
    ]);
    if (code !== 0) throw new Error(said);
    return JSON.parse(out) as Record<string, string>;
  };

  const as = (wallet: Wallet) => contractsAt(stage.world.deployment.addresses, wallet.connect(stage.provider));

  /** A facility that has raised the lot's cost and takes lots of evidence class 2. */
  const fundedFacility = async (): Promise<string> => {
    const { cast, deployment } = stage.world;
    const nowAt = Number((await stage.head()).block.time);
    const settings = facilitySettings(deployment.addresses, cast, {
      name: "Rackbond Two",
      symbol: "RB2",
      seniorAssets: SENIOR_ASSETS,
      costAssets: COST_ASSETS,
      raiseUntilAt: nowAt + DAY_SEC,
      firstPaymentAt: nowAt + 40 * DAY_SEC,
    });
    const { facility } = await createLoan(as(cast.admin), settings, cast.equity);
    const subscriptions = [
      [cast.investors[0]!, SENIOR_ASSETS],
      [cast.equity, COST_ASSETS - SENIOR_ASSETS],
    ] as const;
    for (const [classIndex, [holder, assets]] of subscriptions.entries()) {
      await fund({ provider: stage.provider, addresses: deployment.addresses }, holder, facility, assets);
      await send(as(holder).facility(facility).subscribe(classIndex, assets));
    }
    await send(as(cast.sponsor).facility(facility).startFunding());
    return facility;
  };

  it("gets readings from dcgm-exporter's text and class 2 from NVIDIA's tokens 3.0, and is drawn against", async () => {
    const { deployment } = stage.world;
    const { registry } = stage.contracts;
    folder.write("deployment.json", JSON.stringify(deployment));
    const published = await openFiles(join(folder.path, "published"));
    for (const { lotId, devices } of deployment.identities) {
      const list = devices.map(({ name, nodeId }) => ({ name, nodeId: BigInt(nodeId) }));
      await published.put("identities", (await registry.lot(lotId)).identityRoot as Hex, identityLines(list));
    }

    const { x, y, key } = nodeKeyOf("boards", "gpu-a-01");
    const rows = BOARDS.map(({ uuid, serial }) => `${uuid}, ${serial}, gpu-a-01, ${concat([x, y])}`);
    folder.write("fleet.csv", ["uuid, serial, hostname, node_point", ...rows, ""].join("\n"));
    const lot = [
      "--site",
      "1",
      "--model",
      stage.fleet[0]!.model.name,
      "--cost",
      String(COST),
      "--commissioned",
      "2025-12-01",
    ];
    const { lotId, identityRoot } = await run(
      "operator",
      "register",
      "--devices",
      "fleet.csv",
      "--rpc",
      stage.chain.url,
      ...lot,
    );
    await stage.files.put("identities", identityRoot as Hex, published.open("identities", identityRoot as Hex));

    const { sponsor } = stage.world.cast;
    const facility = await fundedFacility();
    const collateral = ["--lot", lotId!, "--facility", facility, "--rpc", stage.chain.url];
    expect(await run("operator", "pledge", ...collateral, "--accept-others-deal")).to.include({ pledged: true });
    const drawing = as(sponsor).facility(facility);
    const tooEarly = await answerOrRefusal(drawing.draw.staticCall(lotId!, COST_ASSETS));
    expect(tooEarly).to.have.property("code", "Facility_WeakEvidence");

    const service = await attestationService();
    const now = Math.floor(Date.now() / 1000);
    const times = { iat: now, nbf: now, exp: now + 3600 };
    const claims = BOARDS.map(({ ueid }) => ({ ...DEVICE_3, ...times, ueid }));
    const detached = await service.bundle(claims, { ...OVERALL, ...times });
    folder.write("jwks.json", JSON.stringify(service.jwks));
    folder.write(
      "gpu-a-01.json",
      JSON.stringify({ result_code: 0, result_message: "Ok", claims, detached_eat: detached }),
    );
    const attest = async (id: string, identities: string) =>
      await run(
        ...["attest", "--lot", id, "--nonce", NONCE, "--jwks", "jwks.json", "--tokens", "gpu-a-01.json"],
        ...["--identities", identities, "--in-order", "--with-inventory"],
        ...["--files", "published", "--rpc-url", stage.chain.url],
      );
    const { file } = await attest(lotId!, join("published", "boards", `${identityRoot}.ndjson`));
    expect(await registry.evidenceClass(lotId!)).to.equal(2n);
    const [header] = readFileSync(join(folder.path, file!), "utf8").split("\n");
    const named = (JSON.parse(header!) as { boards: object[] }).boards;
    for (const [index, { uuid, serial, ueid }] of BOARDS.entries())
      expect(named[index]).to.include({ uuid: uuid.toUpperCase(), serial, ueid });

    const coin = as(sponsor).classToken(deployment.addresses.asset);
    const heldAssets = await coin.balanceOf(sponsor.address);
    const draw = async () =>
      await runAs(
        sponsor,
        "operator",
        "draw",
        "--amount",
        String(COST),
        "--pay",
        "sponsor",
        "--accept-breach",
        ...collateral,
      );
    const drawnAssets = String(COST_ASSETS);
    expect(await draw()).to.include({ drawnAssets, withdrawnAssets: drawnAssets });
    expect(await draw(), "again").to.include({ drawnAssets, withdrawnAssets: "0" });
    expect((await coin.balanceOf(sponsor.address)) - heldAssets).to.equal(COST_ASSETS);
    expect(await registry.lienHolder(lotId!)).to.equal(facility);

    // The tokens of these boards are no evidence for another lot, whatever names that has.
    const first = (await registry.lot(1n)).identityRoot as Hex;
    const others = folder.write("others", `${(await linesOf(published.open("identities", first))).join("\n")}\n`);
    const refused = await attest("1", others).catch(String);
    expect(refused).to.contain("Attestation_OtherLot").and.to.contain(`name ${BOARDS[0]!.ueid}, lotId ${lotId}`);

    const { block } = await stage.head();
    const epoch = block.time / 3600n + 1n;
    const identities = folder.write(
      "identities.ndjson",
      (await linesOf(published.open("identities", identityRoot as Hex))).join("\n"),
    );
    const nodeId = await registry.nodeCount();
    const node = { nodeId, lotId: BigInt(lotId!), allocation: "pod" as const, maxGapSec: 1800 };
    const agent = startAgentHost({
      folder: join(folder.path, "agent"),
      domain: stage.domain,
      nodes: [
        {
          ...node,
          ...(await devicesOf(identities, nodeId)),
          hostname: "gpu-a-01",
          sign: (hash) => Promise.resolve(signReading(key, hash)),
        },
      ],
    });
    for (const minute of [0n, 20n, 40n, 60n])
      await agent.take("gpu-a-01", (epoch * 3600n + minute * 60n) * 1000n, exporterText(minute * 24_000_000n));
    const readings = await agent.closeEpoch(epoch);
    await agent.close();
    expect(readings[0]?.reading.devices).to.have.length(2);

    await stage.advanceTo((epoch + 1n) * 3600n);
    const [oracle] = await stage.startOracles();
    const outcomes = await oracle!.ingest(readings, (epoch + 1n) * 3600n);
    expect(outcomes.map(({ outcome }) => outcome)).to.deep.equal(["inserted"]);
  });
});

async function linesOf(lines: AsyncIterable<string>): Promise<string[]> {
  const all: string[] = [];
  for await (const line of lines) all.push(line);
  return all;
}
