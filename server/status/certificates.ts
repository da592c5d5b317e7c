import { isIP } from "node:net";
import { connect } from "node:tls";

import { Failure } from "../base/failure.ts";
import { checkedLookup } from "../base/outbound.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import type { Finding } from "./findings.ts";
import { namesOf, spanText, type Firm } from "./network.ts";

// Reads the certificates of a network's ports, and warns before one expires.

const TIMEOUT_MS = 5_000;
const WARNING_SEC = 14 * DAY_SEC;
/** Clients renew a certificate while a third of its life is left, so a short-lived one is late only after that. */
const WARNING_SHARE = 1 / 4;

export interface Port {
  /** For a sentence, as in "the portal". */
  readonly name: string;
  readonly url: string;
  readonly isPrivateAllowed: boolean;
}

export interface Certificate {
  readonly fingerprint: string;
  readonly fromAt: number;
  readonly untilAt: number;
  /** The code with which this machine refuses it, if it does. */
  readonly refusal: string | undefined;
}

/** A port with TLS. Its certificate is undefined if it could not be read. */
export type ReadPort = Port & { readonly certificate: Certificate | undefined };

export function listPorts({ name, card }: Firm, isPrivateAllowed: boolean): Port[] {
  if (card === undefined) return [];
  const ports = [{ name: `the public port of ${name}`, url: card.url, isPrivateAllowed }];
  if (card.peerUrl !== card.url) ports.push({ name: `the peer port of ${name}`, url: card.peerUrl, isPrivateAllowed });
  return ports;
}

/** Ports without TLS are left out. */
export async function readCertificates(ports: readonly Port[]): Promise<ReadPort[]> {
  const secure = ports.filter(({ url }) => new URL(url).protocol === "https:");
  return await Promise.all(
    secure.map(async (port) => ({ ...port, certificate: await readCertificate(port).catch(() => undefined) })),
  );
}

/** The connection accepts any certificate, so that a refused one can be described. Nothing is sent over it. */
function readCertificate({ url: address, isPrivateAllowed }: Port): Promise<Certificate> {
  return new Promise((resolve, reject) => {
    const url = new URL(address);
    const host = url.hostname.replace(/^\[|\]$/g, "");
    const socket = connect({
      host,
      port: Number(url.port || 443),
      servername: isIP(host) === 0 ? host : undefined,
      lookup: checkedLookup(url, { isPrivateAllowed }, (code, why) => new Failure(code, why)),
      rejectUnauthorized: false,
    });
    const timer = setTimeout(() => socket.destroy(), TIMEOUT_MS);
    socket.on("error", reject).on("close", () => {
      clearTimeout(timer);
      reject(new Error(`${url.host} showed no certificate`));
    });
    socket.on("secureConnect", () => {
      const shown = socket.getPeerX509Certificate();
      if (shown !== undefined)
        resolve({
          fingerprint: shown.fingerprint256.replaceAll(":", "").toLowerCase(),
          fromAt: Date.parse(shown.validFrom) / 1000,
          untilAt: Date.parse(shown.validTo) / 1000,
          refusal: socket.authorized ? undefined : String(socket.authorizationError),
        });
      socket.destroy();
    });
  });
}

/** A certificate that several ports share gets one line. No line fails, because a refused port fails its own check. */
export function judgeCertificates(ports: readonly ReadPort[], nowAt = Date.now() / 1000): Finding[] {
  const byFingerprint = Map.groupBy(ports, ({ certificate }) => certificate?.fingerprint);
  const read = [...byFingerprint.values()]
    .flatMap((sharing) => (sharing[0]!.certificate === undefined ? [] : { sharing, ...sharing[0]!.certificate }))
    .toSorted((a, b) => a.untilAt - b.untilAt);
  const findings = read.flatMap(({ sharing, fingerprint, fromAt, untilAt, refusal }): Finding[] => {
    const leftSec = untilAt - nowAt;
    const whose = `the certificate of ${namesOf(sharing)}`;
    if (leftSec > Math.min(WARNING_SEC, (untilAt - fromAt) * WARNING_SHARE))
      return refusal === undefined ? [] : [{ state: "warn", text: `${whose} is refused (${refusal})` }];
    return [
      {
        state: "warn",
        text: leftSec > 0 ? `${whose} expires in ${spanText(leftSec)}` : `${whose} expired ${spanText(-leftSec)} ago`,
        consequence: "Browsers, agents and oracles refuse a port whose certificate has expired",
        remedy: "Its firm renews it, and reloads its proxy",
        watch: { key: fingerprint, needs: sharing.map(({ url }) => url) },
      },
    ];
  });
  const [first] = read;
  if (findings.length === 0 && first !== undefined)
    findings.push({
      state: "ok",
      text: `the first to expire, that of ${namesOf(first.sharing)}, lasts ${spanText(first.untilAt - nowAt)}`,
    });
  const unread = byFingerprint.get(undefined);
  if (unread !== undefined)
    findings.push({
      state: "warn",
      text: `not checked for ${namesOf(unread)}, which this machine does not reach`,
      watch: { unknown: unread.map(({ url }) => url) },
    });
  return findings;
}
