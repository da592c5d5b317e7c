import { Command } from "commander";

import { openClosing } from "../../base/closing.ts";
import { outlasting } from "../../base/outage.ts";
import { SETTINGS } from "../../base/settings.ts";
import { messageOf } from "../../base/failure.ts";
import { DAY_ERRAND_COUNT } from "../../keeper/compute/errands.ts";
import { keeperHealth } from "../../keeper/health.ts";
import { startKeeper } from "../../keeper/keeper.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { ReplacingSigner } from "../replacingSigner.ts";
import { deriveKeyRules, openSigner } from "../../keys/signer.ts";
import { watchDeployment } from "../../chain/deploymentWatch.ts";
import { feeRulesOf } from "../../chain/fees.ts";
import { watchGas, type GasWatch } from "../../chain/gasWatch.ts";
import { keepingOf } from "../../chain/keeping.ts";
import { isLocalChain } from "../../chain/pace.ts";
import { connectChain } from "../../chain/provider.ts";
import type { SwitchingProvider } from "../../chain/rpc.ts";
import { turnRunner } from "../../chain/turnRunner.ts";
import { renewRegularly } from "../../chain/wholeHistory.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import { isAlert, waitText, type Wait } from "../../protocol/waits.ts";
import { wholeOption } from "../commandContext.ts";
import { lotsIn } from "../deploy/flags.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { withFolder } from "../folderOption.ts";
import { configWith, deploymentOf, repeating, required, settingsHelp } from "../service.ts";
import { openProbe } from "./probe.ts";

