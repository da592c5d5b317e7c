import { readCardList } from "../base/cardFiles.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { isPrivateHost } from "../base/outbound.ts";
import { connectChain } from "../chain/provider.ts";
import { parseDeployment, type Deployment } from "../protocol/deployment.ts";
import { parseCardList, verifyCardList, type CardList } from "../protocol/oracleCards.ts";
import { KEEPER_STATUS_PATH, KeeperStatusSchema, type KeeperStatus } from "../schemas/status.ts";
import { TIMEOUT_MS, serverAt, type Server } from "./asking.ts";
import { firmsOf } from "./cards.ts";
import { judgeCertificates, listPorts, readCertificates } from "./certificates.ts";
import { bondFindings, gasFindings, readGasKeys, reportFindings, listRoleFindings, type GasKey } from "./contracts.ts";
import { differenceFindings, findUncreatedMarkets } from "./differences.ts";
import { ORACLE_CHECK, checked, type CheckLine, type Finding } from "./findings.ts";
import { checkKeepers, listKeepers } from "./keepers.ts";
import { chainFinding, isOfDeployment, isSameAddress, readNetwork, type Firm, type Network } from "./network.ts";
import { askOracle, oracleFindings } from "./oracles.ts";
import { newestReportOf, portalAway, portalFinding, type NewestReport } from "./portal.ts";
import { QUORUM_KEY } from "./quorum.ts";

// All checks of a network, for `rackbond deploy status` and `rackbond notify`. They only read.

export interface Target {
  readonly api: string;
  readonly rpc: string | readonly string[];
  /** The user's own deployment, with which the portal's is compared. */
  readonly deployment?: Deployment | undefined;
  /** The user's own list of cards. */
  readonly listFile?: string | undefined;
  readonly allowPrivate?: boolean | undefined;
  /** The report address of the only oracle that matters, besides the quorum. The platform's services are then left out. */
  readonly onlyOracle?: string | undefined;
}

/** What a check has learned. The next one uses it in place of a portal or a node that is away. */
export interface Known {
  readonly deployment?: Deployment | undefined;
  readonly list?: CardList | undefined;
  readonly signers?: readonly string[] | undefined;
}

export interface Checked {
  readonly lines: CheckLine[];
  readonly known: Known;
  /** What could not be learned, in the names that a line's `watch.needs` uses. */
  readonly unknown: ReadonlySet<string>;
}

/** What a portal that answers has said. */
interface PortalFacts {
  readonly server: Server;
  readonly served: Deployment;
  readonly list: CardList | undefined;
  readonly keeper: KeeperStatus | undefined;
  readonly newest: NewestReport | undefined;
}

/** What the checks start from. */
interface Facts {
  readonly deployment: Deployment | undefined;
  readonly network: Network | undefined;
  readonly portal: PortalFacts | undefined;
  readonly known: Known;
}

const SUBJECTS = ["Chain", "Oracles", "Reports", "Portal", "Keeper", "Certificates", "Bonds", "Gas", "Roles"] as const;
type Subject = (typeof SUBJECTS)[number];
type Checks = Partial<Record<Subject, () => Finding | Finding[] | Promise<Finding | Finding[]>>>;
const PLATFORM_SUBJECTS: readonly Subject[] = ["Reports", "Portal", "Keeper", "Roles"];

