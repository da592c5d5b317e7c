import type { Command } from "commander";

import { cardListBeside, readCardList } from "../../base/cardFiles.ts";
import { CONFIG_SEC } from "../../deploy/parameters.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { TRANSFER_GAS } from "../../protocol/gasLimit.ts";
import { newestCards, verifyCardList, type OracleCard } from "../../protocol/oracleCards.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { explained } from "../../wording/refusals/explain.ts";
import { demandConsent, demandTerminal } from "../asking.ts";
import { governanceOf, isOpen, proposalsOf, type Governance } from "../govern/authority.ts";
import { timeText } from "../govern/outline.ts";
import { assign, turnsOf, type Assignment } from "../govern/turns.ts";
import { commandLine } from "../multisig/turn.ts";
import { plainLines } from "../printer.ts";
import { DRY_RUN, runSending, type VerbContext } from "../verb.ts";
import { oracleSetOf, readCardFolder, showCards, writeCardList } from "./cards.ts";
import { candidatesOf, handOut, openSteps } from "./facilityOffices.ts";
import type { OracleFlags } from "./flags.ts";
import { fundingStep, plainKeysAmong, showFunding } from "./funding.ts";
import { demandPayable } from "./run.ts";
import { checkFolder } from "./system.ts";

// `rackbond deploy oracles`. It never sends `setConfig` itself, because a new oracle must run before it becomes a signer.

const SET_CONFIG = INTERFACES.telemetry.getFunction("setConfig");
const CARD_FIELDS = ["name", "gasAddress", "url", "peerUrl"] as const;
const AFTER_BONDS =
  "When each new oracle has its bond and that can be checked, run this command again. It then writes the file that appoints the oracles.";

/** How the wanted oracles differ from the chain's signers and from the list. */
interface Changes {
  readonly coming: readonly OracleCard[];
  /** The signers that are not wanted any more. */
  readonly leaving: readonly string[];
  /** Whether the list lacks a URL to which agents are to send. */
  readonly hasNewUrl: boolean;
  readonly lines: readonly string[];
}

/** Rebuilds the list of oracles from a folder of cards, and prepares `setConfig` if they are not the chain's signers. */
export async function changeOracles(flags: OracleFlags, command: Command): Promise<void> {
  if (flags.fund !== undefined) demandTerminal(flags);
  checkFolder(flags.deployment);
  await runSending(flags, command, { whose: "deployer", isRepeatable: true }, async (context) => {
    const { deployment, provider, contracts, isDryRun } = context;
    const file = cardListBeside(flags.deployment);
    const list = readCardList(file) ?? { cards: [] };
    const { cards: listed, refused } = verifyCardList(list, deployment.chainId);
    for (const { position, refusal } of refused)
      say(`Warning: card ${position + 1} of ${file} is dropped. ${explained(refusal)}`);
    const wanted = wantedCards(flags, context, listed);
    const signers = [...(await contracts.telemetry.signers())];
    const changes = changesOf(wanted, listed, signers);
    // A leaving oracle stays in the list for as long as it signs, because its peers must reach it.
    const cards = newestCards([...wanted, ...listed.filter(({ reportAddress }) => signers.includes(reportAddress))]);
    const isRewritten = JSON.stringify(cards) !== JSON.stringify(list.cards);
    if (changes.coming.length > 0) showCards(changes.coming);

    const governance = await governanceOf(deployment, provider);
    const assignments = await configAssignments(governance, flags, context.account, wanted, changes);
    const turns = await turnsOf(governance, assignments, flags).catch((error: unknown) => {
      // A newcomer posts its bond after it has got the list, so only its appointment waits.
      if (!(error instanceof Refusal) || error.code !== "Loss_NotAccepted") throw error;
      say(`The appointment has to wait. ${String(error.facts["en"])}`);
      return undefined;
    });
    const funded = flags.fund === undefined ? [] : await fundNewKeys(context, flags, wanted, flags.fund);
    if (isRewritten && !isDryRun) writeCardList(file, { ...list, cards });
    const toSign = isDryRun ? [] : await handOut(governance, flags.state, turns ?? []);

    const [assignment] = assignments;
    const appointing =
      assignment && (turns === undefined ? [AFTER_BONDS] : listAppointing(assignment, toSign[0]?.safeFile));
    const steps = stepsOf(file, changes, signers.length, isRewritten, appointing);
    const json = {
      dryRun: isDryRun,
      oracleList: file,
      changes: changes.lines,
      funded,
      isComplete: assignments.length === 0,
      open: openSteps(governance, assignments),
      toSign,
      steps,
    };
    const lines = [
      ...(changes.lines.length > 0 ? changes.lines : ["The cards are those of the chain's signers and of the list."]),
      ...(steps.length > 0 ? ["Go on in this order, so that no hour is lost:"] : []),
      ...steps.map((step, index) => `${index + 1}. ${step}`),
      ...(isDryRun ? [DRY_RUN] : []),
    ];
    return { json, lines, isAmiss: turns === undefined };
  });
}

