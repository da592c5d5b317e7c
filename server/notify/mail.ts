import { Socket } from "node:net";
import { domainToASCII } from "node:url";

import { createTransport } from "nodemailer";

import { explainCertificate } from "../base/certificates.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { isOwnHost } from "../base/outbound.ts";
import { bodyOf, titleOf, type Letter } from "./notice.ts";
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
/** The limit on a whole delivery. Those of nodemailer do not end an answer that trickles. */
const DELIVERY_MS = 120_000;
const ADDRESS = /^[^\s@<>,;"]+@[^\s@<>,;"]+$/;

/** Sends messages as plain text. A server on another machine must offer TLS: at once on port 465, else by STARTTLS. */
export function mailRecipient(to: string, server: MailServer, limitMs = DELIVERY_MS): Channel {
  const { host, port = 587, from, login, signing } = server;
  for (const address of [to, from])
    if (!ADDRESS.test(address))
      throw new Failure(
        "Config_Invalid",
        `${JSON.stringify(address)} is not one e-mail address, like name@example.org; give each address by itself`,
      );
  const domain = from.split("@")[1]!;
  const settings = {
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
  };
  const sendLetter = async ({ id, madeMs, subject, text, attachments = [] }: Letter) => {
    const socket = new Socket();
    const sending = createTransport({ ...settings, socket }).sendMail({
      from: { name: "Rackbond", address: from },
      to,
      subject,
      text,
      attachments: attachments.map(({ filename, content }) => ({ filename, content: Buffer.from(content) })),
      date: new Date(madeMs),
      messageId: `<${id}@${domain}>`,
      headers: { "Auto-Submitted": "auto-generated" },
    });
    const late = Promise.withResolvers<never>();
    const timer = setTimeout(() => {
      late.reject(new Error(`the mail server ${host} did not take the message within ${limitMs} ms`));
      socket.destroy();
    }, limitMs);
    const outcome = Promise.race([sending, late.promise]).finally(() => clearTimeout(timer));
    await outcome.catch((error: unknown) => {
      const certificate = explainCertificate(error);
      if (certificate !== undefined) throw new Error(`the mail server ${host}: ${certificate}`, { cause: error });
      const isForGood = ((error as { responseCode?: number }).responseCode ?? 0) >= 500;
      throw codeOf(error) === "EMESSAGE" && isForGood ? new MessageRefused(messageOf(error)) : error;
    });
  };
  return {
    key: to.toLowerCase(),
    name: to,
    maxNoticeCount: Infinity,
    send: (message) => sendLetter({ ...message, subject: titleOf(message), text: bodyOf(message) }),
    sendLetter,
  };
}
