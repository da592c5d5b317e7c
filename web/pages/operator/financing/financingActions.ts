import type { LotDetail } from "../../../../server/protocol/api/api.ts";
import type { Advance } from "../../../../server/protocol/api/operators.ts";
import type { Action, ActionStep } from "../../../action/action.tsx";
import type { Formatter } from "../useFormatter.ts";
import type { financingWords } from "./financingWords.ts";

/** A lot and a facility, and the words to speak about them. */
export interface Dealing {
  readonly words: (typeof financingWords)["ja"];
  readonly format: Formatter;
  readonly lot: LotDetail;
  readonly advance: Advance;
}

const NOBODY = `0x${"0".repeat(40)}`;

/** Offers the lot's lien to the facility. `cautions`: what is still in the way. */
export function offerAction({ words, format, lot: { lotId }, advance }: Dealing, cautions: readonly string[]): Action {
  return {
    title: words.offerTitle(lotId, advance.name),
    async plan({ contracts: { registry } }) {
      await registry.offerLien.staticCall(lotId, advance.facility);
      const isMoved = (await registry.lienOfferedTo(lotId)) !== NOBODY;
      return {
        effects: [{ label: words.offeredTo, after: advance.name }, format.final(words.mayDraw, advance.advanceAssets)],
        steps: [{ label: words.offer, run: () => registry.offerLien(lotId, advance.facility) }],
        warnings: [
          words.lienWarning,
          words.sponsorWarning(advance.sponsor),
          ...(isMoved ? [words.movedWarning] : []),
          ...cautions,
        ],
      };
    },
  };
}

export function withdrawOfferAction({ words, lot: { lotId }, advance }: Dealing): Action {
  return {
    title: words.withdrawOffer,
    async plan({ contracts: { registry } }) {
      await registry.offerLien.staticCall(lotId, NOBODY);
      return {
        effects: [{ label: words.offeredTo, before: advance.name, after: words.nobody }],
        steps: [{ label: words.withdrawOffer, run: () => registry.offerLien(lotId, NOBODY) }],
      };
    },
  };
}

/**
 * The sponsor draws and withdraws. Its claim may hold draws on other lots too, so the operator is paid by itself. After
 * a failure, a new preview has only the steps that are left: a second draw would borrow the amount again.
 */
export function drawAction({ words, format, lot, advance }: Dealing, assets: bigint, isPaying: boolean): Action {
  return {
    title: words.drawTitle(lot.lotId),
    async plan({ contracts, account }, mined) {
      const facility = contracts.facility(advance.facility);
      const moreAssets = mined.has(words.draw) ? 0n : assets;
      if (moreAssets > 0n) await facility.draw.staticCall(lot.lotId, assets);
      const [drawn, escrow] = await Promise.all([facility.drawnAssets(lot.lotId), facility.escrowAssets()]);
      const pay: ActionStep = {
        label: words.payOperator,
        run: () => contracts.classToken(advance.asset).transfer(lot.operator, assets), // `classToken` fits any ERC-20
      };
      const steps = [
        { label: words.draw, run: () => facility.draw(lot.lotId, assets) },
        { label: words.withdraw, run: () => facility.withdraw(account) },
        ...(isPaying ? [pay] : []),
      ];
      return {
        effects: [
          format.final(words.drawAmount, assets),
          { label: words.drawn, before: format.amount(drawn), after: format.amount(drawn + moreAssets) },
          { label: words.escrow, before: format.amount(escrow), after: format.amount(escrow - moreAssets) },
          { label: words.paidTo, after: isPaying ? lot.operator : account },
        ],
        steps: steps.filter(({ label }) => !mined.has(label as string)),
      };
    },
  };
}

/** Ends the lien. Anyone may do this. */
export function releaseAction({ words, lot: { lotId }, advance }: Dealing): Action {
  return {
    title: words.release,
    async plan({ contracts }) {
      const facility = contracts.facility(advance.facility);
      await facility.release.staticCall(lotId);
      return {
        effects: [{ label: words.lien, before: advance.name, after: words.nobody, tone: "good" }],
        steps: [{ label: words.release, run: () => facility.release(lotId) }],
      };
    },
  };
}
