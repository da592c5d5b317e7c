import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chownSync, closeSync, existsSync, fstatSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { mkdtempSync, readdirSync, readSync, renameSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { replaceFileSync } from "../base/disk.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { freePort } from "../base/freePort.ts";
import { exists, takeLock } from "../base/lock.ts";
import { endWithProgram } from "../base/signals.ts";
import { type Account, accountFor } from "./binaries.ts";
import { endPostgres, isPostgresOf } from "./processes.ts";
import { findPrograms } from "./programs.ts";

// The embedded PostgreSQL server. Its files are in the data folder, it listens on 127.0.0.1 only, and it runs as long
// as the program. After a kill -9 of either, the next start repairs what is left.

const MAJOR = "18";
const USER = "rackbond";
const DATABASE = "postgres";
const CONNECTIONS = 40;
const READY_MS = 180_000; // recovery after a crash reads up to a gigabyte of log
const TRANSIENT = /pre-existing shared memory block|could not bind|could not create any TCP|already exists/;
const TRANSIENT_MS = 30_000;

export interface EmbeddedOptions {
  /** Holds the cluster (postgres/), its password, its log and the lock. */
  dataDir: string;
  log?: (line: string) => void;
  /** The folder of the programs postgres and initdb. If it is not given, they are searched for. */
  postgresDir?: string;
  /** The number of connections that the server accepts at once. */
  connectionCount?: number;
  /** Whether the data may be lost in a crash of the machine. The server then never waits for the disk. */
  isDisposable?: boolean;
}

export interface PostgresAccess {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

export interface EmbeddedPostgres extends PostgresAccess {
  /** The process id of the server that runs now; undefined between a crash and the restart. */
  pid(): number | undefined;
  /** Shuts the server down in order and releases the data folder. */
  stop(): Promise<void>;
}

/** Starts the PostgreSQL of the data folder, and creates it first if necessary. A server that dies is started again. */
export async function startPostgres(options: EmbeddedOptions): Promise<EmbeddedPostgres> {
  const { dataDir, log = () => {} } = options;
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  const release = takeLock(join(dataDir, "store.lock"), {
    code: "Store_InUse",
    what: `the data folder ${dataDir}`,
    remedy: "stop it, or choose another data folder",
  });
  try {
    const cluster = await prepare(options, log);
    let child = await launch(cluster, undefined, log);
    let stopping = false;
    let restarting: Promise<void> = Promise.resolve();
    const watch = () => {
      child.server.once("exit", (code, signal) => {
        if (stopping) return;
        log(`PostgreSQL ended unasked (${signal ?? code}); starting it again`);
        restarting = restart();
      });
    };
    const restart = async () => {
      for (let delayMs = 100; !stopping; delayMs = Math.min(delayMs * 2, 10_000)) {
        try {
          await settleLeftovers(cluster.folder, log);
          child = await launch(cluster, child.port, log);
          watch();
          return;
        } catch (error) {
          log(`PostgreSQL does not start: ${messageOf(error)}`);
          await sleep(delayMs);
        }
      }
    };
    watch();
    return {
      host: "127.0.0.1",
      port: child.port,
      user: USER,
      password: cluster.password,
      database: DATABASE,
      pid: () => (child.server.exitCode === null && child.server.signalCode === null ? child.server.pid : undefined),
      stop: async () => {
        stopping = true;
        await restarting;
        if (child.server.pid !== undefined) await endPostgres(child.server.pid, cluster.folder);
        release();
      },
    };
  } catch (error) {
    release();
    throw error;
  }
}

/** How to reach the PostgreSQL that another process runs in this data folder; undefined if none is ready. */
export function runningPostgres(dataDir: string): PostgresAccess | undefined {
  const folder = join(dataDir, "postgres");
  const [pid, , , port, , , , status] = readPidFile(folder);
  if (status?.trim() !== "ready" || !isPostgresOf(Number(pid), folder)) return undefined;
  const password = readFileSync(join(dataDir, "postgres.password"), "utf8").trim();
  return { host: "127.0.0.1", port: Number(port), user: USER, password, database: DATABASE };
}

// The cluster's files

interface Cluster {
  folder: string;
  logFile: string;
  password: string;
  /** The folder of the programs. */
  bin: string;
  account: Account;
  connectionCount: number;
  isDisposable: boolean;
}

async function prepare(options: EmbeddedOptions, log: (line: string) => void): Promise<Cluster> {
  const { dataDir, postgresDir, connectionCount = CONNECTIONS, isDisposable = false } = options;
  const folder = join(dataDir, "postgres");
  const passwordFile = join(dataDir, "postgres.password");
  const account = accountFor(folder);
  const { bin, description } = await findPrograms({ major: MAJOR, account, postgresDir, dataDir });
  log(description);
  const cluster = { folder, logFile: join(dataDir, "postgres.log"), account, bin, connectionCount, isDisposable };
  if (!existsSync(folder)) {
    if (!existsSync(passwordFile)) replaceFileSync(passwordFile, randomBytes(24).toString("base64url"));
    if (account.uid !== undefined) chownSync(passwordFile, account.uid, account.gid ?? -1); // initdb reads it
    await initialise(cluster, passwordFile);
  }
  const major = readFileSync(join(folder, "PG_VERSION"), "utf8").trim();
  if (major !== MAJOR)
    throw new Failure(
      "Postgres_WrongVersion",
      `${folder} was made by PostgreSQL ${major}, this program needs ${MAJOR}; restore a dump into a new data folder`,
    );
  await settleLeftovers(folder, log);
  try {
    return { ...cluster, password: readFileSync(passwordFile, "utf8").trim() };
  } catch (error) {
    throw new Failure("Postgres_NoPassword", `${passwordFile} is missing; restore it, or delete ${dataDir}`, {
      cause: error,
    });
  }
}

/**
 * Creates the cluster in another folder and renames that when it is complete, so that a half-made one is never used.
 */
async function initialise(cluster: Omit<Cluster, "password">, passwordFile: string): Promise<void> {
  // The initdb of a killed program may still write to its folder, and empties it if it fails. So each gets its own.
  const dataDir = dirname(cluster.folder);
  for (const name of readdirSync(dataDir))
    if (name.startsWith("postgres.new"))
      await rm(join(dataDir, name), { recursive: true, force: true, maxRetries: 10 });
  const fresh = mkdtempSync(`${cluster.folder}.new-`);
  const { uid, gid } = cluster.account;
  if (uid !== undefined) chownSync(fresh, uid, gid ?? -1);
  const args = [
    "--username",
    USER,
    "--auth",
    "scram-sha-256",
    "--encoding",
    "UTF8",
    "--no-locale",
    "--no-instructions",
  ];
  args.push("--pwfile", process.platform === "win32" ? passwordFile : "/dev/stdin");
  if (cluster.isDisposable) args.push("--no-sync");
  const password = openSync(passwordFile, "r");
  const { from, fd } = openLog(cluster.logFile);
  const initdb = run("initdb", { ...cluster, folder: fresh }, args, password, fd);
  closeSync(password);
  closeSync(fd);
  const failure = await new Promise<string | undefined>((resolve) => {
    initdb.once("error", (error) => resolve(error.message));
    initdb.once("exit", (code) => resolve(code === 0 ? undefined : tailOf(cluster.logFile, from)));
  });
  if (failure !== undefined)
    throw new Failure(
      "Postgres_NotCreated",
      `the database cannot be created: ${failure}; check the data folder's space and permissions`,
    );
  renameSync(fresh, cluster.folder);
}

/**
 * Cleans up after a kill -9: ends a server that outlived its program, or removes a pid file that names another process.
 */
async function settleLeftovers(folder: string, log: (line: string) => void): Promise<void> {
  const file = join(folder, "postmaster.pid");
  if (!existsSync(file)) return;
  const pid = Number(readFileSync(file, "latin1").split("\n")[0]);
  if (isPostgresOf(pid, folder)) {
    log(`ending the PostgreSQL that an earlier run left behind (process ${pid})`);
    await endPostgres(pid, folder);
  } else if (!(pid > 0) || exists(pid)) {
    rmSync(file, { force: true }); // PostgreSQL itself handles the pid of a dead process
  }
}

// The server's process

interface Server {
  server: ChildProcess;
  port: number;
}

async function launch(cluster: Cluster, fixedPort: number | undefined, log: (line: string) => void): Promise<Server> {
  for (let waitedMs = 0; ; waitedMs += 200) {
    const port = fixedPort ?? (await freePort());
    const { from, fd } = openLog(cluster.logFile);
    const settings = {
      port: String(port),
      listen_addresses: "127.0.0.1",
      unix_socket_directories: "",
      max_connections: String(cluster.connectionCount),
      timezone: "UTC",
      log_timezone: "UTC",
      fsync: cluster.isDisposable ? "off" : "on",
      log_min_messages: "warning",
      log_checkpoints: "off",
      // systemd deletes a user's files in /dev/shm at their last logout (RemoveIPC), and no connection could open then.
      ...(process.platform === "linux" && { dynamic_shared_memory_type: "mmap" }),
    };
    const args = Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
    const server = run("postgres", cluster, args, "ignore", fd);
    endWithProgram(server, "SIGINT"); // its fast shutdown
    closeSync(fd);
    const failure = await readiness(server, cluster.folder);
    if (failure === undefined) return { server, port };
    const reason = `${failure} ${tailOf(cluster.logFile, from)}`;
    if (!TRANSIENT.test(reason) || waitedMs >= TRANSIENT_MS)
      throw new Failure(
        "Postgres_NotStarted",
        `PostgreSQL did not start: ${reason}; correct that, or set DATABASE_URL to use another server`,
      );
    if (waitedMs === 0) log(`PostgreSQL waits for what an earlier run left: ${reason}`);
    await sleep(200);
  }
}

/** Resolves to undefined when the server accepts connections, or to the reason why it does not. */
async function readiness(server: ChildProcess, folder: string): Promise<string | undefined> {
  let failure: string | undefined;
  server.once("error", (error) => (failure = error.message));
  server.once("exit", (code, signal) => (failure = `ended with ${signal ?? code}.`));
  for (let waitedMs = 0; waitedMs < READY_MS; waitedMs += 10) {
    await sleep(10);
    if (failure !== undefined) return failure;
    const [pid, , , , , , , status] = readPidFile(folder);
    if (Number(pid) === server.pid && status?.trim() === "ready") {
      server.unref();
      return undefined;
    }
  }
  if (server.pid !== undefined) await endPostgres(server.pid, folder);
  return `not ready after ${READY_MS / 1000} s.`;
}

function readPidFile(folder: string): string[] {
  try {
    return readFileSync(join(folder, "postmaster.pid"), "latin1").split("\n");
  } catch (error) {
    if (codeOf(error) !== "ENOENT") throw error;
    return [];
  }
}

/**
 * Runs a PostgreSQL program on the cluster. It has a session of its own, so that Ctrl-C in a terminal reaches only our
 * program, which then stops the server in order. If root runs it as another user, its data folder is /proc/self/cwd:
 * the working folder is entered before the user changes, so the user needs no access to the folders above.
 */
function run(
  program: string,
  cluster: Omit<Cluster, "password">,
  args: string[],
  stdin: "ignore" | number,
  log: number,
): ChildProcess {
  const { folder, bin, account } = cluster;
  return spawn(join(bin, program), ["-D", account.uid === undefined ? folder : "/proc/self/cwd", ...args], {
    ...account,
    cwd: folder,
    detached: process.platform !== "win32",
    windowsHide: true,
    stdio: [stdin, log, log],
    env: { PATH: process.env["PATH"], SystemRoot: process.env["SystemRoot"], LC_ALL: "C", TZ: "UTC" },
  });
}

function openLog(file: string): { from: number; fd: number } {
  const fd = openSync(file, "a", 0o600);
  return { from: fstatSync(fd).size, fd };
}

/** The last lines of the log since `from`. */
function tailOf(file: string, from: number): string {
  const fd = openSync(file, "r");
  try {
    const buffer = Buffer.alloc(Math.min(4096, fstatSync(fd).size - from));
    readSync(fd, buffer, 0, buffer.length, fstatSync(fd).size - buffer.length);
    return buffer.toString("utf8").trim().split("\n").slice(-8).join(" | ");
  } finally {
    closeSync(fd);
  }
}
