import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { runToEnd } from "../../../server/base/subprocess.ts";
import { openBastion } from "../../../server/provider/bastion.ts";
import { hookOf } from "../../../server/provider/hook.ts";
import { SHIPPED_FOLDER } from "../../../server/provider/shipped.ts";
import { startSshd } from "../../../server/provider/sshd.ts";
import { addressOf, sshLine, ticketsIn, ticketsLine, type Login } from "../../../server/protocol/compute/ssh.ts";
import { until } from "../../../world/until.ts";
import { HOOK, needsSshd, openSession, shell, startGround, type Ground } from "./ground.ts";

const HOST = { name: "gpu-1", lot: 1, firstDevice: 0, gpus: 8 };
const [ALICE, BOB] = ["a".repeat(29), "b".repeat(29)];
const inAnHour = () => Math.floor(Date.now() / 1000) + 3_600;

/** Stands in for cron: runs a job as the buyer, and reaps it. The job takes another process id each millisecond, for 8 s. */
const HOPPER = String.raw`
$| = 1;
pipe my $ended, my $held;
if (!fork) {
  POSIX::setuid($ARGV[0]) or die;
  print "started\n";
  for (my $end = time + 8; time < $end; ) { select undef, undef, undef, 0.001; POSIX::_exit(0) if fork }
  print "survived\n";
  exit;
}
close $held;
wait;
<$ended>`;

