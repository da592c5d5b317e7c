import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";

import { expect } from "chai";

import { runToEnd } from "../../../server/base/subprocess.ts";
import { openBastion } from "../../../server/provider/bastion.ts";
import { hookOf } from "../../../server/provider/hook.ts";
import { addressOf, sshLine, ticketsIn, ticketsLine, type Login } from "../../../server/protocol/compute/ssh.ts";
import { HOOK, needsSshd, openSession, shell, startGround, type Ground } from "./ground.ts";

const HOST = { name: "gpu-1", lot: 1, firstDevice: 0, gpus: 8 };
const [ALICE, BOB] = ["a".repeat(16), "b".repeat(16)];
const inAnHour = () => Math.floor(Date.now() / 1000) + 3_600;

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
      const user = g.prefix + ALICE;
      expect(await shell(`${ssh} 'id -un; id -Gn; stat -c %a .; ls -A; touch mine'`)).to.deep.equal({
        out: `${user}\n${user}\n700\n`,
        fault: undefined,
      });
      expect((await admit(ALICE)).login).to.deep.equal(login);
      expect(readdirSync(g.at("homes", user))).to.deep.equal(["mine"]);
      expect(g.calls().slice(-2)).to.deep.equal([
        `systemctl set-property --runtime user-${uidOf(user)}.slice MemoryMax=5% TasksMax=512`,
        "systemctl start rackbond-host.service",
      ]);
    });

    it("refuses a second buyer until the host is wiped", async () => {
      await admit(ALICE);
      await hook().close(HOST);
      expect(await faultOf(admit(BOB))).to.contain("it opens again after a wipe");
      expect(g.accounts()).to.deep.equal([g.prefix + ALICE]);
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

    it("is done by the timer once the hours are over, and not before", async () => {
      const expire = () => runToEnd([...g.hook, "expire"], { limitSec: 30 });
      const { ssh } = await admit(ALICE);
      const { ended } = await openSession(ssh);
      await admit(ALICE, inAnHour() - 3_660);
      await expire();
      expect((await shell(`pgrep -U ${g.prefix + ALICE} -x sleep`)).fault).to.equal(undefined);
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
      expect((await shell(`${next.ssh} 'ls -A; id -u'`)).out).to.equal(`${uid + 1}\n`);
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
      const room = `[[ ! -e ${g.at("homes", g.prefix + ALICE, "filling")} ]]`;
      const full = ["usermod", "sync"].map((name) => `${name}() { ${room} && command ${name} "$@"; }`);
      writeFileSync(g.at("full.conf"), [`source ${g.at("host.conf")}`, ...full].join("\n"));
      const onFullDisk = hookOf([HOOK, "--settings", g.at("full.conf")], new AbortController().signal);
      await onFullDisk.close(HOST);
      expect(await ended).to.equal(255);
      await onFullDisk.wipe(HOST);
      expect(g.accounts()).to.deep.equal([]);
    });

    it("keeps the tenancy that it is told to keep, and no other", async () => {
      await admit(ALICE);
      await hook().wipe(HOST, ALICE);
      expect(g.accounts()).to.deep.equal([g.prefix + ALICE]);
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
    for (const name of [ALICE, "other"]) {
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
    const user = g.addAccount(BOB);
    expect(await faultOf(admit(BOB))).to.contain("was not made by this hook");
    await hook().wipe(HOST);
    expect(g.accounts()).to.deep.equal([user]);
    execFileSync("/usr/sbin/userdel", [user]);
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
