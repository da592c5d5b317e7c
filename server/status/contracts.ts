import { Type } from "typebox";

import { PUBLIC_GRACE_SEC } from "../base/hourPace.ts";
import {
  GAS_CONSEQUENCES,
  gasFinding,
  readGasCosts,
  readGasRunway,
  type GasDuty,
  type GasRunway,
} from "../chain/gasRunway.ts";
import { ROLES } from "../deploy/governance.ts";
import { ZERO_BYTES32 } from "../protocol/bytes.ts";
import { utcText } from "../protocol/calendar.ts";
import { answerOr } from "../protocol/contracts.ts";
import { shortOracleBondsOf } from "../protocol/oracleBonds.ts";
import { counted } from "../protocol/plural.ts";
import { isOlderSystem } from "../protocol/released.ts";
import { Address, U64 } from "../protocol/schemaTypes.ts";
import { readSeatAmong } from "../protocol/securityAgent.ts";
import { isTestMoney } from "../protocol/testMoney.ts";
import { epochEndAt } from "../protocol/units.ts";
import type { Finding } from "./findings.ts";
import type { Server } from "./asking.ts";
import { namesOf, spanText, type Firm, type Network } from "./network.ts";
import type { NewestReport } from "./portal.ts";
import { describeDeadline } from "./quorum.ts";
import { listAgentFindings } from "./securityAgent.ts";

// What the chain says about reports, bonds, gas and roles.

/** After the grace period the oracles vote, each has a minute to send the report, and one may have just started. */
const LATE_SEC = PUBLIC_GRACE_SEC + 900;
/** As in the alert RackbondReportLate. */
const OVERDUE_SEC = 3_600;
const INCIDENTS = "docs/guide/running/incidents.md";

export async function reportFindings(
  network: Network,
  newest: NewestReport | undefined,
  isQuorumLost: boolean,
): Promise<Finding[]> {
  const { contracts, head } = network;
  const { telemetry, registry } = contracts;
  const [lastEpoch, startEpoch, reportedUntilAt, haltedFromEpoch, configDigest, expiresAt, lotCount] =
    await Promise.all([
      telemetry.lastEpoch(),
      telemetry.startEpoch(),
      telemetry.reportedUntilAt(),
      telemetry.haltedFromEpoch(),
      telemetry.configDigest(),
      answerOr(telemetry.configExpiresAt(), 0n),
      registry.lotCount(),
    ]);
  if (haltedFromEpoch !== 0n)
    return [
      {
        state: "fail",
        text: "telemetry is halted",
        consequence: "No report is accepted and no hourly rent is invoiced, so a deal that lives on it can default",
        remedy: `Follow ${INCIDENTS}`,
        watch: { key: "halted", unknown: ["Reports"] },
      },
    ];
  if (configDigest === ZERO_BYTES32 || (expiresAt !== 0n && head.timeAt >= expiresAt))
    return [
      {
        state: "fail",
        text: "no set of oracles is in force, so no report is accepted",
        consequence: await describeDeadline(network),
        remedy: `The administrator calls setConfig (${INCIDENTS})`,
        watch: { key: "config", unknown: ["Reports"] },
      },
    ];

  const findings: Finding[] = [];
  const dueAt = epochEndAt(lastEpoch + 1n);
  const waitedSec = head.timeAt - Number(dueAt);
  const ended = `the newest hour ended ${spanText(Math.max(0, head.timeAt - Number(epochEndAt(lastEpoch))))} ago`;
  const counts = newest?.epoch === String(lastEpoch) ? newest : undefined;
  if (waitedSec > LATE_SEC)
    findings.push({
      state: waitedSec > OVERDUE_SEC ? "fail" : "warn",
      text: `the hour that ended ${spanText(waitedSec)} ago has no report`,
      consequence: await describeDeadline(network),
      remedy: "Mend what the lines on oracles and gas name, or else have the firms read their logs",
      watch: { key: "late", unknown: ["coverage"] },
    });
  else if (isQuorumLost)
    findings.push({
      state: "warn",
      text:
        lastEpoch < startEpoch
          ? "none yet, and none comes without a quorum"
          : `${ended}, and no other is reported without a quorum`,
      watch: { unknown: ["coverage", "skipped"] },
    });
  else if (lastEpoch < startEpoch)
    findings.push({
      state: "todo",
      text: `none yet; the first comes within a quarter of an hour after ${utcText(dueAt)}`,
    });
  else if (reportedUntilAt < epochEndAt(lastEpoch))
    findings.push({
      state: "warn",
      text: `${ended}, and was skipped`,
      consequence: "That hour earns no hourly rent, and gives no credit for downtime",
      remedy: "Have the firms read their logs",
      watch: { key: "skipped", needs: ["skipped"], unknown: ["coverage"] },
    });
  else if (counts === undefined)
    findings.push({
      state: "ok",
      text: `${ended}; its GPUs are not checked, because the portal does not show it`,
      watch: { unknown: ["coverage"] },
    });
  else findings.push(coverageFinding(ended, counts, lotCount));

  if (lotCount === 0n)
    findings.push({
      state: "todo",
      text: "no lot is registered",
      remedy: "An operator runs `rackbond operator register`, and then `rackbond agent` on each host",
    });
  return findings;
}

