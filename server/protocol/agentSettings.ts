import { demand } from "./refusal.ts";

// The settings of the agent that runs on a GPU host, and its systemd unit.

/** One setting of the agent, given as a flag or as an environment variable. */
export interface AgentSetting {
  readonly flag: string;
  readonly what: string;
  readonly env: string;
  readonly default?: string;
}

/** Every setting of `rackbond agent`; docs/guide/running/agent.md has them as a table. */
export const AGENT_SETTINGS = {
  exporter: {
    flag: "--exporter <urls>",
    what: "addresses of this host's metrics exporters, comma-separated; http only on this machine; nvidia-smi runs that program",
    env: "RACKBOND_AGENT_EXPORTER",
    default: "http://127.0.0.1:9400/metrics",
  },
  exporterUser: {
    flag: "--exporter-user <name>",
    what: "user name for exporters that ask for a password",
    env: "RACKBOND_AGENT_EXPORTER_USER",
    default: "",
  },
  exporterPasswordFile: {
    flag: "--exporter-password-file <file>",
    what: "file with the password of this user",
    env: "RACKBOND_AGENT_EXPORTER_PASSWORD_FILE",
    default: "",
  },
  exporterTokenFile: {
    flag: "--exporter-token-file <file>",
    what: "file with the bearer token for exporters that ask for one; it is read again for every scrape",
    env: "RACKBOND_AGENT_EXPORTER_TOKEN_FILE",
    default: "",
  },
  exporterCa: {
    flag: "--exporter-ca <file>",
    what: "PEM file with the authorities that signed the exporters' certificates, if they are your own",
    env: "RACKBOND_AGENT_EXPORTER_CA",
    default: "",
  },
  intervalSec: {
    flag: "--interval-sec <n>",
    what: "seconds between two scrapes",
    env: "RACKBOND_AGENT_INTERVAL_SEC",
    default: "15",
  },
  timeoutMs: {
    flag: "--timeout-ms <n>",
    what: "longest time for one request, in milliseconds",
    env: "RACKBOND_AGENT_TIMEOUT_MS",
    default: "5000",
  },
  exporterHttp: {
    flag: "--exporter-http <choice>",
    what: "yes allows http to exporters in a private network too, such as a Kubernetes cluster's",
    env: "RACKBOND_AGENT_EXPORTER_HTTP",
    default: "no",
  },
  hostname: {
    flag: "--hostname <name>",
    what: "name of this host, if the system has another one, as in a pod; it must stay the same",
    env: "RACKBOND_AGENT_HOSTNAME",
    default: "",
  },
  nodeId: {
    flag: "--node-id <id>",
    what: "id of this host's node in the registry; auto finds it by the GPUs that the exporter shows",
    env: "RACKBOND_AGENT_NODE_ID",
  },
  lotId: { flag: "--lot-id <id>", what: "id of the lot that this host's GPUs belong to", env: "RACKBOND_AGENT_LOT_ID" },
  devices: {
    flag: "--devices <file>",
    what: "file with the lot's published identities: one {name, nodeId} per line",
    env: "RACKBOND_AGENT_DEVICES",
  },
  chainId: { flag: "--chain-id <id>", what: "id of the chain with the registry", env: "RACKBOND_AGENT_CHAIN_ID" },
  telemetry: {
    flag: "--telemetry <address>",
    what: "address of the telemetry contract",
    env: "RACKBOND_AGENT_TELEMETRY",
  },
  key: {
    flag: "--key <uri>",
    what: "URI of the node key: pem:FILE or pkcs11:…",
    env: "RACKBOND_AGENT_KEY",
  },
  keyPasswordFile: {
    flag: "--key-password-file <file>",
    what: "file with the password or PIN of the node key",
    env: "RACKBOND_AGENT_KEY_PASSWORD_FILE",
    default: "",
  },
  seal: {
    flag: "--seal <file>",
    what: "file with this node's viewing key, which seals its readings; no ends the sealing",
    env: "RACKBOND_AGENT_SEAL",
    default: "",
  },
  oracle: {
    flag: "--oracle <urls>",
    what: "addresses of all oracles, comma-separated; each gets every reading",
    env: "RACKBOND_AGENT_ORACLE",
  },
  allowPrivate: {
    flag: "--allow-private <choice>",
    what: "yes allows oracles on this machine and in private networks",
    env: "RACKBOND_AGENT_ALLOW_PRIVATE",
    default: "no",
  },
  data: {
    flag: "--data <folder>",
    what: "folder for the agent's data; only one agent can use it at a time",
    env: "RACKBOND_AGENT_DATA",
    default: ".agent",
  },
  journalMiB: {
    flag: "--journal-mib <n>",
    what: "most disk space for metrics that are not yet part of a reading, in MiB",
    env: "RACKBOND_AGENT_JOURNAL_MIB",
    default: "2048",
  },
  allocation: {
    flag: "--allocation <mode>",
    what: "when a GPU counts as allocated: pod, if its metrics name a workload; dedicated, always",
    env: "RACKBOND_AGENT_ALLOCATION",
    default: "pod",
  },
  windows: {
    flag: "--windows <file>",
    what: "file with the hours in which the lot is committed to use less power; idle GPUs count as curtailed in them",
    env: "RACKBOND_AGENT_WINDOWS",
    default: "",
  },
  maxGapSec: {
    flag: "--max-gap-sec <n>",
    what: "a gap between two scrapes of more than this many seconds counts as not available",
    env: "RACKBOND_AGENT_MAX_GAP_SEC",
    default: "150",
  },
  closeDelaySec: {
    flag: "--close-delay-sec <n>",
    what: "seconds after the end of an hour to wait for one more scrape before its reading is made",
    env: "RACKBOND_AGENT_CLOSE_DELAY_SEC",
    default: "60",
  },
  wallUrl: {
    flag: "--wall-url <url>",
    what: "address of an exporter with the host's own power meter",
    env: "RACKBOND_AGENT_WALL_URL",
    default: "",
  },
  wallMetric: {
    flag: "--wall-metric <name>",
    what: 'its metric of power or cumulative energy: NAME, NAME{label="value"}, or sum(…) of either',
    env: "RACKBOND_AGENT_WALL_METRIC",
    default: "",
  },
  wallUnit: {
    flag: "--wall-unit <unit>",
    what: "W, kW or mW; J, kJ, Wh or kWh for a counter. Needed unless the metric's name or the program's output has one",
    env: "RACKBOND_AGENT_WALL_UNIT",
    default: "",
  },
  wallUser: {
    flag: "--wall-user <name>",
    what: "user name for the power meter's exporter",
    env: "RACKBOND_AGENT_WALL_USER",
    default: "",
  },
  wallPasswordFile: {
    flag: "--wall-password-file <file>",
    what: "file with this user's password",
    env: "RACKBOND_AGENT_WALL_PASSWORD_FILE",
    default: "",
  },
  wallTokenFile: {
    flag: "--wall-token-file <file>",
    what: "file with a bearer token for that exporter",
    env: "RACKBOND_AGENT_WALL_TOKEN_FILE",
    default: "",
  },
  wallCa: {
    flag: "--wall-ca <file>",
    what: "PEM file with the authorities that signed its certificate",
    env: "RACKBOND_AGENT_WALL_CA",
    default: "",
  },
  wallHttp: {
    flag: "--wall-http <choice>",
    what: "yes allows http to it in a private network; by default as --exporter-http, unless it has a login",
    env: "RACKBOND_AGENT_WALL_HTTP",
    default: "",
  },
  wallCommand: {
    flag: "--wall-command <file>",
    what: "program that prints the host's cumulative energy in joules, or its power (412 W); use it instead of an address",
    env: "RACKBOND_AGENT_WALL_COMMAND",
    default: "",
  },
  evidenceCommand: {
    flag: "--evidence-command <program>",
    what: "NVIDIA's program nvattest, which collects the GPUs' evidence for auditors; without it, none is collected",
    env: "RACKBOND_AGENT_EVIDENCE_COMMAND",
    default: "",
  },
  evidenceHours: {
    flag: "--evidence-hours <n>",
    what: "hours between two collections of the GPUs' evidence",
    env: "RACKBOND_AGENT_EVIDENCE_HOURS",
    default: "24",
  },
  metricsHost: {
    flag: "--metrics-host <address>",
    what: "address that serves /metrics and /healthz",
    env: "RACKBOND_AGENT_METRICS_HOST",
    default: "127.0.0.1",
  },
  metricsPort: {
    flag: "--metrics-port <n>",
    what: "port that serves /metrics and /healthz; 0 takes a free one",
    env: "RACKBOND_AGENT_METRICS_PORT",
    default: "9464",
  },
} as const satisfies Record<string, AgentSetting>;