export async function checkNetwork(target: Target, before: Known = {}): Promise<Checked> {
  const own = target.deployment;
  const server = serverAt(target.api, "--api", true);
  const checks: Checks = {};
  const differences: Finding[] = [];
  const noPortal = (error: unknown) => void (checks.Portal = () => [portalAway(error), ...differences]);
  const served = await servedDeployment(server, own).catch(noPortal);
  const portal = served && (await askPortal(server, served).catch(noPortal));
  const deployment = own ?? served ?? before.deployment;
  const noChain = (error: unknown) =>
    void (checks.Chain = () => ({
      state: "fail",
      text: messageOf(error),
      consequence: "Reports, bonds and gas are not checked, and services that use only this node stand still",
      remedy: "Check the node and its address",
      watch: { key: "away", unknown: ["Chain"] },
    }));
  const limits = { startBlock: deployment?.startBlock ?? 0, timeoutMs: TIMEOUT_MS, patienceMs: TIMEOUT_MS };
  const provider = deployment && (await connectChain(target.rpc, deployment.chainId, limits).catch(noChain));
  try {
    const network = provider && (await readNetwork(deployment, provider).catch(noChain));
    if (own !== undefined && served !== undefined)
      differences.push(...differenceFindings(own, served, await findUncreatedMarkets(own, served, network)));
    if (network !== undefined) checks.Chain = () => chainFinding(network);
    if (portal !== undefined)
      checks.Portal = async () => [
        await portalFinding(server, network, portal.newest).catch(portalAway),
        ...differences,
      ];
    // Operators get the portal's list, so the file's is read only in its absence.
    const list = portal?.list ?? (target.listFile === undefined ? undefined : readCardList(target.listFile));
    const known = {
      deployment: served ?? before.deployment,
      list: list ?? (portal === undefined ? before.list : undefined),
      signers: network?.signers ?? before.signers,
    };
    const unknown = new Set([...(portal === undefined ? ["portal"] : []), ...(network === undefined ? ["chain"] : [])]);
    Object.assign(checks, await prepareChecks(target, { deployment, network, portal, known }, unknown));

    const remedy =
      deployment === undefined ? "Give --deployment to check the chain and the oracles without it" : undefined;
    const lacking = deployment !== undefined && network === undefined ? "chain" : "portal";
    const isWhole = target.onlyOracle === undefined || deployment === undefined;
    const checking = SUBJECTS.filter((subject) => isWhole || !PLATFORM_SUBJECTS.includes(subject)).map((subject) => {
      const unchecked = (): Finding => ({
        state: "warn",
        text: `not checked without the ${subject === "Keeper" ? "portal" : lacking}`,
        remedy: subject === "Chain" ? remedy : undefined,
        watch: { unknown: [subject] },
      });
      return checked(subject, checks[subject] ?? unchecked);
    });
    const lines = (await Promise.all(checking)).flat();
    for (const name of lines.flatMap(({ watch }) => watch?.unknown ?? [])) unknown.add(name);
    return { lines, known, unknown };
  } finally {
    provider?.destroy();
  }
}

async function servedDeployment(server: Server, own: Deployment | undefined): Promise<Deployment> {
  const served = await server.json("/v1/deployment");
  if (served === undefined) throw new Error("no Rackbond server answers at this address");
  const deployment = parseDeployment(served);
  if (own !== undefined && !isOfDeployment(own, { chainId: deployment.chainId, ...deployment.addresses }))
    throw new Failure("Config_Deployment", "the portal serves another deployment than the file; check --deployment");
  return deployment;
}

async function askPortal(server: Server, served: Deployment): Promise<PortalFacts> {
  const [listed, keeper, newest] = await Promise.all([
    server.json("/v1/oracles"),
    server.get(KEEPER_STATUS_PATH, KeeperStatusSchema),
    newestReportOf(server),
  ]);
  const { cards } = Object(listed) as { cards?: unknown };
  return { server, served, keeper, newest, list: Array.isArray(cards) ? parseCardList({ cards }) : undefined };
}

/** The firms, and what is wrong with their list. Without the chain, the last known signers or the cards stand in. */
function nameFirms({ deployment, network, portal, known }: Facts): { firms: Firm[]; findings: Finding[] } {
  if (deployment === undefined) return { firms: [], findings: [] };
  const listed = () => verifyCardList(known.list ?? { cards: [] }, deployment.chainId).cards;
  const signers = known.signers ?? listed().map(({ reportAddress }) => reportAddress);
  const { firms, findings } = firmsOf({ deployment, signers }, known.list);
  if (portal !== undefined && portal.list === undefined && firms.some(({ card }) => card !== undefined))
    findings.push({
      state: "warn",
      text: "the portal does not serve the list of cards, so operators cannot find the oracles",
      consequence: "New agents get no addresses for their readings",
      remedy: "The platform upgrades the API, and puts oracles.json beside its deployment file",
      watch: { key: "unpublished", needs: ["portal", "chain"] },
    });
  return { firms, findings: network === undefined ? [] : findings };
}