function coverageFinding(ended: string, report: NewestReport, lotCount: bigint): Finding {
  const { devicesRegisteredCount: allCount, devicesReportingCount: reportingCount } = report;
  if (allCount === "0") {
    const remedy = lotCount === 0n ? undefined : "Keep the agents running until the next report";
    return { state: "todo", text: `${ended}, without any GPU`, remedy };
  }
  const text = `${ended}, with ${reportingCount} of ${counted(allCount, "GPU")}`;
  if (reportingCount === allCount) return { state: "ok", text };
  return {
    state: "warn",
    text,
    consequence: "The missing GPUs count as down, which can cost rent and breach a covenant",
    remedy: "The operators run `rackbond agent check` on the hosts that are missing",
    watch: { key: "coverage", needs: ["coverage"] },
  };
}

export async function bondFindings(
  { contracts, deployment, provider, signers }: Network,
  firms: readonly Firm[],
): Promise<Finding[]> {
  const [short, isTest] = await Promise.all([
    shortOracleBondsOf(contracts, signers),
    isTestMoney(provider, deployment.addresses.asset),
  ]);
  const lacking = firms.filter(({ signer }) => short.some((one) => one.signer === signer));
  const findings: Finding[] = [];
  if (lacking.length > 0)
    findings.push({
      state: "warn",
      text: `the bond of ${namesOf(lacking)} is missing, too small or being withdrawn`,
      consequence: "A false report would cost that firm less than it should",
      remedy: "Its firm runs `rackbond oracle bond`",
      watch: { key: "short" },
    });
  else findings.push({ state: "ok", text: `all ${firms.length} oracles have the required bond` });
  if (!isTest) return findings;
  const worthless = "bonds are in the test token, which anybody can mint, so they secure nothing";
  return findings.map((finding) => ({ ...finding, state: "warn", text: `${finding.text}; ${worthless}` }));
}

export interface GasKey {
  readonly name: string;
  /** Names its holder for a program. */
  readonly holder: string;
  readonly duty: GasDuty;
  /** Undefined if nothing names it. */
  readonly address: string | undefined;
}

export type ReadGasKey = GasKey & { readonly runway: GasRunway | undefined };

export async function readGasKeys({ provider, contracts }: Network, keys: readonly GasKey[]): Promise<ReadGasKey[]> {
  const costs = await readGasCosts(provider, contracts.registry, contracts.telemetry);
  return await Promise.all(
    keys.map(async (key) => ({
      ...key,
      runway: key.address === undefined ? undefined : await readGasRunway(provider, key.address, key.duty, costs),
    })),
  );
}

export function gasFindings(keys: readonly ReadGasKey[]): Finding[] {
  const known = keys.flatMap(({ runway, ...key }) => (runway === undefined ? [] : { ...key, runway }));
  const unknown = keys.filter(({ runway }) => runway === undefined);
  const findings: Finding[] = known
    .map(({ name, holder, duty, runway }) => ({
      ...gasFinding(`the gas key of ${name}`, runway),
      consequence: GAS_CONSEQUENCES[duty],
      watch: { key: holder, needs: [`gas ${holder}`] },
    }))
    .filter(({ state }) => state !== "ok");
  const [lowest] = known.toSorted((a, b) => a.runway.hourCount - b.runway.hourCount);
  if (findings.length === 0 && lowest !== undefined)
    findings.push(gasFinding(`the lowest of ${counted(known.length, "key")}, that of ${lowest.name},`, lowest.runway));
  if (unknown.length > 0)
    findings.push({
      state: "warn",
      text: `not checked for ${namesOf(unknown)}, whose gas address is not known`,
      watch: { unknown: unknown.map(({ holder }) => `gas ${holder}`) },
    });
  return findings;
}

const RolesSchema = Type.Object({
  items: Type.Array(
    Type.Object({ roleId: U64, members: Type.Array(Type.Object({ account: Address }), { maxItems: 1_000 }) }),
  ),
});
const MAX_ADMIN_COUNT = 20;

/** The portal names the holders, because a search of all events grows with the chain. The chain confirms them. */
export async function listRoleFindings(network: Network, portal: Server | undefined): Promise<Finding[]> {
  const roles = await portal?.get("/v1/access/roles?limit=200", RolesSchema);
  const listNamed = ({ roleId }: { roleId: bigint }) =>
    roles?.items.find((role) => role.roleId === String(roleId))?.members.map(({ account }) => account) ?? [];
  const admins = listNamed(ROLES.ADMIN).slice(0, MAX_ADMIN_COUNT);
  const handOver = await handOverFinding(network, admins);
  // A portal that knows no administrator is missing or late, and that finding says so.
  if (admins.length === 0 || isOlderSystem(network.deployment.addresses)) return [handOver];
  const seat = await readSeatAmong(network, listNamed(ROLES.ENFORCER));
  const facilities = network.deployment.facilities.map(({ address }) => address);
  return [handOver, ...(await listAgentFindings(network, seat, facilities))];
}

async function handOverFinding({ contracts }: Network, named: readonly string[]): Promise<Finding> {
  const { roleId } = ROLES.ADMIN;
  const confirmed = await Promise.all(
    named.map(async (account) => {
      const { isMember, executionDelay } = await contracts.authority.hasRole(roleId, account);
      return isMember ? [{ account, delaySec: Number(executionDelay) }] : [];
    }),
  );
  const [quickest] = confirmed.flat().toSorted((a, b) => a.delaySec - b.delaySec);
  if (quickest === undefined)
    return {
      state: "warn",
      text: "not checked, because the portal names no present administrator",
      remedy: "Run `rackbond govern offices`",
    };
  if (quickest.delaySec > 0)
    return { state: "ok", text: `handed over; the administrator acts after ${spanText(quickest.delaySec)}` };
  return {
    state: "todo",
    text: `the deployer ${quickest.account} still holds them, without a delay`,
    remedy: "Run `rackbond deploy handover`; with real money, do so before the first facility",
  };
}
