import { Command, Option } from "commander";

import { ATTESTING_LOSSES } from "../../actions/auditor/gate.ts";
import { Failure } from "../../base/failure.ts";
import { MAX_VALID_DAYS, VALID_DAYS } from "../../audit/attestation.ts";
import type { Accepting } from "../../protocol/losses.ts";
import { typedTime } from "../../wording/typedTime.ts";
import { withAccepting } from "../accepting.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { withListSources, type ListSources } from "../deviceLists.ts";
import { withKeyless, type KeylessOptions } from "../multisig/flags.ts";

/** What `rackbond attest` was given. */
export interface AttestOptions extends KeylessOptions, ListSources, Accepting {
  readonly lot: string;
  readonly identities: string;
  readonly tokens?: readonly string[];
  readonly jwks?: string;
  readonly issuer: string;
  readonly nonce?: string;
  readonly nonceAt?: string;
  readonly validDays: string;
  readonly every?: string;
  readonly others: readonly string[];
  readonly files: readonly string[];
  readonly chip?: string;
  readonly out: string;
  readonly withInventory: boolean;
  readonly inOrder: boolean;
  readonly allowPrivate: boolean;
  readonly deployment?: string;
  readonly rpcUrl?: string;
  readonly key?: string;
  readonly dryRun: boolean;
  readonly json: boolean;
}

/** The command with its options, without what it does. */
export function attestOptions(): Command {
  const command = withKeyless(new Command("attest"))
    .description(DESCRIPTIONS.attest)
    .requiredOption("--lot <id>", "id of the lot")
    .requiredOption(
      "--identities <file>",
      "file with all names of the lot's GPUs, which rackbond operator writes, or the lot's published identities",
    )
    .option(
      "--tokens <files...>",
      "one file per host: tokens of NVIDIA's service (detached EAT bundles, or output of nvattest attest), " +
        "or evidence of the GPUs themselves (output of nvattest collect-evidence); " +
        "without this, the evidence is what the hosts' agents handed to the oracles in --files",
    )
    .option("--jwks <file or url>", "for tokens: public keys of the attestation service, a file or an https address")
    .option("--nonce <hex>", "with --tokens: nonce with which the tokens or the evidence were requested")
    .option(
      "--nonce-at <time>",
      "for evidence of GPUs: when you made this nonce, as 2026-01-31T12:00:00Z or in unix seconds",
    )
    .option(
      "--valid-days <n>",
      `days that the evidence counts, from the moment it was made; at most ${MAX_VALID_DAYS}`,
      String(VALID_DAYS),
    )
    .option(
      "--every <hours>",
      "without --tokens: keep running, check the newest evidence at this interval, and renew the attestation in time",
    )
    .option(
      "--issuer <url>",
      "address of the attestation service that issued the tokens",
      "https://nras.attestation.nvidia.com",
    )
    .option("--others <files...>", "identity files of other lots; a GPU that is also in one of them is refused", [])
    .option(
      "--files <sources...>",
      "with --rpc: addresses of oracles, or a folder, with the identities of all other lots and the nodes' evidence",
      [],
    )
    .option("--chip <name>", "first word of the chip's hwmodel, for a GPU model that this program does not know")
    .option("--out <folder>", "folder for the evidence; its hash is the file's name", "evidence")
    .option(
      "--with-inventory",
      "also attest level 1, with the same evidence; only if you have seen the listed GPUs and checked their model",
      false,
    )
    .option(
      "--in-order",
      "GPUs whose attestation id (ueid) is not known take those of the tokens, in the order of the files and GPUs",
      false,
    )
    .option("--allow-private", "allow addresses in a private network", false)
    .addOption(
      new Option(
        "--deployment <file>",
        "deployment file; with --rpc, the identities are compared with the registry",
      ).env("RACKBOND_DEPLOYMENT"),
    )
    .addOption(
      new Option("--rpc, --rpc-url <urls>", "JSON-RPC addresses of the chain, comma-separated").env("RACKBOND_RPC_URL"),
    )
    .addOption(
      new Option(
        "--key <uri>",
        "URI of the auditor's key (docs/guide/running/keys.md); with it, the attestation is sent to the chain",
      ).env("RACKBOND_AUDITOR_KEY"),
    )
    .option("--dry-run", "check and store the evidence and, with a key, ask the registry; but send nothing", false)
    .option("--json", "print the result as JSON", false);
  return withAccepting(withListSources(command), ...ATTESTING_LOSSES);
}

export function lotIdOf({ lot }: AttestOptions): bigint {
  if (!/^[1-9][0-9]{0,18}$/.test(lot))
    throw new Failure("Config_Lot", "--lot must be the id of a lot: a whole number from 1");
  return BigInt(lot);
}

export function validDaysOf({ validDays }: AttestOptions): bigint {
  const days = /^[1-9][0-9]{0,3}$/.test(validDays) ? BigInt(validDays) : 0n;
  if (days === 0n || days > MAX_VALID_DAYS)
    throw new Failure("Config_ValidDays", `--valid-days must be a whole number from 1 to ${MAX_VALID_DAYS}`);
  return days;
}

/**
 * How often the evidence is checked; undefined for once. Four checks must fit into the life of the evidence, so that the
 * attestation is renewed before it expires although a check may fail.
 */
export function everyHoursOf(options: AttestOptions): number | undefined {
  const { every, tokens } = options;
  if (every === undefined) return undefined;
  if (options.as !== undefined)
    throw new Failure("Config_NeedsKey", "--every sends by itself, so it needs --key; leave it out to save one batch");
  if (tokens !== undefined)
    throw new Failure("Config_Every", "--every needs the evidence of the hosts' agents, so leave --tokens out");
  const most = Number(validDaysOf(options)) * 6;
  const hours = /^[1-9][0-9]{0,3}$/.test(every) ? Number(every) : 0;
  if (hours === 0 || hours > most)
    throw new Failure(
      "Config_Every",
      `--every must be a whole number of hours from 1 to ${most}, a quarter of --valid-days`,
    );
  return hours;
}

/** When the auditor's nonce was made, in unix seconds. */
export function nonceAtOf({ nonceAt }: AttestOptions, nowAt: bigint): bigint {
  const example = "such as --nonce-at 2026-01-31T12:00:00Z";
  if (nonceAt === undefined)
    throw new Failure(
      "Config_NonceAt",
      `the files have evidence of GPUs, which says no time: say when you made the nonce, ${example}. The evidence counts from then`,
    );
  const hasZone = /:\d\d(?:\.\d+)? ?(?:Z|UTC|GMT|[+-]\d\d:?\d\d)$/i.test(nonceAt);
  const seconds = /^\d{9,11}$/.test(nonceAt) ? Number(nonceAt) : hasZone ? typedTime(nonceAt).value : undefined;
  if (seconds === undefined)
    throw new Failure("Config_NonceAt", `--nonce-at must be a time with its zone, ${example}, or unix seconds`);
  if (BigInt(seconds) > nowAt)
    throw new Failure(
      "Config_NonceAt",
      "--nonce-at is in the future; give the time in UTC at which you made the nonce",
    );
  return BigInt(seconds);
}
