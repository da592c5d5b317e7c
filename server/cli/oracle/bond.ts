import { join } from "node:path";

import type { Command } from "commander";

import { stepOf, type Plan } from "../../actions/action.ts";
import { addressIn } from "../../actions/fields.ts";
import { change, time } from "../../actions/figures.ts";
import { coveringHolding, finalEffect, inCents, typedAssets } from "../../actions/operator/amounts.ts";
import { approvalSteps, walletEffect } from "../../actions/stablecoin/wallet.ts";
import { cardListBeside, readCard, readCardList } from "../../base/cardFiles.ts";
import { Failure } from "../../base/failure.ts";
import { CARD_FILE } from "../../oracle/folder.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { verifyCardList, type OracleCard } from "../../protocol/oracleCards.ts";
import { isTestMoney } from "../../protocol/testMoney.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { withFolder } from "../folderOption.ts";
import { runSending, type VerbContext, type VerbStyle } from "../verb.ts";

// `rackbond oracle bond`. Whoever sends a bond owns it, so it never comes from a key that lies on a server.

interface Flags extends SendingOptions {
  readonly folder?: string;
  readonly oracle?: string;
  readonly amount?: string;
  readonly withdraw?: boolean;
}

const text = (en: string) => ({ en, ja: en });

const STYLE: VerbStyle = {
  whose: "bond owner",
  stateFile: "rackbond-bond.json",
  sentences: {
    Bonds_UnderRequired: (f) =>
      `A signer's bond must hold ${f.amount("requiredAssets", "up")}. Withdraw it once the oracle is replaced, or withdraw less with --amount.`,
  },
};

export function addBond(command: Command): void {
  const verb = withKey(withFolder(command.command("bond"), {}), STYLE.whose, STYLE.stateFile)
    .description(
      "pay into an oracle's bond, or withdraw it, with a wallet or Safe that is not one of the oracle's keys",
    )
    .option("--oracle <address>", "address of the oracle's report key; default: that of --folder")
    .option("--amount <amount>", "default: what is missing of the required bond; with --withdraw, all that you own")
    .option("--withdraw", "give notice; a second run after the waiting time takes the money back");
  verb.action((flags: Flags) => {
    if (flags.oracle === undefined && flags.folder === undefined)
      throw new Failure("Config_Missing", "name the oracle with --folder or --oracle");
    const isRepeatable = flags.amount === undefined && flags.withdraw !== true;
    return runSending(flags, verb, { ...STYLE, isRepeatable }, async (context) => {
      const { chainId } = context.deployment;
      const own = flags.folder === undefined ? [] : [readCard(join(flags.folder, CARD_FILE), chainId)];
      const oracle = flags.oracle === undefined ? own[0]!.reportAddress : addressIn(flags.oracle);
      const assets = flags.amount === undefined ? undefined : typedAssets(flags.amount, context.asset);
      if (flags.withdraw === true) return await context.carryOut(() => withdrawal(context, oracle, assets));
      const list = readCardList(cardListBeside(flags.deployment)) ?? { cards: [] };
      const cards = [...own, ...verifyCardList(list, chainId).cards];
      return await context.carryOut(() => posting(context, oracle, cards, assets));
    });
  });
}

async function posting(
  context: VerbContext,
  oracle: string,
  cards: readonly OracleCard[],
  asked: bigint | undefined,
): Promise<Plan> {
  const { account, contracts, deployment } = context;
  const { bonds, telemetry } = contracts;
  const bondId = await bonds.oracleBondId(oracle);
  const [standingAssets, requiredAssets, signers] = await Promise.all([
    bonds.standingAssets(bondId),
    bonds.requiredOracleAssets(),
    telemetry.signers(),
  ]);
  const serverKeys = [oracle, ...signers, ...cards.flatMap((card) => [card.reportAddress, card.gasAddress])];
  if (serverKeys.includes(account))
    throw new Failure(
      "Config_ServerKey",
      `${account} is an oracle's report or gas key, and whoever broke into its server would own the bond; pay with another key, or from a Safe with --as`,
    );
  const assets = asked ?? (requiredAssets > standingAssets ? requiredAssets - standingAssets : 0n);
  const held = await coveringHolding(context, deployment.addresses.asset, assets);
  const label = text(`Pay into the bond of the oracle ${oracle}`);
  const approvals = await approvalSteps(context, held, assets, deployment.addresses.bonds, text("the bond contract"));
  const isNeedless = asked === undefined && assets === 0n;
  const warnings = [
    isNeedless && "The bond has the required amount already.",
    !signers.includes(oracle) && `${oracle} is not a signer at present. Check the address.`,
    !cards.some(({ reportAddress }) => reportAddress === oracle) &&
      "No card names this oracle's gas key, so make sure yourself that you are not paying with it.",
    (await isTestMoney(context.provider, deployment.addresses.asset)) &&
      "This bond is in the test token, which anybody can mint, so it secures nothing.",
  ];
  return {
    steps: isNeedless ? [] : [...approvals, await stepOf(label, bonds.post.populateTransaction(bondId, assets))],
    effects: [
      finalEffect(label, assets, held),
      { label: text("The bond"), ...change(standingAssets, assets, held) },
      walletEffect(held, -assets),
    ],
    warnings: warnings.filter((one) => one !== false).map(text),
    preview: { oracle, bondId, assets, requiredAssets, standingAssets },
  };
}

/** The account's next step: to give notice, to wait, or to withdraw. */
async function withdrawal(context: VerbContext, oracle: string, asked: bigint | undefined): Promise<Plan> {
  const { account, asset, provider } = context;
  const { bonds } = context.contracts;
  const bondId = await bonds.oracleBondId(oracle);
  const { assets: ownAssets, unbondingAssets, unbondsAt } = await bonds.stakeOf(bondId, account);
  if (ownAssets + unbondingAssets === 0n)
    throw new Failure(
      "Oracle_NoStake",
      `${account} has no money in the bond of ${oracle}; use the account that paid it in`,
    );
  const nowAt = BigInt((await readBlock(provider)).timestamp);
  const isNoticed = unbondingAssets > 0n;
  const assets = isNoticed ? unbondingAssets : (asked ?? ownAssets);
  const step = isNoticed ? (nowAt < unbondsAt ? "Wait" : "Withdraw") : "Notice";
  const untilAt = isNoticed ? unbondsAt : nowAt + (await bonds.unbondingSec());
  const label = text(`${step === "Withdraw" ? "Withdraw from" : "Notice for"} the bond of the oracle ${oracle}`);
  const call = isNoticed
    ? bonds.withdraw.populateTransaction(bondId, account)
    : bonds.startUnbonding.populateTransaction(bondId, assets);
  const waiting = { label: text("It can be slashed until you run this again, from"), after: time(untilAt) };
  return {
    steps: step === "Wait" ? [] : [await stepOf(label, call)],
    effects: [{ label, after: inCents(assets, asset) }, ...(step === "Withdraw" ? [] : [waiting])],
    warnings: isNoticed && asked !== undefined ? [text("The earlier notice counts, and --amount does not.")] : [],
    preview: { oracle, bondId, step, assets, untilAt },
  };
}
