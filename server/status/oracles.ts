import { codeOf, messageOf } from "../base/failure.ts";
import { parseDeployment } from "../protocol/deployment.ts";
import { plural } from "../protocol/plural.ts";
import { ORACLE_STATUS_PATH, OracleStatusSchema, type OracleStatus, type PeerState } from "../schemas/status.ts";
import { ORACLE_CHECK, type CheckState, type Finding, type Watch } from "./findings.ts";
import { serverAt } from "./asking.ts";
import {
  CLOCK_SEC,
  isOfDeployment,
  isSameAddress,
  lagText,
  namesOf,
  spanText,
  type Firm,
  type Network,
} from "./network.ts";
import { countQuorum, describeAbsence, describeLostQuorum } from "./quorum.ts";

// Asks each oracle at the public address of its card, and compares the answers.

/** An oracle after it was asked. It has either a status or a finding that says why not. */
export interface Asked extends Firm {
  readonly status?: OracleStatus;
  /** How far its clock is ahead of this machine's. */
  readonly aheadSec?: number;
  /** Why its public port gave no answer. */
  readonly silence?: string;
  readonly finding?: Fault;
}

/** One oracle's fault. Without a consequence of its own, it has that of an absent oracle, which depends on the others. */
export interface Fault {
  readonly state: CheckState;
  readonly text: string;
  readonly consequence?: string;
  readonly remedy: string;
  readonly stopsVote?: true;
  readonly watch: Watch & { readonly key: string };
}

type Answering = Asked & { readonly status: OracleStatus };

const APPOINT = "`rackbond deploy oracles` and `rackbond govern send`";
const NEW_CARD = "`rackbond oracle init`, and sends the new card to the platform";
const UNCHECKED = "It could stop unnoticed";
const NO_READINGS = "Agents cannot give it their readings, so it depends on its peers for them";

const isAnswering = (one: Asked): one is Answering => one.status !== undefined;

export async function askOracle(
  { deployment }: Pick<Network, "deployment">,
  firm: Firm,
  isPrivateAllowed: boolean,
): Promise<Asked> {
  const { card, name, signer } = firm;
  if (card === undefined) return firm;
  const without = (state: CheckState, text: string, remedy: string): Asked & { finding: Fault } => ({
    ...firm,
    finding: {
      state,
      text,
      ...(state === "warn" && { consequence: UNCHECKED }),
      remedy,
      watch: { key: `${signer}/address`, needs: [`card ${signer}`, `answer ${signer}`] },
    },
  });
  const elsewhere = (what: string) =>
    without("fail", `the card of ${name} leads to ${what}`, `Its firm corrects the URL with ${NEW_CARD}`);
  const otherDeployment = without(
    "fail",
    `${name} serves another deployment`,
    "Its firm copies the platform's deployment.json, and restarts the oracle with an empty database",
  );
  try {
    const server = serverAt(card.url, "the card's URL", isPrivateAllowed);
    const askedAt = Date.now() / 1000;
    const status = await server.get(ORACLE_STATUS_PATH, OracleStatusSchema);
    if (status === undefined) {
      const served = await server.json("/v1/deployment");
      if (served === undefined) return elsewhere("no Rackbond server");
      const { chainId, addresses } = parseDeployment(served);
      if (!isOfDeployment(deployment, { chainId, ...addresses })) return otherDeployment;
      const text = `${name} answers, but is not checked, because it publishes no status`;
      return without("warn", text, `Its firm upgrades it, and checks that ${card.url} leads to its oracle`);
    }
    if (!isOfDeployment(deployment, status)) return otherDeployment;
    if (!isSameAddress(status.reportAddress, signer)) {
      const other = elsewhere(`the oracle ${status.reportAddress}`);
      if (status.isSigner) return other;
      const remedy = `If that is its new key, the platform appoints it with ${APPOINT}. Otherwise its firm corrects the URL with ${NEW_CARD}`;
      // A successor that waits for its appointment answers the peers' probes, so they seem to reach the old key.
      return { ...other, finding: { ...other.finding, remedy, stopsVote: true } };
    }
    // The oracle read its clock at some time during the request.
    const nowAt = Number(status.nowAt);
    return { ...firm, status, aheadSec: nowAt - Math.min(Math.max(nowAt, askedAt), Date.now() / 1000) };
  } catch (error) {
    if (codeOf(error) !== "Url_Private") return { ...firm, silence: messageOf(error) };
    const text = `${name} is not checked, because ${card.url} is in a private network`;
    return without("warn", text, 'If that network is yours, add --allow-private, or "allowPrivate" for notify');
  }
}

