import { createReadStream } from "node:fs";
import { dirname, resolve } from "node:path";

import { Command, InvalidArgumentError, Option } from "commander";
import { id, type JsonRpcProvider } from "ethers";

import { startBar } from "../../base/bar.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { GasSigner } from "../../keys/gasSigner.ts";
import { connectFirst } from "../../chain/provider.ts";
import { filesIn, openFiles } from "../../store/files.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { namesDomain } from "../../protocol/audit/signedNames.ts";
import { knownNames, namesOf, type Board } from "../../protocol/telemetry/boardNames.ts";
import type { DeviceList } from "../../protocol/telemetry/deviceList.ts";
import { DEVICE_COLUMNS, type ColumnChoice } from "../../protocol/telemetry/deviceTable.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { nextUnbonding } from "../../protocol/hardware/unbonding.ts";
import { approvals } from "../../protocol/approvals.ts";
import {
  printResult,
  readDeployment,
  wholeNumber,
  wholeOption,
  withKey,
  withPlace,
  type PlaceOptions,
  type SendingOptions,
} from "../commandContext.ts";
import { keepBoards, keptBoards, signedNamesFile } from "./boardFiles.ts";
import { readDeviceList } from "./deviceList.ts";
import { enrol, knownLot, planEnrolment, type Enrolment, type Goal } from "./enrol.ts";
import { openGasKey } from "../gasKey.ts";
import { handFile, handOver, oracleUrls, requireReachable } from "./handOver.ts";
import { addBeginning } from "./beginning.ts";
import { addFinancing } from "./financing.ts";
import { addFleet } from "./fleet.ts";
import { nameHosts } from "./hostnames.ts";
import { addLeasing } from "./leasing.ts";
import { correct, demandCommissioned, replace, type Correcting, type Replacing } from "./corrections.ts";
import { apiAt } from "../../base/apiClient.ts";
import { apiOption, lookOf, runVerb, withLot, type Told, type VerbContext } from "./verb.ts";

// `rackbond operator`: the transactions of a hardware operator (docs/guide/fleet.md).

interface ListOptions extends SendingOptions {
  readonly devices: string;
  readonly column?: ColumnChoice;
  readonly api?: string;
  readonly publish: string;
  readonly batch: bigint;
  readonly oracles?: string;
  readonly allowPrivate?: boolean;
}

type PublishOptions = PlaceOptions &
  Pick<ListOptions, "publish" | "oracles" | "allowPrivate"> & {
    readonly lot: bigint;
    readonly names?: boolean;
    readonly gasKey?: string;
  };

interface RegisterOptions extends ListOptions {
  readonly site: bigint;
  readonly model: string;
  readonly cost: string;
  readonly commissioned: bigint;
}

const SHOWN_FAULTS = 100;
const LIST_COLUMNS =
  "CSV file with the columns uuid, serial and ueid (at least one of them), hostname, and node_key or node_point";

