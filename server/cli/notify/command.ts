import { resolve } from "node:path";

import { Command, InvalidArgumentError, Option } from "commander";

import { Failure, messageOf } from "../../base/failure.ts";
import { takeLock } from "../../base/lock.ts";
import { watchNetwork } from "../../notify/network.ts";
import { updateOf } from "../../notify/notice.ts";
import { messageWith, openOutbox } from "../../notify/outbox.ts";
import { readNotifySettings, type NotifyDefaults, type NotifySettings } from "../../notify/settings.ts";
import { startWatch } from "../../notify/watch.ts";
import { CARD_FILE, readFolderSettings } from "../../oracle/folder.ts";
import { storedCard } from "../../oracle/prepareFolder.ts";
import { shellWord } from "../../protocol/shellWord.ts";
import { printResult, wholeNumber } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { withFolder } from "../folderOption.ts";
import { configWith, repeating, required } from "../service.ts";

interface Options {
  readonly config: string;
  readonly folder?: string;
  readonly state: string;
  readonly every: number;
  readonly once?: boolean;
  readonly dryRun?: boolean;
  readonly json?: boolean;
  readonly test?: boolean;
}

/** A source may fail in two checks in a row without a message, so that a restart wakes nobody. */
const PATIENCE_COUNT = 3;
/** A check of the network takes dozens of requests to the node, so a service makes it in every fifth turn, within this time. */
const NETWORK_SEC = 300;
const log = (line: string) => void process.stderr.write(`rackbond: notify: ${line}\n`);

/** `rackbond notify`: watches an account, facilities, agents and a network, and tells people by webhook and e-mail. */
export function notifyCommand(): Command {
  return withFolder(new Command("notify"), { service: "oracle", isEarly: true })
    .description(DESCRIPTIONS.notify)
    .requiredOption(
      "--config <file>",
      "settings file (JSON): what to watch and whom to tell; docs/guide/running/notices.md has an example",
    )
    .option("--state <file>", "file that keeps what was told and what is still to be delivered", "rackbond-notify.json")
    .addOption(new Option("--every <seconds>", "seconds between two checks").argParser(intervalOf).default(60))
    .option("--once", "check and tell once, then exit; the exit code is 1 if a message could not be delivered")
    .option("--dry-run", "print what needs attention now, but tell nobody")
    .addOption(new Option("--json", "like --dry-run, as one line of JSON with the commands").implies({ dryRun: true }))
    .option("--test", "send a test message to every recipient, then exit")
    .action(run);
}

async function run(options: Options): Promise<void> {
  const settings = readNotifySettings(options.config, options.folder === undefined ? {} : readDefaults(options.folder));
  if (settings.warning !== undefined) log(settings.warning);
  if (options.test === true && options.dryRun !== true) return sendTests(settings);
  const file = resolve(options.state);
  const isDryRun = options.dryRun === true;
  const checkOthers = startWatch(settings.watched, options.once === true || isDryRun ? 1 : PATIENCE_COUNT);
  const turnCount = Math.min(5, Math.floor(NETWORK_SEC / options.every));
  const check =
    settings.network === undefined
      ? checkOthers
      : watchNetwork(checkOthers, settings.network, { file: `${file}.network`, isDryRun, turnCount, log });
  if (isDryRun) {
    const notices = [...(await check()).bySource.values()]
      .flat()
      .filter(({ subject }) => settings.recipients.some(({ subjects }) => subjects.has(subject)));
    if (options.json === true) {
      printResult({ notices: notices.map((one) => updateOf(one, "began", settings.watched.api)) }, true);
      return;
    }
    const lines = notices.map(({ severity, subject, text }) => `${severity} ${subject}: ${text}`);
    process.stdout.write(`${lines.join("\n") || "nothing needs attention"}\n`);
    return;
  }
  const release = takeLock(`${file}.lock`, {
    code: "Notify_InUse",
    what: file,
    remedy: "stop it, or name another file with --state",
  });
  try {
    const outbox = openOutbox({ ...settings, file, portal: settings.watched.api, log });
    const turn = async () => {
      await outbox.take(await check(), Date.now());
      return await outbox.deliver(Date.now());
    };
    if (options.once !== true) {
      log(`watching ${settings.watched.api.host}, every ${options.every} s`);
      await repeating("notify", turn, options.every * 1000);
    } else if ((await turn()) > 0) process.exitCode = 1;
  } finally {
    release();
  }
}

/** The platform's folder, which also has the API, watches the whole network. Another firm's watches its own oracle. */
function readDefaults(folder: string): NotifyDefaults {
  const config = configWith(["deploymentFile", "rpcUrls"]);
  const { api } = readFolderSettings(folder)!;
  const card = storedCard(folder);
  if (api === undefined && card === undefined)
    throw new Failure(
      "Config_Card",
      `${folder} has no ${CARD_FILE}; make it with \`rackbond oracle init ${shellWord(folder)}\``,
    );
  return {
    api: api?.["RACKBOND_PUBLIC_URL"]?.toString(),
    network: {
      rpc: required(config, "rpcUrls"),
      deploymentFile: config.deploymentFile,
      allowPrivate: config.privatePeers === "on",
      onlyOracle: api === undefined ? card!.reportAddress : undefined,
    },
  };
}

async function sendTests({ recipients, watched }: NotifySettings): Promise<void> {
  const text = "This is a test. Notices will reach you in this way.";
  const test = {
    id: "test",
    subject: "Unwatched",
    severity: "notice",
    change: "began",
    text,
    url: watched.api.href,
  } as const;
  const failures: string[] = [];
  for (const recipient of recipients) {
    await recipient.send(messageWith([test], Date.now())).then(
      () => process.stdout.write(`sent to ${recipient.name}\n`),
      (error: unknown) => failures.push(`cannot reach ${recipient.name}: ${messageOf(error)}`),
    );
  }
  if (failures.length > 0)
    throw new Failure(
      "Notify_NotDelivered",
      `${failures.join("; ")}; check these targets in --config, and try them with --test`,
    );
}

function intervalOf(text: string): number {
  const sec = Number(wholeNumber(text));
  if (sec < 1 || sec > 3600) throw new InvalidArgumentError("give 1 to 3600 seconds");
  return sec;
}
