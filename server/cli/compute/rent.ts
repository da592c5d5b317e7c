import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { chainTimeAt, type Input, type Plan } from "../../actions/action.ts";
import { bookOf, seriesOf } from "../../actions/compute/book.ts";
import type { Purchase } from "../../actions/compute/buying.ts";
import { SERIES } from "../../actions/compute/fields.ts";
import { AS_STATED, machineText } from "../../actions/compute/machine.ts";
import { numbered } from "../../actions/compute/plan.ts";
import { firstHourAt, RENTED, rentedOf, rentPlan, STOP } from "../../actions/compute/renting.ts";
import { optional } from "../../actions/fields.ts";
import { countField } from "../../actions/quantities.ts";
import { tryPlan } from "../../actions/trial.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { atMost } from "../../chain/atMost.ts";
import { followBook, type BookAt } from "../../chain/computeBook.ts";
import { utcText } from "../../protocol/calendar.ts";
import { accessOf, allocationIn, unfinishedIn, type Placed } from "../../protocol/compute/allocations.ts";
import { seriesName, type Series } from "../../protocol/compute/book.ts";
import { machineIn } from "../../protocol/compute/machine.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { plainLines } from "../printer.ts";
import type { VerbContext, VerbResult } from "../verb.ts";
import { isSimulated, lineOf, reach, SIMULATED, stemOf } from "./connection.ts";
import { folderOf, freshIdentity, identityIn, kept, plainPath, type Identity, type KeyOptions } from "./identities.ts";
import { CONDITIONS, matched, MODEL } from "./matching.ts";
import { checkSeller } from "./seller.ts";

// `compute rent`: checks the seller, makes a key, pays, and waits until a login works.

export const RENT_FIELDS = {
  ...RENTED,
  series: optional(SERIES),
  model: optional({ ...MODEL, about: "rent the cheapest hosts of this model; needs --api and --gpus" }),
  ...CONDITIONS,
  wait: {
    ...countField({ en: "Wait", ja: "待ち時間" }, "seconds to wait for the first login", 0, 7_200, "seconds"),
    byDefault: "180",
  },
};

type Request = Input<typeof RENT_FIELDS>;

/** Newer sshd shut an address out after a few quick logins that fail. */
const RETRY_MS = 3_000;
const ALLOCATIONS_AT_ONCE = 4;
/** Just before a full hour, `rent` begins with the hour after it. That host can open in a moment too. */
const NEARLY_SEC = 120n;
/** The time that a stop may need to get into a block. */
const STOP_SEC = 30n;