/** `rackbond operator` and its verbs. */
export function operatorCommand(): Command {
  const command = new Command("operator").description("register GPUs, lease them, and have them financed");
  addBeginning(command);
  withList(command.command("register"))
    .description("register a lot from a CSV file of its devices, together with their hosts")
    .requiredOption("--site <id>", "id of the site where the devices are", wholeNumber)
    .requiredOption("--model <name>", "name of the GPU model, as `rackbond operator models` lists it")
    .requiredOption("--cost <amount>", "purchase price of the whole lot, in the settlement asset")
    .requiredOption("--commissioned <date>", "day on which the lot went into service, YYYY-MM-DD (UTC)", dayStart)
    .action(register);
  withLot(withOperatorKey(command.command("correct")))
    .description("mend a wrong cost or day before it counts: retire the lot, and register it again with the same nodes")
    .option("--cost <amount>", "the right purchase price of the whole lot")
    .option("--commissioned <date>", "the right first day of service, YYYY-MM-DD (UTC)", dayStart)
    .action((options: SendingOptions & Correcting, self: Command) =>
      runVerb(options, self, (context) => correct(context, options)),
    );
  withLot(withOracles(withOperatorKey(command.command("replace"))))
    .description("replace one board of a lot by a new one in the same host; the other boards keep reporting")
    .requiredOption("--old <name>", "UUID or serial of the board that was taken out")
    .option("--uuid <uuid>", "UUID of the new board")
    .option("--serial <serial>", "serial number of the new board")
    .action((options: ListOptions & Replacing, self: Command) =>
      runVerb(options, self, (context) =>
        replace(context, options, { ...handing(options), oracles: oracleUrls(options.oracles) }),
      ),
    );
  withList(command.command("swap"))
    .description("replace the devices of a lot by those of a CSV file; its evidence of levels 1 and 2 becomes invalid")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .action(swap);
  withOracles(withPlace(command.command("publish")))
    .description("send a lot's published identities to the oracles, and with --names all names of its boards")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .option("--names", "publish all names of the boards too, signed with the operator's key; anyone can then read them")
    .addOption(new Option("--gas-key <uri>", "with --names: URI of the operator's key").env("RACKBOND_GAS_KEY"))
    .action(publish);
  withPlace(command.command("names"))
    .description("add the UUIDs, serials and attestation ids of a CSV file to the boards of a registered lot")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .requiredOption("--devices <file>", `the lot's ${LIST_COLUMNS}`)
    .option("--publish <folder>", "folder with the published identities", "published")
    .action(addNames);
  withColumns(withOperatorKey(command.command("hosts")))
    .description("tell the portal the host names of a list, so that it shows them to you beside your nodes")
    .addOption(apiOption("which keeps the names").makeOptionMandatory())
    .action(hosts);
  withOperatorKey(command.command("retire"))
    .description("retire a lot permanently; its devices may then be registered in another lot")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .action(retire);
  withOperatorKey(command.command("bond"))
    .description("pay into the bond of a lot; default: what is missing of the required amount")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .option("--amount <amount>", "amount to pay, in the settlement asset")
    .action(bond);
  withLot(withOperatorKey(command.command("unbond")))
    .description(
      "take back the bond of a lot that no longer needs it: the first run gives notice, a later one withdraws",
    )
    .action(unbond);
  addFleet(command);
  addLeasing(command);
  addFinancing(command);
  return command;
}

function withOperatorKey(command: Command): Command {
  return withKey(command, "operator");
}

function withOracles(command: Command): Command {
  return command
    .option("--publish <folder>", "folder for the published identities", "published")
    .addOption(
      new Option("--oracles <urls>", "addresses of the oracles that get the identities, comma-separated").env(
        "RACKBOND_ORACLE_URLS",
      ),
    )
    .option("--allow-private", "allow oracles on this machine or in a private network");
}

function withColumns(command: Command): Command {
  return command
    .requiredOption("--devices <file>", LIST_COLUMNS)
    .option(
      "--column <ours=theirs>",
      'a column under another name, such as "hostname=Server"; may be repeated',
      columnOf,
    );
}

function columnOf(text: string, before: ColumnChoice | undefined): ColumnChoice {
  const [ours = "", ...theirs] = text.split("=");
  if (theirs.length === 0 || !DEVICE_COLUMNS.some((column) => column === ours))
    throw new InvalidArgumentError(`must be one of ${DEVICE_COLUMNS.join(", ")}, then =, then the name in the file`);
  return { ...before, [ours]: theirs.join("=") };
}

function withList(command: Command): Command {
  return withColumns(withOracles(withOperatorKey(command)))
    .addOption(apiOption("which then shows you the host names beside your nodes"))
    .addOption(wholeOption("--batch <count>", "hosts to register in one transaction", 400n));
}

async function register(options: RegisterOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const look = await lookOf(context, context.deployment.addresses.asset);
    const terms = {
      siteId: options.site,
      modelId: id(options.model) as Hex,
      costAssets: look.read(options.cost, "--cost"),
      commissionedAt: options.commissioned,
    };
    await demandCommissioned(context, terms.commissionedAt);
    process.stderr.write(`cost: ${look.inWords(terms.costAssets)}\n`);
    return await enrolList(context, options, { kind: "register", terms });
  });
}

