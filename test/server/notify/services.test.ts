import { expect } from "chai";
import { messageWith } from "../../../server/notify/outbox.ts";
import { bodiesFor, serviceAt } from "../../../server/notify/services.ts";

const URL_OF_PAGE = "https://portal.example/operator";
const messageOf = (...texts: string[]) =>
  messageWith(
    texts.map((text, i) => ({
      id: `n${i}`,
      subject: "CovenantNear",
      severity: "warning",
      change: "began",
      text,
      url: URL_OF_PAGE,
    })),
    0,
  );
/** Each chat, the fields that it takes, the one with the text, and the longest text. */
const CHATS = [
  ["slack", ["text", "mrkdwn", "unfurl_links"], "text", 4000],
  ["discord", ["content", "allowed_mentions"], "content", 2000],
  ["slackOnDiscord", ["text"], "text", 2000],
  ["googleChat", ["text"], "text", 4096],
  ["mattermost", ["text"], "text", 4000],
] as const;

describe("notify: the body for each service", () => {
  it("knows a service by its address", () => {
    const services = {
      "https://hooks.slack.com/services/T0/B0/x": "slack",
      "https://discord.com/api/v10/webhooks/12/a-b_c?thread_id=3": "discord",
      "https://chat.googleapis.com/v1/spaces/AAA-b/messages?key=k&token=t": "googleChat",
      [`https://chat.example.org/hooks/${"a1".repeat(13)}`]: "mattermost",
      "https://x.logic.azure.com/workflows/0a/triggers/manual/paths/invoke?sig=s": "teams",
      "https://events.eu.pagerduty.com/v2/enqueue": "pagerDuty",
      "https://example.org/api/webhooks/rackbond": "webhook",
      "https://example.org/hooks/rackbond": "webhook",
    };
    for (const [address, service] of Object.entries(services)) expect(serviceAt(new URL(address))).to.equal(service);
  });

  const WORKFLOW = "workflows/0a/triggers/manual/paths/invoke";
  const SPELLINGS = {
    slack: [
      "hooks.slack-gov.com/services/T0/B0/x",
      "relay.example.org/services/T0/B0/x",
      "hooks.slack.com/triggers/E0/12/ab",
      "relay.example.org/workflows/T0/A0/12/ab",
    ],
    discord: ["discordapp.com/api/webhooks/12/a-b", "ptb.discord.com/API/v9/Webhooks/12/a-b"],
    slackOnDiscord: ["discord.com/api/webhooks/12/a-b/slack"],
    googleChat: ["chat.googleapis.com/v1/spaces/AAA-b/messages"],
    mattermost: [`example.org/chat/hooks/${"a1".repeat(13)}`],
    teams: [
      `default0a.73.environment.api.powerplatform.com/powerautomate/automations/direct/${WORKFLOW}`,
      `default0a.73.environment.api.powerplatform.com/powerautomate/automations/direct/cu/09/${WORKFLOW}`,
      `prod-01.usgovtexas.logic.azure.us/${WORKFLOW}`,
      "x.logic.azure.cn/workflows/0a-1b/triggers/Manual/paths/invoke",
      "firm.webhook.office.com/webhookb2/a@b/IncomingWebhook/c/d/e",
      "firm.webhook.office365.us/webhookb2/a",
      "outlook.office365.com/webhook/a",
      "relay.example.org/webhookb2/a@b/IncomingWebhook/c/d",
    ],
    pagerDuty: ["events.pagerduty.com/v2/enqueue"],
    webhook: [
      "example.org/services/test/billing/x",
      "hooks.slack.com.example.org/a",
      "x.logic.azure.com/workflows/0a/triggers/Own/paths/invoke",
    ],
  };
  for (const [service, addresses] of Object.entries(SPELLINGS))
    it(`knows ${service} by each of its addresses, however it is written`, () => {
      for (const address of addresses) {
        const [host = "", path = ""] = address.split(/\/(.*)/);
        for (const start of [`${host}/`, `${host.toUpperCase()}:443/`, `${host}.:8443//`])
          for (const end of ["", "/", "/?sig=a/b"]) {
            const url = `https://${start}${path}${end}`;
            expect(serviceAt(new URL(url)), url).to.equal(service);
          }
      }
    });

  for (const [service, fields, field, limit] of CHATS) {
    const bodyOf = (...texts: string[]) =>
      bodiesFor(service, messageOf(...texts), undefined)[0] as Record<string, string>;

    it(`gives ${service} only its fields, within its length, and counts what is left out`, () => {
      const many = bodyOf(...Array.from({ length: 300 }, (_, i) => `設備 ${i} <${"*".repeat(i % 40)}>`));
      expect(many).to.have.all.keys(...fields);
      expect(Buffer.byteLength(many[field]!)).to.be.within(limit - 400, limit);
      const shownCount = many[field]!.split(URL_OF_PAGE).length - 1;
      expect(many[field]).to.include(`and ${300 - shownCount} more.`);
      const long = bodyOf("😀".repeat(9000), "second")[field]!;
      expect(Buffer.byteLength(long)).to.be.at.most(limit);
      expect(long).to.match(/^warning: (😀)+…\n\S+\n\n… and 1 more\.$/u);
    });

    it(`lets no name mention anybody or label a link in ${service}`, () => {
      const text = bodyOf("@everyone <!channel> <users/all> [pay](https://a.example) <https://a.example|pay>")[field];
      expect(text).to.not.match(/@everyone|(?<!\\)<|\]\(/);
      expect(text).to.include("everyone").and.include("pay");
    });
  }

  it("gives Teams a card below 28 kB, whose text is not Markdown", () => {
    const card = JSON.stringify(
      bodiesFor("teams", messageOf(...Array<string>(300).fill('"'.repeat(70))), undefined)[0],
    );
    expect(card.length).to.be.within(6000, 28_000);
    expect(card).to.include("application/vnd.microsoft.card.adaptive").and.not.include('"type":"TextBlock"');
  });

  it("cuts a summary to PagerDuty's length", () => {
    expect(bodiesFor("pagerDuty", messageOf("a".repeat(2000)), "key")[0]).to.have.nested.property(
      "payload.summary",
      `${"a".repeat(1021)}…`,
    );
  });
});
