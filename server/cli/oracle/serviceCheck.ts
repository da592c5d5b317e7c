import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";

import { explainCertificate } from "../../base/certificates.ts";
import type { Config } from "../../base/config.ts";
import { codeOf } from "../../base/failure.ts";
import { sendOutbound } from "../../base/outbound.ts";
import { ORACLE_STATUS_PATH, OracleStatusSchema, knownPartOf } from "../../schemas/status.ts";
import { TIMEOUT_MS } from "../../status/asking.ts";
import { judgeCertificates, listPorts, readCertificates } from "../../status/certificates.ts";
import type { Finding } from "../../status/findings.ts";
import { isSameAddress, namesOf, type Firm } from "../../status/network.ts";
import type { Asked } from "../../status/oracles.ts";
import { FILE_KINDS } from "../../protocol/telemetry/publication.ts";
import { MARK_FILE, filesFolderOf } from "../service.ts";

// The lines of `rackbond oracle check` about the oracle's own process and certificates.

const LIMITS = { timeoutMs: TIMEOUT_MS, limitBytes: 1 << 16, isPrivateAllowed: true, isPrivateHttpAllowed: true };
const ANY_HOST: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

/** `todo` means that the oracle has never run here. `own` is what its public address has answered. */
export async function checkService(config: Config, reportAddress: string, own: Asked | undefined): Promise<Finding> {
  // A check in a container of its own reaches only the public address.
  if (own?.status !== undefined) return { state: "ok", text: `the oracle runs ${own.status.version}` };
  const host = ANY_HOST[config.host] ?? config.host;
  const url = new URL(ORACLE_STATUS_PATH, `http://${isIP(host) === 6 ? `[${host}]` : host}:${config.port}`);
  const answer = config.port === 0 ? undefined : await askOwnPort(url);
  if (typeof answer === "object" && isSameAddress(answer.reportAddress, reportAddress))
    return { state: "ok", text: `the oracle runs ${answer.version}` };
  if (!hasRun(config))
    return { state: "todo", text: "the oracle has not been started yet", remedy: "Start `rackbond oracle`" };
  if (config.port === 0 || answer === "refused")
    return { state: "warn", text: "not checked, because the oracle's own port is unknown or not a private one" };
  return {
    state: "fail",
    text: `the oracle has run here, but does not answer on its own port, ${url.host}`,
    remedy: "Start `rackbond oracle` and check again, or read its log",
  };
}

/** `refused` means that the port was not asked, because plain http does not go to a public address. */
async function askOwnPort(url: URL) {
  try {
    return knownPartOf(OracleStatusSchema, JSON.parse((await sendOutbound(url, LIMITS)).body.toString()));
  } catch (error) {
    return codeOf(error) === "Url_NotSecure" ? "refused" : undefined;
  }
}

/** The mark comes only with the first report, so the embedded database and the published files count too. */
function hasRun(config: Config): boolean {
  const traces = [MARK_FILE, `${MARK_FILE}.lock`].map((name) => join(config.dataDir, name));
  return [...traces, join(config.dataDir, "postgres"), join(filesFolderOf(config), FILE_KINDS[0])].some(existsSync);
}

/** Before the first start, the proxy may still have a provisional certificate, so a refusal is then only a warning. */
export async function checkCertificates(firm: Firm, isStarted: boolean): Promise<Finding[]> {
  const ports = await readCertificates(listPorts(firm, true));
  const byRefusal = Map.groupBy(ports, ({ certificate }) => certificate?.refusal);
  return [...byRefusal].flatMap(([code, group]): Finding[] => {
    if (code === undefined) return judgeCertificates(group);
    const why = explainCertificate(Object.assign(new Error(code), { code })) ?? `${code}; replace it`;
    return [{ state: isStarted ? "fail" : "warn", text: `the certificate of ${namesOf(group)} is refused: ${why}` }];
  });
}
