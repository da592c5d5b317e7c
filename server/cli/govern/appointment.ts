import { formatUnits } from "ethers";

import { readTokenStatus } from "../../actions/stablecoin/tokenStatus.ts";
import { Failure } from "../../base/failure.ts";
import { inTurn } from "../../chain/events.ts";
import {
  buildBondCheck,
  buildCheckApproval,
  CHECK_ASSETS,
  isBondCheck,
  isSameCall,
} from "../../protocol/bondChecks.ts";
import { answerOr, INTERFACES } from "../../protocol/contracts.ts";
import { accessOf, proposalId, type Governance, type OfficeCall } from "./authority.ts";
import { actsOf, cancelling, proposing, type Act, type Additions } from "./transactions.ts";

// The checks of new oracles' bonds are proposed, executed and cancelled together with their appointment. A missing bond
// or an obstacle to a check can be accepted, because a stolen key must be replaceable while the token refuses payments.

const SET_CONFIG = INTERFACES.telemetry.getFunction("setConfig");
const NOT_ADMITTED = "only the administrator can do that";
const NOT_PROPOSED = "the checks were not proposed with it; cancel it and propose it again";

interface Coming {
  readonly signer: string;
  readonly bondId: string;
  /** `leaving`: the bond has enough money only with what its owners have given notice for. */
  readonly state: "standing" | "leaving" | "short";
}

function findAppointment(telemetry: string, acts: readonly Act[]): Act | undefined {
  return acts.findLast(({ to, data }) => to === telemetry && data.startsWith(SET_CONFIG.selector));
}

/** Whether these acts make new oracles signers now. A bond can still come while that is only proposed. */
export function isAppointing({ deployment }: Governance, acts: readonly Act[]): boolean {
  return findAppointment(deployment.addresses.telemetry, acts)?.verb === "call";
}

/** The calls that go with a `setConfig` among these acts. Refuses a new oracle that has asked for its bond back. */
export async function planBondChecks(governance: Governance, from: string, acts: readonly Act[]): Promise<Additions> {
  const { addresses } = governance.deployment;
  const act = findAppointment(addresses.telemetry, acts);
  const coming = act === undefined ? [] : await readComing(governance, act);
  if (act === undefined || coming.length === 0) return { calls: [], warnings: [] };
  const proposer = act.proposer ?? from;
  const buildChecks = (oracles: readonly Coming[]) =>
    oracles.flatMap(({ bondId }) => buildBondCheck(addresses, bondId));
  const approval = buildCheckApproval(addresses);
  const proposed = await findProposed(governance, proposer, [approval, ...buildChecks(coming)]);
  const cancelBeside = (kept: readonly OfficeCall[]) =>
    leaveOut(proposed, [...acts, ...kept]).map((call) => cancelling(governance, proposer, call));
  if (act.verb === "cancel") return { calls: cancelBeside([]), warnings: [] };

  const warnings = judgeBonds(coming);
  const warningsWith = (obstacle: string | undefined) =>
    obstacle === undefined
      ? warnings
      : [
          ...warnings,
          `A new oracle can give notice for its bond until it is appointed, and the appointment cannot check that: ${obstacle}.`,
        ];
  // A bond, and the money for its check, can still come during the delay.
  const checked = act.verb === "propose" ? coming : coming.filter(({ state }) => state === "standing");
  if (checked.length === 0) return { calls: cancelBeside([]), warnings };
  const funds = await readFunds(governance, checked.length);
  const checks = [...(funds.isApproved ? [] : [approval]), ...buildChecks(checked)];
  const { isMember, delaySec } = await accessOf(governance, from, checks.at(-1)!);
  if (!isMember) return { calls: [], warnings: warningsWith(NOT_ADMITTED) };
  if (act.verb === "propose") {
    // An earlier proposal of a check could expire too soon, so it is replaced.
    const proposals = leaveOut(checks, acts).map((call) => proposing(governance, call, act.wishedAt));
    return { calls: [...cancelBeside([]), ...proposals], warnings: warningsWith(funds.obstacle) };
  }
  const obstacle = delaySec > 0 && leaveOut(checks, proposed).length > 0 ? NOT_PROPOSED : funds.obstacle;
  const made = obstacle === undefined ? checks : [];
  return { calls: [...leaveOut(made, acts), ...cancelBeside(made)], warnings: warningsWith(obstacle) };
}

