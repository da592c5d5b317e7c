import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { Transaction, toBeHex, toQuantity } from "ethers";

import type { RpcCall } from "../../../scripts/rehearse/limits.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { until } from "../../../world/until.ts";
import { startProcess } from "../../worlds/commands.ts";
import { PAID_DAY_COUNT } from "../pilot/deal.ts";
import { formLike, preview, registering, type Form } from "./forms.ts";
import { CUT_COUNT, type Count } from "./meter.ts";
import { hostNamed } from "./oldLots.ts";
import { openOtherForms } from "./otherForms.ts";
import { DEPLOYMENT_FILE, PATIENT, type Name, type Stage } from "./stage.ts";

// The pilot's guide from the registration on, with a new lot on an old chain, and the other jobs that read history.

/** One job's calls. Only the count of a `plain` job is compared between the ages. */
export interface Counted extends Count {
  readonly name: string;
  readonly kind: "plain" | "own search" | "keeper";
}

export interface Telling {
  readonly stage: Stage;
  /** Whether a job is counted. The guide's commands run in any case, because each needs those before it. */
  readonly isWanted: (name: string) => boolean;
  readonly onCounted: (counted: Counted) => void;
}

/** The commands that search the whole history themselves. */
const OWN_SEARCH =
  /^(?:auditor inventory|compute|deploy (?:handover|oracles|verify)|exit hours|govern offices|power|prove)\b/;
/** A person takes at least this long from one command to the next. */
const TYPING_SEC = 10;
const DISTRIBUTE = INTERFACES.facility.encodeFunctionData("distribute");
/** The slot whose highest 64 bits are the telemetry's `reportedUntilAt`. */
const REPORTED_SLOT = toQuantity(260);

/** A command's words before its first option or value. */
function verbOf(args: readonly string[]): string {
  const end = args.findIndex((word) => !/^[a-z][a-z-]*$|^(?:gate|markets)\./.test(word));
  return args.slice(0, Math.min(3, end === -1 ? args.length : end)).join(" ");
}

