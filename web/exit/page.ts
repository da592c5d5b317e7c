import { getAddress } from "ethers";

import { askAbout, type Asked } from "../../server/actions/changes.ts";
import { holdingsOf } from "../../server/exit/holdings.ts";
import { openHolder, type Holder, type Step } from "../../server/exit/steps.ts";
import { takeRequestsBack, VERBS, type Verb } from "../../server/exit/verbs.ts";
import { messageOf } from "../../server/base/failure.ts";
import { parseDeployment, type Deployment } from "../../server/protocol/deployment.ts";
import { MAX_JSON_BYTES, jsonOf } from "../../server/protocol/files/json.ts";
import { gasLimitOn } from "../../server/protocol/gasLimit.ts";
import { isOlderSystem } from "../../server/protocol/released.ts";
import { failureOf, openChain, type Chain } from "../wallet/chain.ts";
import type { Eip1193Provider } from "../wallet/eip1193.ts";
import { untilMined } from "../wallet/following.ts";
import { patientWallet } from "../wallet/patientWallet.ts";
import { switchWallet } from "../wallet/walletChain.ts";
import { discoverWallets } from "../wallet/walletDiscovery.ts";
import { WalletProblem } from "../wallet/walletFault.ts";
import type { SearchWatch } from "../wallet/walletLogs.ts";
import { takeUnconfirmed } from "../wallet/walletSigner.ts";
import { keepReadable } from "../errorText.ts";
import { ENGLISH_FAULTS } from "../words/walletFaults.ts";
import { confirmStep, button, chosen, element, part, showHoldings, showLine } from "./view.ts";

// The exit page: one file that talks to a wallet and to nothing else (docs/guide/leaving.md).

const AGAIN = "Start again; what is done is not repeated.";
const UNREADABLE = "Your wallet or its node reported an error. Check the wallet's activity before you try again.";
const FAULTS: Readonly<Record<string, string>> = {
  ...ENGLISH_FAULTS,
  Transaction_Cancelled: `You cancelled the transaction. ${AGAIN}`,
  Transaction_Replaced: `Another transaction took its place. ${AGAIN}`,
  Transaction_Reverted: `The transaction failed in its block. ${AGAIN}`,
  Transaction_Pending: "It is not in a block yet. Wait until your wallet shows the outcome, then start again.",
  Transaction_Unseen: "The chain does not answer. Wait until your wallet shows the outcome, then start again.",
  Wallet_Behind: `Your wallet's node lacks a recent block. Wait a minute, or choose another node in the wallet. ${AGAIN}`,
  Wallet_NarrowSearch:
    "This needs the chain's whole history, and your wallet's node searches too few blocks at a time. Choose a node that takes 10,000 blocks or more in the wallet's network settings, and connect again.",
};

/** Without a portal there is no other answer, so a search may take hours: six years of Base at 10,000 blocks a range. */
const WATCH: SearchWatch = {
  maxRangeCount: 100_000,
  onProgress(share) {
    const text = `Searching the chain's history: ${Math.floor(100 * share)}%. Keep this page open. A node that takes more blocks at a time is faster, and the command rackbond-exit can go on after an interruption.`;
    // A screen reader repeats the line whenever it is set.
    if (part("status").textContent !== text) part("status").textContent = text;
  },
  onEnd: () => void (part("status").textContent = "Working…"),
};

/** `redeem --cancel`. */
const TAKE_BACK: Verb = {
  name: "take back",
  about: "cancel your waiting requests in the vault, and keep the shares",
  choices: [],
  run: (exit) => takeRequestsBack(exit),
};

let deployment: Deployment | undefined;

part("file").addEventListener("change", () => void working(readFile));
discoverWallets(window, (wallets) =>
  part("wallets").replaceChildren(
    ...wallets.map(({ info, provider }) =>
      button(`Connect ${info.name || "the wallet"}`, () => void working(() => connect(provider))),
    ),
  ),
);

/** Does one thing at a time, and shows why it failed. */
async function working(work: () => Promise<void>): Promise<void> {
  const setBusy = (isBusy: boolean) => {
    for (const controls of document.querySelectorAll("fieldset")) controls.disabled = isBusy;
    part("status").textContent = isBusy ? "Working…" : "";
  };
  part("failure").textContent = "";
  setBusy(true);
  try {
    await work();
  } catch (error) {
    const { code, message, facts } = failureOf(error);
    part("failure").textContent = FAULTS[code] ?? facts["en"] ?? (message === code ? UNREADABLE : message);
    part("failure").scrollIntoView({ block: "nearest" });
  } finally {
    setBusy(false);
  }
}