/** Moves a result's checks of bonds out of its `calls`, because a script may execute or cancel each of those by its id. */
export function setChecksApart<Result extends { readonly transaction: OfficeCall; readonly calls: readonly object[] }>(
  governance: Governance,
  result: Result,
): Result & { readonly bondChecks?: readonly object[] } {
  const areChecks = actsOf(governance, result.transaction).map((act) =>
    isBondCheck(governance.deployment.addresses, act),
  );
  if (!areChecks.includes(true)) return result;
  const calls = result.calls.filter((_, place) => !areChecks[place]);
  return { ...result, calls, bondChecks: result.calls.filter((_, place) => areChecks[place]) };
}

function leaveOut(calls: readonly OfficeCall[], others: readonly OfficeCall[]): OfficeCall[] {
  return calls.filter((call) => !others.some((other) => isSameCall(other, call)));
}

async function findProposed({ contracts }: Governance, proposer: string, calls: readonly OfficeCall[]) {
  const readyAt = await inTurn(calls, (call) => contracts.authority.getSchedule(proposalId(proposer, call)));
  return calls.filter((_, place) => readyAt[place] !== 0n);
}

function judgeBonds(coming: readonly Coming[]): string[] {
  const leaving = coming.find(({ state }) => state === "leaving");
  if (leaving !== undefined)
    throw new Failure(
      "Govern_OracleBond",
      `the oracle ${leaving.signer} has asked for its bond back, and could take it as soon as it is removed; have it post the bond again with \`rackbond oracle bond\`, or appoint another oracle`,
    );
  return coming
    .filter(({ state }) => state === "short")
    .map(
      ({ signer }) =>
        `The oracle ${signer} lacks its bond, so a fault would cost it less or nothing. Have it run \`rackbond oracle bond\` before it is appointed.`,
    );
}

/** The oracles that a call of `setConfig` adds. */
async function listComing({ telemetry }: Governance["contracts"], { data }: OfficeCall): Promise<string[]> {
  let named: Set<string>;
  try {
    named = new Set(INTERFACES.telemetry.decodeFunctionData(SET_CONFIG, data)[0] as string[]);
  } catch {
    return []; // A malformed proposal must be cancellable too.
  }
  const signers = await telemetry.signers();
  return [...named].filter((signer) => !signers.includes(signer));
}

/** The same with their bonds. None if the deployment asks for no bond. */
async function readComing({ contracts }: Governance, call: OfficeCall): Promise<Coming[]> {
  const { bonds } = contracts;
  const coming = await listComing(contracts, call);
  const requiredAssets = coming.length === 0 ? 0n : await answerOr(bonds.requiredOracleAssets(), 0n);
  if (requiredAssets === 0n) return [];
  return await inTurn(coming, async (signer): Promise<Coming> => {
    const bondId = await bonds.oracleBondId(signer);
    if ((await bonds.standingAssets(bondId)) >= requiredAssets) return { signer, bondId, state: "standing" };
    return { signer, bondId, state: (await bonds.slashableAssets(bondId)) >= requiredAssets ? "leaving" : "short" };
  });
}

/** Whether the access manager has given its allowance, and what keeps it from paying for so many checks. */
async function readFunds({ contracts, deployment, provider, assetDecimalCount }: Governance, count: number) {
  const { asset, authority, bonds } = deployment.addresses;
  const token = contracts.classToken(asset); // only its ERC-20 functions are used
  const [heldAssets, allowedAssets, { isPaused, blocklisted = [], feeBps = 0n }] = await Promise.all([
    token.balanceOf(authority),
    token.allowance(authority, bonds),
    readTokenStatus(provider, asset, [authority, bonds]),
  ]);
  const neededAssets = CHECK_ASSETS * BigInt(count);
  const obstacle = [
    (isPaused === true || blocklisted.length > 0 || feeBps > 0n) &&
      "the token is paused, takes a fee, or blocklists the access manager or the bonds",
    heldAssets < neededAssets &&
      `the access manager needs ${formatUnits(neededAssets, assetDecimalCount)} of the token ${asset} for it, so first send that much to ${authority} from any account`,
  ].find((one) => one !== false);
  return { isApproved: allowedAssets >= neededAssets, obstacle };
}
