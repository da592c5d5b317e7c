import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import type { NoticeUpdate } from "../../../server/notify/notice.ts";
import { openDoubles } from "../../server/notify/doubles.ts";
import { openDatedCertificates } from "../../worlds/datedCertificates.ts";
import { untilStatus } from "./changes.ts";
import type { Pilot } from "./network.ts";
import { findCronLine } from "./party.ts";

// The platform's watcher, as the crontab of the hosting guide runs it. It reaches the portal through TLS.

const LIMIT_MIN = 15;
const NOTIFY = "rackbond notify";
const [, EVERY_MIN] = /^\*\/(\d+) \* \* \* \* /.exec(findCronLine(NOTIFY).schedule)!;
/** A fault can begin just after a run, and the last run needs some time too. */
const RUN_COUNT = Math.ceil(LIMIT_MIN / Number(EVERY_MIN)) - 1;

export type Watcher = Awaited<ReturnType<typeof openWatcher>>;

export async function openWatcher({ platform, portalUrl, ground }: Pilot) {
  const [doubles, certificates] = [openDoubles(), openDatedCertificates()];
  ground.closing.add(() => [doubles, certificates].forEach((one) => one.close()));
  const [hook, proxy] = [await doubles.web(), await certificates.openProxy(portalUrl, certificates.issue(10, 80))];
  const trusting = { NODE_EXTRA_CA_CERTS: certificates.authorityFile };
  async function setUp(): Promise<void> {
    await platform.follow("watch", { ...trusting, PORTAL: proxy.url, WEBHOOK: hook.url });
    expect(hook.got.splice(0), "the test message").to.have.length(1);
  }
  await setUp();

  /** Runs the crontab's line so many times, and returns the text of each message. */
  async function run(count: number): Promise<string[]> {
    for (let done = 0; done < count; done++)
      expect(await platform.runCron(NOTIFY, trusting), "what cron would mail").to.equal("");
    return hook.got.splice(0).map(({ body }) => {
      const { notices } = (JSON.parse(body) as { data: { notices: NoticeUpdate[] } }).data;
      return notices.map(({ change, text }) => `${change} ${text}`).join("\n");
    });
  }

  return {
    setUp,
    /** Lets the watcher tell what has begun and ended so far. */
    settle: async () => (await run(RUN_COUNT)).join("\n"),
    /** Expects one message within the limit, and none in the run after it. */
    async expectOnce(pattern: RegExp): Promise<string> {
      const messages = await run(RUN_COUNT);
      const log = readFileSync(join(platform.folder, "notify.log"), "utf8");
      expect(messages, log).to.have.length(1);
      expect(messages[0]).to.match(pattern);
      expect(await run(1)).to.deep.equal([]);
      return messages[0]!;
    },
    setCertificate: (ageDays: number, leftDays: number) =>
      proxy.server.setSecureContext(certificates.issue(ageDays, leftDays)),
  };
}

export async function noticeFaults(pilot: Pilot, watcher: Watcher): Promise<void> {
  const { platform, firmB, firmC } = pilot;
  await watcher.settle();

  watcher.setCertificate(87, 3);
  await watcher.expectOnce(/^began Certificates: the certificate of the portal expires in [^\n]*$/);

  await platform.stop("keeper");
  await untilStatus(pilot, /^FAIL +Keeper/m);
  await watcher.expectOnce(/^began Keeper: the keeper does not answer[^\n]*$/);

  await Promise.all([firmB, firmC].map((firm) => firm.stop("oracle")));
  await untilStatus(pilot, /^FAIL +Oracles +no quorum/m);
  expect((await pilot.status()).text).to.not.match(/^ok +(?:Oracles|Reports)/m);
  const told = await watcher.expectOnce(
    /began Oracles: no quorum: 2 of 4 .* Unless reports resume by .* in (?:2|3) days/,
  );
  expect(told).to.contain("Firm B does not answer").and.contain("Firm C does not answer");

  watcher.setCertificate(0, 90);
  await Promise.all([platform.start("keeper"), firmB.start("oracle"), firmC.start("oracle")]);
  await untilStatus(pilot);
  const ended = (await watcher.settle()).split("\n").filter((line) => line.startsWith("ended"));
  for (const fault of ["certificate", "keeper", "no quorum", "Firm B", "Firm C"])
    expect(ended.join("\n"), "the faults' ends").to.contain(fault);
}