function say(line: string): void {
  process.stderr.write(plainLines([line]));
}

/** The newest card of each key in the folder. The list may have a newer one than the folder. */
function wantedCards(flags: OracleFlags, { deployment, account }: VerbContext, listed: readonly OracleCard[]) {
  const filed = readCardFolder(flags.oracleCards, deployment.chainId);
  const inList = listed
    .filter(({ reportAddress }) => filed.some(({ card }) => card.reportAddress === reportAddress))
    .map((card) => ({ file: cardListBeside(flags.deployment), card }));
  const all = [...inList, ...filed];
  const newest = newestCards(all.map(({ card }) => card));
  for (const { file, card } of filed)
    if (!newest.some(({ signature }) => signature === card.signature))
      say(`Note: ${file} is not used, because its key has signed a newer card.`);
  const chosen = all.filter(({ card }) => newest.includes(card));
  return oracleSetOf(flags.oracleCards, chosen, { "the key of this command": account });
}

function changesOf(wanted: readonly OracleCard[], listed: readonly OracleCard[], signers: readonly string[]): Changes {
  const before = new Map(listed.map((card) => [card.reportAddress, card]));
  const coming = wanted.filter(({ reportAddress }) => !signers.includes(reportAddress));
  const leaving = signers.filter((signer) => !wanted.some(({ reportAddress }) => reportAddress === signer));
  const named = (key: string, card = before.get(key)) => (card === undefined ? key : `${card.name} (${key})`);
  const lines = wanted.flatMap((card) => {
    const [old, name] = [before.get(card.reportAddress), named(card.reportAddress, card)];
    const changed = CARD_FIELDS.filter((field) => old !== undefined && old[field] !== card[field]);
    return [
      ...(coming.includes(card) ? [`${name} is to become a signer.`] : old ? [] : [`${name} enters the list.`]),
      ...changed.map((field) => `${name} changes its ${field} from ${old![field]} to ${card[field]}.`),
    ];
  });
  const gone = [...before.keys()].filter(
    (key) => !signers.includes(key) && !wanted.some(({ reportAddress }) => reportAddress === key),
  );
  return {
    coming,
    leaving,
    hasNewUrl: wanted.some(({ reportAddress, url }) => before.get(reportAddress)?.url !== url),
    lines: [
      ...lines,
      ...leaving.map((key) => `${named(key)} is to be no signer any more.`),
      ...gone.map((key) => `${named(key)} is no signer, and leaves the list.`),
    ],
  };
}

/** Who has to call `setConfig`, if anybody has. A call that is proposed already keeps its expiry. */
async function configAssignments(
  governance: Governance,
  { seats }: OracleFlags,
  account: string,
  wanted: readonly OracleCard[],
  { coming, leaving }: Changes,
): Promise<Assignment[]> {
  const { telemetry: to } = governance.deployment.addresses;
  const signers = wanted.map(({ reportAddress }) => reportAddress);
  const expiresAt = (BigInt(governance.nowAt) / DAY_SEC) * DAY_SEC + CONFIG_SEC;
  let data = INTERFACES.telemetry.encodeFunctionData("setConfig", [signers, (signers.length - 1) / 3, expiresAt]);
  for (const proposal of (await proposalsOf(governance)).filter(isOpen)) {
    if (proposal.to.toLowerCase() !== to.toLowerCase() || !proposal.data.startsWith(SET_CONFIG.selector)) continue;
    const [proposed] = INTERFACES.telemetry.decodeFunctionData(SET_CONFIG, proposal.data);
    if (String(proposed) === String(signers)) data = proposal.data;
    else say(`Warning: a proposal names other oracles. To drop it, run: rackbond govern cancel ${proposal.id}`);
  }
  if (coming.length + leaving.length === 0) return [];
  return [await assign(governance, { name: "setConfig", to, data }, account, candidatesOf(governance, seats))];
}

