import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { generateKeyPairSync } from "node:crypto";

import { expect } from "chai";

import { runToEnd } from "../../../server/base/subprocess.ts";
import { complaintOf, isAuctioned, withFailure } from "../../../server/cli/compute/logins.ts";
import type { Hook, Opening } from "../../../server/provider/hook.ts";
import { openHosts } from "../../../server/provider/hosts.ts";
import { bookingsOf, tenantOf } from "../../../server/provider/tenants.ts";
import { openBook, type Allocation, type Series } from "../../../server/protocol/compute/book.ts";
import { bastionIn, ticketsIn } from "../../../server/protocol/compute/ssh.ts";
import { sshKeyIn } from "../../../server/protocol/compute/sshKey.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";

const HOST = { name: "gpu-1", lot: 1, firstDevice: 2, gpus: 2 };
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
  const series = { terms: { lotId: 1n }, endAt: 100n * HOUR, hosting: { hostGpuCount: 2n } };
  return { ...series, allocations: new Map(all.map((one) => [one.allocationId, one])) } as Series;
}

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
      const book = openBook();
      book.series.set(1n, series);
      const bookings = bookingsOf({ book, nowAt, origins: new Map() }, new Set([1]));
      return tenantOf(HOST, bookings, nowAt, isEarly)?.bookings.map(({ allocation }) =>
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

    it("one account with one key without a break, but not another account with a copy of the key", () => {
      const series = seriesWith({ hours: [1n, 2n] }, { hours: [2n, 3n] }, { hours: [3n, 4n], user: "bob" });
      expect(admitted(series, HOUR)).to.deep.equal([1, 2]);
    });

    it("nobody after the hours were taken back, and nobody who has only a part of it", () => {
      expect(admitted({ ...seriesWith({ hours: [1n, 5n] }), endAt: 2n * HOUR }, 2n * HOUR)).to.equal(undefined);
      expect(admitted(seriesWith({ hours: [1n, 5n], deviceIndexes: [1n, 2n] }), HOUR)).to.equal(undefined);
    });
  });

  describe("the calls of the hook", () => {
    let folder: string;
    const [alice, bob] = ["alice", "bob"].map((tenancy) => ({ tenancy, accessKey: SSH_KEY, untilAt: 1 })) as [
      Opening,
      Opening,
    ];
    beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-hosts-"))));
    afterEach(() => rmSync(folder, { recursive: true }));

    /** Starts a provider on the folder, and returns its calls until the host needs none or one has failed. */
    async function callsFor(opening: Opening | undefined, failing = "", host = HOST): Promise<string> {
      const calls: string[] = [];
      const call = (verb: string) =>
        calls.push(verb) > 0 && verb === failing ? Promise.reject(new Error(verb)) : Promise.resolve();
      const login = { user: "b", host: "a", port: 22, hostKey: SSH_KEY };
      const hook: Hook = {
        open: () => call("open").then(() => login),
        close: () => call("close"),
        wipe: () => call("wipe"),
      };
      const hosts = openHosts(folder, hook, { note: () => undefined, alert: () => undefined }, () => undefined);
      for (let count = 0; count < 5; count++) {
        hosts.tend(host, opening);
        await hosts.settled();
      }
      return calls.join(" ");
    }

    it("wipe an unknown host, and only open it again after a restart", async () => {
      expect([await callsFor(undefined), await callsFor(undefined)]).to.deep.equal(["close wipe", ""]);
      expect([await callsFor(alice), await callsFor(alice)]).to.deep.equal(["open", "open"]);
    });

    it("wipe between two buyers, also if the first one's open or the wipe had failed", async () => {
      await callsFor(undefined);
      expect(await callsFor(alice, "open")).to.equal("open");
      expect(await callsFor(bob, "close")).to.equal("close");
      expect(await callsFor(bob, "wipe")).to.equal("close wipe");
      expect(await callsFor(alice)).to.equal("wipe open");
    });

    it("close a host for its operator without a wipe, and open it again for the same buyer", async () => {
      await callsFor(alice);
      const closed = { ...HOST, isClosed: true };
      expect([await callsFor(alice, "", closed), await callsFor(alice)]).to.deep.equal(["close", "open"]);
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

  describe("a buyer who cannot log in", () => {
    const placed = (own: Partial<Allocation> = {}, ...others: Partial<Allocation>[]) => {
      const series = seriesWith(...[own, ...others].map((one) => ({ ...one, hours: [0n, 9n] as [bigint, bigint] })));
      return { series, allocation: series.allocations.get(1n)! };
    };
    const failed = (hasLoggedIn: boolean, sec: bigint) => withFailure({ hasLoggedIn, failedGpuSec: {} }, 0n, sec, 2n);

    it("complains after ten minutes without a first login, but not in an extension", () => {
      expect(complaintOf(failed(false, 599n), placed())).to.equal(undefined);
      expect(complaintOf(failed(false, 600n), placed())).to.contain("ten minutes");
      expect(complaintOf(failed(false, 600n), placed({ previousId: 9n }))).to.equal(undefined);
    });

    it("complains after two hours that no proof of the same hours refunds", () => {
      const proven = (hourAt: bigint) => placed({ provenGpuSec: new Map([[hourAt, 1n]]) });
      expect(complaintOf(failed(true, 2n * HOUR), proven(HOUR))).to.equal(undefined);
      expect(complaintOf(failed(true, 2n * HOUR), proven(2n * HOUR))).to.contain("two hours");
    });

    it("waits two hours for an allocation of many hosts too", () => {
      const many = placed({ gpuCount: 128n });
      const after = (sec: bigint) => withFailure({ hasLoggedIn: true, failedGpuSec: {} }, 0n, sec, 128n);
      expect(complaintOf(after(2n * HOUR - 1n), many)).to.equal(undefined);
      expect(complaintOf(after(2n * HOUR), many)).to.contain("two hours");
    });

    it("is not stopped by a program if that would end an auction's right", () => {
      const all = [placed(), placed({ rightId: 1n << 72n }), placed({ nextId: 2n }, { rightId: 1n << 72n })];
      expect(all.map(isAuctioned)).to.deep.equal([false, true, true]);
    });
  });
});
