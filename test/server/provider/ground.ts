import { execFileSync, spawn, spawnSync } from "node:child_process";
import { randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Context } from "mocha";

import { runToEnd } from "../../../server/base/subprocess.ts";
import { KEYS_FILE } from "../../../server/provider/bastion.ts";
import { SHIPPED_FOLDER } from "../../../server/provider/shipped.ts";
import { SSHD, startSshd } from "../../../server/provider/sshd.ts";
import type { Login } from "../../../server/protocol/compute/ssh.ts";
import { sshKeyIn } from "../../../server/protocol/compute/sshKey.ts";
import { needs } from "../../needs.ts";

// A seller's machines on loopback: a bastion and a host, each a real sshd with the shipped configuration, and the shipped
// hook. Accounts have a prefix that no other run has. Everything else lies in a temporary folder.

export const HOOK = join(SHIPPED_FOLDER, "host/rackbond-hook");

/** Skips the tests unless they can start an sshd and make accounts. */
export function needsSshd(mocha: Context): void {
  const isHere =
    existsSync(SSHD) && ["ssh", "jq", "ps", "ss", "perl"].every((name) => spawnSync(name, ["-V"]).error === undefined);
  needs(mocha, isHere, "install Debian's openssh-server, jq, procps and iproute2");
  needs(mocha, process.getuid?.() === 0, "run as root, to make accounts");
}

/**
 * Cleans up when its input ends, so also after the tests were killed. A line of the input names a process that runs
 * (`+pid`) or has ended (`-pid`).
 */
const SWEEPER = String.raw`
declare -A running
while read -r line; do
  if [[ $line == +* ]]; then running[$((line))]=1; else unset "running[$((-line))]"; fi
done
for pid in "${"$"}{!running[@]}"; do kill "$pid"; done
flock --wait 20 "$2/state/lock" true
getent passwd | while IFS=: read -r name _ uid _; do
  [[ $name == "$1"* ]] || continue
  for pid in $(ps -o pid= -U "$uid"); do kill -KILL "$pid"; done
  userdel --force "$name"
done
rm -rf --one-file-system "$2"
! getent passwd | grep "^$1"`;

