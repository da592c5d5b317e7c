import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";

import { Command } from "commander";

import { openClosing } from "../../base/closing.ts";
import { Failure } from "../../base/failure.ts";
import { SETTINGS } from "../../base/settings.ts";
import { runToEnd } from "../../base/subprocess.ts";
import { feeRulesOf } from "../../chain/fees.ts";
import { keepingOf } from "../../chain/keeping.ts";
import { isLocalChain } from "../../chain/pace.ts";
import { connectChain } from "../../chain/provider.ts";
import { renewRegularly } from "../../chain/wholeHistory.ts";
import { ReplacingSigner } from "../replacingSigner.ts";
import { deriveKeyRules, openSigner } from "../../keys/signer.ts";
import { utcText } from "../../protocol/calendar.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import { printable } from "../../protocol/printable.ts";
import { hasHandOver } from "../../actions/compute/book.ts";
import { hookOf } from "../../provider/hook.ts";
import { readHostStates, type Telling } from "../../provider/hosts.ts";
import { startProvider } from "../../provider/provider.ts";
import { readProviderSettings } from "../../provider/settings.ts";
import { SHIPPED_FOLDER } from "../../provider/shipped.ts";
import { wholeNumber, wholeOption } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { tableLines } from "../printer.ts";
import { configWith, deploymentOf, repeating, required, settingsHelp } from "../service.ts";
import { printVerbResult } from "../verb.ts";

interface Options {
  readonly config: string;
  readonly every: bigint;
  readonly confirmations?: bigint;
  readonly json?: boolean;
}

const NEEDED = ["deploymentFile", "rpcUrls", "gasKey"] as const;
const SETTINGS_FILE = ["--config <file>", "JSON file with the hosts, the hook and the data folder"] as const;
const CONFIRMATION_COUNT = 3;
const ALERT_LIMIT_SEC = 30;

/** `rackbond provider`: runs beside a seller's bastion (docs/guide/running/provider.md). */
export function providerCommand(): Command {
  const command = new Command("provider").description(DESCRIPTIONS.provider);
  command
    .command("run", { isDefault: true })
    .description("open, close and wipe hosts as the market says, until the process is stopped")
    .requiredOption(...SETTINGS_FILE)
    .addOption(wholeOption("--every <seconds>", "seconds between two looks at the chain", 2n))
    .option(
      "--confirmations <count>",
      `blocks until a transaction counts, its own included (default: ${CONFIRMATION_COUNT}; 1 on a local chain)`,
      wholeNumber,
    )
    .addHelpText("after", settingsHelp(NEEDED, ["passwordFile", "mode"]))
    .action(run);
  command
    .command("status")
    .description("show what the provider last knew of each host; end with 1 if the hook or a test login fails")
    .requiredOption(...SETTINGS_FILE)
    .option("--json", "print the result as one line of JSON")
    .action(status);
  command
    .command("files")
    .description("copy the OpenSSH hook, the systemd units and the sshd configurations")
    .argument("<folder>", "gets the folders bastion and host")
    .action(copyFiles);
  return command;
}

async function run(options: Options): Promise<void> {
  if (options.every === 0n || options.confirmations === 0n)
    throw new Failure("Config_BadValue", "--every and --confirmations must be at least 1");
  const settings = readProviderSettings(options.config);
  const config = configWith(NEEDED);
  const closing = openClosing();
  try {
    const deployment = deploymentOf(config);
    const rules = deriveKeyRules(config, deployment.chainId);
    const key = await openSigner(required(config, "gasKey"), rules, SETTINGS.gasKey.env);
    closing.add(() => key.close());
    const { chainId, startBlock } = deployment;
    const telling = tellingOf(settings.alert);
    let chain: Awaited<ReturnType<typeof connectChain>> | undefined;
    closing.add(() => chain?.destroy());
    const urls = required(config, "rpcUrls");
    const usual = keepingOf(urls, deployment, { say });
    // The service's account has no home that it may write to.
    const keeping =
      usual && (config.eventsDir === undefined ? { ...usual, folder: join(settings.data, "events") } : usual);
    const connect = async () => {
      if (chain === undefined) {
        chain = await connectChain(urls, chainId, { startBlock, keeping });
        closing.add(renewRegularly(chain.kept, say));
      }
      const contracts = contractsAt(deployment.addresses, new ReplacingSigner(key, chain, feeRulesOf(config)));
      if (!(await hasHandOver({ contracts })))
        throw new Failure(
          "Config_Deployment",
          'this market of version 0.2.0 has no hosts; use "compute allocations --authorized-keys"',
        );
      if ((await chain.getBalance(key.address)) === 0n)
        telling.alert(`${key.address} cannot pay for gas, so it can neither pause sales nor waive a fee; send it some`);
      return { chain, daemon: { address: key.address, market: contracts.compute! } };
    };
    const ending = new AbortController();
    const provider = startProvider({
      ...settings,
      connect,
      deployment,
      confirmationCount: Number(options.confirmations ?? (isLocalChain(chainId) ? 1 : CONFIRMATION_COUNT)),
      hook: hookOf(settings.hook, ending.signal),
      telling,
    });
    closing.add(() => {
      ending.abort();
      return provider.stop();
    });
    process.stderr.write(`rackbond: provider ${key.address}, with ${settings.hosts.length} hosts\n`);
    await repeating("provider", () => provider.turn(), Number(options.every) * 1_000);
  } finally {
    await closing.close();
  }
}

function say(text: string): void {
  process.stderr.write(`rackbond: provider: ${printable(text)}\n`);
}

/** Alerts go to standard error, and to the seller's own program if there is one. */
function tellingOf(program: readonly string[] | undefined): Telling {
  return {
    note: (text) => void process.stdout.write(`${printable(text)}\n`),
    alert(text) {
      say(text);
      if (program === undefined) return;
      void runToEnd(program, { input: `${printable(text)}\n`, limitSec: ALERT_LIMIT_SEC }).then(({ fault }) => {
        if (fault !== undefined) say(`the alert was not passed on: ${fault}`);
      });
    },
  };
}

function status(options: Options): void {
  const settings = readProviderSettings(options.config);
  const states = readHostStates(settings.data);
  const hosts = settings.hosts.map(({ name }) => {
    const { phase = "unknown", ticket, opening, fault = null } = states.get(name) ?? {};
    const shown = phase === "open" && ticket === undefined ? "opening" : phase;
    return { name, phase: shown, user: ticket?.user ?? null, untilAt: opening?.untilAt ?? null, fault };
  });
  const rows = hosts.map(({ name, phase, user, untilAt, fault }) => [
    name,
    phase,
    user ?? "",
    untilAt === null ? "" : utcText(BigInt(untilAt)),
    fault ?? "",
  ]);
  const lines = tableLines(["host", "state", "account", "until", "fault"], rows);
  printVerbResult(
    { json: { hosts }, lines, isAmiss: hosts.some(({ fault }) => fault !== null) },
    options.json === true,
  );
}

function copyFiles(folder: string): void {
  const taken = ["bastion", "host"].map((name) => join(folder, name)).find(existsSync);
  if (taken !== undefined)
    throw new Failure("Config_BadValue", `${taken} exists, and is left alone; name another folder`);
  cpSync(SHIPPED_FOLDER, folder, { recursive: true });
  process.stdout.write(
    `${join(folder, "bastion")} is for the bastion, and ${join(folder, "host")} for each GPU host.\n`,
  );
}
