import { dirname, resolve } from "node:path";

import { Command } from "commander";
import { isAddress } from "ethers";
import { Type } from "typebox";
import { Compile } from "typebox/compile";

import { followWindows } from "../../agent/commitments.ts";
import type { GatewaySettings } from "../../agent/gateway.ts";
import type { HostedNode } from "../../agent/host.ts";
import { openPrometheus } from "../../agent/prometheus.ts";
import { toldToEnd } from "../../base/closing.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { readSettingsFile } from "../../base/jsonFile.ts";
import { authorizationOf } from "../../keys/login.ts";
import { openNodeSigner, type NodeSigner } from "../../keys/nodeSigner.ts";
import { readSecret } from "../../keys/secrets.ts";
import { AGENT_SETTINGS, type AgentSettingName } from "../../protocol/agentSettings.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import { devicesOf, sealingOf } from "../agent/command.ts";
import { readAgentSettings } from "../agent/settingsFile.ts";
import { DESCRIPTIONS } from "../descriptions.ts";

const strict = { additionalProperties: false };
const Id = Type.Integer({ minimum: 0 });
const MAX_GAP_SEC = Number(AGENT_SETTINGS.maxGapSec.default);
const WHOLE = /^[1-9][0-9]{0,14}$/;
const Text = Type.Optional(Type.String({ minLength: 1 }));

/** The gateway's settings file. Its paths are relative to its folder. docs/guide/running/gateway.md has an example. */
const GatewayFile = Type.Object(
  {
    chainId: Type.Optional(Type.Integer({ minimum: 1 })),
    telemetry: Type.Optional(Type.String()),
    oracles: Type.Optional(Type.Array(Type.String(), { minItems: 1 })),
    allowPrivate: Type.Optional(Type.Boolean()),
    listen: Type.Object({ host: Type.String(), port: Type.Integer({ minimum: 0, maximum: 65_535 }) }, strict),
    tokenFile: Type.Optional(Type.String()),
    prometheus: Type.Optional(
      Type.Object({ url: Type.String(), tenant: Text, tokenFile: Text, user: Text, passwordFile: Text }, strict),
    ),
    windowsFile: Type.Optional(Type.String()),
    sealFile: Type.Optional(Type.String()),
    hostLabels: Type.Optional(Type.Array(Type.String(), { minItems: 1 })),
    closeDelaySec: Type.Optional(Type.Integer({ minimum: 1, maximum: 1800 })),
    maxDelaySec: Type.Optional(Type.Integer({ minimum: 3600, maximum: 31_536_000 })),
    journalMiB: Type.Optional(Type.Integer({ minimum: 1, maximum: 1_048_576 })),
    hosts: Type.Array(
      Type.Object(
        {
          hostname: Type.String({ minLength: 1, maxLength: 253 }),
          nodeId: Id,
          lotId: Type.Optional(Id),
          key: Type.String(),
          keyPasswordFile: Type.Optional(Type.String()),
          devices: Type.Optional(Type.String()),
          allocation: Type.Union([Type.Literal("pod"), Type.Literal("dedicated")]),
          seal: Type.Optional(Type.Literal(false)),
          maxGapSec: Type.Optional(Type.Integer({ minimum: 1, maximum: 1800 })),
        },
        strict,
      ),
      { minItems: 1, maxItems: 1024 },
    ),
  },
  strict,
);
const validator = Compile(GatewayFile);

interface GatewayFlags {
  readonly config: string;
  readonly settings?: string;
  readonly data: string;
  readonly seal?: string;
}

/** `rackbond gateway`: signs the readings of several hosts from the metrics of a Prometheus server. */
export function gatewayCommand(): Command {
  return new Command("gateway")
    .description(DESCRIPTIONS.gateway)
    .requiredOption(
      "--config <file>",
      "settings file (JSON) with the hosts, their keys and GPUs, and the oracles; docs/guide/running/gateway.md has an example",
    )
    .option(
      "--settings <file>",
      "agents' settings from `rackbond operator register`; they give the chain, oracles, lot and GPUs that --config leaves out",
    )
    .option("--data <folder>", "folder for the gateway's data; only one gateway can use it at a time", ".gateway")
    .option(
      "--seal <file>",
      "file with the lots' secrets, which seal the readings; no ends the sealing; default: sealFile of the settings",
    )
    .action(async (flags: GatewayFlags) => {
      const log = (line: string) => process.stderr.write(`rackbond gateway: ${line}\n`);
      const { settings, signers } = await settingsOf(flags, log);
      const { runGateway } = await import("../../agent/gateway.ts"); // loaded here, so that an agent need not load the web server
      try {
        // A wrong address or login shows now, and not only after the hour.
        void settings.prometheus?.check().catch((error: unknown) => log(messageOf(error)));
        const running = await runGateway(settings);
        log(
          settings.prometheus === undefined
            ? `ready for Prometheus remote write at ${running.url}/api/v1/write`
            : `ready to pull each hour from Prometheus; metrics at ${running.url}/metrics`,
        );
        await toldToEnd();
        await running.stop();
      } finally {
        for (const signer of signers) await signer.close();
      }
    });
}

