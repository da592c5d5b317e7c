import { createHash } from "node:crypto";

import { Webhook } from "standardwebhooks";

import { Failure, messageOf } from "../base/failure.ts";
import { sendOutbound, outboundUrl } from "../base/outbound.ts";
import { printable } from "../protocol/printable.ts";
import { cut } from "./notice.ts";
import { MessageRefused, type Channel } from "./outbox.ts";
import { bodiesFor, serviceAt, SERVICES, type Service } from "./services.ts";

const LIMITS = { timeoutMs: 15_000, limitBytes: 1 << 20, isPrivateAllowed: true, isPrivateHttpAllowed: true };
const SECRET = /^(?:whsec_)?[A-Za-z0-9+/]{32,}={0,2}$/;
/** These statuses blame the request's body; a firewall in front of a service answers 403 to text that it dislikes. */
const REFUSALS = [400, 403, 406, 413, 422];
const REASON_BYTES = 300;
const NAMED = SERVICES.filter((name) => name !== "webhook").join(", ");

export interface WebhookOptions {
  /** Without it, the address decides. */
  readonly service?: Service | undefined;
  readonly routingKey?: string | undefined;
}

/**
 * Posts messages as JSON, signed as Standard Webhooks if there is a secret. The path of a webhook is often a secret
 * too, so it is never shown.
 */
export function webhookRecipient(address: string, secret: string | undefined, options: WebhookOptions = {}): Channel {
  const url = outboundUrl(address, "a webhook", true);
  const { service = serviceAt(url), routingKey } = options;
  const name = `the webhook at ${url.host}`;
  const invalid = (why: string) => new Failure("Config_Invalid", `${name} ${why}`);
  if (secret === undefined && service === "webhook" && options.service === undefined)
    throw invalid(
      `has the address of no known service; for a chat or PagerDuty, set "service" to one of ${NAMED}. A program of your own needs a "secretFile"; make one with: openssl rand -base64 32`,
    );
  if (secret === undefined ? service === "webhook" : !SECRET.test(secret))
    throw invalid('needs a "secretFile" with 24 bytes or more in base64; make one with: openssl rand -base64 32');
  if ((service === "pagerDuty") !== (routingKey !== undefined))
    throw invalid('needs a "routingKeyFile" with the integration key if it is PagerDuty, and none otherwise');
  const signer = secret === undefined ? undefined : new Webhook(secret);
  const secrets = [...url.pathname.split("/"), ...url.searchParams.values(), routingKey ?? ""];
  /** What the service said, without a secret that it may repeat. */
  const reasonOf = (answer: Buffer) => {
    const said = printable(answer.toString()).replace(/\s+/g, " ").trim();
    const shown = secrets.filter(({ length }) => length >= 12).reduce((text, one) => text.replaceAll(one, "…"), said);
    return shown === "" || shown === "{}" ? "" : `: ${cut(shown, REASON_BYTES)}`;
  };
  return {
    key: createHash("sha256")
      .update(url.href + (routingKey ?? ""))
      .digest("hex"),
    name,
    maxNoticeCount: service === "pagerDuty" ? 1 : Infinity,
    needsEnds: service === "pagerDuty",
    async send(message) {
      for (const content of bodiesFor(service, message, routingKey)) {
        const body = JSON.stringify(content);
        const sent = new Date();
        const signature = signer && {
          "webhook-id": message.id,
          "webhook-timestamp": String(Math.floor(sent.getTime() / 1000)),
          "webhook-signature": signer.sign(message.id, sent, body),
        };
        const headers = { "content-type": "application/json", ...signature };
        const answer = await sendOutbound(url, { ...LIMITS, method: "POST", headers, body }).catch((error: unknown) => {
          throw new Failure("Notify_NoAnswer", messageOf(error).replace(`${url.origin}${url.pathname}: `, ""));
        });
        if (answer.status >= 200 && answer.status <= 299) continue;
        const why = `it answered with status ${answer.status}${reasonOf(answer.body)}; if this lasts, check the webhook`;
        throw REFUSALS.includes(answer.status) ? new MessageRefused(why) : new Failure("Notify_Refused", why);
      }
    },
  };
}
