import { createHash } from "node:crypto";

import { bodyOf, cut, SEVERITIES, type Message, type Notice } from "./notice.ts";

// The body that each service takes. A notice's text can hold a name that a stranger chose, so each body keeps it from
// becoming a mention or a link with a false label.

export const SERVICES = ["webhook", "slack", "discord", "googleChat", "mattermost", "teams", "pagerDuty"] as const;
export type Service = (typeof SERVICES)[number];

/** Discord takes Slack's body at an address of its own, but only with its own limit of length. */
export type Format = Service | "slackOnDiscord";

/** The addresses by which a service is known. Paths count too, because of self-hosted servers and relays. */
const ADDRESSES: readonly [Format, RegExp][] = [
  ["slack", /^hooks\.slack(-gov)?\.com\//],
  ["slack", /\/services\/[TE][A-Z0-9]+\/B[A-Z0-9]+\/\w+$/],
  ["slack", /\/(triggers|workflows)\/[TE][A-Z0-9]+(\/A[A-Z0-9]+)?\/\d+\/\w+$/],
  ["discord", /\/api(\/v\d+)?\/webhooks\/\d+\/[\w-]+$/i],
  ["slackOnDiscord", /\/api(\/v\d+)?\/webhooks\/\d+\/[\w-]+\/slack$/i],
  ["googleChat", /\/v1\/spaces\/[\w-]+\/messages$/i],
  ["mattermost", /\/hooks\/[a-z0-9]{26}$/],
  ["teams", /^[^/]+\.webhook\.office(365)?\.(com|us)\/|^outlook\.office(365)?\.(com|us)\/webhook/i],
  ["teams", /\/webhook(b2)?\/[^/]+\/IncomingWebhook\//i],
  ["teams", /\/workflows\/[\w-]+\/triggers\/manual\/paths\/invoke$/i],
  ["pagerDuty", /\/v2\/enqueue$/i],
];

/** The port, the query, a dot after the host, and slashes that are doubled or end the path make no difference. */
export function serviceAt({ hostname, pathname }: URL): Format {
  const place = [hostname.replace(/\.$/, ""), ...pathname.split("/").filter((part) => part !== "")].join("/");
  return ADDRESSES.find(([, address]) => address.test(place))?.[0] ?? "webhook";
}

/** A space without width ends a mention and a link's label in every chat, and is not seen. */
const inert = (text: string) => text.replace(/@|\](?=\()/g, "$&\u200b");
const withEntities = (text: string) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
const withoutMarkdown = (text: string) => text.replace(/[\\`*_~|[\]]/g, "\\$&");
const forSlack = (text: string) => withEntities(inert(text));

/** The bodies of the requests that deliver a message, in their order. */
export function bodiesFor(service: Format, message: Message, routingKey: string | undefined): object[] {
  return service === "pagerDuty" ? pagerDutyEvents(message, routingKey) : [bodyFor(service, message)];
}

/** The body of a request. The limits are in bytes, so they hold however a service counts characters. */
function bodyFor(service: Exclude<Format, "pagerDuty">, message: Message): object {
  switch (service) {
    case "webhook":
      return {
        type: "rackbond.notices",
        timestamp: new Date(message.madeMs).toISOString(),
        data: { notices: message.notices },
        // Any chat can be behind an unknown address, so the text keeps to the lowest limit. `data` has everything.
        text: bodyOf(message, forSlack, 2000),
      };
    case "slack":
      return { text: bodyOf(message, forSlack, 4000), mrkdwn: false, unfurl_links: false };
    case "slackOnDiscord":
      return { text: bodyOf(message, forSlack, 2000) };
    case "discord":
      return {
        content: bodyOf(message, (text) => withoutMarkdown(inert(text)).replaceAll("<", "\\<"), 2000),
        allowed_mentions: { parse: [] },
      };
    case "googleChat":
      // The service has no way to escape the brackets of its mentions and links.
      return { text: bodyOf(message, (text) => inert(text).replaceAll("<", "‹").replaceAll(">", "›"), 4000) };
    case "mattermost":
      return { text: bodyOf(message, (text) => withEntities(withoutMarkdown(inert(text))), 4000) };
    case "teams":
      return teamsCard(message);
  }
}

/** An Adaptive Card, of which Teams takes about 28 kB. A `TextRun` is never read as Markdown. */
function teamsCard(message: Message): object {
  const urls = new Set(message.notices.map(({ url }) => url));
  const body = bodyOf(message, inert, 6000)
    .split(/\n+/)
    .map((text) => {
      const link = urls.has(text) ? { selectAction: { type: "Action.OpenUrl", url: text } } : undefined;
      return { type: "RichTextBlock", inlines: [{ type: "TextRun", text, ...link }] };
    });
  const content = { type: "AdaptiveCard", version: "1.2", body };
  return { type: "message", attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", content }] };
}

/**
 * The events of the Events API v2 for a message of one notice. An acknowledged alert pages nobody again, so each severity
 * has its own. It is resolved when the notice ends or becomes less severe.
 */
function pagerDutyEvents({ notices, madeMs }: Message, routingKey: string | undefined): object[] {
  const { id, subject, severity, change, text, url } = notices[0]!;
  const source = new URL(url).host;
  const eventAt = (stage: Notice["severity"], action: "trigger" | "resolve") => {
    // Earlier versions opened every alert under the key of a warning.
    const name = stage === "warning" ? `${source} ${id}` : `${stage} ${source} ${id}`;
    const key = createHash("sha256").update(name).digest("hex");
    return { routing_key: routingKey, dedup_key: key, event_action: action };
  };
  if (change === "ended") return SEVERITIES.map((stage) => eventAt(stage, "resolve"));
  const trigger = {
    ...eventAt(severity, "trigger"),
    payload: {
      summary: cut(text, 1024),
      source,
      severity: severity === "notice" ? "info" : severity,
      class: subject,
      timestamp: new Date(madeMs).toISOString(),
    },
    links: [{ href: url, text: "Rackbond" }],
  };
  const worse = change === "began" ? [] : SEVERITIES.slice(0, SEVERITIES.indexOf(severity));
  return [trigger, ...worse.map((stage) => eventAt(stage, "resolve"))];
}