/** The gateway's file, with what it leaves out from the agents' settings. */
function completed(file: string, agentFile: string | undefined) {
  const own = readSettingsFile(file, validator);
  const agents = agentFile === undefined ? {} : readAgentSettings(agentFile);
  const taken = (field: string, name: AgentSettingName, form = /./): string => {
    const value = agents[name] ?? "";
    if (form.test(value)) return value;
    throw new Failure(
      "Config_Invalid",
      `${file} must have ${field}, unless --settings names a file with a valid ${AGENT_SETTINGS[name].env}`,
    );
  };
  return {
    ...own,
    chainId: own.chainId ?? Number(taken("chainId", "chainId", WHOLE)),
    telemetry: own.telemetry ?? taken("telemetry", "telemetry"),
    oracles: own.oracles ?? taken("oracles", "oracle").split(/\s*,\s*/),
    allowPrivate: own.allowPrivate ?? agents.allowPrivate === "yes",
    hosts: own.hosts.map((host) => ({
      ...host,
      lotId: host.lotId ?? Number(taken(`lotId for ${host.hostname}`, "lotId", WHOLE)),
      devices: host.devices ?? taken(`devices for ${host.hostname}`, "devices"),
    })),
  };
}

async function settingsOf(
  { config: file, data: folder, seal = "", settings: agentFile }: GatewayFlags,
  log: (line: string) => void,
): Promise<{ settings: GatewaySettings; signers: NodeSigner[] }> {
  const given = completed(file, agentFile);
  const at = (path: string) => resolve(dirname(file), path);
  if (!isAddress(given.telemetry))
    throw new Failure("Config_Invalid", `${file}: telemetry must be the address of a contract`);
  const hostnames = new Set(given.hosts.map(({ hostname }) => hostname));
  if (hostnames.size !== given.hosts.length)
    throw new Failure("Config_Invalid", `${file}: the same host is listed twice; remove one entry`);
  const committed = given.windowsFile === undefined ? {} : { isCommitted: followWindows(at(given.windowsFile), log) };
  const sealing = sealingOf(seal === "" && given.sealFile !== undefined ? at(given.sealFile) : seal);
  const signers: NodeSigner[] = [];
  const nodes: HostedNode[] = [];
  for (const host of given.hosts) {
    const { hostname, nodeId, lotId, key, keyPasswordFile, devices, allocation, maxGapSec = MAX_GAP_SEC } = host;
    const password = keyPasswordFile === undefined ? {} : { passwordFile: at(keyPasswordFile) };
    const signer = await openNodeSigner(key, { isProduction: true, ...password }, `the key of ${hostname}`);
    signers.push(signer);
    nodes.push({
      hostname,
      nodeId: BigInt(nodeId),
      lotId: BigInt(lotId),
      allocation,
      maxGapSec,
      ...committed,
      ...(host.seal === false ? { isOpen: true } : sealing),
      ...(await devicesOf(at(devices), BigInt(nodeId))),
      sign: (readingHash) => signer.sign(readingHash),
    });
  }
  const prometheusOf = ({ url, tenant, user, tokenFile, passwordFile }: NonNullable<typeof given.prometheus>) => {
    const login = { user, tokenFile: tokenFile && at(tokenFile), passwordFile: passwordFile && at(passwordFile) };
    return openPrometheus({ url, tenant, ...authorizationOf(login, "the Prometheus") });
  };
  const settings: GatewaySettings = {
    nodes,
    folder,
    log,
    listen: given.listen,
    prometheus: given.prometheus && prometheusOf(given.prometheus),
    oracles: given.oracles,
    domain: readingDomain(BigInt(given.chainId), given.telemetry),
    token: given.tokenFile === undefined ? undefined : readSecret(at(given.tokenFile), "the token file"),
    labels: { host: given.hostLabels ?? ["Hostname", "hostname", "instance"] },
    isPrivateAllowed: given.allowPrivate,
    maxJournalBytes: (given.journalMiB ?? 2048) * 1024 * 1024,
    closeDelaySec: given.closeDelaySec ?? 60,
    ...(given.maxDelaySec === undefined ? {} : { maxDelaySec: given.maxDelaySec }),
    timeoutMs: 10_000,
    backoffMs: [1_000, 300_000],
  };
  return { settings, signers };
}
