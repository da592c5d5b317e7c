import { writeFileSync } from "node:fs";
import { dirname } from "node:path";

import { Command, InvalidArgumentError, Option } from "commander";

import { syncFolderSync } from "../../base/disk.ts";
import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import { readViewingKeys } from "../../keys/viewingKeys.ts";
import { someOf } from "../../protocol/files/records.ts";
import { demandAccepted, isAccepted, type Accepting } from "../../protocol/losses.ts";
import { printable } from "../../protocol/printable.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { MAX_KEY_FILE_BYTES, keyFileText } from "../../protocol/sealed/keyFile.ts";
import { LEAST_HIDING_HOSTS, newSecret, scopeOf, type ViewingKeys } from "../../protocol/sealed/keys.ts";
import { keysFor, lotIdsOf, narrowKeys } from "../../protocol/sealed/narrow.ts";
import { withKey } from "../../protocol/sealed/seal.ts";
import { monthIn } from "../../wording/typedTime.ts";
import { withAccepting } from "../accepting.ts";
import { apiOption, usingDefaultApiIf } from "../apiOption.ts";
import { hourIn } from "../auditor/command.ts";
import { wholeNumber } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { isId, nodesNamed, readingOfGpu, readTenant, type HostChoice } from "./lookup.ts";

interface Files {
  readonly keys: string;
  readonly out: string;
}

type ShareFlags = Files & HostChoice & Accepting & { readonly lot?: bigint; readonly months: readonly string[] };

/** As many keys of months as always fit into a file that can be read again. */
const MAX_KEY_COUNT = MAX_KEY_FILE_BYTES / 128;

const KEYS = ["--keys <file>", "file with the lot's secret, or with viewing keys that cover what is shared"] as const;
const OUT = ["--out <file>", "new file that only you can read; none is ever overwritten"] as const;

/** `rackbond seal`: makes a lot's secret and its viewing keys (docs/guide/sealing.md). Keys are only ever in files. */
export function sealCommand(): Command {
  const command = new Command("seal").description(DESCRIPTIONS.seal);
  command
    .command("secret")
    .description("make a lot's secret, from which all its viewing keys derive")
    .requiredOption("--lot <id>", "id of the lot", lotIn)
    .requiredOption(...OUT)
    .action(({ lot, out }: { lot: bigint; out: string }) => {
      save(out, newSecret(lot), `the secret of lot ${lot}. Back it up: it cannot be made again`);
      note(`fewer than ${LEAST_HIDING_HOSTS} sealed hosts in a lot hide little, because their totals are public`);
    });
  const sharing = command
    .command("share")
    .description("write the viewing keys of hosts or months, for an agent, a tenant or an auditor")
    .requiredOption(...KEYS)
    .option("--lot <id>", "id of the lot, if the file has keys of several", lotIn)
    .option(
      "--hosts <list>",
      "node ids or hostnames, comma-separated, or all; for listed months all by default",
      listIn,
    )
    .requiredOption("--months <list>", "months in UTC, as 2026-11,2026-12; or all, for a host's own agent", monthsIn)
    .option("--devices <file>", "the lot's list of GPUs (CSV), which has the hostnames")
    .addOption(apiOption("which lists the lot's nodes and leases"))
    .requiredOption(...OUT)
    .hook(
      "preAction",
      usingDefaultApiIf((own) => own.opts<ShareFlags>().hosts?.every(isId) !== true || needsLeases(own.opts())),
    )
    .action(share);
  withAccepting(sharing, "otherTenants");
  command
    .command("reading")
    .description("write the key of one host's reading of one hour, for an arbiter")
    .requiredOption(...KEYS)
    .requiredOption("--gpu <name>", "registered name of one of the host's GPUs, usually its UUID")
    .addOption(new Option("--hour <time>", "hour in UTC, as 2026-01-31T13:00").argParser(hourIn).makeOptionMandatory())
    .addOption(apiOption("which has the reading").makeOptionMandatory())
    .requiredOption(...OUT)
    .action(shareReading);
  return command;
}

const isForAgent = ({ months }: ShareFlags) => months.includes("all");
const needsLeases = (given: ShareFlags) => !isForAgent(given) && !isAccepted(given, "otherTenants");

