import type { Command } from "commander";
import { ZeroAddress, getAddress, isAddress } from "ethers";

import { printable } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import type { Advance } from "../../protocol/api/operators.ts";
import { countryText } from "../../protocol/bytes.ts";
import { advanceOf, type Lender } from "../../protocol/financing/advance.ts";
import { OBSTACLE_WORDS, obstacleText, type AnyObstacle } from "../../protocol/financing/obstacleWords.ts";
import { formatAssets } from "../../protocol/units.ts";
import { nameOf } from "../../readmodel/facility/deals.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { eachRange, knownLot } from "./enrol.ts";
import { chainTimeAt, lookOf, runVerb, withLot, type Formatter, type VerbContext } from "./verb.ts";

// Makes a lot the collateral of a facility: its operator pledges it, the facility's sponsor draws on it, and the facility
// releases it when all is repaid.

interface FacilityOptions extends SendingOptions {
  readonly facility?: string;
}

interface LotOptions extends FacilityOptions {
  readonly lot: bigint;
}

const FACILITY = "--facility <address>";
const NAMED = "address or name of the facility";

/** Adds the verbs of financing: the operator's, and those of a facility's sponsor. */
export function addFinancing(command: Command): void {
  const verb = (name: string, whose = "operator") => withKey(command.command(name), whose);
  withLot(verb("advance"))
    .description("show what each facility would advance on a lot, what is in the way, and what is drawn; sends nothing")
    .option(FACILITY, `${NAMED}; default: all that take lots, and the one that has this lot`)
    .action(advance);
  withLot(verb("pledge"))
    .description("offer a lot to a facility as collateral, so that the facility's sponsor can draw on it")
    .option(FACILITY, `${NAMED}; needed if the deployment file does not have exactly one`)
    .option("--withdraw", "take the offer back; possible until the first draw")
    .action(pledge);
  withLot(verb("draw", "sponsor"))
    .description("draw a facility's money on a pledged lot, and withdraw it; needs the key of the facility's sponsor")
    .option(FACILITY, `${NAMED}; default: the one to which the lot is offered or pledged`)
    .option("--amount <amount>", "amount to have drawn on the lot in all; default: as much as the facility advances")
    .option("--pay-operator", "pass what this run draws on to the lot's operator")
    .action(draw);
  for (const [name, call, description] of [
    ["start-funding", "startFunding", "end a facility's raise, so that its sponsor can draw"],
    ["start-performing", "startPerforming", "end a facility's draws; what is not drawn goes back to its investors"],
  ] as const)
    verb(name, "sponsor")
      .description(description)
      .option(FACILITY, `${NAMED}; needed if the deployment file does not have exactly one`)
      .action((options: FacilityOptions, self: Command) => start(call, options, self));
  withLot(verb("release"))
    .description("end a facility's lien on a lot, when its investors are repaid and the lot's lease is over")
    .action(release);
  verb("collect")
    .description("collect the rent and other income that wait for this key in the lease contract")
    .option("--asset <address>", "token of the rent; default: the settlement asset")
    .action(collect);
}

/** All facilities, as the events of their creation have them. */
async function lendersOf(context: VerbContext): Promise<Lender[]> {
  const { facilities } = context.contracts;
  const lenders: Lender[] = [];
  await eachRange(context, async (from, to) => {
    const events = await facilities.queryFilter(facilities.filters.FacilityCreated(), from, to);
    for (const { args } of events) {
      const { sponsor, asset, advanceBps, minEvidenceClass, classes, covenants } = args.settings;
      const name = printable(nameOf([...classes].map((one) => one.name)));
      const countries = [...covenants.countries].map(countryText);
      lenders.push({ address: args.facility, name, sponsor, asset, advanceBps, minEvidenceClass, countries });
    }
    return events.length;
  });
  return lenders;
}

/** The facility with an address or a name, or the only one in the deployment file. */
async function lenderIn(context: VerbContext, given: string | undefined): Promise<Lender> {
  const lenders = await lendersOf(context);
  const { facilities } = context.deployment;
  const wanted = (given ?? (facilities.length === 1 ? facilities[0]!.address : "")).toLowerCase();
  const [found, ...others] = lenders.filter(({ address, name }) =>
    isAddress(wanted) ? address.toLowerCase() === wanted : name.toLowerCase() === wanted,
  );
  if (found !== undefined && others.length === 0) return found;
  const known = lenders.map(({ name, address }) => `${name} (${address})`).join(", ") || "there is none yet";
  throw new Failure("Invest_UnknownFacility", `Invest_UnknownFacility: name one facility with --facility: ${known}`);
}

