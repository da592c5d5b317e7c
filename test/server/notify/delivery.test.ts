import { createHash, createHmac, generateKeyPairSync } from "node:crypto";
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Notice, NoticeUpdate } from "../../../server/notify/notice.ts";
import { openOutbox, type Findings } from "../../../server/notify/outbox.ts";
import { readNotifySettings } from "../../../server/notify/settings.ts";
import { ADDRESS } from "../api/sample.ts";
import { SECRET, openDoubles } from "./doubles.ts";

const HOUR_MS = 3_600_000;
const notice = (id: string, changed: Partial<Notice> = {}): Notice => ({
  id,
  subject: "NodeMissing",
  severity: "warning",
  text: `text of ${id}`,
  page: "operator",
  ...changed,
});
const found = (...notices: Notice[]): Findings => ({ bySource: new Map([["api", notices]]), unasked: new Set() });

describe("notify: delivery", () => {
  let doubles: ReturnType<typeof openDoubles>;
  let hook: Awaited<ReturnType<typeof doubles.web>>;
  let logged: string[];
  beforeEach(async () => {
    doubles = openDoubles();
    hook = await doubles.web();
    logged = [];
  });
  afterEach(() => doubles.close());

  const webhook = (more: object = {}) => ({ webhook: `${hook.url}/private-path`, secretFile: "secret", ...more });
  const settingsOf = (changed: object = {}) =>
    readNotifySettings(
      doubles.write("notify.json", {
        api: "https://portal.example/at",
        account: ADDRESS,
        recipients: [webhook()],
        ...changed,
      }),
    );
  /** One check, by a program that has just been started. Returns how many messages still wait. */
  const turn = async (findings: Findings, nowMs = 0, changed: object = {}) => {
    const settings = settingsOf(changed);
    const file = join(doubles.folder, "state.json");
    const outbox = openOutbox({ ...settings, file, portal: settings.watched.api, log: (line) => logged.push(line) });
    await outbox.take(findings, nowMs);
    return outbox.deliver(nowMs);
  };
  const bodies = () =>
    hook.got.map(({ body }) => JSON.parse(body) as { text: string; data: { notices: NoticeUpdate[] } });
  const told = () => bodies().map(({ data }) => data.notices.map(({ change, id }) => `${change} ${id}`).join(", "));

  it("signs a webhook so that anybody with the secret can check it", async () => {
    await turn(found(notice("a", { text: "<!channel> & more" })));
    const { headers, body } = hook.got[0]!;
    const signed = `${String(headers["webhook-id"])}.${String(headers["webhook-timestamp"])}.${body}`;
    const signature = createHmac("sha256", Buffer.from(SECRET, "base64")).update(signed).digest("base64");
    expect(headers["webhook-signature"]).to.equal(`v1,${signature}`);
    expect(bodies()[0]!.text).to.equal("warning: &lt;!channel&gt; &amp; more\nhttps://portal.example/at/operator");
  });

  it("reports what began, got worse, lasts and ended, each once and the most severe first", async () => {
    const calm = notice("calm", { severity: "notice" });
    const worse = notice("a", { severity: "critical" });
    await turn(found(calm, notice("a")));
    await turn(found(calm, notice("a")), HOUR_MS);
    await turn(found(calm, worse), 2 * HOUR_MS);
    await turn(found(calm, worse), 14 * HOUR_MS - 1);
    await turn(found(calm, worse), 14 * HOUR_MS);
    await turn(found(notice("b")), 15 * HOUR_MS);
    expect(told()).to.deep.equal(["began a, began calm", "changed a", "lasting a", "began b, ended calm, ended a"]);
  });

  it("does not end a notice whose source is unreachable", async () => {
    await turn(found(notice("a")));
    await turn({ bySource: new Map(), unasked: new Set(["api"]) });
    await turn(found(notice("a")));
    expect(told()).to.deep.equal(["began a"]);
  });

  it("gives a recipient only its subjects, and always that nothing is watched", async () => {
    const all = found(notice("a"), notice("b", { subject: "BondShort" }), notice("c", { subject: "Unwatched" }));
    await turn(all, 0, { recipients: [webhook({ subjects: ["bondshort"] })] });
    expect(told()).to.deep.equal(["began b, began c"]);
  });

  it("leaves out the subjects that a recipient has switched off", async () => {
    const all = found(notice("a"), notice("b", { subject: "RatingExpiring" }));
    await turn(all, 0, { recipients: [webhook({ except: ["ratingexpiring"] })] });
    expect(told()).to.deep.equal(["began a"]);
  });

  it("tells each new command, no command at the end, and no end of a record", async () => {
    const asking = (verb: string) => notice("a", { text: `Act. Run: rackbond ${verb}`, task: { command: [verb] } });
    await turn(found(asking("request"), notice("b", { isRecord: true })));
    for (const verb of ["request", "present"]) await turn(found(asking(verb)));
    await turn(found());
    expect(told()).to.deep.equal(["began a, began b", "changed a", "ended a"]);
    expect(bodies().map(({ data }) => data.notices[0]!.command)).to.deep.equal([["request"], ["present"], undefined]);
    expect(bodies()[2]!.text).to.not.include("rackbond");
  });

  it("tells the end of a notice in its own words, if it has some", async () => {
    await turn(found(notice("a", { endText: "No longer assigned." })));
    await turn(found());
    expect(bodies()[1]!.text).to.include("over: No longer assigned.");
  });

  it("cuts the text for an unknown chat to 2,000 bytes, and keeps every notice in the data", async () => {
    hook.refuses = (body) => Buffer.byteLength((JSON.parse(body) as { text: string }).text) > 2000;
    const text = "The agent does not answer. ".repeat(4);
    await turn(found(...Array.from({ length: 18 }, (_, host) => notice(`gpu-${host}`, { text }))));
    await turn(found(notice("bond")), HOUR_MS);
    expect(bodies().map(({ data }) => data.notices.length)).to.deep.equal([18, 19]);
    expect(bodies()[0]!.text)
      .to.include(text)
      .and.match(/and \d+ more\.$/);
    expect(bodies()[1]!.text).to.include("text of bond");
  });

  it("retries at growing intervals, under the same id and in order, across restarts", async () => {
    hook.status = 500;
    expect(await turn(found(notice("a")))).to.equal(1);
    for (const nowMs of [29_999, 30_000, 89_999]) await turn(found(), nowMs);
    hook.status = 204;
    expect(await turn(found(), 90_000)).to.equal(0);
    expect(told()).to.deep.equal(["began a", "began a", "began a", "ended a"]);
    expect(new Set(hook.got.map(({ headers }) => headers["webhook-id"])).size).to.equal(2);
    expect(logged[0]).to.include("status 500; if this lasts, check the webhook; trying again in 30 s");
    expect(logged.join() + readFileSync(join(doubles.folder, "state.json"), "utf8")).to.not.include("private-path");
  });

  it("sends a refused message without its text, and shows the reason without the address", async () => {
    hook.refuses = (body) => body.includes("rude");
    hook.answer = () => ({ message: "no such words at /private-path" });
    expect(await turn(found(notice("a", { text: "rude" })))).to.equal(0);
    expect(bodies()[1]!.text).to.include("warning: NodeMissing; the text was refused");
    expect(logged[0]).to.include('status 400: {"message":"no such words at /…"}');
  });

  it("lets later messages pass one that is refused, keeps it, and never tells older news after newer", async () => {
    hook.refuses = (body) => body.includes('"id":"b"');
    expect(await turn(found(notice("a"), notice("b")))).to.equal(1);
    hook.got.length = 0;
    expect(await turn(found(notice("b"), notice("c")), 1)).to.equal(1);
    hook.refuses = () => false;
    expect(await turn(found(notice("b"), notice("c")), HOUR_MS)).to.equal(0);
    expect(told()).to.deep.equal(["began c, ended a", "began b"]);
  });

  it("gives PagerDuty one event for each notice, and goes on where its rate limit stopped", async () => {
    doubles.write("routing", "0123456789abcdef0123456789abcdef");
    const changed = { recipients: [{ webhook: `${hook.url}/v2/enqueue`, routingKeyFile: "routing" }] };
    hook.answer = () => void (hook.status = hook.got.length === 1 ? 429 : 202);
    expect(await turn(found(notice("a", { isRecord: true }), notice("b")), 0, changed)).to.equal(1);
    expect(await turn(found(notice("b")), 30_000, changed)).to.equal(0);
    const events = hook.got.map(({ body }) => JSON.parse(body) as Record<string, string>);
    const keys = [...new Set(events.map((one) => one["dedup_key"]))];
    const sent = events.map((one) => `${one["event_action"]} ${keys.indexOf(one["dedup_key"])}`);
    expect(sent.slice(0, 3)).to.deep.equal(["trigger 0", "trigger 1", "trigger 1"]);
    expect(sent.slice(3)).to.have.members(["resolve 0", "resolve 2", "resolve 3"]);
    expect(events[0]).to.deep.nested.include({
      routing_key: "0123456789abcdef0123456789abcdef",
      "payload.summary": "text of a",
      "payload.severity": "warning",
      "payload.source": "portal.example",
    });
  });

  describe("to PagerDuty", () => {
    const changed = () => ({ recipients: [{ webhook: `${hook.url}/v2/enqueue`, routingKeyFile: "routing" }] });
    /** Only a trigger that opens an incident pages. Somebody acknowledges each at once. */
    const incidents = (...openKeys: string[]) => {
      const [open, paged] = [new Set(openKeys), [] as string[]];
      for (const { body } of hook.got) {
        const event = JSON.parse(body) as { event_action: string; dedup_key: string; payload: { severity: string } };
        if (event.event_action === "resolve") open.delete(event.dedup_key);
        else if (!open.has(event.dedup_key)) {
          open.add(event.dedup_key);
          paged.push(event.payload.severity);
        }
      }
      return { paged, openCount: open.size };
    };
    beforeEach(() => doubles.write("routing", "0123456789abcdef0123456789abcdef"));

    it("pages at each rise of a notice's severity, also at a second one, and resolves all at its end", async () => {
      const stages = ["notice", "warning", "critical", "critical", "warning", "critical"] as const;
      for (const [day, severity] of stages.entries())
        await turn(found(notice("a", { severity })), day * 24 * HOUR_MS, changed());
      await turn(found(), 7 * 24 * HOUR_MS, changed());
      expect(incidents()).to.deep.equal({ paged: ["info", "warning", "critical", "critical"], openCount: 0 });
    });

    it("resolves a critical incident that an earlier version opened", async () => {
      await turn(found(notice("a", { severity: "critical" })), 0, changed());
      hook.got.length = 0;
      await turn(found(), HOUR_MS, changed());
      expect(incidents(createHash("sha256").update("portal.example a").digest("hex")).openCount).to.equal(0);
    });
  });

  it("greets a mail server with a domain, and gets past a mail that it refuses", async () => {
    const server = await doubles.mail();
    const smtp = { host: "127.0.0.1", port: server.port, from: "r@bücher.example" };
    const recipients = [{ email: "ops@example.org" }];
    server.isPicky = true;
    expect(await turn(found(notice("a", { text: "spam" })), 0, { recipients, smtp })).to.equal(0);
    await turn(found(), 0, { recipients, smtp: { ...smtp, name: "relay.example.org" } });
    expect(server.commands).to.include.members(["EHLO xn--bcher-kva.example", "EHLO relay.example.org"]);
    expect(server.got[0]).to.include("the text was refused");
  });

  it("warns if others can read the addresses of its webhooks", () => {
    expect(settingsOf().warning).to.equal(undefined);
    chmodSync(join(doubles.folder, "notify.json"), 0o644);
    expect(settingsOf().warning).to.include("chmod 600");
  });

  it("reads settings and a state file that name subjects and roles of earlier versions", async () => {
    const subjects = ["RedemptionReady", "LoanLiquidated", "CoverExpiring", "NodeMissing"];
    const recipients = [webhook({ subjects, except: ["vaultSuspended", "LossHearing"] })];
    expect(settingsOf({ roles: ["insurer", "rater"] }).watched.roles).to.deep.equal(["rater"]);
    const [recipient] = settingsOf({ recipients }).recipients;
    expect([...recipient!.subjects]).to.deep.equal(["NodeMissing", "Unwatched"]);
    const open = [{ ...notice("redemption"), subject: "RedemptionReady", source: "vault", toldMs: 0 }];
    const ledger = { open, waiting: [], failedCount: 0, nextTryMs: 0 };
    doubles.write("state.json", { format: 1, recipients: { [recipient!.key]: ledger } });
    await turn(found(notice("a")), 0, { recipients });
    expect(told()).to.deep.equal(["began a"]);
  });

  it("joins what piles up for a recipient that is away", async () => {
    hook.status = 503;
    for (let count = 0; count < 21; count++) await turn(found(notice("stays"), notice(`flaps ${count % 2}`)));
    hook.status = 200;
    await turn(found(notice("stays"), notice("flaps 0")), HOUR_MS);
    expect(told().slice(1)).to.deep.equal(["began stays, began flaps 0, ended flaps 1"]);
  });

  it("sends one signed e-mail for a thousand nodes, after a login, and holds up nobody while the mailbox is full", async () => {
    const server = await doubles.mail();
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 1024 });
    doubles.write("dkim.pem", privateKey.export({ type: "pkcs1", format: "pem" }).toString());
    doubles.write("password", "pass\n");
    const dkim = { domain: "example.org", selector: "s", keyFile: "dkim.pem" };
    const changed = {
      recipients: [{ email: "ops@example.org" }, webhook()],
      smtp: { host: "127.0.0.1", port: server.port, from: "r@example.org", user: "me", passwordFile: "password", dkim },
    };
    const many = found(...Array.from({ length: 1000 }, (_, i) => notice(`n${i}`)));
    server.isFull = true;
    expect(await turn(many, 0, changed)).to.equal(1);
    expect(hook.got).to.have.length(1);
    server.isFull = false;
    expect(await turn(many, 30_000, changed)).to.equal(0);
    expect(server.commands).to.include.members([`AUTH PLAIN ${btoa("\0me\0pass")}`, "RCPT TO:<ops@example.org>"]);
    expect(server.got).to.have.length(1);
    expect(server.got[0])
      .to.match(/^DKIM-Signature: .*d=example\.org/)
      .and.include("Subject: Rackbond, warning: text of n0 (and 999 more)")
      .and.include("and 950 more.");
  });

  it("reads the settings that the guide shows", () => {
    const [, example] = /```json\n([^`]+)```/.exec(readFileSync("docs/guide/running/notices.md", "utf8"))!;
    doubles.write("webhook.secret", SECRET);
    doubles.write("smtp.password", "pass");
    const { recipients } = readNotifySettings(doubles.write("notify.json", example!));
    expect(recipients.map(({ name }) => name)).to.deep.equal([
      "the webhook at pager.example.org",
      "treasury@example.org",
    ]);
  });

  it("refuses wrong settings and a damaged state file, with the remedy", async () => {
    doubles.write("short", "hunter2");
    const smtp = { host: "127.0.0.1", from: "r@example.org" };
    for (const [changed, words] of [
      [{ account: undefined }, "nothing is watched"],
      [{ roles: ["boss"] }, "the roles are staff"],
      [{ recipients: [webhook({ except: ["Ratings"] })] }, "is not a subject"],
      [{ recipients: [webhook({ except: ["Unwatched"] })] }, "every recipient gets Unwatched"],
      [{ recipients: [webhook({ subjects: ["ClaimReady"] })] }, "ClaimReady needs"],
      [{ account: "0x12" }, "is not an address"],
      [{ recipients: [webhook({ subjects: ["Nodes"] })] }, "the subjects are NodeMissing"],
      [{ recipients: [webhook({ subjects: ["LoanAtRisk"] })] }, 'needs "account" and "rpc"'],
      [{ recipients: [webhook({ secretFile: undefined })] }, "openssl rand"],
      [{ recipients: [webhook({ secretFile: undefined })] }, 'set "service" to one of slack, discord'],
      [{ recipients: [webhook({ secretFile: undefined, service: "webhook" })] }, "24 bytes or more"],
      [{ recipients: [webhook({ secretFile: "short" })] }, "24 bytes or more"],
      [{ recipients: [webhook({ service: "irc" })] }, "the services are webhook, slack"],
      [{ recipients: [webhook({ service: "PagerDuty" })] }, "routingKeyFile"],
      [{ recipients: [webhook(), webhook()] }, "listed twice"],
      [{ recipients: [webhook({ email: "a@example.org" })] }, "either"],
      [{ recipients: [{ email: "a@example.org" }] }, 'needs "smtp"'],
      [{ recipients: [{ email: "a@example.org\r\nBcc: b@example.org" }], smtp }, "not one e-mail address"],
      [{ recipients: [{ email: "a@example.org" }], smtp: { ...smtp, user: "me" } }, "both"],
    ] as const)
      expect(() => settingsOf(changed), words).to.throw(words);
    doubles.write("state.json", "{");
    expect(await turn(found()).catch(String)).to.include("name another file with --state");
  });
});
