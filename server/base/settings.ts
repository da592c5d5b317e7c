// Every setting of the program. loadConfig checks values against this table, and docs/reference/settings.md is made
// from it.

export type SettingType =
  | { kind: "integer"; min: number; max: number }
  | { kind: "choice"; of: readonly string[] }
  | { kind: "text"; pattern: RegExp; form: string };

export interface Setting {
  env: string;
  description: string;
  type: SettingType;
  /** The value if none is given; undefined if the setting is optional. */
  default: number | string | undefined;
  /** Never printed. */
  secret: boolean;
}

/** Addresses that wallets accept: https, or http on the visitor's own machine. */
const WALLET_URL = /^(https:\/\/[^\s,/@]+|http:\/\/(localhost|127\.0\.0\.1)(:\d{1,5})?)(\/[^\s,]*)?$/;

/** The path of a keystore may have spaces. */
const KEY_URI = /^[a-z0-9]+:\S+( +\S+)*$/;

const integer = (min: number, max: number) => ({ kind: "integer" as const, min, max });

export const SETTINGS = {
  host: {
    env: "RACKBOND_HOST",
    description: "address that the API listens on",
    type: { kind: "text", pattern: /^[0-9A-Za-z.:-]{1,253}$/, form: "host name or IP address" },
    default: "127.0.0.1",
    secret: false,
  },
  port: {
    env: "RACKBOND_PORT",
    description: "port that the API listens on; 0 takes a free one",
    type: integer(0, 65_535),
    default: 3000,
    secret: false,
  },
  dataDir: {
    env: "RACKBOND_DATA",
    description: "folder of the embedded database",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: ".data",
    secret: false,
  },
  filesDir: {
    env: "RACKBOND_FILES",
    description:
      "folder of the published files of `rackbond oracle` and `rackbond api`; the API serves proofs only if it shares the folder of an oracle; default: files in the data folder",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  archive: {
    env: "RACKBOND_ARCHIVE",
    description:
      "folder or S3 bucket for the readings of Final hours, the same for an oracle and its API; default: archive in the folder of the published files",
    type: {
      kind: "text",
      pattern: /^(https?:\/\/[^\s/@?#]+(\/[\w.-]+)*\/?|(?!\w+:\/\/)[^\0]{1,4096})$/,
      form: "path, http(s)://host[:port]/bucket[/prefix] or http(s)://bucket.host[/prefix]",
    },
    default: undefined,
    secret: true,
  },
  archiveKeyFile: {
    env: "RACKBOND_ARCHIVE_KEY_FILE",
    description:
      "file (mode 0600) with the key of the archive's bucket, as ACCESS_KEY_ID:SECRET or as JSON with AccessKeyId, SecretAccessKey and SessionToken",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  archiveRegion: {
    env: "RACKBOND_ARCHIVE_REGION",
    description: "region of the archive's bucket",
    type: { kind: "text", pattern: /^[\w-]{1,64}$/, form: "name of a region" },
    default: "us-east-1",
    secret: false,
  },
  archiveSec: {
    env: "RACKBOND_ARCHIVE_SEC",
    description: "seconds between two looks for hours to archive or repair; 0 archives, checks and deletes nothing",
    type: integer(0, 86_400),
    default: 300,
    secret: false,
  },
  retentionDays: {
    env: "RACKBOND_RETENTION_DAYS",
    description:
      "days after their archiving for which readings also stay in the database and among the published files",
    type: integer(8, 36_500),
    default: 8,
    secret: false,
  },
  mode: {
    env: "RACKBOND_MODE",
    description:
      "production refuses keys or passwords in the environment, and plain-text keys also on a local chain (docs/guide/running/keys.md)",
    type: { kind: "choice", of: ["development", "production"] },
    default: "development",
    secret: false,
  },
  passwordFile: {
    env: "RACKBOND_PASSWORD_FILE",
    description: "file (mode 0600) with the password or PIN of every key whose URI names no such file",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  bumpAfterSec: {
    env: "RACKBOND_BUMP_AFTER_SEC",
    description: "seconds until a transaction that is not yet mined is sent again, with fees at least a tenth higher",
    type: integer(1, 86_400),
    default: 60,
    secret: false,
  },
  maxFeeGwei: {
    env: "RACKBOND_MAX_FEE_GWEI",
    description: "highest price ever offered for a unit of gas, in gwei",
    type: integer(1, 1_000_000),
    default: 500,
    secret: false,
  },
  maxTxFeeGwei: {
    env: "RACKBOND_MAX_TX_FEE_GWEI",
    description: "most that one transaction offers for all its gas, in gwei; Geth takes one ether by default",
    type: integer(1, 1_000_000_000_000_000),
    default: 1_000_000_000,
    secret: false,
  },
  databaseUrl: {
    env: "DATABASE_URL",
    description:
      "PostgreSQL server to use instead of the embedded one; on another machine, sslmode defaults to verify-full",
    type: { kind: "text", pattern: /^postgres(ql)?:\/\/\S+$/, form: "postgres://user:password@host:port/database" },
    default: undefined,
    secret: true,
  },
  postgresDir: {
    env: "RACKBOND_POSTGRES",
    description:
      "folder with the programs postgres and initdb for the embedded database; without it, the usual places are searched",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  deploymentFile: {
    env: "RACKBOND_DEPLOYMENT",
    description: "deployment file, which has the addresses of the contracts",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  portalUrl: {
    env: "RACKBOND_API",
    description: "default of `--api` in commands; the services do not read it",
    type: { kind: "text", pattern: /^[^\0]{0,4096}$/, form: "URL" },
    default: undefined,
    secret: false,
  },
  eventsDir: {
    env: "RACKBOND_EVENTS",
    description:
      "folder in which commands, the keeper and `provider` keep their searches of the chain's events, or `off`; default: ~/.rackbond/events, and for `provider` the folder `events` in its data",
    type: { kind: "text", pattern: /^[^\0]{0,4096}$/, form: "path, or off" },
    default: undefined,
    secret: false,
  },
  methodologyFile: {
    env: "RACKBOND_METHODOLOGY",
    description:
      "file with the energy, water and emission factors of each site; default: methodology.json beside the deployment file",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  rpcUrls: {
    env: "RACKBOND_RPC_URL",
    description: "JSON-RPC addresses of the chain, comma-separated; the first that works is used",
    type: { kind: "text", pattern: /^https?:\/\/[^\s,]+(,https?:\/\/[^\s,]+)*$/, form: "http(s)://host:port[,…]" },
    default: undefined,
    secret: true,
  },
  pollSec: {
    env: "RACKBOND_POLL_SEC",
    description:
      "seconds between two looks for new blocks; default: the time between two blocks, or 30 on a chain that makes them in less than 6 seconds",
    type: integer(1, 3_600),
    default: undefined,
    secret: false,
  },
  reportKey: {
    env: "RACKBOND_REPORT_KEY",
    description: "URI of the key that signs reports (docs/guide/running/keys.md has the forms)",
    type: { kind: "text", pattern: KEY_URI, form: "URI of a key" },
    default: undefined,
    secret: true,
  },
  gasKey: {
    env: "RACKBOND_GAS_KEY",
    description: "URI of the key that pays for transactions; must not be the report key",
    type: { kind: "text", pattern: KEY_URI, form: "URI of a key" },
    default: undefined,
    secret: true,
  },
  peerUrls: {
    env: "RACKBOND_PEERS",
    description:
      "addresses of the peer ports of all oracles, including this one, comma-separated and in the order of the signers on-chain; public addresses for an intake, and for an oracle without a peer port; without it, an oracle takes them from oracles.json beside the deployment file",
    type: { kind: "text", pattern: /^https?:\/\/[^\s,]+(,https?:\/\/[^\s,]+)*$/, form: "http(s)://host:port,…" },
    default: undefined,
    secret: false,
  },
  privatePeers: {
    env: "RACKBOND_PRIVATE_PEERS",
    description: "whether an oracle follows a card in oracles.json to this machine or into a private network",
    type: { kind: "choice", of: ["on", "off"] },
    default: "off",
    secret: false,
  },
  peerPort: {
    env: "RACKBOND_PEER_PORT",
    description: "port at which an oracle answers the other oracles; without it, they come through the public port",
    type: integer(1, 65_535),
    default: undefined,
    secret: false,
  },
  peerHost: {
    env: "RACKBOND_PEER_HOST",
    description: "address that the peer port listens on; default: RACKBOND_HOST",
    type: { kind: "text", pattern: /^[0-9A-Za-z.:-]{1,253}$/, form: "host name or IP address" },
    default: undefined,
    secret: false,
  },
  peerRelay: {
    env: "RACKBOND_PEER_RELAY",
    description:
      "whether an oracle with a peer port also passes on votes from its public port, while its peers move to that port",
    type: { kind: "choice", of: ["on", "off"] },
    default: "off",
    secret: false,
  },
  keeperPort: {
    env: "RACKBOND_KEEPER_PORT",
    description: "port at which the keeper serves /health, /ready and /metrics; without it, the keeper opens no port",
    type: integer(1, 65_535),
    default: undefined,
    secret: false,
  },
  keeperUrl: {
    env: "RACKBOND_KEEPER_URL",
    description:
      "address of the keeper's port, which the API asks for `rackbond deploy status` and `rackbond notify`; several are separated by commas",
    type: {
      kind: "text",
      pattern: /^(?:https?:\/\/[0-9A-Za-z._:[\]-]{1,253}\/?(?:,(?!$)|$)){1,64}$/,
      form: "http(s)://host:port",
    },
    default: undefined,
    secret: false,
  },
  graceSec: {
    env: "RACKBOND_GRACE_SEC",
    description: "seconds after the end of an hour until its report is proposed; default: 600, or 120 on a local chain",
    type: integer(0, 86_400),
    default: undefined,
    secret: false,
  },
  roundMs: {
    env: "RACKBOND_ROUND_MS",
    description:
      "milliseconds that the first round of a consensus waits for missing messages; later rounds wait longer",
    type: integer(50, 600_000),
    default: 5_000,
    secret: false,
  },
  turnSec: {
    env: "RACKBOND_TURN_SEC",
    description: "seconds that each oracle has to send a decision to the chain before the next oracle does it",
    type: integer(0, 3_600),
    default: 60,
    secret: false,
  },
  confirmationCount: {
    env: "RACKBOND_CONFIRMATIONS",
    description: "blocks until a transaction counts as final; default: 12, or those of 150 seconds on a fast chain",
    type: integer(1, 1_000),
    default: undefined,
    secret: false,
  },
  finality: {
    env: "RACKBOND_FINALITY",
    description:
      "what makes a transaction final: a number of blocks, or the newest block that the chain calls safe or finalized; default: safe on a chain with blocks in less than 6 seconds, otherwise blocks",
    type: { kind: "choice", of: ["blocks", "safe", "finalized"] },
    default: undefined,
    secret: false,
  },
  clock: {
    env: "RACKBOND_CLOCK",
    description: "source of the time: system is this machine's clock, chain is the newest block of a local chain",
    type: { kind: "choice", of: ["system", "chain"] },
    default: "system",
    secret: false,
  },
  clockOffsetSec: {
    env: "RACKBOND_CLOCK_OFFSET_SEC",
    description: "for tests: seconds to put the clock forward; a negative number puts it back",
    type: { kind: "text", pattern: /^-?[0-9]{1,7}$/, form: "integer from -9999999 to 9999999" },
    default: "0",
    secret: false,
  },
  statementTimeoutMs: {
    env: "RACKBOND_STATEMENT_TIMEOUT_MS",
    description: "longest time that one database statement may take, in milliseconds",
    type: integer(100, 600_000),
    default: 30_000,
    secret: false,
  },
  logLevel: {
    env: "RACKBOND_LOG",
    description: "least severe level of log lines to write",
    type: { kind: "choice", of: ["fatal", "error", "warn", "info", "debug", "silent"] },
    default: "warn",
    secret: false,
  },
  publicUrl: {
    env: "RACKBOND_PUBLIC_URL",
    description: "address at which browsers reach the API; without it, people can sign in only on this machine",
    type: { kind: "text", pattern: /^https?:\/\/[0-9A-Za-z.:[\]-]{1,253}$/, form: "http(s)://host[:port]" },
    default: undefined,
    secret: false,
  },
  chainName: {
    env: "RACKBOND_CHAIN_NAME",
    description: "name of the chain for wallets that do not know it; default: Chain and its id",
    type: { kind: "text", pattern: /^[\p{L}\p{N}\p{P}\p{S} ]{1,100}$/u, form: "name of up to 100 characters" },
    default: undefined,
    secret: false,
  },
  chainCurrency: {
    env: "RACKBOND_CHAIN_CURRENCY",
    description: "symbol of the money that pays for gas, for wallets that do not know the chain",
    type: { kind: "text", pattern: /^[0-9A-Za-z]{2,6}$/, form: "2 to 6 letters or digits" },
    default: "ETH",
    secret: false,
  },
  walletRpcUrl: {
    env: "RACKBOND_WALLET_RPC_URL",
    description:
      "public JSON-RPC address for wallets that do not know the chain; without it, people must add the chain themselves",
    type: { kind: "text", pattern: WALLET_URL, form: "https address, or http://localhost[:port]" },
    default: undefined,
    secret: false,
  },
  explorerUrl: {
    env: "RACKBOND_EXPLORER_URL",
    description: "address of a block explorer, for wallets that do not know the chain",
    type: { kind: "text", pattern: WALLET_URL, form: "https address, or http://localhost[:port]" },
    default: undefined,
    secret: false,
  },
  sessionKeyFile: {
    env: "RACKBOND_SESSION_KEY_FILE",
    description:
      "file (mode 0600) with the secret that protects sessions; without it, everybody must sign in again after a restart",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  corsOrigins: {
    env: "RACKBOND_CORS_ORIGINS",
    description: "other websites whose pages may read the public routes, comma-separated; * allows all",
    type: {
      kind: "text",
      pattern: /^(\*|https?:\/\/[^\s,/*]+(,https?:\/\/[^\s,/*]+)*)$/,
      form: "* or http(s)://host[:port],…",
    },
    default: undefined,
    secret: false,
  },
  portalDir: {
    env: "RACKBOND_PORTAL",
    description: "folder with the built portal; default: the program's own web/dist",
    type: { kind: "text", pattern: /^[^\0]{1,4096}$/, form: "path" },
    default: undefined,
    secret: false,
  },
  maxStreams: {
    env: "RACKBOND_STREAMS",
    description: "clients that may listen to /v1/stream at the same time; one address may have a tenth of them",
    type: integer(10, 100_000),
    default: 500,
    secret: false,
  },
  cacheBytes: {
    env: "RACKBOND_CACHE_BYTES",
    description: "bytes of memory for public answers, which are kept until the next block",
    type: integer(65_536, 4_294_967_296),
    default: 67_108_864,
    secret: false,
  },
  staleMs: {
    env: "RACKBOND_STALE_MS",
    description:
      "milliseconds for which the answer of the previous block may still be served while a new one is computed",
    type: integer(0, 60_000),
    default: 0,
    secret: false,
  },
  bodyLimitBytes: {
    env: "RACKBOND_BODY_LIMIT",
    description: "largest request body, in bytes",
    type: integer(1024, 16_777_216),
    default: 262_144,
    secret: false,
  },
  batchLimitBytes: {
    env: "RACKBOND_BATCH_LIMIT",
    description: "largest batch of readings, in bytes",
    type: integer(4096, 67_108_864),
    default: 4_194_304,
    secret: false,
  },
  ingestBytes: {
    env: "RACKBOND_INGEST_BYTES",
    description:
      "bytes of readings and other request bodies that may be held at once; senders above that are asked to try again later",
    type: integer(65_536, 4_294_967_296),
    default: 67_108_864,
    secret: false,
  },
  ingestThreads: {
    env: "RACKBOND_INGEST_THREADS",
    description: "threads that verify readings; 0 verifies them on the main thread",
    type: integer(0, 64),
    default: 2,
    secret: false,
  },
  readingsPerMinute: {
    env: "RACKBOND_READINGS_PER_MINUTE",
    description: "readings that one client address may send per minute",
    type: integer(1, 1_000_000_000),
    default: 60_000,
    secret: false,
  },
  nodeBurstCount: {
    env: "RACKBOND_NODE_READINGS",
    description: "readings that one node may send at once; it may send one more every 20 seconds; default: 200",
    type: integer(1, 100_000),
    default: undefined,
    secret: false,
  },
  skewSec: {
    env: "RACKBOND_SKEW_SEC",
    description: "seconds that a sender's clock may differ from this one when the hour of a reading is checked",
    type: integer(0, 3_600),
    default: 120,
    secret: false,
  },
  requestTimeoutMs: {
    env: "RACKBOND_REQUEST_TIMEOUT_MS",
    description: "longest time that a client may take to send a request, in milliseconds",
    type: integer(1000, 600_000),
    default: 15_000,
    secret: false,
  },
  maxConnections: {
    env: "RACKBOND_MAX_CONNECTIONS",
    description: "connections that may be open at once; beyond that, the address with the most loses one",
    type: integer(1, 100_000),
    default: 2_000,
    secret: false,
  },
  chainReadsPerMinute: {
    env: "RACKBOND_CHAIN_READS_PER_MINUTE",
    description:
      "requests per minute that the API passes to its node for all portal visitors without a wallet; one client address gets half; 0 refuses their reads",
    type: integer(0, 10_000_000),
    default: 1_200,
    secret: false,
  },
  chainReadsPerDay: {
    env: "RACKBOND_CHAIN_READS_PER_DAY",
    description:
      "node requests per day that all visitors may cause with reads, sign-ins, orders and quotes; one client address gets half; default: 20000, and no limit on a local chain",
    type: integer(1, 1_000_000_000),
    default: undefined,
    secret: false,
  },
  requestsPerMinute: {
    env: "RACKBOND_REQUESTS_PER_MINUTE",
    description: "requests that one client address may send per minute",
    type: integer(1, 10_000_000),
    default: 1_200,
    secret: false,
  },
  maxEventLoopDelayMs: {
    env: "RACKBOND_MAX_DELAY_MS",
    description: "mean delay of the event loop, in milliseconds, above which requests are refused",
    type: integer(10, 60_000),
    default: 3_000,
    secret: false,
  },
  proxyCount: {
    env: "RACKBOND_PROXIES",
    description:
      "number of trusted proxies in front of the API; the client's address is then taken from X-Forwarded-For; Google's load balancer counts as two",
    type: integer(0, 8),
    default: 0,
    secret: false,
  },
  forwardedMetrics: {
    env: "RACKBOND_FORWARDED_METRICS",
    description:
      "whether /metrics also answers requests that come through a proxy, which must then keep the public out",
    type: { kind: "choice", of: ["on", "off"] },
    default: "off",
    secret: false,
  },
} as const satisfies Record<string, Setting>;