async function readFile(): Promise<void> {
  deployment = undefined;
  part("connected").hidden = true;
  part("deployment").textContent = "";
  const chooser = part("file") as HTMLInputElement;
  const file = chooser.files?.[0];
  if (file === undefined) return;
  chooser.value = ""; // so that a corrected file can be chosen again
  try {
    if (file.size > MAX_JSON_BYTES) throw new Error(`it is larger than ${MAX_JSON_BYTES >> 20} MiB`);
    deployment = parseDeployment(jsonOf(new Uint8Array(await file.arrayBuffer())));
  } catch (error) {
    const why = keepReadable(messageOf(error)) ?? "it has another form";
    throw new Error(`${file.name} is no deployment file. Choose another. (${why})`, { cause: error });
  }
  part("deployment").textContent =
    `Chain ${deployment.chainId}, factory ${deployment.addresses.facilities} (${file.name})`;
}

async function connect(wallet: Eip1193Provider): Promise<void> {
  if (deployment === undefined) throw new Error("Choose the deployment file first.");
  part("connected").hidden = true;
  part("steps").replaceChildren();
  const [account] = (await wallet.request({ method: "eth_requestAccounts" })) as string[];
  if (account === undefined) throw new WalletProblem("Wallet_Locked");
  // The deployment file names no node, so the page cannot add the chain to a wallet.
  if (Number(await patientWallet(wallet).request({ method: "eth_chainId" })) !== deployment.chainId)
    await switchWallet(wallet, deployment.chainId, () => Promise.reject(new WalletProblem("Wallet_UnknownChain")));
  const chain = await openChain(wallet, getAddress(account), deployment, { watch: WATCH, isGathering: true });
  const holder = await openHolder(deployment, chain.provider, chain.account);
  const rowOf = (verb: Verb) =>
    element(
      "p",
      button(verb.name, () => void working(() => run(verb, holder, chain))),
      verb.about,
    );
  const verbs = isOlderSystem(deployment.addresses) ? [...VERBS, TAKE_BACK] : VERBS;
  part("verbs").replaceChildren(...verbs.map(rowOf));
  showHoldings(holder.account, await holdingsOf(holder, chosen()));
}

async function run(verb: Verb, holder: Holder, chain: Chain): Promise<void> {
  const refresh = async () => showHoldings(holder.account, await holdingsOf(holder, chosen()));
  part("steps").replaceChildren();
  try {
    await verb.run(
      {
        ...holder,
        accepting: {
          acceptUnbackedLoan: (part("accept") as HTMLInputElement).checked,
          acceptBrokenLease: (part("acceptLease") as HTMLInputElement).checked,
        },
        offer: (...offered) => offer(chain, ...offered),
        note: showLine,
        remark: showLine,
      },
      chosen(),
    );
    if (part("steps").childElementCount === 0) showLine("There is nothing to do");
  } catch (error) {
    // An outage that hides a transaction's outcome fails this too, and must not replace that message.
    await refresh().catch(() => undefined);
    throw error;
  }
  await refresh();
}

async function offer(
  chain: Chain,
  { text, to, data }: Step,
  effects: readonly string[] = [],
  asked?: Asked,
): Promise<boolean> {
  const { signer, provider, chainId, keepTo } = chain;
  const outcome = element("small");
  showLine(text, ...[`To ${to}`, ...effects].map((line) => element("small", line)), outcome);
  // The buttons go at once. The text stays if the check fails.
  const ask = () => confirmStep(outcome).finally(() => (outcome.textContent = "Not sent so far"));
  const isAgreed = await askAbout(chain, asked, ask);
  outcome.textContent = isAgreed ? "Given to your wallet" : "Skipped";
  if (!isAgreed) return false;
  // The gas of interest and appraisals depends a little on the block's time.
  const gasLimit = await gasLimitOn(provider, await signer.estimateGas({ to, data }), data);
  const sent = await signer.sendTransaction({ to, data, gasLimit, chainId }).catch(takeUnconfirmed);
  const receipt = await untilMined(provider, sent);
  keepTo(receipt);
  outcome.textContent = `Done: ${receipt.hash}`;
  return true;
}
