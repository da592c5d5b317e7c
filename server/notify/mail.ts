import { domainToASCII } from "node:url";

import { createTransport } from "nodemailer";

import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { isOwnHost } from "../base/outbound.ts";
import { bodyOf, titleOf } from "./notice.ts";
import { MessageRefused, type Channel } from "./outbox.ts";

export interface MailServer {
  readonly host: string;
  readonly port?: number | undefined;
  readonly from: string;
  /** The domain that the program greets with; without it, that of `from`. */
  readonly name?: string | undefined;
  readonly login: { readonly user: string; readonly pass: string } | undefined;
  readonly signing: { readonly domain: string; readonly selector: string; readonly privateKey: string } | undefined;
}

const TIMEOUT_MS = 15_000;
const ADDRESS = /^[^\s@<>,;"]+@[^\s@<>,;"]+$/;

/** Sends messages as plain text. A server on another machine must offer TLS: at once on port 465, else by STARTTLS. */
export function mailRecipient(to: string, server: MailServer): Channel {
  const { host, port = 587, from, login, signing } = server;
  for (const address of [to, from])
    if (!ADDRESS.test(address))
      throw new Failure(
        "Config_Invalid",
        `${JSON.stringify(address)} is not one e-mail address, like name@example.org; give each address by itself`,
      );
  const domain = from.split("@")[1]!;
  const transport = createTransport({
    // A container's own name has no dot, and relays close the connection on a greeting without a domain.
    name: server.name ?? (domainToASCII(domain) || domain),
    host,
    port,
    secure: port === 465,
    // A mail server on the same machine often has a certificate that nobody signed.
    ...(isOwnHost(host) ? { ignoreTLS: true } : { requireTLS: true }),
    auth: login,
    dkim: signing && { domainName: signing.domain, keySelector: signing.selector, privateKey: signing.privateKey },
    connectionTimeout: TIMEOUT_MS,
    greetingTimeout: TIMEOUT_MS,
    socketTimeout: TIMEOUT_MS,
  });
  return {
    key: to.toLowerCase(),
    name: to,
    maxNoticeCount: Infinity,
    async send(message) {
      const sending = transport.sendMail({
        from: { name: "Rackbond", address: from },
        to,
        subject: titleOf(message),
        text: bodyOf(message),
        date: new Date(message.madeMs),
        messageId: `<${message.id}@${domain}>`,
        headers: { "Auto-Submitted": "auto-generated" },
      });
      await sending.catch((error: unknown) => {
        const isForGood = ((error as { responseCode?: number }).responseCode ?? 0) >= 500;
        throw codeOf(error) === "EMESSAGE" && isForGood ? new MessageRefused(messageOf(error)) : error;
      });
    },
  };
}