export async function rent(context: VerbContext, request: Request, options: KeyOptions): Promise<VerbResult> {
  demandNewBusiness(context.deployment);
  const folder = folderOf(options);
  const purchases = await purchasesOf(context, request);
  const scratch = plainPath(mkdtempSync(join(tmpdir(), "rackbond-")));
  let paid: VerbResult;
  let identity: Identity;
  try {
    identity = options.identity === undefined ? await freshIdentity(scratch) : await identityIn(options.identity);
    const market = await bookOf(context);
    const offers = purchases.map(({ series }) => seriesOf(market, series.seriesId));
    for (const series of new Set(offers)) {
      const note = (text: string) => process.stderr.write(`Note on series ${seriesName(series.seriesId)}: ${text}.\n`);
      if (isSimulated(context.deployment, series)) note(SIMULATED);
      else await checkSeller(scratch, series);
    }
    const makePlan = async () =>
      withMachines(await rentPlan(context, purchases, identity.accessKey, { hasAskedSellers: true }), offers);
    const plan = await makePlan();
    if (context.isDryRun) return await context.carryOut(makePlan, plan);
    await tryPlan(context, plan);
    if (options.identity === undefined) identity = kept(options, identity);
    // An interrupted rent leaves a right, which `compute use` allocates to this key.
    process.stderr.write(plainLines([`Your SSH key is ${identity.file}`]));
    paid = await context.carryOut(makePlan, plan);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  const { allocationIds } = paid.json as { allocationIds: bigint[] };
  process.stderr.write(plainLines([`Paid. Waiting for the hosts of allocation ${allocationIds.join(", ")} …`]));
  const hosts = await awaited(context, allocationIds, { folder, identityFile: identity.file }, Number(request.wait));
  const own = [
    options.folder === undefined ? [] : ["--folder", folder],
    options.identity === undefined ? [] : ["--identity", identity.file],
  ];
  const lines = hosts.flatMap(({ allocationId, ssh, waits, isRefunded }) => {
    if (isRefunded === true)
      return `The host of allocation ${allocationId} did not open, so it was stopped and refunded in full.`;
    if (waits === SIMULATED) return `Allocation ${allocationId} is paid, but ${waits}.`;
    const later = lineOf(["rackbond", "compute", "ssh", "--allocation", String(allocationId), ...own.flat()]);
    return ssh ?? [`Allocation ${allocationId} is paid, but ${waits}. Then log in with:`, later];
  });
  // While anything is paid the exit code stays 0, because a script that repeated the command would pay twice.
  return {
    json: { ...paid.json, identityFile: identity.file, hosts },
    lines: [...(paid.lines ?? []), ...lines],
    isAmiss: hosts.every(({ isRefunded }) => isRefunded),
  };
}

function withMachines(plan: Plan, offers: readonly Series[]): Plan {
  const machines = offers.map(({ hosting }) => machineIn(hosting!.bastion.hostKey));
  // As notes, because they are too long for the table of effects.
  const notes = machines.map((machine, at) => {
    const [label, text] = [numbered(AS_STATED, at, machines), machineText(machine)];
    return { en: `${label.en}: ${text.en}`, ja: `${label.ja}：${text.ja}` };
  });
  return { ...plan, warnings: [...notes, ...(plan.warnings ?? [])], preview: { ...plan.preview, machines } };
}

async function purchasesOf(context: VerbContext, { series, model, ...request }: Request): Promise<Purchase[]> {
  if (series !== undefined && model === undefined) return [await rentedOf(context, { ...request, series })];
  const { gpus } = request;
  if (series !== undefined || model === undefined || gpus === undefined)
    throw new Failure("Config_NoSource", "say what to rent with either --series, or --model and --gpus");
  // How many hosts these GPUs are is not known yet. The plan refuses the hour if they are many more.
  const from = request.from ?? (await firstHourAt(context, (gpus + 3n) / 4n));
  return await matched(context, { ...request, model, gpus, from, hosted: true, unbroken: true });
}

interface Host {
  readonly allocationId: bigint;
  /** A line that has logged in. */
  readonly ssh: string | null;
  readonly waits: string | null;
  readonly isRefunded?: true;
}

/** Tries to log in until that works, cannot work yet, or the time is up. It never throws, because the hours are paid. */
async function awaited(
  context: VerbContext,
  allocationIds: readonly bigint[],
  { folder, identityFile }: { readonly folder: string; readonly identityFile: string },
  waitSec: number,
): Promise<Host[]> {
  const { provider, deployment } = context;
  const read = followBook(provider, deployment, 1);
  const untilMs = performance.now() + waitSec * 1_000;
  const found = new Map<bigint, Host>();
  const faults = new Map<bigint, string>();
  const attempt = async (market: BookAt, allocationId: bigint) => {
    const placed = allocationIn(market.book, allocationId);
    if (placed === undefined) return;
    const { fromAt } = accessOf(placed);
    if (isSimulated(deployment, placed.series)) {
      found.set(allocationId, { allocationId, ssh: null, waits: SIMULATED });
      return;
    }
    if (fromAt > market.nowAt + BigInt(waitSec) && !mayBeIdle(market, placed)) {
      found.set(allocationId, { allocationId, ssh: null, waits: `its host opens at ${utcText(fromAt)}` });
      return;
    }
    const stem = stemOf(folder, deployment, allocationId);
    const [host] = await reach(placed, { stem, identityFile });
    if (host === undefined || host.fault !== undefined) {
      const advice = `it must work by ${utcText(fromAt)}, and "compute watch" tells you if it does not`;
      faults.set(allocationId, `no login works yet (${host?.fault ?? "no host is named"}); ${advice}`);
      return;
    }
    found.set(allocationId, { allocationId, ssh: lineOf(host.words), waits: null });
  };
  /** A provider waives the fee when it cannot open a host. Before the first hour, a stop then refunds everything. */
  const leave = async ({ book }: BookAt, allocationId: bigint) => {
    const { allocation } = allocationIn(book, allocationId) ?? {};
    if (found.has(allocationId) || allocation?.isWaived !== true) return;
    // Failed logins and the stops of other hosts can have taken minutes since the book was read.
    if ((await chainTimeAt(context)) + STOP_SEC >= allocation.fromAt) return;
    await context.carryOut(() => STOP.plan(context, { allocation: allocationId, complain: true }));
    found.set(allocationId, { allocationId, ssh: null, waits: "its host did not open", isRefunded: true });
  };
  for (;;) {
    const left = allocationIds.filter((id) => !found.has(id));
    try {
      const market = await read();
      if (market !== undefined) {
        await atMost(ALLOCATIONS_AT_ONCE, left, (id) => attempt(market, id));
        for (const id of left) await leave(market, id);
      }
    } catch (error) {
      for (const id of left) faults.set(id, `no login could be tried (${messageOf(error)})`);
    }
    if (found.size === allocationIds.length || performance.now() >= untilMs) break;
    await sleep(RETRY_MS);
  }
  return allocationIds.map(
    (allocationId) =>
      found.get(allocationId) ?? { allocationId, ssh: null, waits: faults.get(allocationId) ?? "the node is late" },
  );
}

/** Whether the seller could open the host before the allocation's first hour. */
function mayBeIdle({ nowAt }: BookAt, placed: Placed): boolean {
  const { deviceIndexes = [] } = placed.allocation;
  const isInUse = unfinishedIn([placed.series], nowAt).some(
    (other) =>
      accessOf(other).fromAt <= nowAt && other.allocation.deviceIndexes?.some((one) => deviceIndexes.includes(one)),
  );
  return !isInUse && accessOf(placed).fromAt <= nowAt + HOUR_SEC + NEARLY_SEC;
}