async function swap(options: ListOptions & { readonly lot: bigint }, command: Command): Promise<void> {
  await runVerb(options, command, (context) => enrolList(context, options, { kind: "swap", lotId: options.lot }));
}

async function enrolList(context: VerbContext, options: ListOptions, goal: Goal): Promise<Told> {
  const bar = startBar();
  const onProgress = (what: string, count: number, total: number | undefined) => bar.show(count, total, what);
  const list = await readList(options, (count) => onProgress("devices read", count, undefined));
  demand(options.batch > 0n && options.batch <= 10_000n, "Operator_BadBatch", { batch: options.batch });
  const { deployment, provider, signer } = context;
  const enrolment: Enrolment = {
    deployment,
    provider,
    list,
    goal,
    operator: signer.address,
    hostsPerTransaction: Number(options.batch),
    boardsOf: (identityRoot) => keptBoards(options.publish, identityRoot),
    onProgress,
  };
  const counts = { deviceCount: list.names.length, hostCount: list.hosts.length, identityRoot: list.identityRoot };
  if (list.withoutUuidCount > 0) process.stderr.write(`${whatToAdd(list)}\n`);
  const oracles = oracleUrls(options.oracles);
  requireReachable(oracles, options.allowPrivate === true);
  const portal = options.api === undefined ? undefined : apiAt(options.api);
  await portal?.signIn(signer);
  await context.demandGas();
  if (context.isDryRun) {
    bar.end();
    const { missingCount, transactionCount, lotId } = await planEnrolment(enrolment);
    return { result: { ...counts, missingHostCount: missingCount, transactionCount, lotId: shown(lotId) } };
  }
  const sender = context.sender(true);
  const files = await openFiles(options.publish);
  const { lotId, registeredHostCount, gasUsed } = await enrol(enrolment, sender, files);
  bar.end();
  if (list.boards.length > 0) {
    const known = (await keptBoards(options.publish, list.identityRoot)) ?? [];
    const file = await keepBoards(options.publish, list.identityRoot, withNames(known, list, lotId));
    process.stderr.write(
      `all names of the boards are in ${file}; auditors need it for attestations. To let anyone search by these names: rackbond operator publish --lot ${lotId} --names\n`,
    );
  }
  if (oracles.length === 0)
    process.stderr.write(
      `no oracle has the identities yet; send them with: rackbond operator publish --lot ${lotId} --oracles …\n`,
    );
  const handed = await handOver({ ...handing(options), oracles, files, lotId, identityRoot: list.identityRoot });
  if (portal !== undefined) await nameHosts(context, portal, list);
  return {
    result: { ...counts, lotId: String(lotId), registeredHostCount, gasUsed: String(gasUsed), handedTo: handed.length },
  };
}

async function hosts(options: ListOptions & { readonly api: string }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const list = await readList(options, () => undefined);
    const portal = apiAt(options.api);
    await portal.signIn(context.signer);
    return { result: { hostCount: list.hosts.length, namedCount: await nameHosts(context, portal, list) } };
  });
}

async function publish(options: PublishOptions, command: Command): Promise<void> {
  const { lot: lotId, names: isWithNames = false } = options;
  const oracles = oracleUrls(options.oracles);
  if (oracles.length === 0)
    throw new Failure("Config_Missing", "name the oracles that should get the identities with --oracles");
  const deployment = readDeployment(options.deployment);
  const provider = await connectFirst(options.rpc, deployment);
  try {
    const { registry } = contractsAt(deployment.addresses, provider);
    const identityRoot = (await registry.lot(lotId)).identityRoot as Hex;
    const to = { ...handing(options), oracles, lotId, identityRoot };
    const names = isWithNames ? await signedNames(options, command, provider, deployment, identityRoot) : undefined;
    const handed = await handOver({ ...to, files: filesIn(options.publish) });
    const result = { lotId: String(lotId), identityRoot, handedTo: handed.length };
    const namesHandedTo = names === undefined ? 0 : (await handFile("boards", names, to)).length;
    printResult(isWithNames ? { ...result, namesHandedTo } : result, options.json === true);
  } finally {
    provider.destroy();
  }
}