/** `reportedHash` is the methodology of the newest report, which decides a tie. `network` is undefined without a node. */
export async function oracleFindings(
  network: Network | undefined,
  all: readonly Asked[],
  reportedHash: string | undefined,
): Promise<Finding[]> {
  const answering = all.filter(isAnswering);
  const methodologies = methodologyFindings(answering, reportedHash);
  const each = await Promise.all(
    all.map(async (one) => {
      const own = isAnswering(one) ? await ownFindings(network, one) : [];
      const found = [one.finding, ...own, methodologies.get(one.signer), ...reachFindings(one, answering)];
      const isOut = found.some((fault) => fault?.stopsVote) || isCutOff(one, all);
      const faults = found.filter((fault) => fault !== undefined);
      return { ...one, faults, isOut, methodologyHash: one.status?.methodologyHash };
    }),
  );
  const quorum = countQuorum(each);
  const findings = each.flatMap(({ faults }) => faults.map((fault) => completeFault(fault, describeAbsence(quorum))));
  if (quorum.isLost && all.length > 0) {
    const out = each.filter(({ isOut }) => isOut);
    const isChainNeeded = out.some(({ faults }) => faults.some(({ watch }) => watch.key.endsWith("/lag")));
    const needs = [...out.map(({ signer }) => `card ${signer}`), ...(isChainNeeded ? ["chain"] : [])];
    const lost = await describeLostQuorum(network, quorum, needs);
    const doubt = "First check this machine's connection, because no oracle answers it";
    return [answering.length > 0 ? lost : { ...lost, remedy: `${doubt}. ${lost.remedy!}` }, ...findings];
  }
  const well = each.filter(({ status, faults }) => status !== undefined && faults.length === 0);
  if (well.length === 0) return findings;
  if (network === undefined)
    return [
      {
        state: "warn",
        text: `${well.length} of ${all.length} ${plural(well.length, "answers", "answer")}, but without the chain the check is not complete`,
      },
      ...findings,
    ];
  const versions = new Intl.ListFormat("en-GB").format(new Set(well.map(({ status }) => status!.version)));
  const counts = `${well.length} of ${all.length} ${plural(well.length, "runs", "run")} ${versions}`;
  const text =
    well.length === all.length
      ? `${counts}, reach each other, and have the same methodology and time`
      : `${counts} and ${plural(well.length, "is", "are")} ready`;
  return [{ state: "ok", text }, ...findings];
}

function completeFault({ stopsVote: _, state, text, consequence, ...rest }: Fault, ofAbsence: string): Finding {
  return { state, text, consequence: consequence ?? ofAbsence, ...rest };
}

/** What the ready signers say about an oracle's peer port. One that is not ready may only repeat an old result. */
export function askWitnesses(signer: string, all: readonly Asked[]) {
  const witnesses = all
    .filter(isAnswering)
    .filter((one) => one.signer !== signer && one.status.isSigner && one.status.blockCount !== null);
  const failing = witnesses.filter((one) => !["reached", "unknown"].includes(peerStateAt(one, signer)));
  const reachingCount = witnesses.filter((one) => peerStateAt(one, signer) === "reached").length;
  return { isReached: reachingCount > 0, reachingCount, failing };
}

/** An oracle whose public address is down still votes while its peers reach it. One of them can lie, so most must say so. */
function isCutOff({ signer, silence, finding }: Asked, all: readonly Asked[]): boolean {
  const { isReached, reachingCount, failing } = askWitnesses(signer, all);
  const isSilent = silence !== undefined || finding?.state === "fail";
  return isSilent ? reachingCount <= failing.length : !isReached && failing.length > 0;
}

function peerStateAt({ status }: Answering, signer: string): PeerState {
  return status.peers.find((peer) => isSameAddress(peer.signer, signer))?.state ?? "unknown";
}

/** The faults that an oracle's own status shows. */
export async function ownFindings(
  network: Network | undefined,
  { signer, name, card, status, aheadSec = 0 }: Answering,
): Promise<Fault[]> {
  const findings: Fault[] = [];
  const watch = (key: string, ...needs: string[]) => ({
    key: `${signer}/${key}`,
    needs: [`status ${signer}`, ...needs],
  });
  const lag =
    status.blockCount === null || network === undefined ? undefined : await lagText(network, status.blockCount);
  if (status.blockCount === null)
    findings.push({
      state: "fail",
      text: `${name} is not ready: it lacks its database, its node or some events`,
      remedy: `Its firm reads its log, and runs ${ORACLE_CHECK}`,
      stopsVote: true,
      watch: watch("unready"),
    });
  else if (lag !== undefined)
    findings.push({
      state: "warn",
      text: `${name} is ${lag}`,
      remedy: `Its firm checks its node, and runs ${ORACLE_CHECK}`,
      stopsVote: true,
      watch: watch("lag", "chain"),
    });
  else if (!status.isSigner)
    findings.push({
      state: "warn",
      text: `${name} has not read yet that it is a signer`,
      remedy: `If this lasts, its firm runs ${ORACLE_CHECK}`,
      stopsVote: true,
      watch: watch("unaware"),
    });
  // This machine's clock or the newest block can be the one that is off, so an oracle is wrong only against both.
  if (network !== undefined && Math.min(Math.abs(aheadSec), Math.abs(aheadSec + network.headAgeSec)) > CLOCK_SEC)
    findings.push({
      state: "fail",
      text: `the clock of ${name} is ${spanText(Math.abs(aheadSec))} ${aheadSec > 0 ? "ahead" : "behind"}`,
      consequence: "It may refuse readings, and vote too early or too late",
      remedy: "Its firm runs an NTP client on that machine",
      watch: watch("clock", "chain"),
    });
  if (card !== undefined && !isSameAddress(status.gasAddress, card.gasAddress))
    findings.push({
      state: "warn",
      text: `${name} pays with ${status.gasAddress}, but its card names ${card.gasAddress}, which others fund and watch`,
      consequence: "Its gas can run out although the other key is funded",
      remedy: `Its firm runs ${NEW_CARD}`,
      watch: watch("gasAddress"),
    });
  return findings;
}