async function share(given: ShareFlags): Promise<void> {
  const months = isForAgent(given) ? undefined : given.months;
  if (given.hosts === undefined && months === undefined)
    throw new Failure("Config_Missing", "--months all makes the key of a host's own agent; name the host with --hosts");
  const keys = readViewingKeys(given.keys);
  const lotIds = lotIdsOf(keys);
  if (given.lot === undefined && lotIds.length > 1)
    throw new Failure("Config_Missing", `${given.keys} has keys of the lots ${someOf(lotIds.map(String))}; set --lot`);
  const lotId = given.lot ?? lotIds[0]!;
  const nodeIds = await nodesNamed(lotId, given, note);
  if (nodeIds.length * (months?.length ?? 1) > MAX_KEY_COUNT)
    throw new Failure("Config_Invalid", `a file may have ${MAX_KEY_COUNT} keys; name fewer months or hosts`);
  const shared = derivedFrom(given.keys, () => narrowKeys(keys, { lotId, nodeIds, months }));
  const tenant = needsLeases(given) ? await readTenant(lotId, given.months, given.api) : undefined;
  demandAccepted(given, tenant?.stops ?? []);
  if (months === undefined && nodeIds.length > 1)
    demandAccepted(given, [
      {
        loss: "otherTenants",
        en: `These keys would open ${nodeIds.length} hosts in every month, whoever rents them. Give each agent the key of its own host, and anybody else a list of months.`,
      },
    ]);
  const when = months === undefined ? "every month, future ones too" : someOf(months);
  const whose = tenant?.lessee === undefined ? "" : `; the hours of the lessee ${printable(tenant.lessee)}`;
  save(given.out, shared, `opens lot ${lotId}; nodes: ${someOf(nodeIds.map(String))}; ${when}${whose}`);
}

async function shareReading(given: Files & { gpu: string; hour: bigint; api: string }): Promise<void> {
  const keys = readViewingKeys(given.keys);
  const reading = await readingOfGpu(given.api, given.gpu, given.hour);
  const what = `the reading of node ${reading.nodeId} in epoch ${reading.epoch}`;
  if (reading.seal === undefined)
    throw new Failure("Seal_NotSealed", `${what} is open, and needs no key; check it with: rackbond auditor hour`);
  const shared = derivedFrom(given.keys, () => keysFor(keys, [scopeOf(reading)]));
  try {
    withKey(reading, [...shared.values()][0]!);
  } catch (error) {
    if (codeOf(error) === "Seal_WrongKey")
      throw new Failure("Seal_WrongKey", `${given.keys} does not open ${what}; use the secret that the lot had then`);
    note(`warning: the portal's reading does not fit what the key opens (${messageOf(error)}); audit this hour first`);
  }
  save(given.out, shared, `opens only ${what}`);
}

function derivedFrom(file: string, derive: () => ViewingKeys): ViewingKeys {
  try {
    return derive();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    throw new Failure("Config_Keys", `${file} does not cover ${error.facts["scope"]}; use that lot's secret`);
  }
}

function save(file: string, keys: ViewingKeys, what: string): void {
  try {
    writeFileSync(file, keyFileText(keys), { flag: "wx", mode: 0o600, flush: true });
    syncFolderSync(dirname(file));
  } catch (error) {
    const why = codeOf(error) === "EEXIST" ? "it exists, and keys are never overwritten" : messageOf(error);
    throw new Failure("Config_Invalid", `cannot write ${file}: ${why}; name another file with --out`);
  }
  process.stdout.write(`${file}: ${what}\n`);
}

function note(line: string): void {
  process.stderr.write(`${line}\n`);
}

function lotIn(text: string): bigint {
  if (text === "0") throw new InvalidArgumentError("the first lot is 1");
  return wholeNumber(text);
}

function listIn(text: string, before: string[] = []): string[] {
  const items = text
    .normalize("NFKC")
    .toLowerCase()
    .match(/[^\s,]+/g);
  if (items === null) throw new InvalidArgumentError("the list is empty");
  return [...new Set([...before, ...items])];
}

function monthsIn(text: string, before?: string[]): string[] {
  const items = listIn(text, before);
  const months = items.join() === "all" ? items : items.map(monthIn);
  if (!months.every((month) => month !== undefined))
    throw new InvalidArgumentError("write each month as YYYY-MM, or only all");
  return [...new Set(months)];
}