export async function tell({ stage, isWanted, onCounted }: Telling): Promise<void> {
  const { folder, meter, words } = stage;
  /** The home folder after the first runs. Each own search gets a copy, so that none profits from another. */
  const yesterday = stage.newHome();

  const seen = new Set<string>();
  /** Gives a job that comes several times a number. */
  function named(base: string): string {
    let name = base;
    for (let number = 2; seen.has(name); number++) name = `${base} (${number})`;
    seen.add(name);
    return name;
  }

  async function form(name: string, who: Name, planOf: Form): Promise<void> {
    if (!isWanted(name)) return;
    onCounted({ name, kind: "plain", ...(await meter.during(() => preview(stage, who, planOf))) });
  }

  async function command(who: Name, args: readonly string[], codes?: number[]): Promise<string> {
    const name = named(verbOf(args));
    const kind = OWN_SEARCH.test(name) ? "own search" : "plain";
    await stage.pass(TYPING_SEC);
    const like = kind === "plain" ? formLike(args) : undefined;
    if (like !== undefined) await form(`form: ${name}`, who, like);
    let text = "";
    const run = async () =>
      (text = await stage.run(who, args, stage.newHome(kind === "plain" ? undefined : yesterday), codes));
    if (isWanted(name)) onCounted({ name, kind, ...(await meter.during(run)) });
    else await run();
    return text;
  }

  async function follow(who: Name, block: string, codes?: number[]): Promise<string> {
    let text = "";
    for (const args of stage.commandsIn(block)) text += await command(who, args, codes);
    return text;
  }

  /** A value needs a recent report, which needs all earlier ones. So only the time of the last report is written. */
  async function appraise(): Promise<void> {
    const { telemetry } = stage.deployment().addresses;
    const word = BigInt(await stage.provider.getStorage(telemetry, REPORTED_SLOT));
    const reported = word | (BigInt(await stage.nowAt()) << 192n);
    await stage.provider.send("anvil_setStorageAt", [telemetry, REPORTED_SLOT, toBeHex(reported, 32)]);
    await stage.pass(TYPING_SEC);
    await stage.run("keeper", ["keeper", "--once"]);
  }

  /** Starts a keeper without kept files, and lets it run until it has sent the first payment date. */
  async function restartKeeper(): Promise<void> {
    const isPayment = ({ method, params: [raw] }: RpcCall) =>
      method === "eth_sendRawTransaction" && Transaction.from(raw as string).data === DISTRIBUTE;
    const keeper = startProcess(folder, stage.variablesOf("keeper", stage.newHome()), ["keeper", "--every", "1"]);
    const what = () => `the keeper's payment date:\n${keeper.transcript().slice(-1_500)}`;
    const isOver = (calls: readonly RpcCall[]) => calls.length >= CUT_COUNT || calls.some(isPayment);
    try {
      const count = await meter.during((calls) => until(() => isOver(calls), what, PATIENT), isPayment);
      onCounted({ name: "a restarted keeper, until its payment date", kind: "keeper", ...count });
      await until(() => /\bdistribute\b/.test(keeper.transcript()), what, PATIENT);
    } finally {
      await keeper.stop("SIGKILL");
    }
  }

  const file = ["--deployment", DEPLOYMENT_FILE];
  const searching: [Name, string[]][] = [
    ["deployer", ["govern", "offices"]],
    ["deployer", ["deploy", "verify", "--json"]],
    ["investor", ["compute", "list"]],
    ["operator", ["power", "list"]],
    ["investor", ["exit", "hours", "--yes", ...file]],
    ["firm", ["prove", "--files", "published", "--dry-run", ...file]],
  ];
  const wanted = searching.filter(([, args]) => isWanted(verbOf(args)));
  writeFileSync(join(folder, "old.csv"), hostNamed("old-1").csv);
  const firstAttestation = ["auditor", "inventory", "--lot", "1", "--list", "old.csv", "--dry-run"];
  for (const [who, args] of [...wanted, ["auditor", firstAttestation] as const]) await stage.run(who, args, yesterday);
  await stage.pass(DAY_SEC);
  for (const [who, args] of wanted) await command(who, args);

  const { csv } = hostNamed("new");
  writeFileSync(join(folder, "fleet.csv"), csv);
  await form("form: operator register", "operator", registering(csv, (await stage.nowAt()) - DAY_SEC));
  await follow("operator", "register");
  await follow("auditor", "attest");
  await command("operator", ["operator", "site", "--country", "US", "--grid-zone", "PJM"]);
  const others = openOtherForms(stage, isWanted);
  await others.preview("operator"); // some of these need a lot that is not pledged
  // No oracle runs, so both of these find a fault.
  await follow("investor", "status", [1]);
  await follow("firm", "check", [1]);
  await follow("firm", "bond");
  for (const who of ["operator", "lessee", "investor"] as const) await follow(who, "money");
  words["DRAFT"] = /^draft\w*: (0x\w{64})/m.exec(await follow("operator", "draft"))![1]!;
  await follow("lessee", "sign");
  await follow("operator", "open");
  await follow("deployer", "facility");
  await stage.restartPortal();
  await follow("investor", "request");
  await follow("deployer", "admit");
  await follow("investor", "subscribe");
  await follow("operator", "draw");
  await follow("investor", "order");
  await follow("deployer", "market");
  await appraise();
  await follow("investor", "borrow");
  await others.preview();
  for (const [name, count] of others.counts)
    if (!seen.has(name)) onCounted({ name: `form: ${name}`, kind: "plain", ...count });
  rmSync(join(folder, "cards/d.json"));
  await stage.addCard("e");
  words["FILE"] = /govern send (\S+)/.exec(await follow("deployer", "relist"))![1]!;
  await follow("deployer", "appoint");
  await follow("operator", "refresh");
  await follow("deployer", "handover");
  await stage.pass(PAID_DAY_COUNT * DAY_SEC);
  await restartKeeper();
  await follow("investor", "claim");
}