/** By signer: those whose methodology is not that of most others. In a tie, all are named. */
function methodologyFindings(answering: readonly Answering[], reportedHash: string | undefined): Map<string, Fault> {
  const weightOf = (hash: string) =>
    answering.filter(({ status }) => status.methodologyHash === hash).length + (hash === reportedHash ? 0.5 : 0);
  const hashes = [...new Set(answering.map(({ status }) => status.methodologyHash))];
  const usual = hashes.find((hash) => hashes.every((other) => other === hash || weightOf(other) < weightOf(hash)));
  return new Map(
    answering
      .filter(({ status }) => status.methodologyHash !== usual)
      .map(({ signer, name, status: { methodologyHash } }) => {
        const others = answering.filter(({ status }) => status.methodologyHash !== methodologyHash);
        const text = `${name} has another methodology (${methodologyHash.slice(0, 10)}…) than ${namesOf(others)}, so they refuse each other's reports`;
        const remedy = "Its firm copies the platform's methodology.json, and restarts the oracle";
        const needs = [signer, ...others.map((one) => one.signer)].map((one) => `status ${one}`);
        return [signer, { state: "fail", text, remedy, watch: { key: `${signer}/methodology`, needs } }];
      }),
  );
}

/** What the other oracles say about this one's peer port. A stopped oracle gets one line, not one for each port. */
function reachFindings({ signer, name, card, silence }: Asked, answering: readonly Answering[]): Fault[] {
  const askers = answering.filter((one) => one.signer !== signer && one.status.isSigner);
  const byState = Map.groupBy(askers, (one) => peerStateAt(one, signer));
  const { isReached } = askWitnesses(signer, answering);
  const watch = { key: `${signer}/silent`, needs: [`card ${signer}`] };
  if (silence !== undefined)
    return [
      isReached
        ? {
            state: "fail",
            text: `${name} does not answer at its public address (${silence}), although its peers last reached it`,
            consequence: `${NO_READINGS}. If it has stopped, it does not vote either`,
            remedy: "Its firm starts the oracle if it has just stopped, or else checks its proxy and firewall",
            watch,
          }
        : {
            state: "fail",
            text: `${name} does not answer (${silence})`,
            remedy: `Its firm starts \`rackbond oracle\`, or reads its log and runs ${ORACLE_CHECK}`,
            watch,
          },
    ];
  const port = `the peer port of ${name}`;
  const theirList = "copy the platform's newest oracles.json, or correct RACKBOND_PEERS";
  const words = (who: string): Record<Exclude<PeerState, "reached">, [text: string, remedy: string]> => ({
    unknown: [
      `${port} has not been checked by ${who} yet`,
      `If this lasts for a minute, have ${who} run ${ORACLE_CHECK}`,
    ],
    silent: [
      `${port} is closed to ${who}`,
      isReached
        ? `Others reach it, so have ${name} check its firewall, and have ${who} ${theirList}`
        : `Its firm opens ${card?.peerUrl ?? "it"} to the other oracles, and checks RACKBOND_PEER_PORT and its proxy. If they are in order, its voting process may hang, so it runs ${ORACLE_CHECK}`,
    ],
    refused: [`${port} refuses the token of ${who}`, `Have ${name} check that it follows this deployment's chain`],
    wrongPort: [
      `something other than ${port} answers ${who}`,
      `Have ${name} check that its peer URL leads to RACKBOND_PEER_PORT, and have ${who} ${theirList}`,
    ],
    noAddress: [`the address of ${port} is not known to ${who}`, `Have ${who} ${theirList}`],
    itself: [`the address of ${port} leads ${who} back to itself`, `Have ${who} ${theirList}`],
  });
  return [...byState].flatMap(([state, group]): Fault | [] => {
    if (state === "reached") return [];
    const [text, remedy] = words(namesOf(group))[state];
    const key = `${signer}/peer/${state}`;
    const needs = [`answer ${signer}`, ...group.map((one) => `status ${one.signer}`)];
    const weakened = { consequence: "These oracles may not hear each other, so reports can stop if another one fails" };
    if (state === "unknown")
      return { state: "warn", text, ...weakened, remedy, watch: { key, needs, unknown: [`peer ${signer}`] } };
    const own = { key, needs: [...needs, `peer ${signer}`] };
    return { state: "fail", text, ...(isReached && weakened), remedy, watch: own };
  });
}
