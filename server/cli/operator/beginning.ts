import { randomBytes } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";

import type { Command } from "commander";
import { Wallet, encodeBytes32String, encryptKeystoreJson } from "ethers";

import { printable } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import { readSecret } from "../../keys/secrets.ts";
import { countryBytes } from "../../protocol/leaseTerms.ts";
import { countryCodeOf, countryName } from "../../protocol/wording/countries.ts";
import { printResult, withKey, type SendingOptions } from "../commandContext.ts";
import { eachRange, modelNames } from "./enrol.ts";
import { runVerb, type VerbContext } from "./verb.ts";

// What an operator needs before the first lot: a key, a site, and the name of a model.

const OWNER_ONLY = { mode: 0o600, flag: "wx" } as const;
const MAX_ZONE_BYTES = 31;

/** Adds the verbs `key`, `site` and `models`. */
export function addBeginning(command: Command): void {
  command
    .command("key")
    .description("make a new key in an encrypted keystore, and print its address")
    .requiredOption("--out <file>", "file for the keystore; it must not exist")
    .requiredOption("--password-file <file>", "file with its password; a random one is written if it does not exist")
    .option("--json", "print the result as one line of JSON")
    .action(makeKey);
  withKey(command.command("site"), "operator")
    .description("register a site; this key becomes its operator")
    .requiredOption("--country <name>", "name of the country, or its code of two letters")
    .requiredOption("--grid-zone <name>", "bidding zone or balancing area of the grid, such as ERCOT or FI")
    .option("--another", "register a further site even if this key has one in that country and zone")
    .action(registerSite);
  withKey(command.command("models"), "operator")
    .description("list the GPU models that lots can have; sends nothing")
    .action((options: SendingOptions, self: Command) =>
      runVerb(options, self, async (context) => {
        const models = await modelNames(context);
        return { result: { models }, lines: models.map(printable) };
      }),
    );
}

async function makeKey(options: { out: string; passwordFile: string; json?: boolean }): Promise<void> {
  const { out, passwordFile } = options;
  if (existsSync(out))
    throw new Failure(
      "Config_KeyExists",
      `${out} exists, and a key is never overwritten; name another file with --out`,
    );
  if (!existsSync(passwordFile)) writeFileSync(passwordFile, `${randomBytes(24).toString("base64url")}\n`, OWNER_ONLY);
  const { address, privateKey } = new Wallet(`0x${randomBytes(32).toString("hex")}`);
  const password = readSecret(passwordFile, "--password-file");
  writeFileSync(out, await encryptKeystoreJson({ address, privateKey }, password), OWNER_ONLY);
  process.stderr.write(`keep copies of ${out} and ${passwordFile}: without both, the key and its lots are lost\n`);
  printResult({ address }, options.json === true);
}

interface SiteOptions extends SendingOptions {
  readonly country: string;
  readonly gridZone: string;
  readonly another?: boolean;
}

async function registerSite(options: SiteOptions, command: Command): Promise<void> {
  const code = countryCodeOf(options.country);
  if (code === undefined)
    throw new Failure(
      "Config_Country",
      `there is no country ${JSON.stringify(options.country)}; give its English name, such as Finland, or its ISO 3166 code, such as FI`,
    );
  const gridZone = options.gridZone.trim();
  if (gridZone === "" || Buffer.byteLength(gridZone) > MAX_ZONE_BYTES)
    throw new Failure("Config_GridZone", `--grid-zone must have 1 to ${MAX_ZONE_BYTES} bytes`);
  const place = [countryBytes(code), encodeBytes32String(gridZone)] as const;
  await runVerb(options, command, async (context) => {
    await context.resume();
    const isNew = options.another === true || (await siteAt(context, place)) === undefined;
    if (isNew) await context.send(context.contracts.registry.registerSite.populateTransaction(...place));
    const siteId = isNew && context.isDryRun ? undefined : await siteAt(context, place);
    return { result: { siteId: siteId?.toString() ?? null, country: countryName(code, "en"), gridZone, isNew } };
  });
}

/** The key's newest site in a country and zone. */
async function siteAt(context: VerbContext, [country, gridZone]: readonly [string, string]) {
  const { registry } = context.contracts;
  let siteId: bigint | undefined;
  await eachRange(context, async (from, to) => {
    const events = await registry.queryFilter(
      registry.filters.SiteRegistered(undefined, context.signer.address),
      from,
      to,
    );
    siteId =
      events.findLast(({ args }) => args.country === country && args.gridZone === gridZone)?.args.siteId ?? siteId;
    return events.length;
  });
  return siteId;
}
