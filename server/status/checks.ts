import { readCardList } from "../base/cardFiles.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { isPrivateHost } from "../base/outbound.ts";
import { connectChain } from "../chain/provider.ts";
import { parseDeployment, type Deployment } from "../protocol/deployment.ts";
import { parseCardList, type CardList } from "../protocol/oracleCards.ts";
import { KEEPER_STATUS_PATH, KeeperStatusSchema, type KeeperStatus } from "../schemas/status.ts";
import { checked, type CheckLine, type Finding } from "./findings.ts";
import { TIMEOUT_MS, serverAt, type Server } from "./asking.ts";
import { firmsOf } from "./cards.ts";
import { bondFindings, gasFindings, readGasKeys, reportFindings, roleFinding, type GasKey } from "./contracts.ts";
import { differenceFindings } from "./differences.ts";
import { chainFinding, isOfDeployment, readNetwork, type Network } from "./network.ts";
import { askOracle, oracleFindings } from "./oracles.ts";
import { keeperFinding, newestReportOf, portalAway, portalFinding, type NewestReport } from "./portal.ts";

export interface Target {
  readonly api: string;
  readonly rpc: string;
  readonly deployment?: Deployment | undefined;
  readonly listFile?: string | undefined;
  readonly allowPrivate?: boolean | undefined;
}

/** What a portal that answers has said. */
interface PortalFacts {
  readonly server: Server;
  readonly list: CardList | undefined;
  readonly keeper: KeeperStatus | undefined;
  readonly newest: NewestReport | undefined;
}

const SUBJECTS = ["Chain", "Oracles", "Reports", "Portal", "Keeper", "Bonds", "Gas", "Roles"] as const;
type Subject = (typeof SUBJECTS)[number];
type Checks = Partial<Record<Subject, () => Finding | Finding[] | Promise<Finding | Finding[]>>>;

/** Says where a network stands. It only reads. */
export async function checkNetwork(flags: Target): Promise<CheckLine[]> {
  const own = flags.deployment;
  const server = serverAt(flags.api, "--api", true);
  const checks: Checks = {};
  const differences: Finding[] = [];
  const noPortal = (error: unknown) => void (checks.Portal = () => [portalAway(error), ...differences]);
  const served = await servedDeployment(server, own).catch(noPortal);
  if (own !== undefined && served !== undefined) differences.push(...differenceFindings(own, served));
  const portal = served && (await askPortal(server).catch(noPortal));
  const deployment = own ?? served;
  const noChain = (error: unknown) =>
    void (checks.Chain = () => ({ state: "fail", text: messageOf(error), remedy: "Check --rpc" }));
  const limits = { startBlock: deployment?.startBlock ?? 0, timeoutMs: TIMEOUT_MS, patienceMs: TIMEOUT_MS };
  const provider = deployment && (await connectChain(flags.rpc, deployment.chainId, limits).catch(noChain));
  try {
    const network = provider && (await readNetwork(deployment, provider).catch(noChain));
    if (portal !== undefined) {
      checks.Portal = async () => [
        await portalFinding(server, network, portal.newest).catch(portalAway),
        ...differences,
      ];
      checks.Keeper = () => keeperFinding(served!, portal.keeper, undefined);
    }
    if (network !== undefined) Object.assign(checks, await networkChecks(flags, network, portal));
    const remedy =
      deployment === undefined ? "Give --deployment to check the chain and the oracles without it" : undefined;
    const lacking = checks.Chain !== undefined && network === undefined ? "chain" : "portal";
    const lines = SUBJECTS.map((subject): Promise<CheckLine[]> => {
      const text = `not checked without the ${subject === "Keeper" ? "portal" : lacking}`;
      const unchecked = (): Finding => ({ state: "warn", text, remedy: subject === "Chain" ? remedy : undefined });
      return checked(subject, checks[subject] ?? unchecked);
    });
    return (await Promise.all(lines)).flat();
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

async function askPortal(server: Server): Promise<PortalFacts> {
  const [listed, keeper, newest] = await Promise.all([
    server.json("/v1/oracles"),
    server.get(KEEPER_STATUS_PATH, KeeperStatusSchema),
    newestReportOf(server),
  ]);
  const { cards } = Object(listed) as { cards?: unknown };
  return { server, keeper, newest, list: Array.isArray(cards) ? parseCardList({ cards }) : undefined };
}

async function networkChecks(flags: Target, network: Network, portal: PortalFacts | undefined): Promise<Checks> {
  // Operators get the portal's list, so the file's is read only in its absence.
  const { listFile } = flags;
  const { firms, findings } = firmsOf(
    network,
    portal?.list ?? (listFile === undefined ? undefined : readCardList(listFile)),
  );
  if (portal !== undefined && portal.list === undefined && firms.some(({ card }) => card !== undefined))
    findings.push({
      state: "warn",
      text: "the portal does not serve the list of cards, so operators cannot find the oracles",
      remedy: "The platform upgrades the API, and puts oracles.json beside its deployment file",
    });
  const isPrivateAllowed = flags.allowPrivate === true || isPrivateHost(new URL(flags.api));
  const oracles = await Promise.all(firms.map((firm) => askOracle(network, firm, isPrivateAllowed)));
  const keys = oracles.map(({ name, card, status: said }): GasKey => {
    return { name, duty: "oracle", address: said?.gasAddress ?? card?.gasAddress };
  });
  const gasKeys = readGasKeys(network, [
    ...keys,
    { name: "the keeper", duty: "keeper", address: portal?.keeper?.keeper?.gasAddress },
  ]);
  const keeperHourCount = await gasKeys.then(
    (read) => read.at(-1)!.runway?.hourCount,
    () => undefined,
  );
  return {
    Chain: () => chainFinding(network),
    Oracles: async () => [
      ...(await oracleFindings(network, oracles, portal?.newest?.report.methodologyHash)),
      ...findings,
    ],
    Reports: () => reportFindings(network, portal?.newest),
    ...(portal && { Keeper: () => keeperFinding(network.deployment, portal.keeper, keeperHourCount) }),
    Bonds: () => bondFindings(network, firms),
    Gas: async () => gasFindings(await gasKeys),
    Roles: () => roleFinding(network, portal?.server),
  };
}