/** The names of a lot's boards, signed with the operator's key. */
async function signedNames(
  { gasKey, publish: folder }: PublishOptions,
  command: Command,
  provider: JsonRpcProvider,
  { chainId, addresses }: Deployment,
  identityRoot: Hex,
): Promise<Buffer> {
  if (gasKey === undefined)
    throw new Failure("Config_Missing", "--names needs the operator's key: --gas-key or RACKBOND_GAS_KEY");
  const key = await openGasKey(gasKey, command);
  try {
    const signedAt = BigInt((await provider.getBlock("latest"))?.timestamp ?? 0);
    const domain = namesDomain(chainId, addresses.registry);
    return await signedNamesFile({ folder, identityRoot, signer: new GasSigner(key), domain, signedAt });
  } finally {
    await key.close();
  }
}

/**
 * Adds names to the boards of a lot. The lot's identity root stays as it is: the names are in a file beside the
 * published identities.
 */
async function addNames(
  options: PlaceOptions & { readonly lot: bigint; readonly devices: string; readonly publish: string },
): Promise<void> {
  const { lot: lotId, publish: folder } = options;
  const list = await readList(options, () => undefined);
  const deployment = readDeployment(options.deployment);
  const provider = await connectFirst(options.rpc, deployment);
  try {
    const { registry } = contractsAt(deployment.addresses, provider);
    const identityRoot = (await registry.lot(lotId)).identityRoot as Hex;
    const known = await keptBoards(folder, identityRoot);
    if (known === undefined)
      throw new Failure(
        "Operator_NoIdentities",
        `the identities of lot ${lotId} (${identityRoot}) are not below ${folder}`,
      );
    const boards = withNames(known, list, lotId);
    const file = await keepBoards(folder, identityRoot, boards);
    const countOf = (kind: "uuid" | "serial" | "ueid") => boards.filter((board) => board[kind] !== undefined).length;
    const counts = { uuidCount: countOf("uuid"), serialCount: countOf("serial"), ueidCount: countOf("ueid") };
    process.stderr.write(
      `lot ${lotId} and its evidence are unchanged on the chain; give ${file} to the agents (--devices) and to auditors (--identities). To let anyone search by these names: rackbond operator publish --lot ${lotId} --names\n`,
    );
    printResult(
      { lotId: String(lotId), identityRoot, deviceCount: boards.length, ...counts, file },
      options.json === true,
    );
  } finally {
    provider.destroy();
  }
}

/** The boards of a lot with the names that a list adds. Refuses a row that is no board of the lot, or names two. */
function withNames(known: readonly Board[], list: DeviceList, lotId: bigint): Board[] {
  const boards = [...known];
  const indexes = new Map(known.flatMap((board, index) => namesOf(board).map((name) => [name, index] as const)));
  for (const [row, name] of list.names.entries()) {
    const names = list.boards[row] ?? {};
    const found = new Set([name, ...knownNames(names)].flatMap((one) => indexes.get(one) ?? []));
    const [index] = found;
    demand(found.size === 1 && index !== undefined, "Operator_OtherBoards", {
      lotId,
      line: list.lines[row]!,
      name,
      boardCount: found.size,
    });
    boards[index] = { ...boards[index]!, ...names };
  }
  return boards;
}

function whatToAdd({ withoutUuidCount, names }: DeviceList): string {
  return (
    `${withoutUuidCount} of ${names.length} boards have no UUID. NVIDIA's exporter names boards by UUID, so readings of NVIDIA ` +
    "boards will not arrive. Add the column uuid to the list " +
    "(nvidia-smi --query-gpu=uuid,serial --format=csv prints both), or add it later with: rackbond operator names"
  );
}

function handing({ allowPrivate }: Pick<ListOptions, "allowPrivate">) {
  return { isPrivateAllowed: allowPrivate === true, onProgress: (line: string) => process.stderr.write(`${line}\n`) };
}

