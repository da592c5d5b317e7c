import { useMemo, type ReactNode } from "react";
import { paidInFullAt } from "../../../server/model/quote.ts";
import type { Vault } from "../../../server/protocol/api/exchange.ts";
import type { VaultOutlook } from "../../../server/protocol/api/vaultOutlook.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import type { Action } from "../../action/action.tsx";
import { useAnswer } from "../../api/api.tsx";
import { approvalOf, demandHeld, demandPossibleAfter } from "../../action/approval.ts";
import type { Chain } from "../../wallet/chain.ts";
import { useCoins } from "../../api/coins.ts";
import type { MoneyUnit } from "../../components/Money.tsx";
import { Amount } from "../../components/Amount.tsx";
import { When } from "../../components/When.tsx";
import { useWords } from "../../language.tsx";
import { fieldWords } from "../../words/field.ts";
import { vaultWords } from "./vaultWords.ts";

// An account's actions in the vault. Each is one action with a preview of everything that it changes.

/** The texts and formats that the vault's components and actions use. */
export interface VaultTalk {
  words: (typeof vaultWords)["en"];
  field: (typeof fieldWords)["en"];
  coin: MoneyUnit;
  vault: Vault;
  outlook: VaultOutlook | undefined;
  cash: (assets: bigint) => ReactNode;
  shares: (shares: bigint) => ReactNode;
}

/** The texts and formats for a vault. */
export function useVaultTalk(vault: Vault): VaultTalk {
  const words = useWords(vaultWords) as VaultTalk["words"];
  const field = useWords(fieldWords) as VaultTalk["field"];
  const coin = useCoins().coinOf(vault.asset);
  const outlook = useAnswer("/v1/vault/outlook").data;
  return useMemo(
    () => ({
      words,
      field,
      coin,
      vault,
      outlook,
      cash: (assets) => <Amount assets={assets} decimalCount={coin.decimalCount} unit={coin.unit} />,
      shares: (shares) => <Amount assets={shares} decimalCount={vault.shareDecimalCount} unit={vault.symbol} />,
    }),
    [words, field, coin, vault, outlook],
  );
}

/**
 * When the queue and a further request worth `addedAssets` are paid in full, from cash and from what the vault's classes
 * pay by their schedules. Null if that is not known.
 */
export function moneyBackAt({ vault, outlook }: VaultTalk, addedAssets: bigint): bigint | null {
  if (outlook === undefined || vault.totalShares === "0") return null;
  const waitingAssets = (BigInt(vault.pendingShares) * BigInt(vault.exitAssets)) / BigInt(vault.totalShares);
  const cash = {
    cashAssets: BigInt(vault.cashAssets) + BigInt(outlook.incomeAssets),
    inflows: outlook.inflows.map(({ dueAt, assets }) => ({ dueAt: BigInt(dueAt), assets: BigInt(assets) })),
  };
  const isNew = addedAssets > 0n || vault.fillableAt === null;
  const earliestAt = isNew ? BigInt(outlook.asOfAt) + OPEN_SEC : BigInt(vault.fillableAt ?? 0);
  return paidInFullAt(cash, waitingAssets + addedAssets, earliestAt);
}

/** An account's request for redemption. */
export interface OwnRequest {
  requestId: bigint;
  pendingShares: bigint;
  claimableShares: bigint;
  cancelledShares: bigint;
}

/** An account's shares and requests in the vault, and its wallet's balance. */
export interface OwnVault {
  cashAssets: bigint;
  shares: bigint;
  worthAssets: bigint;
  claimableShares: bigint;
  claimableAssets: bigint;
  requests: OwnRequest[];
}

/** Reads the account's shares, requests and balance at the newest block. */
export async function ownVault({ contracts, account }: Chain, { asset }: Vault): Promise<OwnVault> {
  const { vault } = contracts;
  const [cashAssets, shares, claimableShares, claimableAssets, requestIds] = await Promise.all([
    contracts.classToken(asset).balanceOf(account),
    vault.balanceOf(account),
    vault.maxRedeem(account),
    vault.maxWithdraw(account),
    vault.requestIds(account),
  ]);
  const requests = requestIds.map(async (requestId): Promise<OwnRequest> => {
    const [pendingShares, filledShares, cancelledShares] = await Promise.all([
      vault.pendingRedeemRequest(requestId, account),
      vault.claimableRedeemRequest(requestId, account),
      vault.claimableCancelRedeemRequest(requestId, account),
    ]);
    return { requestId, pendingShares, claimableShares: filledShares, cancelledShares };
  });
  return {
    cashAssets,
    shares,
    claimableShares,
    claimableAssets,
    worthAssets: await vault.convertToAssets(shares),
    requests: await Promise.all(requests),
  };
}