describe("the OpenSSH hook and the bastion's files, with two real sshd", function () {
  this.timeout(120_000);
  let g: Ground;
  let writeBastion: ReturnType<typeof openBastion>;
  const hook = () => hookOf(g.hook, new AbortController().signal);
  const ticketOf = (login: Login, allocationId = "1") => ({ allocationId, firstDevice: 0, login });
  const faultOf = (call: Promise<unknown>) => call.then(() => "it succeeded", String);
  const uidOf = (user: string) => Number(execFileSync("id", ["-u", user], { encoding: "utf8" }));

  /** Opens host and bastion for a tenancy with a key of its own. */
  async function admit(tenancy: string, untilAt = inAnHour()) {
    const { file, accessKey } = g.key(tenancy);
    const login = await hook().open(HOST, { tenancy, accessKey, untilAt });
    writeBastion([{ accessKey, untilAt: inAnHour(), tickets: [ticketOf(login)] }]);
    return { login, file, accessKey, ssh: sshLine(g.bastion, login, file), jump: ticketsLine(g.bastion, file) };
  }

  before(async function () {
    needsSshd(this);
    g = await startGround();
    writeBastion = openBastion(g.at("data"));
  });
  afterEach(() => hook().wipe(HOST));
  after(() => (g as Ground | undefined)?.stop());

  describe("open", () => {
    it("lets the key in as a fresh account without privileges, and can be repeated", async () => {
      const { ssh, jump, login } = await admit(ALICE);
      expect(ticketsIn((await shell(jump)).out)).to.deep.equal([ticketOf(login)]);
      const user = (g.prefix + ALICE).slice(0, 32);
      expect(await shell(`${ssh} 'id -un; id -Gn; stat -c %a .; ls -A; touch mine'`)).to.deep.equal({
        out: `${user}\n${user}\n700\n.bashrc\n.profile\n`,
        fault: undefined,
      });
      expect((await admit(ALICE)).login).to.deep.equal(login);
      expect(readdirSync(g.at("homes", user))).to.deep.equal([".bashrc", ".profile", "mine"]);
      expect(g.calls().slice(-2)).to.deep.equal([
        `systemctl set-property --runtime user-${uidOf(user)}.slice MemoryMax=5% TasksMax=512`,
        "systemctl start rackbond-host.service",
      ]);
    });

    it("gives commands and login shells a locale and CUDA's programs", async () => {
      const { ssh } = await admit(ALICE);
      for (const { out } of [await shell(`${ssh} 'echo $LANG $PATH'`), await shell(ssh, "echo $LANG $PATH")])
        expect(out).to.match(/^C\.UTF-8 .*\/usr\/local\/cuda\/bin:/m);
    });

    it("tells a terminal when its files are deleted, and warns it once in the last hour", async () => {
      const untilAt = inAnHour() + 3_600;
      const { ssh } = await admit(ALICE, untilAt);
      const child = spawn("sh", ["-c", ssh.replace(/^ssh /, "exec ssh -tt ")]);
      const ended = once(child, "close");
      let out = "";
      child.stdout.on("data", (chunk: Buffer) => (out += chunk.toString()));
      const time = new Date(untilAt * 1000).toISOString().slice(0, 16).replace("T", " ");
      await until(
        () => out.includes(`This rental ends at ${time} UTC`),
        () => out,
      );
      const expire = () => runToEnd([...g.hook, "expire"], { limitSec: 30 });
      await expire();
      await admit(ALICE, inAnHour() - 60);
      await expire();
      await expire();
      child.stdin.end("exit\n");
      await ended;
      expect(out.match(/Less than an hour is left/g)).to.have.length(1);
    });

    it("refuses a second buyer until the host is wiped", async () => {
      await admit(ALICE);
      await hook().close(HOST);
      expect(await faultOf(admit(BOB))).to.contain("it opens again after a wipe");
      expect(g.accounts()).to.deep.equal([(g.prefix + ALICE).slice(0, 32)]);
    });

    it("takes no text that could become an option, a line or a path", async () => {
      const good = { tenancy: ALICE, accessKey: g.key(ALICE).accessKey, untilAt: inAnHour() };
      const bad = [
        { tenancy: "../../etc/passwd" },
        { accessKey: `${good.accessKey}\n${g.key(BOB).accessKey}` },
        { accessKey: `command="id" ${good.accessKey}` },
        { untilAt: "a[$(id)]" },
      ];
      for (const change of bad) {
        const { fault } = await runToEnd([...g.hook, "open"], {
          input: JSON.stringify({ ...good, ...change }),
          limitSec: 30,
        });
        expect(fault).to.contain(`${Object.keys(change)[0]!} is malformed`);
      }
      expect(g.accounts()).to.deep.equal([]);
    });
  });

  describe("the bastion", () => {
    it("refuses other keys, other targets, other commands and every other kind of forwarding", async () => {
      const { ssh, jump, login } = await admit(ALICE);
      const stranger = g.key("stranger").file;
      const jumpWith = (flags: string) => shell(jump.replace(/^ssh /, `ssh -o ExitOnForwardFailure=yes ${flags} `));
      expect((await shell(ticketsLine(g.bastion, stranger))).fault).to.contain("Permission denied");
      // The stranger's key on the host, behind Alice's on the bastion.
      expect((await shell(`${ssh.replace(/-i \S+/, `-i ${stranger}`)} true`)).fault).to.contain("Permission denied");
      expect((await jumpWith(`-W ${addressOf(g.bastion)}`)).fault).to.contain("administratively prohibited");
      expect(await jumpWith(`-R 0:${addressOf(login)}`).then((run) => run.fault)).to.contain(
        "remote port forwarding failed",
      );
      expect((await jumpWith(`-R ${g.at("scratch/socket")}:${addressOf(login)}`)).fault).to.contain(
        "forwarding failed",
      );
      expect(ticketsIn((await shell(`${jump} id`)).out)).to.have.length(1);
    });

    it("forwards nothing for a key whose host is not open, or whose time is over", async () => {
      const { ssh, jump, accessKey, login } = await admit(ALICE);
      writeBastion([{ accessKey, untilAt: inAnHour(), tickets: [] }]);
      expect((await shell(jump)).out).to.equal('{"tickets":[]}\n');
      expect((await shell(`${ssh} true`)).fault).to.contain("administratively prohibited");
      writeBastion([{ accessKey, untilAt: inAnHour() - 3_660, tickets: [ticketOf(login)] }]);
      expect((await shell(jump)).fault).to.contain("Permission denied");
    });

    it("keeps a buyer's host when somebody allocates with a copy of its key", async () => {
      const { ssh, accessKey, login } = await admit(ALICE);
      const copied = {
        accessKey,
        untilAt: inAnHour() - 3_660,
        tickets: [ticketOf({ ...login, port: g.bastion.port }, "2")],
      };
      writeBastion([copied, { accessKey, untilAt: inAnHour(), tickets: [ticketOf(login)] }]);
      expect((await shell(`${ssh} echo in`)).out).to.equal("in\n");
    });

    it("ends a connection that has lost a host or its key, but no session on a host that it keeps", async () => {
      const { ssh, jump, accessKey, login } = await admit(ALICE);
      // Unlike an sshd, this host never hangs up, so only the gate can end a connection to it.
      const host = createServer((socket) => socket.on("error", () => undefined).resume()).unref();
      await once(host.listen(0, "127.0.0.1"), "listening");
      const reached = once(host, "connection").then(() => host.close());
      const { port } = host.address() as AddressInfo;
      const [kept, lost] = [ticketOf(login), ticketOf({ ...login, port }, "2")];
      const alice = { accessKey, untilAt: inAnHour(), tickets: [kept] };
      const bob = { accessKey: g.key(BOB).accessKey, untilAt: inAnHour(), tickets: [lost] };
      writeBastion([{ ...alice, tickets: [kept, lost] }]);
      const hold = async (flags: string) => {
        const line = jump.replace(/^ssh /, `exec ssh -o PermitLocalCommand=yes -o LocalCommand=echo ${flags} `);
        const child = spawn("sh", ["-c", line], { stdio: ["pipe", "pipe", "ignore"] });
        const ended = once(child, "exit");
        g.own(child.pid!, () => (child.kill(), ended));
        await once(child.stdout, "data");
        return { hasEnded: () => child.exitCode !== null };
      };
      const [session, idle, using] = await Promise.all([
        openSession(ssh),
        hold("-N"),
        hold(`-W ${addressOf(lost.login)}`),
      ]);
      await reached;
      // The next buyer has no ticket until the test login has worked.
      writeBastion([alice]);
      await until(() => idle.hasEnded() && using.hasEnded(), "the end of both connections");
      await sleep(2_000);
      expect(session.child.exitCode).to.equal(null);
      writeBastion([bob]);
      expect(await session.ended).to.equal(255);
    });

    it("is not trusted with another host key, and neither is a host", async () => {
      const { login, file } = await admit(ALICE);
      const hostKey = g.key("stranger").accessKey;
      for (const line of [
        sshLine({ ...g.bastion, hostKey }, login, file),
        sshLine(g.bastion, { ...login, hostKey }, file),
      ])
        expect((await shell(`${line} true`)).fault).to.contain("Host key verification failed");
    });
  });

  describe("close", () => {
    it("ends open sessions and what they left running, and takes no key that the buyer added", async () => {
      const { ssh, accessKey, login } = await admit(ALICE);
      await shell(
        `${ssh} 'mkdir .ssh; cat >.ssh/authorized_keys; setsid nohup sleep 600 >/dev/null 2>&1 &'`,
        accessKey,
      );
      const { ended } = await openSession(ssh);
      await hook().close(HOST);
      expect(await ended).to.equal(255);
      expect((await shell(`ps -o stat= -U ${login.user} | grep -v Z`)).out).to.equal("");
      expect((await shell(`${ssh} true`)).fault).to.contain("Permission denied");
      // A close deletes nothing, so the same buyer can come back.
      await admit(ALICE);
      expect((await shell(`${ssh} ls .ssh`)).out).to.equal("authorized_keys\n");
    });

    it("ends a process that keeps changing its id, also if the buyer has changed its full name", async () => {
      const { login } = await admit(ALICE);
      execFileSync("/usr/sbin/usermod", ["--comment", "Alice", login.user]);
      const job = spawn("perl", ["-MPOSIX", "-e", HOPPER, String(uidOf(login.user))]);
      const ended = once(job, "close");
      let out = "";
      job.stdout.on("data", (chunk: Buffer) => (out += chunk.toString()));
      await once(job.stdout, "data");
      await hook()
        .close(HOST)
        .finally(() => ended);
      expect(out).to.equal("started\n");
    });

    it("is done by the timer when no open has come for half an hour, and leaves the files", async () => {
      const silence = (sec: number) => utimesSync(g.at("state/lock"), 0, Date.now() / 1000 - sec);
      const expire = () => runToEnd([...g.hook, "expire"], { limitSec: 30 });
      const { ssh } = await admit(ALICE);
      const { ended } = await openSession(ssh, "touch kept; sleep 600");
      silence(1_700);
      await expire();
      silence(1_801);
      await admit(ALICE);
      await expire();
      expect((await shell(`pgrep -U ${(g.prefix + ALICE).slice(0, 32)} -x sleep`)).fault).to.equal(undefined);
      silence(1_801);
      await expire();
      expect(await ended).to.equal(255);
      await admit(ALICE);
      expect((await shell(`${ssh} ls`)).out).to.equal("kept\n");
    });

    it("is done by the timer once the hours are over, and not before", async () => {
      const expire = () => runToEnd([...g.hook, "expire"], { limitSec: 30 });
      const { ssh } = await admit(ALICE);
      const { ended } = await openSession(ssh);
      await admit(ALICE, inAnHour() - 3_660);
      await expire();
      expect((await shell(`pgrep -U ${(g.prefix + ALICE).slice(0, 32)} -x sleep`)).fault).to.equal(undefined);
      await admit(ALICE, inAnHour() - 3_800);
      await expire();
      expect(await ended).to.equal(255);
    });
  });

  describe("wipe", () => {
    it("deletes the account, its files and its shared memory, follows no link, and resets the GPUs", async () => {
      const { ssh, login } = await admit(ALICE);
      const uid = uidOf(login.user);
      writeFileSync(g.at("scratch/others"), "");
      const leave = `cd ${g.at("scratch")}; mkdir -p a/b; touch a/b/c ./-rf job; chmod 0 a; ln -s ${g.folder} link; ipcmk -M 64`;
      const [, id] = /id: (\d+)/.exec((await shell(`${ssh} 'touch secret; ${leave}'`)).out)!;
      await hook().wipe(HOST);
      expect([g.accounts(), readdirSync(g.at("homes")), readdirSync(g.at("scratch"))]).to.deep.equal([
        [],
        [],
        ["others"],
      ]);
      expect(readFileSync("/proc/sysvipc/shm", "utf8")).not.to.match(new RegExp(` ${id!} .* ${uid} `));
      expect(g.calls().at(-1)).to.equal("reset");
      const next = await admit(BOB);
      expect((await shell(`${next.ssh} 'ls; id -u'`)).out).to.equal(`${uid + 1}\n`);
    });

    it("that fails leaves a host that opens for nobody, until a wipe succeeds", async () => {
      await admit(ALICE);
      writeFileSync(g.at("broken"), "");
      expect(await faultOf(hook().wipe(HOST))).to.contain("the GPUs were not reset");
      for (const tenancy of [ALICE, BOB]) expect(await faultOf(admit(tenancy))).to.contain("after a wipe");
      rmSync(g.at("broken"));
      await hook().wipe(HOST, ALICE);
      await admit(BOB);
    });

    it("and close succeed on a disk that the buyer has filled", async () => {
      const { ssh } = await admit(ALICE);
      const { ended } = await openSession(ssh, "touch filling; sleep 600");
      // No write succeeds while the buyer's file exists.
      const room = `[[ ! -e ${g.at("homes", (g.prefix + ALICE).slice(0, 32), "filling")} ]]`;
      const full = ["usermod", "sync"].map((name) => `${name}() { ${room} && command ${name} "$@"; }`);
      writeFileSync(g.at("full.conf"), [`source ${g.at("host.conf")}`, ...full].join("\n"));
      const onFullDisk = hookOf([HOOK, "--settings", g.at("full.conf")], new AbortController().signal);
      await onFullDisk.close(HOST);
      expect(await ended).to.equal(255);
      await onFullDisk.wipe(HOST);
      expect(g.accounts()).to.deep.equal([]);
    });

    it("and close expire an account whose processes have held the disk's last space", async () => {
      const { ssh, login } = await admit(ALICE);
      const { ended } = await openSession(ssh);
      const full = `usermod() { [[ -z $(living) ]] && command usermod "$@"; }`;
      writeFileSync(g.at("full.conf"), `source ${g.at("host.conf")}\n${full}`);
      await hookOf([HOOK, "--settings", g.at("full.conf")], new AbortController().signal).close(HOST);
      await ended;
      const expiryDay = execFileSync("getent", ["shadow", login.user], { encoding: "utf8" }).split(":")[7];
      expect(expiryDay).to.equal("1");
    });

    it("keeps the tenancy that it is told to keep, and no other", async () => {
      await admit(ALICE);
      await hook().wipe(HOST, ALICE);
      expect(g.accounts()).to.deep.equal([(g.prefix + ALICE).slice(0, 32)]);
      await hook().wipe(HOST, BOB);
      expect(g.accounts()).to.deep.equal([]);
    });
  });

  it("neither opens, closes nor wipes an account that it did not make", async () => {
    const { login } = await admit(ALICE);
    const uid = uidOf(login.user);
    execFileSync("/usr/sbin/userdel", ["--force", login.user], { stdio: "pipe" });
    const child = spawn("sleep", ["600"], { uid });
    const end = g.own(child.pid!, () => (child.kill(), once(child, "exit")));
    // One account has the recorded name and id. Another has only the id.
    for (const name of [login.user.slice(g.prefix.length), "other"]) {
      const user = g.addAccount(name, uid);
      for (const call of [() => hook().close(HOST), () => hook().wipe(HOST), () => admit(ALICE)])
        expect(await faultOf(call())).to.contain("was not made by this hook");
      expect([g.accounts(), existsSync(g.at("homes", login.user)), child.signalCode]).to.deep.equal([
        [user],
        true,
        null,
      ]);
      execFileSync("/usr/sbin/userdel", ["--force", user], { stdio: "pipe" });
    }
    await end();
    await hook().wipe(HOST);
    const user = g.addAccount(BOB.slice(0, 32 - g.prefix.length));
    expect(await faultOf(admit(BOB))).to.contain("was not made by this hook");
    await hook().wipe(HOST);
    expect(g.accounts()).to.deep.equal([user]);
    execFileSync("/usr/sbin/userdel", [user]);
  });

  it("neither closes nor wipes for a request that is not one whole JSON object", async () => {
    const { ssh } = await admit(ALICE);
    for (const verb of ["close", "wipe"])
      for (const input of ["", "null", "{} {}", '{"keep":'])
        expect((await runToEnd([...g.hook, verb], { input, limitSec: 30 })).fault ?? "done").to.contain(
          "not one JSON object",
        );
    expect((await shell(`${ssh} true`)).fault).to.equal(undefined);
  });

  it("is reached with the shipped ssh configuration while the host's own sshd takes no login", async () => {
    mkdirSync(g.at("system"));
    const [user, key] = [g.addAccount("admin"), g.key("hook-key")];
    const sshd = await startSshd(g.at("system"), "host", [`AllowUsers=${user}`, `AuthorizedKeysFile=${key.file}.pub`]);
    const stop = g.own(sshd.pid, () => sshd.stop());
    writeFileSync(g.at("known"), `[127.0.0.1]:${sshd.port} ${sshd.hostKey}\n`);
    const own = `-l ${user} -i ${key.file} -o UserKnownHostsFile=${g.at("known")} -o ControlPath=${g.at("system/%C")}`;
    const ssh = `ssh -F ${SHIPPED_FOLDER}/bastion/hook-ssh.conf ${own} -p ${sshd.port} 127.0.0.1`;
    try {
      expect(await shell(`${ssh} cat`, "open")).to.deep.equal({ out: "open", fault: undefined });
      await stop();
      expect(await shell(`${ssh} cat`, "close")).to.deep.equal({ out: "close", fault: undefined });
    } finally {
      await shell(`${ssh} -O exit`);
      execFileSync("/usr/sbin/userdel", ["--force", user], { stdio: "pipe" });
    }
  });

  it("takes nothing but a verb from the command that ssh was given", async () => {
    await admit(ALICE);
    const forced = (command: string) =>
      runToEnd(["env", `SSH_ORIGINAL_COMMAND=${command}`, HOOK, ...g.hook.slice(1)], { input: "{}", limitSec: 30 });
    for (const command of ["wipe; id", "--settings other wipe", ""])
      expect((await forced(command)).fault).to.contain("the verb must be");
    expect((await forced("wipe")).fault).to.equal(undefined);
    expect(g.accounts()).to.deep.equal([]);
  });
});