/** The fault of a firm whose own oracle cannot be asked. */
function describeUnlisted(address: string, isSigner: boolean): Finding {
  const watch = { key: "unlisted", unknown: ["Oracles"] };
  if (isSigner)
    return {
      state: "fail",
      text: `the oracle ${address} has no card in the list`,
      consequence: "It is not watched, and new agents send it nothing",
      remedy: "Its firm sends its card to the platform, which runs `rackbond deploy oracles`",
      watch,
    };
  return {
    state: "fail",
    text: `the oracle ${address} is no signer on the chain`,
    consequence: "Its vote does not count",
    remedy: `Its firm runs ${ORACLE_CHECK}`,
    watch,
  };
}

/** Asks the oracles, and returns the checks that the facts allow. Adds the oracles that gave no answer to `unknown`. */
async function prepareChecks(target: Target, facts: Facts, unknown: Set<string>): Promise<Checks> {
  const { deployment, network, portal } = facts;
  const { onlyOracle } = target;
  const isWhole = onlyOracle === undefined;
  const { firms, findings } = nameFirms(facts);
  const isWatched = ({ signer }: Firm) => isWhole || isSameAddress(signer, onlyOracle);
  const isAllAllowed = target.allowPrivate === true || isPrivateHost(new URL(target.api));
  // A firm that names its own oracle trusts that card.
  const isPrivateAllowed = (firm: Firm) => isAllAllowed || (!isWhole && isWatched(firm));

  const certificates = readCertificates([
    ...(isWhole ? [{ name: "the portal", url: target.api, isPrivateAllowed: true }] : []),
    ...firms.filter(isWatched).flatMap((firm) => listPorts(firm, isPrivateAllowed(firm))),
  ]);
  const checks: Checks = { Certificates: async () => judgeCertificates(await certificates) };
  if (deployment === undefined) return checks;

  const oracles = await Promise.all(firms.map((firm) => askOracle({ deployment }, firm, isPrivateAllowed(firm))));
  for (const { signer, card, status, silence } of oracles) {
    if (card === undefined) unknown.add(`card ${signer}`);
    if (status === undefined) unknown.add(`status ${signer}`);
    if (silence !== undefined) unknown.add(`answer ${signer}`);
  }
  const watched = oracles.filter(isWatched);
  const judged = oracleFindings(network, oracles, portal?.newest?.report.methodologyHash);
  const isQuorum = ({ watch }: Finding) => watch?.key === QUORUM_KEY;
  const isQuorumLost = (await judged.catch(() => [])).some(isQuorum);
  if (network !== undefined || watched.some(({ card }) => card !== undefined))
    checks.Oracles = async () => {
      const found = await judged;
      if (isWhole) return [...found, ...findings];
      const [own] = watched;
      if (own?.card === undefined) return describeUnlisted(onlyOracle, own !== undefined);
      return found.filter((one) => isQuorum(one) || one.watch?.key?.startsWith(own.signer));
    };

  const keepers = isWhole ? listKeepers(portal?.keeper) : [];
  const keys: GasKey[] = [
    ...watched.map(({ name, signer, card, status }): GasKey => {
      return { name, holder: signer, duty: "oracle", address: status?.gasAddress ?? card?.gasAddress };
    }),
    ...keepers.map(({ name, keeper }, index): GasKey => {
      return { name, holder: `keeper/${index}`, duty: "keeper", address: keeper?.gasAddress };
    }),
  ];
  const gasKeys = network && readGasKeys(network, keys);
  const keeperKeys = (await gasKeys?.catch(() => undefined))?.slice(watched.length) ?? [];
  const gasHourCounts = keeperKeys.map(({ runway }) => runway?.hourCount);
  if (portal !== undefined)
    checks.Keeper = () => checkKeepers({ status: portal.keeper, served: portal.served, network, gasHourCounts });
  if (network === undefined) return checks;
  checks.Reports = () => reportFindings(network, portal?.newest, isQuorumLost);
  checks.Bonds = () => bondFindings(network, watched);
  checks.Gas = async () => gasFindings(await gasKeys!);
  checks.Roles = () => listRoleFindings(network, portal?.server);
  return checks;
}
