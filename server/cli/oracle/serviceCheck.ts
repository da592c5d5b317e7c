import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";

import { explainCertificate } from "../../base/certificates.ts";
import type { Config } from "../../base/config.ts";
import { codeOf } from "../../base/failure.ts";
import { sendOutbound } from "../../base/outbound.ts";
import { ORACLE_STATUS_PATH, OracleStatusSchema, knownPartOf, type OracleStatus } from "../../schemas/status.ts";
import { TIMEOUT_MS } from "../../status/asking.ts";
import { judgeCertificates, listPorts, readCertificates } from "../../status/certificates.ts";
import type { Finding } from "../../status/findings.ts";
import { isSameAddress, namesOf, type Firm, type Network } from "../../status/network.ts";
import { askWitnesses, ownFindings, type Asked } from "../../status/oracles.ts";
import { FILE_KINDS } from "../../protocol/telemetry/publication.ts";
import { MARK_FILE, filesFolderOf } from "../service.ts";

// The lines of `rackbond oracle check` about the oracle's own process and certificates.

const LIMITS = { timeoutMs: TIMEOUT_MS, limitBytes: 1 << 16, isPrivateAllowed: true, isPrivateHttpAllowed: true };
const ANY_HOST: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

const NO_VOTE = "It cannot vote";
const STARTING = "If it has just started, check again in a minute";

/** `todo` means that the oracle has never run here. `asked` is what the signers' public addresses have answered. */
export async function checkService(
  config: Config,
  network: Network,
  reportAddress: string,
  asked: readonly Asked[],
): Promise<Finding | Finding[]> {
  // A check in a container of its own reaches only the public address.
  const published = asked.find(({ signer }) => signer === reportAddress)?.status;
  if (published !== undefined) return await judgeStatus(network, published, asked);
  const host = ANY_HOST[config.host] ?? config.host;
  const url = new URL(ORACLE_STATUS_PATH, `http://${isIP(host) === 6 ? `[${host}]` : host}:${config.port}`);
  const answer = config.port === 0 ? undefined : await askOwnPort(url);
  if (typeof answer === "object" && isSameAddress(answer.reportAddress, reportAddress))
    return await judgeStatus(network, answer, asked);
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

/** The public process answers even while the voting process hangs, so only the status shows whether the oracle works. */
async function judgeStatus(network: Network, status: OracleStatus, asked: readonly Asked[]): Promise<Finding[]> {
  const own = asked.find(({ signer }) => isSameAddress(signer, status.reportAddress));
  const firm = { signer: status.reportAddress, card: undefined, name: "the oracle", status };
  // A key that is no signer has a line of its own, and the oracle is right to say so.
  const faults = await ownFindings(
    network,
    own === undefined ? { ...firm, status: { ...status, isSigner: true } } : firm,
  );
  const findings = faults
    .filter(({ stopsVote }) => stopsVote)
    .map(({ text }): Finding => {
      const remedy = `${STARTING}. Otherwise read its log, check its node and its database, and restart it`;
      return { state: "fail", text, consequence: NO_VOTE, remedy };
    });
  if (findings.length > 0) return findings;
  const isAsked = ({ signer }: Asked) =>
    status.peers.some((peer) => isSameAddress(peer.signer, signer) && peer.state !== "unknown");
  const unasked = own === undefined ? [] : asked.filter((one) => one !== own && !isAsked(one));
  if (unasked.length === 0) return [{ state: "ok", text: `the oracle runs ${status.version}` }];
  return [
    {
      state: "fail",
      text: `the oracle has not checked the peer port of ${namesOf(unasked)}`,
      remedy: `${STARTING}. Otherwise its report key may not sign, so read its log`,
    },
  ];
}

/** The oracle may be unable to reach its own addresses, so it takes its peers' word for them. */
export function checkReach(reportAddress: string, asked: readonly Asked[]): Finding[] {
  const { isReached, failing } = askWitnesses(reportAddress, asked);
  if (isReached || failing.length === 0) return [];
  return [
    {
      state: "fail",
      text: `no other oracle reaches this one's peer port, as ${namesOf(failing)} ${failing.length === 1 ? "says" : "say"}`,
      consequence: NO_VOTE,
      remedy: "Start the oracle, or restart it if it hangs. Then check its proxy, its firewall and RACKBOND_PEER_PORT",
    },
  ];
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