export async function startGround(program = SSHD) {
  const folder = mkdtempSync(join(tmpdir(), "rb-"));
  const prefix = `rbtest${randomBytes(3).toString("hex")}-`;
  const firstUid = 1_000_000_000 + 1_000 * randomInt(100_000);
  const sweeper = spawn("bash", ["-c", SWEEPER, "sweeper", prefix, folder], {
    env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin" },
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  const swept = once(sweeper, "exit");
  const closing: (() => Promise<unknown>)[] = [];
  const at = (...names: string[]) => join(folder, ...names);
  let accountCount = 0;

  const ground = {
    folder,
    prefix,
    at,
    hook: [HOOK, "--settings", at("host.conf")],
    /** Has a process ended with the ground. Returns a function that ends it sooner. */
    own<T>(pid: number, end: () => Promise<T>) {
      sweeper.stdin.write(`+${pid}\n`);
      let ended: Promise<T> | undefined;
      const close = () => (ended ??= end().finally(() => sweeper.stdin.write(`-${pid}\n`)));
      closing.push(close);
      return close;
    },
    /** Makes an account that the hook did not make. */
    addAccount(name: string, uid = firstUid - ++accountCount) {
      const flags = ["--uid", String(uid), "--no-user-group", "--no-create-home", "--no-log-init", "--password", "*"];
      const own = ["--home-dir", folder, "--shell", "/bin/sh", "-K", "SUB_UID_COUNT=0", "-K", "SUB_GID_COUNT=0"];
      execFileSync("/usr/sbin/useradd", [...flags, ...own, prefix + name], { stdio: "pipe" });
      return prefix + name;
    },
    /** The accounts of this run, without the bastion's. */
    accounts: () =>
      execFileSync("getent", ["passwd"], { encoding: "utf8" })
        .split("\n")
        .map((line) => line.split(":")[0]!)
        .filter((name) => name.startsWith(prefix) && name !== `${prefix}jump`),
    /** Makes a key, unless there is one of this name. */
    key(name: string, ...flags: string[]) {
      if (!existsSync(at(name)))
        execFileSync("ssh-keygen", ["-q", "-t", "ed25519", ...flags, "-N", "", "-f", at(name)]);
      return { file: at(name), accessKey: sshKeyIn(readFileSync(at(`${name}.pub`), "utf8"))! };
    },
    /** What the hook asked of systemd and of the GPUs. */
    calls: () => readFileSync(at("calls"), "utf8").trim().split("\n"),
    async stop() {
      for (const close of closing.reverse()) await close();
      sweeper.stdin.end();
      await swept;
      if (sweeper.exitCode !== 0) throw new Error(`accounts that begin with ${prefix} are left; remove them`);
    },
  };

  try {
    chmodSync(folder, 0o755);
    for (const name of ["homes", "scratch", "state", "skeleton"]) mkdirSync(at(name));
    writeFileSync(at("skeleton/.bashrc"), "");
    chmodSync(at("scratch"), 0o1777);
    const jump = ground.addAccount("jump");
    const start = async (role: "bastion" | "host", users: string, ...keys: string[]) => {
      // The default key exchange takes most of the time of a login.
      const options = [`AllowUsers=${users}`, ...keys, "KexAlgorithms=curve25519-sha256"];
      const sshd = await startSshd(folder, role, options, program);
      ground.own(sshd.pid, () => sshd.stop());
      return sshd;
    };
    // sshd runs no program in a folder that others can write, so bash is the program.
    const gate = `/bin/bash ${join(SHIPPED_FOLDER, "bastion/rackbond-gate")} ${at("data", KEYS_FILE)} %t %k`;
    const byGate = ["AuthorizedKeysFile=none", `AuthorizedKeysCommand=${gate}`, "AuthorizedKeysCommandUser=root"];
    const bastion = await start("bastion", jump, ...byGate);
    const host = await start("host", `${prefix}*`, `AuthorizedKeysFile=${at("state/keys/%u")}`);
    // This machine has neither systemd nor GPUs. The reset fails while the file `broken` exists.
    const settings = `
      ADDRESS=127.0.0.1:${host.port} HOST_KEY=${host.hostKeyFile} PREFIX=${prefix} FIRST_UID=${firstUid}
      HOMES=${at("homes")} SKELETON=${at("skeleton")} STATE=${at("state")} WIPE_FOLDERS=(${at("scratch")})
      systemctl() { echo "systemctl $*" >>${at("calls")}; }
      reset_gpus() { [[ ! -e ${at("broken")} ]] && echo reset >>${at("calls")}; }\n`;
    writeFileSync(at("host.conf"), settings);
    const login: Login = { user: jump, host: "127.0.0.1", port: bastion.port, hostKey: bastion.hostKey };
    return { ...ground, bastion: login, host };
  } catch (error) {
    await ground.stop();
    throw error;
  }
}

export type Ground = Awaited<ReturnType<typeof startGround>>;

/** Runs a line in a shell. */
export function shell(line: string, input = "") {
  return runToEnd(["sh", "-c", line], { input, limitSec: 30 });
}

/** Starts an ssh line with a command that runs for long, and waits until it does. `ended` gives its exit code. */
export async function openSession(line: string, command = "sleep 600") {
  const child = spawn("sh", ["-c", `exec ${line} 'echo in; ${command}'`], { stdio: ["pipe", "pipe", "ignore"] });
  const ended = once(child, "exit").then(() => child.exitCode);
  await Promise.race([once(child.stdout, "data"), ended.then((code) => Promise.reject(new Error(`ssh: ${code}`)))]);
  return { child, ended };
}
