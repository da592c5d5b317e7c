import { facilitiesOf } from "../../exit/places.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { PERMITS, selectorOf } from "../../protocol/permits.ts";
import { ADMIN_ROLE_ID, PUBLIC_ROLE_ID } from "../../protocol/restricted.ts";
import { holdersOf, isHandedOver, judgeHolders, type Holder } from "../../protocol/roleHolders.ts";
import { searchedEvents } from "../../protocol/searches.ts";
import { readAgentSeat } from "../../protocol/securityAgent.ts";
import { hasRealMoney } from "../../protocol/testMoney.ts";
import { joinSentences, type Finding } from "../../status/findings.ts";
import { listAgentFindings } from "../../status/securityAgent.ts";
import type { Governance } from "../govern/authority.ts";
import { reviewLending } from "../govern/lending.ts";
import { listChangedRules } from "./accessRules.ts";

// There is one kind of real deployment: guarded, with the table's access rules, and handed over before its first facility.

/** Prints each departure from that, and lists it among `faults`. Bonds come later, so they are not judged. */
export async function reviewProfile(governance: Governance) {
  const { chainId, addresses } = governance.deployment;
  const [isReal, holders] = [await hasRealMoney(governance), await holdersOf(governance)];
  const facilities = (await facilitiesOf(governance, {})).map(({ address }) => address);
  const changedRules = await listChangedRules(governance);
  const { faults: unsafe, ...lending } = await reviewLending(governance);
  const areHoldersJudged = !isLocalChain(chainId) && (isHandedOver(holders) || (isReal && facilities.length > 0));
  const findings: Finding[] = [
    ...(await listAgentFindings(governance, await readAgentSeat(governance, searchedEvents), facilities)),
    ...(await checkPermits(governance, holders, isReal)),
    ...changedRules.map((change) =>
      describeFault(`an access rule was changed: ${change}`, "Have the administrator restore it"),
    ),
    ...unsafe.map((fault) => describeFault(`lending is unsafe: ${fault}`)),
    ...(areHoldersJudged ? judgeHolders(holders, addresses) : []).map(({ en }) => describeFault(en.slice(0, -1))),
  ];
  for (const finding of findings)
    process.stderr.write(`${finding.state === "fail" ? "Fault" : "Warning"}: ${joinSentences(finding)}.\n`);
  const faults = findings.filter(({ state }) => state === "fail").map(({ text }) => text);
  return { isHandedOver: isHandedOver(holders), ...lending, changedRules, faults };
}

function describeFault(text: string, remedy?: string): Finding {
  return { state: "fail", text, ...(remedy !== undefined && { remedy }) };
}

/**
 * A permit without a role is everybody's, which passes only without real money. The administrator may open GPU-hours and
 * power to anybody, but not facilities without listed lots.
 */
async function checkPermits({ contracts, deployment }: Governance, holders: readonly Holder[], isReal: boolean) {
  const findings: Finding[] = [];
  for (const permit of Object.values(PERMITS)) {
    const [selector, isClosed] = [selectorOf(permit), permit === PERMITS.CLOSED];
    const roleId = await contracts.authority.getTargetFunctionRole(deployment.addresses[permit.contract]!, selector);
    const isOpen = roleId === ADMIN_ROLE_ID || (isClosed && roleId === PUBLIC_ROLE_ID);
    const accounts = holders.filter((one) => one.roleId === roleId).map(({ account }) => account);
    if (isOpen ? !isReal : !isClosed || accounts.length === 0) continue;
    const held = `the permit ${permit.signature.slice(0, -2)} is held by ${isOpen ? "everybody" : accounts.join(", ")}`;
    const call = isOpen
      ? `authority.setTargetFunctionRole ${permit.contract} ${selector} ${permit.roleId}`
      : `authority.revokeRole ${roleId} ${accounts[0]}`;
    const text = isClosed ? `${held}, so a facility without listed lots or bonds can be created` : held;
    findings.push(describeFault(text, `Have the administrator call: ${call}`));
  }
  return findings;
}
