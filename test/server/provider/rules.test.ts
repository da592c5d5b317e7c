import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { generateKeyPairSync } from "node:crypto";

import { expect } from "chai";

import { runToEnd } from "../../../server/base/subprocess.ts";
import { complaintOf, isAuctioned, uncheckedOf, withCheck, type Attempt } from "../../../server/cli/compute/logins.ts";
import { openDuties, type Daemon } from "../../../server/provider/duties.ts";
import type { Hook, Opening } from "../../../server/provider/hook.ts";
import { demandUnmoved, openHosts, type Health } from "../../../server/provider/hosts.ts";
import { readinessOf } from "../../../server/provider/readiness.ts";
import { bookingsOf, tenantOf } from "../../../server/provider/tenants.ts";
import { openBook, type Allocation, type Series } from "../../../server/protocol/compute/book.ts";
import { bastionIn, ticketsIn } from "../../../server/protocol/compute/ssh.ts";
import { sshKeyIn } from "../../../server/protocol/compute/sshKey.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";

const HOST = { name: "gpu-1", lot: 1, firstDevice: 2, gpus: 2 };
const SILENT = { note: () => undefined, alert: () => undefined };
const AUCTIONED = { rightId: 1n << 72n };
const HOUR = 3600n;

function keyOf(type: string, ...fields: (string | Buffer)[]): string {
  const parts = fields.flatMap((field) => [
    Buffer.from([0, 0, field.length >> 8, field.length & 255]),
    Buffer.from(field),
  ]);
  return `${type} ${Buffer.concat(parts).toString("base64")}`;
}

/** A hosted series of lot 1, with hosts of two GPUs and these allocations. Hours count from 1970. */
function seriesWith(...allocations: (Partial<Allocation> & { hours: [bigint, bigint] })[]): Series {
  const all = allocations.map(({ hours: [from, until], ...own }, at): Allocation => {
    const usual = { rightId: 1n, user: "alice", gpuCount: 2n, accessKey: SSH_KEY, deviceIndexes: [2n, 3n] };
    return { ...usual, allocationId: BigInt(at + 1), fromAt: from * HOUR, untilAt: until * HOUR, ...own };
  });
  const series = {
    seriesId: 1n,
    terms: { lotId: 1n },
    endAt: 100n * HOUR,
    hosting: { hostGpuCount: 2n, bastion: { daemon: "daemon" } },
  };
  return { ...series, allocations: new Map(all.map((one) => [one.allocationId, one])) } as Series;
}

function bookingsIn(series: Series, nowAt: bigint) {
  const book = openBook();
  book.series.set(1n, series);
  return bookingsOf({ book, nowAt, origins: new Map(), extendedAssets: new Map(), cuts: new Map() }, new Set([1]));
}

/** A sent transaction that is in the newest block. */
const MINED = {
  hash: "0x02",
  provider: {
    getTransactionReceipt: () => Promise.resolve({ status: 1, blockNumber: 1, blockHash: "0x01" }),
    getBlock: () => Promise.resolve({ number: 1, hash: "0x01" }),
  },
};

