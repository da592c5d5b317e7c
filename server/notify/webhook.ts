import { createHash } from "node:crypto";

import { Webhook } from "standardwebhooks";

import { Failure, messageOf } from "../base/failure.ts";
import { ask, outboundUrl } from "../base/outbound.ts";
import { bodyOf } from "./notice.ts";
import type { Channel } from "./outbox.ts";

const LIMITS = { timeoutMs: 15_000, limitBytes: 1 << 20, isPrivateAllowed: true, isPrivateHttpAllowed: true };
const SECRET = /^(?:whsec_)?[A-Za-z0-9+/]{32,}={0,2}$/;

/** Posts messages as JSON, signed as Standard Webhooks. The path of a webhook is often a secret, so it is never shown. */
export function webhookRecipient(address: string, secret: string): Channel {
  const url = outboundUrl(address, "a webhook", true);
  const name = `the webhook at ${url.host}`;
  if (!SECRET.test(secret))
    throw new Failure(
      "Config_Invalid",
      `the secret of ${name} must be 24 bytes or more in base64; make one with: openssl rand -base64 32`,
    );
  const signer = new Webhook(secret);
  return {
    key: createHash("sha256").update(url.href).digest("hex"),
    name,
    async send(message) {
      const body = JSON.stringify({
        type: "rackbond.notices",
        timestamp: new Date(message.madeMs).toISOString(),
        data: { notices: message.notices },
        // Chat services show this field, and would read <…> as a link or as a mention of everybody.
        text: bodyOf(message).replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;"),
      });
      const sent = new Date();
      const headers = {
        "content-type": "application/json",
        "webhook-id": message.id,
        "webhook-timestamp": String(Math.floor(sent.getTime() / 1000)),
        "webhook-signature": signer.sign(message.id, sent, body),
      };
      const { status } = await ask(url, { ...LIMITS, method: "POST", headers, body }).catch((error: unknown) => {
        throw new Failure("Notify_NoAnswer", messageOf(error).replace(`${url.origin}${url.pathname}: `, ""));
      });
      if (status < 200 || status > 299) throw new Failure("Notify_Refused", `it answered with status ${status}`);
    },
  };
}