/** Pays the gas keys that are empty and have never sent anything, so that a second run pays none of them again. */
async function fundNewKeys(
  { provider, account: payer, sender }: VerbContext,
  flags: OracleFlags,
  cards: readonly OracleCard[],
  valueWei: bigint,
): Promise<string[]> {
  const unused: OracleCard[] = [];
  for (const card of cards) {
    const { gasAddress } = card;
    if ((await provider.getBalance(gasAddress)) === 0n && (await provider.getTransactionCount(gasAddress)) === 0)
      unused.push(card);
  }
  const payees = await plainKeysAmong(
    provider,
    unused.map(({ gasAddress, name }) => ({ account: gasAddress, what: `the gas key of ${name}` })),
  );
  showFunding(payees, valueWei);
  if (payees.length === 0) return [];
  const transfers = payees.map(({ account: to }) => ({ name: fundingStep(to), to, data: "0x", valueWei }));
  await demandPayable(provider, payer, ...transfers.map((one) => ({ ...one, gasUnits: TRANSFER_GAS })));
  if (sender !== undefined) {
    if (flags.yes !== true) await demandConsent({ provider, account: payer });
    for (const transfer of transfers) await sender.send(transfer);
  }
  return transfers.map(({ to }) => to);
}

/** What people have to do, in the order that keeps a quorum and lets every agent reach a signer. */
function stepsOf(
  file: string,
  { coming, leaving, hasNewUrl }: Changes,
  signerCount: number,
  isRewritten: boolean,
  appointing: readonly string[] | undefined,
): string[] {
  const copy = `Copy ${file} beside the deployment file of every oracle and of the API. They read it without a restart.`;
  const refresh =
    "Every operator runs `rackbond operator agents --lot ID --api PORTAL` for each lot, gives the new settings to its agents and gateways, and restarts them.";
  if (appointing === undefined)
    return [
      ...(isRewritten ? [copy] : []),
      ...(hasNewUrl
        ? [refresh, "A firm that has moved keeps its old addresses open until the steps above are done."]
        : []),
    ];
  // Agents learn only the URLs of signers, so until they are refreshed they rely on the oracles that stay.
  const isRelayed = signerCount - leaving.length > (signerCount - 1) / 3;
  const urls = coming.map(({ url }) => url).join();
  return [
    copy,
    ...(coming.length === 0
      ? []
      : [
          `Give the deployment file, methodology.json and this list to ${coming.map(({ name }) => name).join(", ")}. A new firm starts its oracle, and runs \`rackbond oracle check\` and \`rackbond oracle bond\`.`,
        ]),
    ...(isRelayed || coming.length === 0
      ? []
      : [
          `Too few oracles stay, so every operator first adds these to the oracles of its agents and gateways: ${urls}`,
        ]),
    ...appointing,
    `Wait until the new signers have reported an hour: \`rackbond deploy status\` shows that.`,
    refresh,
    ...(leaving.length === 0
      ? []
      : ["A leaving firm stops its oracle only now, and once `rackbond archive check` passes for those that remain."]),
  ];
}

function listAppointing({ holder, next, readyAt }: Assignment, safeFile: string | undefined): string[] {
  const signing =
    safeFile === undefined
      ? "with the file that a run without --dry-run writes"
      : `by importing ${safeFile} into its Safe, or with: ${commandLine("govern", "send", safeFile)}`;
  const again = `From ${timeText(readyAt)}, run this command again. It then writes the file that executes the proposal.`;
  return {
    call: [`The administrator ${holder} appoints the oracles, ${signing}`],
    propose: [`The administrator ${holder} proposes the oracles, ${signing}`, again],
    wait: [again],
    execute: [`The administrator ${holder} executes its proposal, ${signing}`],
  }[next];
}
