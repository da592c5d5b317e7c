import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import type { NoticeUpdate } from "../../../server/notify/notice.ts";
import { openDoubles } from "../../server/notify/doubles.ts";
import { openDatedCertificates } from "../../worlds/datedCertificates.ts";
import { untilStatus } from "./changes.ts";
import type { Pilot } from "./network.ts";

// The platform's watcher, as the crontab of the hosting guide runs it. It reaches the portal through TLS.

const LIMIT_MIN = 15;
const [, EVERY_MIN, LINE] = /^\*\/(\d+) \* \* \* \* +(rackbond notify .*)$/m.exec(
  readFileSync("docs/guide/running/hosting.md", "utf8"),
)!;
/** A fault can begin just after a run, and the last run needs some time too. */
const RUN_COUNT = Math.ceil(LIMIT_MIN / Number(EVERY_MIN)) - 1;

export type Watcher = Awaited<ReturnType<typeof openWatcher>>;

export async function openWatcher({ platform, portalUrl, ground }: Pilot) {
  const [doubles, certificates] = [openDoubles(), openDatedCertificates()];
  ground.closing.add(() => [doubles, certificates].forEach((one) => one.close()));
  const [hook, proxy] = [await doubles.web(), await certificates.openProxy(portalUrl, certificates.issue(10, 80))];
  const recipients = [{ webhook: hook.url, secretFile: join(doubles.folder, "secret") }];
  cpSync(doubles.write("notify.json", { api: proxy.url, recipients }), join(platform.folder, "notify.json"));

  /** Runs the crontab's line so many times, and returns the text of each message. */
  async function run(count: number): Promise<string[]> {
    for (let done = 0; done < count; done++) {
      const { out } = await platform.run(LINE!, { NODE_EXTRA_CA_CERTS: certificates.authorityFile });
      expect(out.trim(), "what cron would mail").to.equal("");
    }
    return hook.got.splice(0).map(({ body }) => {
      const { notices } = (JSON.parse(body) as { data: { notices: NoticeUpdate[] } }).data;
      return notices.map(({ change, text }) => `${change} ${text}`).join("\n");
    });
  }

  return {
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
  expect(await watcher.expectOnce(/began Oracles: Firm B does not answer/)).to.contain("Firm C does not answer");

  watcher.setCertificate(0, 90);
  await Promise.all([platform.start("keeper"), firmB.start("oracle"), firmC.start("oracle")]);
  await untilStatus(pilot);
  const ended = (await watcher.settle()).split("\n").filter((line) => line.startsWith("ended"));
  for (const fault of ["certificate", "keeper", "Firm B", "Firm C"])
    expect(ended.join("\n"), "the faults' ends").to.contain(fault);
}
