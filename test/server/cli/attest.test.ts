import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { expect } from "chai";

import { NVIDIA_ROOT } from "../../../server/attestation/gpuEvidence.ts";
import { openFiles } from "../../../server/store/files.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { identityLines } from "../../../server/protocol/telemetry/identityTree.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { DEVICE, ISSUER, NONCE, OVERALL, attestationService, type Service } from "../protocol/attestationBench.ts";
import { gpuMaker } from "../gpuBench.ts";
import { keyFolder } from "../keys/bench.ts";
import { startStage, type Stage } from "../../worlds/withOracles.ts";
import { trusting } from "./attestRoot.ts";
import { runHere } from "../../worlds/commands.ts";

const LOT_ID = 1n;

describe("rackbond attest", function () {
  const folder = keyFolder();
  let stage: Stage;
  let service: Service;
  let jwks: string;
  let identities: string;
  let ueids: string[];

  before(async () => {
    [stage, service] = await Promise.all([startStage(), attestationService()]);
    jwks = folder.write("jwks.json", JSON.stringify(service.jwks));
    const devices = stage.world.deployment.identities.find(({ lotId }) => BigInt(lotId) === LOT_ID)!.devices;
    ueids = devices.map(({ name }) => name);
    identities = folder.write("identities", lines(devices));
    const published = await openFiles(join(folder.path, "published"));
    for (const { lotId, devices: named } of stage.world.deployment.identities) {
      const { identityRoot } = await stage.contracts.registry.lot(lotId);
      const list = named.map(({ name, nodeId }) => ({ name, nodeId: BigInt(nodeId) }));
      await published.put("identities", identityRoot as Hex, identityLines(list));
    }
  });
  after(async () => {
    await stage.stop();
    folder.remove();
  });

  const lines = (devices: readonly { name: string; nodeId: string }[]) =>
    [...identityLines(devices.map(({ name, nodeId }) => ({ name, nodeId: BigInt(nodeId) })))]
      .map((line) => `${line}\n`)
      .join("");
  /** Tokens of now, a file for each host. */
  const tokens = async (change: Record<string, unknown> = {}, names = ueids) => {
    const now = Math.floor(Date.now() / 1000);
    const times = { iat: now, nbf: now, exp: now + 86_400 };
    return await Promise.all(
      names.map(async (ueid, index) => {
        const bundle = await service.bundle([{ ...DEVICE, ...times, ueid, ...change }], { ...OVERALL, ...times });
        return folder.write(`host${index}.json`, JSON.stringify(bundle));
      }),
    );
  };
  let env: NodeJS.ProcessEnv = {};
  /** The fingerprint of another root than NVIDIA's. */
  let child: string | undefined;
  const run = async (...args: string[]) => {
    const all = ["attest", "--lot", String(LOT_ID), "--nonce", NONCE, "--out", join(folder.path, "evidence"), ...args];
    const { code, out, said } = await runHere(folder.path, env, all, child === undefined ? undefined : trusting(child));
    return { code, stdout: out, stderr: said };
  };
  const chain = () => {
    const deployment = folder.write("deployment.json", JSON.stringify(stage.world.deployment));
    return ["--deployment", deployment, "--rpc-url", stage.chain.url, "--files", join(folder.path, "published")];
  };

  it("attests a lot's level 2 on-chain, by evidence that is kept under its hash and can be checked again", async () => {
    const files = await tokens();
    const key = `plain:${stage.world.cast.auditor.privateKey}`;
    const before = await stage.contracts.registry.attestations(LOT_ID, 2);
    const checked = ["--identities", identities, "--tokens", ...files, "--jwks", jwks];
    const notAuditor = `plain:${stage.world.cast.keeper.privateKey}`;
    const refused = await run(...checked, ...chain(), "--key", notAuditor, "--dry-run");
    expect([refused.code, refused.stderr.includes("AccessManagedUnauthorized")], refused.stderr).to.deep.equal([
      1,
      true,
    ]);
    const dry = await run(...checked, ...chain(), "--key", key, "--dry-run", "--json");
    expect(dry.code, dry.stderr).to.equal(0);
    expect((JSON.parse(dry.stdout) as { txHash: unknown }).txHash).to.equal(null);
    const batch = await run(
      ...checked,
      ...chain(),
      "--key",
      key,
      "--as",
      stage.world.cast.auditor.address,
      "--session",
      "session.json",
      "--json",
    );
    expect(batch.code, batch.stderr).to.equal(0);
    const { calls, preview } = JSON.parse(batch.stdout) as { calls: object[]; preview: { data: string } };
    expect(calls[0]).to.include({ to: stage.world.deployment.addresses.registry, data: preview.data });
    expect(await stage.contracts.registry.attestations(LOT_ID, 2)).to.deep.equal(before);

    env = { RACKBOND_AUDITOR_KEY: key };
    const { code, stdout, stderr } = await run(...checked, ...chain(), "--json");
    env = {};
    expect(code, stderr).to.equal(0);
    const said = JSON.parse(stdout) as { evidenceHash: string; expiresAt: string; file: string; deviceCount: number };
    expect(said.deviceCount).to.equal(ueids.length);
    const text = readFileSync(said.file, "utf8");
    expect(keccakText(text)).to.equal(said.evidenceHash);
    const [header, keys, ...bundles] = text
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as unknown);
    expect(header).to.deep.include({ kind: "nras", lotId: "1", issuer: ISSUER, nonce: NONCE });
    expect(keys).to.deep.equal(service.jwks);
    expect(bundles).to.deep.equal(files.map((file) => JSON.parse(readFileSync(file, "utf8")) as unknown));
    const attestation = await stage.contracts.registry.attestations(LOT_ID, 2);
    expect([attestation.expiresAt, attestation.evidenceHash]).to.deep.equal([
      BigInt(said.expiresAt),
      said.evidenceHash,
    ]);
    expect(`${stdout} ${stderr}`).not.to.contain(stage.world.cast.auditor.privateKey.slice(2));
  });

  it("attests for days from when the tokens were issued, and says in the evidence how this was computed", async () => {
    const issuedAt = Math.floor(Date.now() / 1000) - 60;
    const files = await tokens({ iat: issuedAt, exp: issuedAt + 3_600 });
    const args = ["--identities", identities, "--tokens", ...files, "--jwks", jwks, "--json"];
    for (const days of [30, 7]) {
      const { code, stdout, stderr } = await run(...args, ...(days === 30 ? [] : ["--valid-days", String(days)]));
      expect(code, stderr).to.equal(0);
      const { expiresAt, file } = JSON.parse(stdout) as { expiresAt: string; file: string };
      const header = JSON.parse(readFileSync(file, "utf8").split("\n")[0]!) as Record<string, string>;
      expect(header).to.include({ madeAt: String(issuedAt), validDays: String(days), expiresAt });
      expect(Number(expiresAt)).to.equal(Number(header["madeAt"]) + Number(header["validDays"]) * 86_400);
    }
  });

  it("takes evidence of the GPUs themselves, if it leads to NVIDIA's root, and says what it cannot check", async () => {
    const maker = gpuMaker();
    const gpus = ueids.map(() => maker.gpu());
    const files = gpus.map((gpu, index) => {
      const written = { result_code: 0, result_message: "Ok", evidences: [gpu.evidence(NONCE)] };
      return folder.write(`gpus${index}.json`, JSON.stringify(written));
    });
    const nonceAt = Math.floor(Date.now() / 1000) - 600;
    const args = ["--identities", identities, "--tokens", ...files, "--in-order", "--nonce-at", String(nonceAt)];
    const refused = await run(...args);
    expect([refused.code, refused.stdout]).to.deep.equal([1, ""]);
    expect(refused.stderr).to.contain("Attestation_BadChain").and.to.contain(NVIDIA_ROOT);

    child = maker.rootFingerprint;
    const { code, stdout, stderr } = await run(...args, ...chain(), "--json");
    child = undefined;
    expect(code, stderr).to.equal(0);
    expect(stderr).to.contain("not checked: ");
    const said = JSON.parse(stdout) as { madeAt: string; expiresAt: string; file: string };
    expect([said.madeAt, said.expiresAt]).to.deep.equal([String(nonceAt), String(nonceAt + 30 * 86_400)]);
    const [header, ...evidence] = readFileSync(said.file, "utf8").trimEnd().split("\n");
    const boards = (JSON.parse(header!) as { boards: { ueid: string }[] }).boards;
    expect(boards.map(({ ueid }) => ueid)).to.deep.equal(gpus.map(({ ueid }) => ueid));
    expect(evidence).to.deep.equal(files.map((file) => readFileSync(file, "utf8")));
  });

  it("refuses a device without its token, a bad token by its file, and a device of another lot", async () => {
    const files = await tokens();
    const refused = async (expected: string, ...args: string[]) => {
      const { code, stdout, stderr } = await run("--jwks", jwks, ...args);
      expect([code, stdout]).to.deep.equal([1, ""]);
      expect(stderr).to.contain(expected);
    };
    await refused("Attestation_DeviceMissing", "--identities", identities, "--tokens", files[0]!);
    await refused("Attestation_OtherLot", "--identities", identities, "--tokens", ...files, "--others", identities);
    const [bad] = await tokens({ measres: "fail" }, ueids.slice(0, 1));
    await refused(
      `file ${bad}, name GPU-0, claim measres`,
      "--identities",
      identities,
      "--tokens",
      bad!,
      ...files.slice(1),
    );
  });

  it("refuses identities that are not the registry's", async () => {
    const names = [...ueids].reverse();
    const other = folder.write("other", lines(names.map((name) => ({ name, nodeId: "1" }))));
    const { code, stderr } = await run(
      "--identities",
      other,
      "--tokens",
      ...(await tokens()),
      "--jwks",
      jwks,
      ...chain(),
    );
    expect([code, stderr.includes("Directory_WrongRoot")]).to.deep.equal([1, true]);
  });

  it("refuses boards of another model, and a chain whose other attested lots cannot be compared", async () => {
    const args = ["--identities", identities, "--jwks", jwks];
    const other = await run(...args, "--tokens", ...(await tokens({ hwmodel: "AD104 A01" })), ...chain());
    expect([other.code, other.stderr.includes("Attestation_OtherModel")], other.stderr).to.deep.equal([1, true]);
    const unseen = chain().slice(0, 4);
    const alone = await run(...args, "--tokens", ...(await tokens()), ...unseen);
    expect([alone.code, alone.stderr.includes("Audit_NoFile")], alone.stderr).to.deep.equal([1, true]);
  });

  it("names a lot that only claims the boards, and refuses them once an auditor has attested them there", async () => {
    const { siteId, modelId, gpuCount, costAssets, commissionedAt, identityRoot } =
      await stage.contracts.registry.lot(LOT_ID);
    const operator = stage.world.cast.operator.connect(stage.contracts.registry.runner!.provider);
    const { registry } = contractsAt(stage.world.deployment.addresses, operator);
    await send(registry.registerLot(siteId, modelId, gpuCount, costAssets, commissionedAt, identityRoot));
    const args = ["--identities", identities, "--jwks", jwks, "--tokens", ...(await tokens()), ...chain()];
    const claimed = await run(...args);
    expect([claimed.code, claimed.stderr.includes("which no auditor has attested, names")]).to.deep.equal([0, true]);
    const auditor = stage.world.cast.auditor.connect(stage.contracts.registry.runner!.provider);
    const otherId = await registry.lotCount();
    const { timestamp } = (await auditor.provider!.getBlock("latest"))!;
    const asAuditor = contractsAt(stage.world.deployment.addresses, auditor).registry;
    await send(asAuditor.attest(otherId, 1, timestamp + 86_400, `0x${"11".repeat(32)}`));
    const { code, stderr } = await run(...args);
    expect([code, stderr.includes("Attestation_OtherLot")], stderr).to.deep.equal([1, true]);
  });

  it("fetches the keys from no private network unless it is allowed", async () => {
    const server = createServer((_, response) => response.end(JSON.stringify(service.jwks)));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    try {
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/.well-known/jwks.json`;
      const args = ["--identities", identities, "--tokens", ...(await tokens()), "--jwks", url];
      const refused = await run(...args);
      expect([refused.code, refused.stderr.includes("is in a private network")]).to.deep.equal([1, true]);
      const allowed = await run(...args, "--allow-private");
      expect(allowed.code, allowed.stderr).to.equal(0);
    } finally {
      server.close();
    }
  });

  it("ends with 2 where it is used wrongly", async () => {
    const files = ["--identities", identities, "--tokens", identities, "--jwks", jwks];
    expect((await run()).code).to.equal(2);
    expect((await run(...files, "--nonce", "12")).code).to.equal(2);
    expect((await run(...files, "--lot", "-1")).code).to.equal(2);
    expect((await run(...files, "--valid-days", "91")).code).to.equal(2);
  });
});
