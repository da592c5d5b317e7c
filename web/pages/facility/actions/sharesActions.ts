import { Refusal } from "../../../../server/protocol/refusal.ts";
import type { Action } from "../../../action/action.tsx";
import { approvalOf, demandHeld, demandPossibleAfter } from "../../../action/approval.ts";
import type { SharesTalk } from "./sharesTalk.tsx";

// An investor's actions on shares of a class. Each is one action with a preview of everything that it changes.

/** The facts about a class that its actions need. */
export interface ClassPlace {
  facility: string;
  asset: string;
  classIndex: number;
  token: string;
  symbol: string;
}

/** Subscribes `assets` to a class while its facility raises. */
export function subscribeAction(place: ClassPlace, assets: bigint, talk: SharesTalk): Action {
  const { words, field, coin, amount, part } = talk;
  const { facility, classIndex, symbol } = place;
  return {
    title: words.subscribeTitle(symbol),
    async plan(chain) {
      const { account, contracts } = chain;
      const [money, shares] = [contracts.classToken(place.asset), contracts.classToken(place.token)];
      const [book, cashAssets, heldShares, mayReceive] = await Promise.all([
        contracts.facility(facility).classAt(classIndex),
        money.balanceOf(account),
        shares.balanceOf(account),
        shares.canReceive(account),
      ]);
      const openAssets = book.terms.targetAssets - book.raisedAssets;
      if (!mayReceive) throw new Refusal("ERC7943CannotReceive", { account });
      if (assets > openAssets) throw new Refusal("Facility_OverTarget", { classIndex, assets, openAssets });
      demandHeld(assets, cashAssets, coin);
      const label = field.allow(field.theFacility, coin.unit);
      const approvals = await approvalOf(chain, { token: place.asset, spender: facility, units: assets, label });
      await demandPossibleAfter(approvals, () => contracts.facility(facility).subscribe.staticCall(classIndex, assets));
      const raisedAssets = book.raisedAssets + assets;
      return {
        effects: [
          {
            label: field.inWallet(coin.unit),
            before: amount(cashAssets, coin.unit),
            after: amount(cashAssets - assets, coin.unit),
          },
          {
            label: field.yourShares(symbol),
            before: amount(heldShares, symbol),
            after: amount(heldShares + assets, symbol),
          },
          { label: words.raised, before: amount(book.raisedAssets, coin.unit), after: amount(raisedAssets, coin.unit) },
          {
            label: words.part,
            before: part(heldShares, book.raisedAssets),
            after: part(heldShares + assets, raisedAssets),
          },
        ],
        steps: [
          ...approvals,
          { label: words.subscribe, run: (now) => now.contracts.facility(facility).subscribe(classIndex, assets) },
        ],
      };
    },
  };
}

/** Claims everything that a class owes the account. */
export function claimAction({ asset, token, symbol }: ClassPlace, talk: SharesTalk): Action {
  const { words, field, coin, amount } = talk;
  return {
    title: words.claimTitle(symbol),
    async plan({ account, contracts }) {
      const [assets, cashAssets] = await Promise.all([
        contracts.classToken(token).claim.staticCall(account),
        contracts.classToken(asset).balanceOf(account),
      ]);
      return {
        effects: [
          { label: words.claimable, before: amount(assets, coin.unit), after: amount(0n, coin.unit) },
          {
            label: field.inWallet(coin.unit),
            before: amount(cashAssets, coin.unit),
            after: amount(cashAssets + assets, coin.unit),
          },
        ],
        steps: [{ label: words.claim, run: (chain) => chain.contracts.classToken(token).claim(account) }],
      };
    },
  };
}

/** Sends shares to another account. */
export function transferAction({ token, symbol }: ClassPlace, to: string, shares: bigint, talk: SharesTalk): Action {
  const { words, field, coin, amount } = talk;
  return {
    title: words.transferTitle(symbol),
    async plan({ account, contracts }) {
      const held = contracts.classToken(token);
      const [ownShares, theirShares, claimableAssets] = await Promise.all([
        held.balanceOf(account),
        held.balanceOf(to),
        held.claimableAssets(account),
      ]);
      demandHeld(shares, ownShares, { ...coin, unit: symbol });
      await held.transfer.staticCall(to, shares);
      return {
        effects: [
          {
            label: field.yourShares(symbol),
            before: amount(ownShares, symbol),
            after: amount(ownShares - shares, symbol),
          },
          {
            label: words.theirShares,
            before: amount(theirShares, symbol),
            after: amount(theirShares + shares, symbol),
          },
          {
            label: words.staysClaimable,
            before: amount(claimableAssets, coin.unit),
            after: amount(claimableAssets, coin.unit),
          },
        ],
        steps: [{ label: words.transfer, run: (chain) => chain.contracts.classToken(token).transfer(to, shares) }],
        warnings: [words.cannotUndo],
      };
    },
  };
}

/** Takes back a subscription after a raise that failed. */
export function refundAction(facility: string, asset: string, talk: SharesTalk): Action {
  const { words, field, coin, amount } = talk;
  return {
    title: words.refundTitle,
    async plan({ account, contracts }) {
      const [assets, cashAssets] = await Promise.all([
        contracts.facility(facility).refund.staticCall(account),
        contracts.classToken(asset).balanceOf(account),
      ]);
      return {
        effects: [
          {
            label: field.inWallet(coin.unit),
            before: amount(cashAssets, coin.unit),
            after: amount(cashAssets + assets, coin.unit),
          },
        ],
        steps: [{ label: words.refund, run: (chain) => chain.contracts.facility(facility).refund(account) }],
      };
    },
  };
}