/** The name of an agent's setting. */
export type AgentSettingName = keyof typeof AGENT_SETTINGS;

const MUST = (Object.keys(AGENT_SETTINGS) as AgentSettingName[]).filter(
  (name) => (AGENT_SETTINGS[name] as AgentSetting).default === undefined,
);
// Values that systemd reads from an EnvironmentFile unchanged.
const PLAIN = /^[\w.,:;=?&%@+/~[\]-]*$/;

/**
 * A host's settings as an environment file, in the order of the table. Settings with their default value are left out.
 * Refuses a required setting that is missing, and a value that systemd would read differently.
 */
export function agentEnvironment(given: Partial<Record<AgentSettingName, string>>): string {
  for (const name of MUST)
    demand((given[name] ?? "") !== "", "Agent_SettingMissing", { env: AGENT_SETTINGS[name].env });
  const lines = (Object.keys(AGENT_SETTINGS) as AgentSettingName[]).flatMap((name) => {
    const { env, default: byDefault }: AgentSetting = AGENT_SETTINGS[name];
    const value = given[name];
    if (value === undefined || value === byDefault) return [];
    demand(PLAIN.test(value), "Agent_SettingNotPlain", { env, value: value.slice(0, 80) });
    return [`${env}=${value}`];
  });
  return `${lines.join("\n")}\n`;
}

/** The paths of the agent's program, settings, keys, devices and data on a host. */
export const AGENT_PLACES = {
  program: "/usr/local/bin/rackbond-agent",
  environment: "/etc/rackbond/agent.env",
  key: "/etc/rackbond/node.pem",
  seal: "/etc/rackbond/seal.keys",
  devices: "/etc/rackbond/identities.ndjson",
  data: "/var/lib/rackbond-agent",
} as const;

/** The systemd unit of an agent. */
export const AGENT_UNIT = `[Unit]
Description=Rackbond agent
After=network-online.target nvidia-dcgm-exporter.service
Wants=network-online.target

[Service]
User=rackbond
EnvironmentFile=${AGENT_PLACES.environment}
Environment=RACKBOND_AGENT_DATA=${AGENT_PLACES.data}
ExecStart=${AGENT_PLACES.program}
StateDirectory=rackbond-agent
StateDirectoryMode=0700
Restart=always
RestartSec=5
TimeoutStopSec=30
NoNewPrivileges=true
ProtectSystem=strict
ProtectHome=true
PrivateTmp=true
PrivateDevices=true
ProtectKernelTunables=true
ProtectControlGroups=true
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
SystemCallArchitectures=native
MemoryMax=1G

[Install]
WantedBy=multi-user.target
`;