describe("the rules of the hand-over", () => {
  describe("a public key", () => {
    const { n } = generateKeyPairSync("rsa", { modulusLength: 2048 }).publicKey.export({ format: "jwk" });
    const [exponent, modulus] = [
      Buffer.from([1, 0, 1]),
      Buffer.concat([Buffer.from([0]), Buffer.from(n!, "base64url")]),
    ];

    it("is taken without its comment", () => {
      const rsa = keyOf("ssh-rsa", "ssh-rsa", exponent, modulus);
      expect([`${SSH_KEY} me@example.com\n`, rsa].map(sshKeyIn)).to.deep.equal([SSH_KEY, rsa]);
    });

    it("is refused in every other spelling that sshd would match", () => {
      const padded = (number: Buffer) => Buffer.concat([Buffer.from([0]), number]);
      const spellings = [
        keyOf("ssh-ed25519", "ssh-ed25519\0", Buffer.alloc(32, 7)),
        keyOf("ssh-ed25519", "ssh-ed25519", Buffer.alloc(32, 7), ""),
        keyOf("ssh-rsa", "ssh-rsa", padded(exponent), modulus),
        keyOf("ssh-rsa", "ssh-rsa", exponent, padded(modulus)),
        keyOf("ssh-rsa", "rsa-sha2-256", exponent, modulus),
        keyOf("sk-ssh-ed25519@openssh.com", "sk-ssh-ed25519@openssh.com", Buffer.alloc(32, 7), "ssh:\0"),
        `${SSH_KEY}\n${SSH_KEY}`,
        `cert-authority ${SSH_KEY}`,
        `ssh-ed25519 ${"A".repeat(54)}==`,
      ];
      expect(spellings.map(sshKeyIn)).to.deep.equal(spellings.map(() => undefined));
    });
  });

  it("a bastion or a ticket is refused for any field that a shell, ssh or a terminal would act on", () => {
    expect(bastionIn("[2001:DB8::1]:2222", SSH_KEY)).to.include({
      user: "rackbond-jump",
      host: "2001:db8::1",
      port: 2222,
    });
    const addresses = [
      "-oProxyCommand=id",
      "a b",
      "a\nb",
      "a:*",
      "*",
      "a:0",
      "a:65536",
      "$(id)",
      "%h",
      'a"',
      "a\x1b[2J",
      "a,b",
      "",
    ];
    for (const address of [...addresses, "-l@a", "a@b@c"])
      expect(bastionIn(address, SSH_KEY), address).to.equal(undefined);
    const good = { allocationId: "1", firstDevice: 0, address: "a", user: "b", hostKey: SSH_KEY };
    const changes = [
      ...addresses.map((address) => ({ address })),
      { user: "-F" },
      { user: ["b"] },
      { hostKey: `${SSH_KEY}\n* ${SSH_KEY}` },
      { allocationId: "../1" },
    ];
    const read = (ticket: unknown) => ticketsIn(JSON.stringify({ tickets: [good, ticket] }));
    expect(read(good)).to.have.length(2);
    for (const ticket of [null, ...changes.map((change) => ({ ...good, ...change }))])
      expect(read(ticket)).to.equal(undefined);
  });

  describe("a host admits", () => {
    function admitted(series: Series, nowAt: bigint, isEarly = true) {
      return tenantOf(HOST, bookingsIn(series, nowAt), nowAt, isEarly)?.bookings.map(({ allocation }) =>
        Number(allocation.allocationId),
      );
    }

    it("the next hour's buyer early, but no later one, and not beside another buyer", () => {
      expect(admitted(seriesWith({ hours: [2n, 3n] }), HOUR)).to.deep.equal([1]);
      expect(admitted(seriesWith({ hours: [2n, 3n] }), HOUR - 1n)).to.equal(undefined);
      expect(admitted(seriesWith({ hours: [2n, 3n] }), HOUR, false)).to.equal(undefined);
      expect(admitted(seriesWith({ hours: [2n, 3n] }, { hours: [1n, 2n], accessKey: "none" }), HOUR)).to.equal(
        undefined,
      );
    });

    it("no buyer early whose fee is waived", () => {
      const series = seriesWith({ hours: [2n, 3n], isWaived: true });
      expect([admitted(series, HOUR), admitted(series, 2n * HOUR)]).to.deep.equal([undefined, [1]]);
    });

    it("one account with one key without a break, but not another account with a copy of the key", () => {
      const series = seriesWith({ hours: [1n, 2n] }, { hours: [2n, 3n] }, { hours: [3n, 4n], user: "bob" });
      expect(admitted(series, HOUR)).to.deep.equal([1, 2]);
    });

    it("a buyer under another name than its other hosts do, whatever the host is called", () => {
      const bookings = bookingsIn(seriesWith({ hours: [1n, 2n], deviceIndexes: [0n, 1n, 2n, 3n] }), HOUR);
      const nameOn = (own: object) => tenantOf({ ...HOST, ...own }, bookings, HOUR, false)!.tenancy;
      expect(nameOn({}))
        .to.equal(nameOn({ name: "renamed" }))
        .and.not.equal(nameOn({ firstDevice: 0 }));
    });

    it("nobody after the hours were taken back, and nobody who has only a part of it", () => {
      expect(admitted({ ...seriesWith({ hours: [1n, 5n] }), endAt: 2n * HOUR }, 2n * HOUR)).to.equal(undefined);
      expect(admitted(seriesWith({ hours: [1n, 5n], deviceIndexes: [1n, 2n] }), HOUR)).to.equal(undefined);
    });
  });

  describe("the calls of the hook", () => {
    let folder: string;
    const [alice, bob] = ["alice", "bob"].map((tenancy) => ({ tenancy, accessKey: SSH_KEY, untilAt: 2 ** 36 })) as [
      Opening,
      Opening,
    ];
    beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-hosts-"))));
    afterEach(() => rmSync(folder, { recursive: true }));

    /** Starts a provider on the folder, and returns its calls until the host needs none or one has failed. */
    async function callsFor(opening: Opening | undefined | "unread", failing = "", host = HOST): Promise<string> {
      const calls: string[] = [];
      const call = (verb: string, keep?: string) =>
        calls.push(keep === undefined ? verb : `${verb}-but-${keep}`) > 0 && verb === failing
          ? Promise.reject(new Error(verb))
          : Promise.resolve();
      const login = { user: "b", host: "a", port: 22, hostKey: SSH_KEY };
      const hook: Hook = {
        open: () => call("open").then(() => login),
        close: (_, keep) => call("close", keep),
        wipe: (_, keep) => call("wipe", keep),
      };
      const hosts = openHosts(
        folder,
        hook,
        () => call("login"),
        SILENT,
        () => undefined,
      );
      for (let count = 0; count < 5; count++) {
        if (opening === "unread") hosts.renew(host);
        else hosts.tend(host, opening);
        await hosts.settled();
      }
      return calls.join(" ");
    }

    it("wipe and check an idle host at each start, and only open a rented one again", async () => {
      expect(await callsFor(undefined, "login")).to.equal("close wipe login");
      for (let count = 0; count < 2; count++) expect(await callsFor(undefined)).to.equal("close wipe login close wipe");
      await callsFor(alice);
      expect(await callsFor(alice)).to.equal("open");
    });

    it("keep the present buyer, whatever an old record says", async () => {
      await callsFor(bob);
      expect(await callsFor(alice)).to.equal("close-but-alice wipe-but-alice login open");
    });

    it("wipe between two buyers, also if the first one's open or the wipe had failed", async () => {
      await callsFor(alice, "open");
      expect(await callsFor(bob, "close")).to.equal("close-but-bob");
      expect(await callsFor(bob, "wipe")).to.equal("close-but-bob wipe-but-bob");
      expect(await callsFor(alice)).to.equal("wipe-but-alice login open");
    });

    it("renew a lease before the chain is read, but not after its end or a blocked close", async () => {
      expect(await callsFor("unread")).to.equal("");
      await callsFor(alice);
      expect([await callsFor("unread"), await callsFor({ ...alice, untilAt: 1 })]).to.deep.equal(["open", ""]);
      await callsFor(undefined, "close");
      expect(await callsFor("unread")).to.equal("");
    });

    it("do not begin with settings that move a rented host", async () => {
      const move = () => demandUnmoved(folder, [{ ...HOST, lot: 2 }]);
      await callsFor(alice);
      expect(move).to.throw("gpu-1 is rented as 2 GPUs from GPU 2 of lot 1");
      await callsFor(undefined);
      expect(move).not.to.throw();
    });

    it("close a host for its operator without a wipe, and open it again for the same buyer", async () => {
      await callsFor(alice);
      const closed = { ...HOST, isClosed: true };
      expect([await callsFor(alice, "", closed), await callsFor(alice)]).to.deep.equal(["close", "open"]);
    });

    it("pause the sales of an idle host after five silent minutes, but not after four", async () => {
      let [nowMs, isSilent, pauseCount] = [0, false, 0];
      const answer = () => (isSilent ? Promise.reject(new Error("no answer")) : Promise.resolve());
      const hook = { open: () => expect.fail("it has no buyer"), close: answer, wipe: answer };
      const hosts = openHosts(folder, hook, answer, SILENT, () => undefined);
      const book = openBook();
      const terms = { lotId: 1n, fromAt: 0n, firstDeviceIndex: 2n, gpuCount: 2n };
      book.series.set(1n, { ...seriesWith(), terms } as Series);
      const pause = (seriesId: bigint) => {
        pauseCount++;
        book.series.get(seriesId)!.isPaused = true;
        return Promise.resolve(MINED);
      };
      const duties = openDuties({ address: "daemon", market: { pause } as unknown as Daemon["market"] }, SILENT);
      const offers = () => readinessOf({ book, nowAt: 0n }, [HOST], (host) => hosts.healthOf(host));
      const pass = async (minuteCount: number, host: "answers" | "silent") => {
        isSilent = host === "silent";
        for (const endMs = nowMs + minuteCount * 60_000; nowMs < endMs; nowMs += 2_000) {
          hosts.tend(HOST, undefined);
          await hosts.settled();
          duties.tend([], new Map(), 0n, offers());
          await duties.settled();
        }
        return { isReady: offers()[0]!.isReady, pauseCount };
      };
      Object.defineProperty(performance, "now", { value: () => nowMs, configurable: true });
      try {
        expect(await pass(1, "answers")).to.deep.equal({ isReady: true, pauseCount: 0 });
        for (let count = 0; count < 2; count++) {
          expect(await pass(4, "silent")).to.deep.equal({ isReady: false, pauseCount: 0 });
          expect(await pass(1, "answers")).to.deep.equal({ isReady: true, pauseCount: 0 });
        }
        expect(await pass(6, "silent")).to.deep.equal({ isReady: false, pauseCount: 1 });
      } finally {
        Reflect.deleteProperty(performance, "now");
      }
    });

    it("are killed at their limit, and get none of the provider's settings", async () => {
      process.env["RACKBOND_GAS_KEY"] = "plain:secret";
      const ended = runToEnd(["sh", "-c", 'echo "[$RACKBOND_GAS_KEY]"; printf "a\\033b" >&2; sleep 60'], {
        limitSec: 1,
      });
      delete process.env["RACKBOND_GAS_KEY"];
      expect(await ended).to.deep.equal({ out: "[]\n", fault: "a b (it did not end within 1 s)" });
    });
  });

  describe("the amends for a host that does not open", () => {
    async function sentFor(sinceAt: bigint, ...all: Partial<Allocation>[]): Promise<string> {
      const sent: string[] = [];
      const call = (verb: string) => (id: bigint) => {
        sent.push(`${verb} ${id}`);
        return Promise.resolve(MINED);
      };
      const market = { pause: call("pause"), waive: call("waive") } as unknown as Daemon["market"];
      const duties = openDuties({ address: "daemon", market }, SILENT);
      const bookings = bookingsIn(
        seriesWith(...all.map((one) => ({ ...one, hours: [0n, 9n] as [bigint, bigint] }))),
        0n,
      );
      for (const sec of [0n, 300n, 301n, 302n, 303n]) {
        duties.tend(bookings, new Map([[bookings[0]!, "seller"]]), sinceAt + sec, []);
        await duties.settled();
      }
      return sent.join(", ");
    }

    it("waive the fees of extensions too, but never an auction's", async () => {
      expect(await sentFor(0n, { nextId: 2n }, { nextId: 3n }, AUCTIONED)).to.equal("pause 1, waive 1, waive 2");
      expect(await sentFor(0n, AUCTIONED)).to.equal("pause 1");
    });

    it("waive nothing after a rental's first hour", async () => {
      expect([await sentFor(HOUR, {}), await sentFor(0n, { previousId: 9n })]).to.deep.equal(["pause 1", "pause 1"]);
    });
  });

  it("offers a series if all its unmarked hosts are checked, although a buyer has made one of them fail", () => {
    const hosts = [{ ...HOST, name: "gpu-0", firstDevice: 0 }, HOST];
    const judged = (healths: Health[], ...marked: bigint[]) => {
      const book = openBook();
      const terms = { lotId: 1n, fromAt: 0n, firstDeviceIndex: 0n, gpuCount: 4n };
      book.series.set(1n, { ...seriesWith(), terms, markedIndexes: new Set(marked) } as Series);
      const [offer] = readinessOf(
        { book, nowAt: 0n },
        hosts.slice(0, healths.length),
        (host) => healths[hosts.indexOf(host)]!,
      );
      return offer!.broken?.name ?? offer!.isReady;
    };
    expect([judged(["good", "stuck"]), judged(["good", "broken"], 2n, 3n)]).to.deep.equal([true, true]);
    expect([judged(["stuck", "stuck"]), judged(["good", "unchecked"]), judged(["good"])]).to.deep.equal([
      false,
      false,
      false,
    ]);
    expect(judged(["good", "broken"])).to.equal("gpu-1");
  });

  it("spends no turn on naming devices for a last hour that has begun", async () => {
    const named: bigint[] = [];
    const assign = (id: bigint) => {
      named.push(id);
      return Promise.reject(new Error("not mined"));
    };
    const duties = openDuties({ address: "daemon", market: { assign } as unknown as Daemon["market"] }, SILENT);
    const series = seriesWith({ hours: [0n, 1n] }, { hours: [0n, 2n] });
    for (const allocation of series.allocations.values()) delete allocation.deviceIndexes;
    duties.tend(bookingsIn(series, 0n), new Map(), 0n, []);
    await duties.settled();
    expect(named).to.deep.equal([2n]);
  });

  it("calls first the hosts that found no free slot", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-turns-"));
    const fail = () => Promise.reject(new Error("no answer"));
    const hosts = openHosts(folder, { open: fail, close: fail, wipe: fail }, fail, SILENT, () => undefined);
    const all = Array.from({ length: 130 }, (_, at) => ({ ...HOST, name: `gpu-${at}` }));
    for (const host of hosts.inTurn(all)) hosts.tend(host, undefined);
    await hosts.settled();
    rmSync(folder, { recursive: true });
    expect(hosts.inTurn(all).slice(0, 3)).to.deep.equal([all[128], all[129], all[0]]);
  });

  describe("a buyer who cannot log in", () => {
    const placed = (own: Partial<Allocation> = {}, ...others: Partial<Allocation>[]) => {
      const series = seriesWith(...[own, ...others].map((one) => ({ ...one, hours: [0n, 9n] as [bigint, bigint] })));
      return { series, allocation: series.allocations.get(1n)! };
    };
    const [works, fails, unopened] = [
      { fault: undefined },
      { fault: "timeout" },
      { fault: "not open", hasNoTickets: true },
    ];

    /** The minute of a day in which a watch stops. It checks in each minute that has attempts. */
    function stopMinuteOf(
      attemptsIn: (minute: number) => Attempt[] | undefined,
      limit?: bigint,
      logins = uncheckedOf(placed(), []),
    ) {
      for (let minute = 0; minute < 1_440; minute++) {
        const attempts = attemptsIn(minute);
        if (attempts !== undefined) logins = withCheck(logins, BigInt(60 * minute), attempts);
        if (complaintOf(logins, limit) !== undefined) return minute;
      }
      return undefined;
    }

    it("leaves when the bastion has had no host for the first ten minutes", () => {
      expect(stopMinuteOf(() => [unopened])).to.equal(10);
    });

    it("stays if the watch began late, if a login has worked, or if its own machine may be at fault", () => {
      expect(stopMinuteOf((minute) => (minute < 360 ? undefined : [unopened]))).to.equal(undefined);
      expect(stopMinuteOf((minute) => [minute === 0 ? works : unopened])).to.equal(undefined);
      expect(stopMinuteOf(() => [fails])).to.equal(undefined);
    });

    it("stays in an extension, and with a key that has rented before", () => {
      const all = [
        uncheckedOf(placed({ previousId: 9n }), []),
        uncheckedOf(placed(), [placed({ devicesFromAt: -HOUR })]),
      ];
      for (const logins of all) expect(stopMinuteOf(() => [unopened], undefined, logins)).to.equal(undefined);
    });

    it("counts its own limit from a failed check, anew after a gap, and not while one host works", () => {
      expect(stopMinuteOf((minute) => [minute < 5 ? works : fails], 120n)).to.equal(125);
      expect(stopMinuteOf((minute) => (minute > 0 && minute < 600 ? undefined : [fails]), 120n)).to.equal(720);
      expect(stopMinuteOf(() => [works, fails], 120n)).to.equal(undefined);
    });

    it("counts its own limit through slow turns, but does not take them as proof that no host was opened", () => {
      let logins = uncheckedOf(placed(), []);
      for (const nowAt of [0n, 400n, 800n]) logins = withCheck(logins, nowAt, [unopened], 370n);
      expect([complaintOf(logins, 10n)?.isAsked, complaintOf(logins)]).to.deep.equal([true, undefined]);
    });

    it("is not stopped by a program if that would end an auction's right", () => {
      const all = [placed(), placed(AUCTIONED), placed({ nextId: 2n }, AUCTIONED)];
      expect(all.map(isAuctioned)).to.deep.equal([false, true, true]);
    });
  });
});