interface Options {
  readonly every: bigint;
  readonly errands: bigint;
  readonly feedLots?: readonly bigint[];
  readonly covenants: boolean;
  readonly once?: boolean;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

const NEEDED = ["deploymentFile", "rpcUrls", "gasKey"] as const;

/** `rackbond keeper`: does what is due and anyone may do, until the process is stopped. */
export function keeperCommand(): Command {
  return withFolder(new Command("keeper"), { service: "keeper" })
    .description(DESCRIPTIONS.keeper)
    .addOption(wholeOption("--every <seconds>", "seconds between two checks of what is due", 30n))
    .addOption(
      wholeOption(
        "--errands <count>",
        "daily limit for each of the compute market's order fills, order closures, GPU assignments and refunds, and for the calls of leases without a facility",
        BigInt(DAY_ERRAND_COUNT),
      ),
    )
    .option(
      "--feed-lots <ids>",
      "the only lots to update in the telemetry feed: comma-separated, or none; default: all reported lots",
      (text) => (text === "none" ? [] : lotsIn(text)),
    )
    .option("--no-covenants", "leave raises, breaches, defaults of facilities, auctions and the close to others")
    .option("--once", "do what is due now, say what is still waiting, and exit")
    .option("--dry-run", "show once what would be done and what is waiting, but send nothing")
    .option("--json", "print what was done and what is waiting as lines of JSON")
    .addHelpText("after", settingsHelp(NEEDED, ["passwordFile", "mode", "keeperPort", "eventsDir"]))
    .action(run);
}

async function run(options: Options): Promise<void> {
  const config = configWith(NEEDED);
  const closing = openClosing();
  try {
    const deployment = deploymentOf(config);
    const rules = deriveKeyRules(config, deployment.chainId);
    const key = await openSigner(required(config, "gasKey"), rules, SETTINGS.gasKey.env);
    closing.add(() => key.close());
    const isDryRun = options.dryRun === true;
    const isOnce = options.once === true || isDryRun;
    const everyMs = Number(options.every) * 1_000;
    // The port opens first, so that it answers while the keeper waits for its node.
    const opened: { provider?: SwitchingProvider; gas?: GasWatch } = {};
    const runway = () => opened.gas?.runway();
    const isLocal = isLocalChain(deployment.chainId);
    const health = keeperHealth({ everyMs, isLocal, gasHourCount: () => runway()?.hourCount });
    const chainRequestCount = () => [...(opened.provider?.requestCounts().values() ?? [])].reduce((a, b) => a + b, 0);
    if (!isOnce)
      await openProbe(config, closing, { deployment, gasAddress: key.address, health, runway, chainRequestCount });
    const urls = required(config, "rpcUrls");
    const say = (line: string) => void process.stderr.write(`rackbond: keeper: ${line}\n`);
    const keeping = keepingOf(urls, deployment, { say });
    const connect = () => connectChain(urls, deployment.chainId, { startBlock: deployment.startBlock, keeping });
    const tell = (line: string) => void process.stderr.write(`rackbond: the keeper waits: ${line}\n`);
    const provider = await (isOnce ? connect() : outlasting(connect, tell));
    closing.add(() => provider.destroy());
    closing.add(renewRegularly(provider.kept, say));
    const signer = new ReplacingSigner(key, provider, feeRulesOf(config));
    const runner = turnRunner(signer, provider);
    const contracts = contractsAt(deployment.addresses, runner);
    const { registry, telemetry } = contractsAt(deployment.addresses, provider);
    const gas = watchGas({
      provider,
      registry,
      telemetry,
      address: key.address,
      duty: "keeper",
      log: (line) => say(`warning: ${line}`),
    });
    Object.assign(opened, { provider, gas });
    const onFailure = (subject: string, error: unknown) => {
      health.countFailure();
      say(`${subject}: ${messageOf(error)}`);
    };
    const print = (text: string, line: object) => {
      const json = () =>
        JSON.stringify(line, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
      process.stdout.write(`${options.json === true ? json() : text}\n`);
    };
    let saidBefore = new Set<string>();
    /** A wait that continues unchanged is printed only once. */
    const printWait = (wait: Wait, at: bigint) => {
      const waits = waitText(wait);
      if (saidBefore.has(waits)) return;
      saidBefore.add(waits);
      print(`waits: ${waits}`, { dryRun: isDryRun, at, waits, ...wait });
      if (isAlert(wait.cause)) say(`alert: ${waits}`);
    };
    const dayErrandCount = Number(options.errands);
    const keeper = startKeeper(contracts, deployment, {
      isDryRun,
      searchesApart: !isDryRun,
      isWarden: options.covenants,
      dayErrandCount,
      feedLotIds: options.feedLots,
      onFailure,
      onAction({ verb, subject }, at) {
        health.noteProgress();
        print(`${isDryRun ? "would " : ""}${verb} ${subject}`, { dryRun: isDryRun, at, verb, subject });
      },
    });
    const turn = async () => {
      const { failureCount } = health.figures();
      const block = await readBlock(provider);
      const nowAt = BigInt(block.timestamp);
      if (block.hash !== null) await runner.begin(block.hash);
      const { actions, waiting } = await keeper.run(nowAt);
      for (const wait of waiting) printWait(wait, nowAt);
      saidBefore = new Set(waiting.map((wait) => waitText(wait)));
      if (!isDryRun) await gas.look(actions.length > 0 || health.figures().failureCount > failureCount);
      const alertCount = waiting.filter(({ cause }) => isAlert(cause)).length;
      const isSearching = waiting.some(({ cause }) => cause.kind === "Searching");
      return { blockAt: nowAt, actionCount: actions.length, alertCount, isSearching };
    };
    let isSearchRunning = false;
    /** It begins after a turn, so that what is due has the node to itself. If it fails, the next turn starts it again. */
    const searchBeside = () => {
      if (isSearchRunning) return;
      isSearchRunning = true;
      void keeper
        .search()
        .then(() => health.noteSearch(false))
        .catch((error: unknown) => {
          health.noteSearch(true);
          if (!provider.destroyed) onFailure("the search of the chain's events", error);
        })
        .finally(() => (isSearchRunning = false));
    };
    if (isOnce) {
      if ((await turn()).isSearching) {
        await keeper.search();
        await turn();
      }
      if (health.figures().failureCount > 0) process.exitCode = 1;
    } else {
      process.stderr.write(`rackbond: keeper ${key.address}, every ${options.every} s\n`);
      if (!options.covenants)
        process.stderr.write(
          "Warning: with --no-covenants this keeper ends no raise and no funding. Unless somebody else does, a sponsor can draw late and keep listed rent.\n",
        );
      const watch = watchDeployment({ file: required(config, "deploymentFile"), deployment, provider, log: say });
      // It looks only between turns, because a payment date needs the leases that its turn read at the beginning.
      await repeating("keeper", () => health.during(() => watch.look().then(turn)).finally(searchBeside), everyMs);
    }
  } finally {
    await closing.close();
  }
}
