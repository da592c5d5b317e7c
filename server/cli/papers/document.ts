import { Command, Option } from "commander";

import { Failure } from "../../base/failure.ts";
import type { PublishedProspectus } from "../../schemas/prospectus.ts";
import { prospectusDigest } from "../../wording/papers/prospectus.ts";
import { leaseVerdict, prospectusVerdict } from "../../wording/papers/verdicts.ts";
import { apiOption } from "../apiOption.ts";
import { wholeNumber, withPlace, type PlaceOptions } from "../commandContext.ts";
import { accountIn } from "../deploy/flags.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { jsonText, plainLines } from "../printer.ts";
import { runReading, type ChainContext } from "../verb.ts";
import { readDocument, readDocuments } from "./documentFile.ts";
import { isSignedBy } from "../../protocol/signedBy.ts";

interface Options extends PlaceOptions {
  readonly lease?: bigint;
  readonly facility?: string;
  readonly api?: string;
}

/** `rackbond document`: hashes local files, and compares them with what was signed. It needs no key. */
export function documentCommand(): Command {
  const command = new Command("document").description(DESCRIPTIONS.document);
  command
    .command("hash")
    .description("print the keccak256 of files, for a deal file or a prospectus")
    .argument("<files...>", "the documents")
    .option("--json", "print the result as one line of JSON")
    .action(async (files: string[], { json = false }: { json?: boolean }) => {
      const documents = (await readDocuments(files)).map(({ title, hash }) => ({ title, hash }));
      const lines = documents.map(({ hash }, index) => `${hash}  ${files[index]!}`);
      process.stdout.write(json ? `${jsonText({ documents })}\n` : plainLines(lines));
    });
  withPlace(command.command("check"))
    .description("check that a file is the contract of a lease, or is in a prospectus; the exit code is 1 if it is not")
    .argument("<file>", "your copy of the document; it is not sent anywhere")
    .addOption(new Option("--lease <id>", "id of the lease").argParser(wholeNumber).conflicts("facility"))
    .option("--facility <address>", "the facility whose prospectus should list it; needs --api", accountIn)
    .addOption(apiOption())
    .action(check);
  return command;
}

async function check(file: string, options: Options): Promise<void> {
  const { lease, facility, api } = options;
  if (lease === undefined && (facility === undefined || api === undefined))
    throw new Failure("Config_Missing", "give --lease, or --facility with --api");
  const { hash } = await readDocument(file);
  await runReading(options, {}, async (context) => {
    const { isMatch, en } =
      lease === undefined
        ? prospectusVerdict(hash, await signedVersions(context, facility!))
        : leaseVerdict(hash, (await context.contracts.leases.lease(lease)).terms.documentHash);
    return { json: { hash, isMatch, verdict: en }, lines: [`${hash}  ${file}`, en], isAmiss: !isMatch };
  });
}

/** The versions of a prospectus. Their signatures are checked against the chain, so the API cannot add a document. */
async function signedVersions({ api, contracts, deployment, provider }: ChainContext, facility: string) {
  if (!(await contracts.facilities.isFacility(facility)))
    throw new Failure("Prospectus_UnknownFacility", "--facility must be the address of a facility of this deployment");
  const sponsor = await contracts.facility(facility).sponsor();
  const path = `v1/facilities/${facility}/prospectus`;
  const { versions } = await api!.request<{ versions: PublishedProspectus[] }>("GET", path);
  const isSigned = ({ prospectus, signature }: PublishedProspectus) =>
    isSignedBy(provider, sponsor, prospectusDigest({ chainId: deployment.chainId, facility }, prospectus), signature);
  const signed = await Promise.all(versions.map(isSigned));
  if (signed[0] === false)
    throw new Failure(
      "Prospectus_NotSponsor",
      `the newest prospectus at this API has no valid signature of the sponsor ${sponsor}; do not rely on it, and ask the sponsor to publish a new version`,
    );
  // A contract wallet may reject its earlier signatures once its owners have changed.
  return versions.filter((_, index) => signed[index]);
}