async function advanceNow(context: VerbContext, lender: Lender, lotId: bigint): Promise<Advance> {
  return await advanceOf(context.contracts, lender, lotId, await chainTimeAt(context));
}

/** The address that holds the lien on a lot, or else was offered it. */
async function lienOf({ contracts: { registry } }: VerbContext, lotId: bigint): Promise<string | undefined> {
  const both = await Promise.all([registry.lienHolder(lotId), registry.lienOfferedTo(lotId)]);
  return both.find((address) => address !== ZeroAddress);
}

async function advance(options: LotOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { contracts } = context;
    await knownLot(contracts, options.lot);
    const isNamed = options.facility !== undefined;
    const lenders = isNamed ? [await lenderIn(context, options.facility)] : await lendersOf(context);
    const all = await Promise.all(lenders.map((lender) => advanceNow(context, lender, options.lot)));
    const advances = all.filter(
      ({ stage, obstacles }) => isNamed || stage !== "Open" || !obstacles.some(({ code }) => code === "FundingOver"),
    );
    const country = countryText(await contracts.registry.country(options.lot));
    const lines: string[] = [];
    for (const one of advances) lines.push(...advanceLines(one, country, await lookOf(context, one.asset)));
    return {
      result: { lotId: String(options.lot), advances },
      lines: lines.length > 0 ? lines : ["no facility raises money or funds lots now"],
    };
  });
}

const STAGES = { Open: "not offered", Offered: "offered, waiting for the sponsor", Pledged: "pledged" } as const;

function advanceLines(advanced: Advance, country: string, look: Formatter): string[] {
  const { name, facility, stage, advanceBps, obstacles, releaseObstacles, allowedCountries } = advanced;
  const share = `${formatAssets(BigInt(advanceBps), 2)}% of the cost of ${look.amount(advanced.costAssets)}`;
  const isAllowed = allowedCountries.length === 0 || allowedCountries.includes(country);
  const isDone = stage === "Pledged" && obstacles.some(({ code }) => code === "AllDrawn" || code === "FundingOver");
  const more = [
    `  ${obstacles.length === 0 ? "can be drawn now" : "could be drawn"}: ${look.amount(advanced.advanceAssets)}`,
    ...sentences(obstacles, look).map((line) => `  in the way: ${line}`),
  ];
  return [
    `${name} (${facility}): ${STAGES[stage]}`,
    `  limit: ${look.amount(advanced.limitAssets)}, which is ${share}`,
    `  drawn: ${look.amount(advanced.drawnAssets)}; the facility has ${look.amount(advanced.escrowAssets)} left`,
    ...(isDone ? [] : more),
    ...(isAllowed ? [] : [`  a lot in ${look.country(country)} breaks the facility's covenant on countries`]),
    ...sentences(releaseObstacles, look).map((line) => `  before a release: ${line}`),
  ];
}

function sentences(obstacles: readonly AnyObstacle[], look: Formatter): string[] {
  return obstacles.map((obstacle) => obstacleText(obstacle, { ...look, words: OBSTACLE_WORDS }));
}

async function pledge(options: LotOptions & { readonly withdraw?: boolean }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { contracts } = context;
    const { lot: lotId } = options;
    const offer = (to: string) => context.send(contracts.registry.offerLien.populateTransaction(lotId, to));
    await knownLot(contracts, lotId);
    const lender = options.withdraw === true ? undefined : await lenderIn(context, options.facility);
    await context.resume();
    const lien = await lienOf(context, lotId);
    if (lien !== lender?.address) await offer(lender?.address ?? ZeroAddress);
    if (lender === undefined) return { result: { lotId: String(lotId), withdrawnFrom: lien ?? null } };
    const advanced = await advanceNow(context, lender, lotId);
    const look = await lookOf(context, lender.asset);
    const notes = [
      `the sponsor ${lender.sponsor} can draw up to ${look.inWords(BigInt(advanced.advanceAssets))}. The facility pays the sponsor, and the sponsor pays you`,
      "from the first draw on, the facility gets the lot's rent, and may sell the lot if it is not repaid",
      ...sentences(advanced.obstacles, look),
    ];
    process.stderr.write(`${notes.join("\n")}\n`);
    return { result: { lotId: String(lotId), facility: lender.address, pledged: advanced.stage !== "Open" } };
  });
}