async function retire(options: SendingOptions & { readonly lot: bigint }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { registry } = context.contracts;
    await context.resume();
    if (!(await registry.isRetired(options.lot)))
      await context.send(registry.retireLot.populateTransaction(options.lot));
    return { result: { lotId: String(options.lot), retired: await registry.isRetired(options.lot) } };
  });
}

async function bond(
  options: SendingOptions & { readonly lot: bigint; readonly amount?: string },
  command: Command,
): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { contracts, signer, isDryRun } = context;
    const { addresses } = context.deployment;
    await knownLot(contracts, options.lot);
    const bondId = await contracts.bonds.lotBondId(options.lot);
    const look = await lookOf(context, addresses.asset);
    await context.resume();
    const [standingAssets, requiredAssets] = await Promise.all([
      contracts.bonds.standingAssets(bondId),
      contracts.bonds.requiredLotAssets(options.lot),
    ]);
    const lackingAssets = requiredAssets > standingAssets ? requiredAssets - standingAssets : 0n;
    const assets = options.amount === undefined ? lackingAssets : look.read(options.amount, "--amount");
    await look.demandBalance(signer.address, assets);
    if (assets > 0n) process.stderr.write(`into the bond: ${look.inWords(assets)}\n`);
    if (!isDryRun && assets > 0n) {
      const owner = { contracts, account: signer.address };
      for (const call of await approvals(owner, addresses.asset, addresses.bonds, assets)) await context.send(call);
      await context.send(contracts.bonds.post.populateTransaction(bondId, assets));
    }
    return {
      result: {
        lotId: String(options.lot),
        bondId,
        requiredAssets: String(requiredAssets),
        postedAssets: isDryRun ? "0" : String(assets),
        standingAssets: String(await contracts.bonds.standingAssets(bondId)),
      },
    };
  });
}

async function unbond(options: SendingOptions & { readonly lot: bigint }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { contracts, signer } = context;
    await knownLot(contracts, options.lot);
    const look = await lookOf(context, context.deployment.addresses.asset);
    await context.resume();
    const next = await nextUnbonding(contracts, options.lot, signer.address);
    const result = { lotId: String(options.lot), step: next.step };
    if (next.step === "None") return { result, lines: ["the bond of this lot is empty"] };
    if (next.step === "Wait")
      return { result, lines: [`notice was given; run this again from ${look.time(next.untilAt)}`] };
    const { bondId, assets } = next;
    const isNotice = next.step === "Notice";
    await context.send(
      isNotice
        ? contracts.bonds.startUnbonding.populateTransaction(bondId, assets)
        : contracts.bonds.withdraw.populateTransaction(bondId, signer.address),
    );
    const line = isNotice
      ? `notice for ${look.amount(assets)}; run this again to withdraw it`
      : `withdrawal: ${look.amount(assets)}`;
    return { result: { ...result, assets: String(assets) }, lines: [line] };
  });
}

async function readList(
  { devices: file, column: columns = {} }: Pick<ListOptions, "devices" | "column">,
  onProgress: (deviceCount: number) => void,
): Promise<DeviceList> {
  const options = { folder: dirname(resolve(file)), columns, maxFaults: SHOWN_FAULTS, onProgress };
  let list: DeviceList;
  try {
    list = await readDeviceList(createReadStream(file), options);
  } catch (error) {
    throw new Failure("Operator_Unreadable", `cannot read ${file}: ${messageOf(error)}`);
  }
  for (const { line, code, what } of list.faults) process.stderr.write(`${file}:${line}: ${code}: ${what}\n`);
  const { faultCount } = list;
  if (faultCount > 0) throw new Refusal("DeviceList_Refused", { faultCount, shownCount: list.faults.length });
  return list;
}

function shown(lotId: bigint | undefined): string | null {
  return lotId === undefined ? null : String(lotId);
}

function dayStart(text: string): bigint {
  const timeMs = Date.parse(`${text}T00:00:00Z`);
  if (!/^\d{4}-\d{2}-\d{2}$/.test(text) || Number.isNaN(timeMs) || timeMs <= 0)
    throw new InvalidArgumentError("must be a day after 1970, as YYYY-MM-DD");
  return BigInt(timeMs / 1000);
}
