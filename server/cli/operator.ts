import { createReadStream } from "node:fs";
import { dirname, resolve } from "node:path";

import { Command, InvalidArgumentError, Option } from "commander";
import { id, type JsonRpcProvider } from "ethers";

import { startBar } from "../bar.ts";
import { Failure, messageOf } from "../failure.ts";
import { GasSigner } from "../keys/gasSigner.ts";
import { connectFirst, decimalCountOf } from "../chain/provider.ts";
import { filesIn, openFiles } from "../store/files.ts";
import type { Hex } from "../protocol/bytes.ts";
import { contractsAt } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { namesDomain } from "../protocol/audit/signedNames.ts";
import { knownNames, namesOf, type Board } from "../protocol/telemetry/boardNames.ts";
import type { DeviceList } from "../protocol/telemetry/deviceList.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { approvals } from "../protocol/approvals.ts";
import {
  amountOf,
  printResult,
  readDeployment,
  wholeNumber,
  wholeOption,
  withContext,
  withKey,
  withPlace,
  type CommandContext,
  type PlaceOptions,
  type SendingOptions,
} from "./commandContext.ts";
import { keepBoards, keptBoards, signedNamesFile } from "./boardFiles.ts";
import { readDeviceList } from "./deviceList.ts";
import { enrol, planEnrolment, type Enrolment, type Goal } from "./enrol.ts";
import { openGasKey } from "./gasKey.ts";
import { handFile, handOver, oracleUrls } from "./handOver.ts";
import { addPledging } from "./pledge.ts";

// `rackbond operator`: the transactions of a hardware operator (docs/operator.md).

interface ListOptions extends SendingOptions {
  readonly devices: string;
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
  const command = new Command("operator").description("register GPUs and manage their lots and bonds");
  withList(command.command("register"))
    .description("register a lot from a CSV file of its devices, together with their hosts")
    .requiredOption("--site <id>", "id of the site where the devices are", wholeNumber)
    .requiredOption("--model <name>", "name of the GPU model, as in the registry")
    .requiredOption("--cost <amount>", "purchase price of the whole lot, in the settlement asset")
    .requiredOption("--commissioned <date>", "day on which the lot went into service, YYYY-MM-DD (UTC)", dayStart)
    .action(register);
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
  withOperatorKey(command.command("retire"))
    .description("retire a lot permanently; its devices may then be registered in another lot")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .action(retire);
  withOperatorKey(command.command("bond"))
    .description("pay into the bond of a lot; default: what is missing of the required amount")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .option("--amount <amount>", "amount to pay, in the settlement asset")
    .action(bond);
  addPledging(command);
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

function withList(command: Command): Command {
  return withOracles(withOperatorKey(command))
    .requiredOption("--devices <file>", LIST_COLUMNS)
    .addOption(wholeOption("--batch <count>", "hosts to register in one transaction", 400n));
}

async function register(options: RegisterOptions, command: Command): Promise<void> {
  await withContext(options, command, async (context) => {
    const decimalCount = await decimalCountOf(context.provider, context.deployment.addresses.asset);
    const terms = {
      siteId: options.site,
      modelId: id(options.model) as Hex,
      costAssets: amountOf(options.cost, decimalCount),
      commissionedAt: options.commissioned,
    };
    return await enrolList(context, options, { kind: "register", terms });
  });
}

async function swap(options: ListOptions & { readonly lot: bigint }, command: Command): Promise<void> {
  await withContext(options, command, (context) => enrolList(context, options, { kind: "swap", lotId: options.lot }));
}

async function enrolList(context: CommandContext, options: ListOptions, goal: Goal): Promise<object> {
  const bar = startBar();
  const onProgress = (what: string, count: number, total: number | undefined) => bar.show(count, total, what);
  const list = await readList(options.devices, (count) => onProgress("devices read", count, undefined));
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
  if (options.dryRun === true) {
    bar.end();
    const { missingCount, transactionCount, lotId } = await planEnrolment(enrolment);
    return { dryRun: true, ...counts, missingHostCount: missingCount, transactionCount, lotId: shown(lotId) };
  }
  const sender = context.sender();
  const files = await openFiles(options.publish);
  const oracles = oracleUrls(options.oracles);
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
  return { ...counts, lotId: String(lotId), registeredHostCount, gasUsed: String(gasUsed), handedTo: handed.length };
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
  const list = await readList(options.devices, () => undefined);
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
  await withContext(options, command, async ({ deployment, contracts, sender: open }) => {
    const { lot: lotId } = options;
    const result = { lotId: String(lotId) };
    if (options.dryRun !== true) {
      const sender = open();
      await sender.resume();
      if (await contracts.registry.isRetired(lotId)) return { ...result, retired: true };
      const data = contracts.registry.interface.encodeFunctionData("retireLot", [lotId]);
      await sender.send({ to: deployment.addresses.registry, data });
    }
    return { ...result, retired: await contracts.registry.isRetired(lotId) };
  });
}

async function bond(
  options: SendingOptions & { readonly lot: bigint; readonly amount?: string },
  command: Command,
): Promise<void> {
  await withContext(options, command, async (context) => {
    const { deployment, provider, contracts, signer } = context;
    const { addresses } = deployment;
    const bondId = await contracts.bonds.lotBondId(options.lot);
    const sender = options.dryRun === true ? undefined : context.sender();
    await sender?.resume();
    const [standingAssets, requiredAssets] = await Promise.all([
      contracts.bonds.standingAssets(bondId),
      contracts.bonds.requiredLotAssets(options.lot),
    ]);
    const lackingAssets = requiredAssets > standingAssets ? requiredAssets - standingAssets : 0n;
    const assets =
      options.amount === undefined
        ? lackingAssets
        : amountOf(options.amount, await decimalCountOf(provider, addresses.asset));
    const result = { lotId: String(options.lot), bondId, requiredAssets: String(requiredAssets) };
    if (sender !== undefined && assets > 0n) {
      const owner = { contracts, account: signer.address };
      for (const call of await approvals(owner, addresses.asset, addresses.bonds, assets)) await sender.send(call);
      const data = contracts.bonds.interface.encodeFunctionData("post", [bondId, assets]);
      await sender.send({ to: addresses.bonds, data });
    }
    const shownAssets = String(await contracts.bonds.standingAssets(bondId));
    return { ...result, postedAssets: sender === undefined ? "0" : String(assets), standingAssets: shownAssets };
  });
}

async function readList(file: string, onProgress: (deviceCount: number) => void): Promise<DeviceList> {
  const options = { folder: dirname(resolve(file)), maxFaults: SHOWN_FAULTS, onProgress };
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