/** The amount is the sum of all draws on the lot. So an interrupted command can be run again and draws nothing twice. */
async function draw(
  options: LotOptions & { readonly amount?: string; readonly payOperator?: boolean },
  command: Command,
): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { contracts, isDryRun } = context;
    const { lot: lotId } = options;
    const account = context.signer.address;
    const { operator } = await knownLot(contracts, lotId);
    await context.resume();
    const lender = await lenderIn(context, options.facility ?? (await lienOf(context, lotId)));
    const facility = contracts.facility(lender.address);
    const look = await lookOf(context, lender.asset);
    const { obstacles, drawnAssets: before, advanceAssets } = await advanceNow(context, lender, lotId);
    const openAssets =
      options.amount === undefined ? BigInt(advanceAssets) : look.read(options.amount, "--amount") - BigInt(before);
    if ((openAssets > 0n || before === "0") && obstacles.length > 0)
      throw new Failure("Operator_CannotDraw", `nothing can be drawn. ${sentences(obstacles, look).join(" ")}`);
    if (openAssets > 0n) {
      process.stderr.write(`draw on lot ${lotId}: ${look.inWords(openAssets)}\n`);
      await context.send(facility.draw.populateTransaction(lotId, openAssets));
    }
    const withdrawnAssets = isDryRun ? 0n : await facility.claimableAssets(account);
    if (withdrawnAssets > 0n) await context.send(facility.withdraw.populateTransaction(account));
    // The sponsor's claim may hold draws on other lots too, so it is not withdrawn to the operator.
    const isPaying = options.payOperator === true && operator !== account && openAssets > 0n && !isDryRun;
    if (isPaying)
      await context.send(contracts.classToken(lender.asset).transfer.populateTransaction(operator, openAssets));
    return {
      result: {
        lotId: String(lotId),
        facility: lender.address,
        drawnAssets: String(await facility.drawnAssets(lotId)),
        withdrawnAssets: String(withdrawnAssets),
        paidAssets: String(isPaying ? openAssets : 0n),
      },
    };
  });
}

async function start(call: "startFunding" | "startPerforming", options: FacilityOptions, command: Command) {
  await runVerb(options, command, async (context) => {
    const { address } = await lenderIn(context, options.facility);
    await context.resume();
    await context.send(context.contracts.facility(address)[call].populateTransaction());
    return { result: { facility: address, started: !context.isDryRun } };
  });
}

async function release(options: LotOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { contracts } = context;
    const { lot: lotId } = options;
    await knownLot(contracts, lotId);
    await context.resume();
    const holder = await contracts.registry.lienHolder(lotId);
    if (holder === ZeroAddress) return { result: { lotId: String(lotId), released: true } };
    const lender = await lenderIn(context, holder);
    const { releaseObstacles } = await advanceNow(context, lender, lotId);
    if (releaseObstacles.length > 0) {
      const why = sentences(releaseObstacles, await lookOf(context, lender.asset)).join(" ");
      throw new Failure("Operator_CannotRelease", `${lender.name} cannot release lot ${lotId} yet. ${why}`);
    }
    await context.send(contracts.facility(holder).release.populateTransaction(lotId));
    return { result: { lotId: String(lotId), released: !context.isDryRun } };
  });
}

async function collect(options: SendingOptions & { readonly asset?: string }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { leases } = context.contracts;
    const given = options.asset ?? context.deployment.addresses.asset;
    if (!isAddress(given)) throw new Failure("Config_Asset", "--asset must be the address of a token");
    const look = await lookOf(context, getAddress(given));
    await context.resume();
    const assets = await leases.collectableAssets(context.signer.address, look.asset);
    if (assets > 0n) await context.send(leases.collect.populateTransaction(look.asset));
    return {
      result: { asset: look.asset, waitingAssets: String(assets), collected: assets > 0n && !context.isDryRun },
      lines: [assets > 0n ? `rent to collect: ${look.amount(assets)}` : "no rent waits for this key"],
    };
  });
}