/** Deposits assets at the entry price. */
export function depositAction(assets: bigint, talk: VaultTalk): Action {
  const { words, field, coin, vault: facts, cash, shares } = talk;
  return {
    title: words.depositTitle,
    async plan(chain) {
      const { account, contracts, addresses } = chain;
      const { vault } = contracts;
      const [own, maxAssets, mayHold, isPaused] = await Promise.all([
        ownVault(chain, facts),
        vault.maxDeposit(account),
        vault.canReceive(account),
        vault.isPaused(),
      ]);
      if (isPaused) throw new Refusal("Vault_Paused", {});
      if (!mayHold) throw new Refusal("ERC7943CannotReceive", { account });
      if (assets > maxAssets) throw new Refusal("ERC4626ExceededMaxDeposit", { receiver: account, assets, maxAssets });
      demandHeld(assets, own.cashAssets, coin);
      const label = field.allow(field.theVault, coin.unit);
      const approvals = await approvalOf(chain, { token: facts.asset, spender: addresses.vault, units: assets, label });
      await demandPossibleAfter(approvals, () => vault.deposit.staticCall(assets, account));
      const newShares = await vault.previewDeposit(assets);
      const worthAssets = await vault.convertToAssets(own.shares + newShares);
      return {
        effects: [
          { label: field.inWallet(coin.unit), before: cash(own.cashAssets), after: cash(own.cashAssets - assets) },
          { label: field.yourShares(facts.symbol), before: shares(own.shares), after: shares(own.shares + newShares) },
          { label: words.ownWorth, before: cash(own.worthAssets), after: cash(worthAssets) },
        ],
        steps: [...approvals, { label: words.deposit, run: (now) => now.contracts.vault.deposit(assets, account) }],
        ...(worthAssets - own.worthAssets < assets ? { warnings: [words.lossNote] } : {}),
      };
    },
  };
}

/** Adds shares to the queue for redemption. */
export function requestAction(asked: bigint, talk: VaultTalk): Action {
  const { words, field, vault: facts, cash, shares } = talk;
  return {
    title: words.redeemTitle,
    async plan(chain) {
      const { account, contracts } = chain;
      const { vault } = contracts;
      const own = await ownVault(chain, facts);
      demandHeld(asked, own.shares, { unit: facts.symbol, decimalCount: facts.shareDecimalCount });
      const [requestId, pendingShares, worthAssets, block] = await Promise.all([
        vault.requestRedeem.staticCall(asked, account, account),
        vault.pendingShares(),
        vault.convertToAssets(asked),
        chain.provider.getBlock("latest"),
      ]);
      const { openedAt, requestedShares } = await vault.batch(requestId);
      const firstAt = requestedShares === 0n ? BigInt(block?.timestamp ?? 0) : openedAt;
      const ownPending = own.requests.reduce((sum, request) => sum + request.pendingShares, 0n);
      return {
        effects: [
          { label: field.yourShares(facts.symbol), before: shares(own.shares), after: shares(own.shares - asked) },
          { label: words.inWaiting, before: shares(ownPending), after: shares(ownPending + asked) },
          { label: words.ahead, before: shares(pendingShares), after: shares(pendingShares + asked) },
          { label: words.worthAtExit, after: cash(worthAssets) },
          { label: words.fillableFrom, after: <When at={firstAt + OPEN_SEC} /> },
          { label: words.expected, after: <When at={moneyBackAt(talk, worthAssets)} /> },
        ],
        steps: [{ label: words.redeem, run: (now) => now.contracts.vault.requestRedeem(asked, account, account) }],
        warnings: [words.estimateNote],
      };
    },
  };
}

/** How long a batch takes requests before it can be filled (contracts/vault/Redemptions.sol). */
const OPEN_SEC = 3600n;

/** Takes the assets of filled requests. */
export function claimAction(talk: VaultTalk): Action {
  const { words, field, coin, vault: facts, cash, shares } = talk;
  return {
    title: words.claimTitle,
    async plan(chain) {
      const { account, contracts } = chain;
      const own = await ownVault(chain, facts);
      const assets = await contracts.vault.redeem.staticCall(own.claimableShares, account, account);
      return {
        effects: [
          { label: words.claimable, before: shares(own.claimableShares), after: shares(0n) },
          { label: field.inWallet(coin.unit), before: cash(own.cashAssets), after: cash(own.cashAssets + assets) },
        ],
        steps: [
          {
            label: words.claim,
            run: (now) => now.contracts.vault.redeem(own.claimableShares, account, account),
          },
        ],
      };
    },
  };
}

/** Cancels the waiting part of a request: its shares leave the queue and return to the wallet. */
export function cancelAction({ requestId }: OwnRequest, talk: VaultTalk): Action {
  const { words, field, vault: facts, shares } = talk;
  return {
    title: words.cancelTitle,
    async plan(chain) {
      const { account, contracts } = chain;
      const own = await ownVault(chain, facts);
      const request = own.requests.find((one) => one.requestId === requestId);
      const pending = request?.pendingShares ?? 0n;
      const back = pending + (request?.cancelledShares ?? 0n);
      if (pending > 0n) await contracts.vault.cancelRedeemRequest.staticCall(requestId, account);
      return {
        effects: [
          { label: words.inWaiting, before: shares(pending), after: shares(0n) },
          { label: field.yourShares(facts.symbol), before: shares(own.shares), after: shares(own.shares + back) },
        ],
        steps: [
          ...(pending > 0n
            ? [
                {
                  label: words.cancel,
                  run: (now: Chain) => now.contracts.vault.cancelRedeemRequest(requestId, account),
                },
              ]
            : []),
          {
            label: words.takeBack,
            run: (now) => now.contracts.vault.claimCancelRedeemRequest(requestId, account, account),
          },
        ],
      };
    },
  };
}
