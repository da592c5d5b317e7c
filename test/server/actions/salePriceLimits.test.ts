import {
  demandKnownPrice,
  lowPriceWarnings,
  movedSaleOf,
  unpaidPriceWarnings,
} from "../../../server/actions/operator/salePrice.ts";
import type { Warning } from "../../../server/actions/risks.ts";
import type { Dossier } from "../../../server/actions/sponsor/dossier.ts";
import { filedPriceText } from "../../../server/actions/sponsor/filedPrice.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { RAY } from "../../../server/protocol/units.ts";
import type { Advance } from "../../../server/schemas/operators.ts";
import { argumentsOf, at, by, casesOf, type Answers } from "../../worlds/scripted.ts";
import { USD } from "../../worlds/scriptedLoan.ts";

// A purchase raises 1,050 dollars, of which 50 are its reserve. It lists three lots that cost 600, 300 and 100.

const COSTS = { 1: 600n * USD, 2: 300n * USD, 3: 100n * USD };
const emit = (name: "FacilityCreated" | "LotListed", given: Answers) => [
  "facilities",
  name,
  argumentsOf(INTERFACES.facilities.getEvent(name).inputs, { facility: at("facility"), ...given }),
];
const raising = (equityAssets: bigint) => ({
  "facility.classAt": by({ 0: { terms: { targetAssets: 700n * USD } }, 1: { terms: { targetAssets: equityAssets } } }),
});
const USUAL = {
  ...raising(350n * USD),
  events: [
    emit("FacilityCreated", { advanceBps: 10_000n, initialReserveAssets: 50n * USD }),
    ...[1n, 2n, 3n].map((lotId) => emit("LotListed", { lotId })),
  ],
  "facility.isPurchase": true,
  "facility.asset": at("asset"),
  "facility.classCount": 2n,
  "facility.escrowAssets": 1_050n * USD,
  "facility.missingLotCount": 3n,
  "facility.drawnAssets": 0n,
  "facility.totalDrawnAssets": 0n,
  "facility.listedCount": 3n,
  "facility.listedBookBps": 10_000n,
  "registry.lot": (lotId: bigint) => ({ costAssets: by(COSTS)(lotId) }),
  "valuation.bookAssets": by(COSTS),
  "valuation.workingShareBps": 10_000n,
};
const LOAN = { "facility.borrower": at("borrower") };
const SECOND_DRAWN = {
  "facility.missingLotCount": 2n,
  "facility.drawnAssets": by({ 2: 350n * USD }, 0n),
  "facility.totalDrawnAssets": 350n * USD,
};

/** What the facility offers for the first lot, with these amounts in whole dollars. */
function offer(changes: Partial<Record<keyof Advance, number>> = {}) {
  const usual = { costAssets: 600, limitAssets: 600, advanceAssets: 600, escrowAssets: 1_050, keptAssets: 50 };
  const amounts = Object.entries({ ...usual, drawnAssets: 0, ...changes });
  const texts = Object.fromEntries(amounts.map(([name, dollars]) => [name, String(BigInt(dollars) * USD)]));
  return { advance: { facility: at("facility"), ownership: "purchase", advanceBps: 10_000, ...texts } };
}
const listTexts = (warnings: readonly Warning[]) => warnings.map(({ en }) => en);

describe("the limits of a lot's sale price", () => {
  describe("for a draw without an amount", () => {
    const check = casesOf(USUAL, async ({ context, answers }) => {
      await demandKnownPrice(context, answers["advance"] as Advance, 1n, context.asset);
      return "known";
    });
    const short = offer({ escrowAssets: 1_049 });
    check("knows it if the raise pays each lot its limit", offer(), "known");
    check("does not guess it if a token is missing", short, "Operator_UnknownPrice");
    check("counts nothing for a lot that is paid", { ...offer({ escrowAssets: 750 }), ...SECOND_DRAWN }, "known");
    check("knows it for the last lot", { ...short, "facility.missingLotCount": 1n }, "known");
  });

  describe("for a draw's warning", () => {
    const check = casesOf({ ...USUAL, ...offer(), assets: 599n * USD }, async ({ context, answers }) => {
      const unit = { ...context.asset, ...(answers["unit"] as object) };
      return listTexts(
        await lowPriceWarnings(context, answers["advance"] as Advance, 1n, answers["assets"] as bigint, unit),
      );
    });
    check("says if a whole token is missing", {}, /for 599\.00 USD, .* provides for 600\.00 USD\. What is not/);
    check("takes less than that for rounding", { assets: 599n * USD + 1n }, "");
    check("measures that by the facility's own token", { unit: { decimalCount: 18 } }, "");
    check("names the cause of a lowered limit", offer({ limitAssets: 599 }), /600\.00 USD\. Downtime/);
    check("does not count money that an earlier lot has got", { ...SECOND_DRAWN, assets: 550n * USD }, "");
    check("counts the rest of it", { ...SECOND_DRAWN, assets: 549n * USD }, /at least 550\.00 USD/);
    check(
      "tells of money that the lot's cost does not allow to be drawn",
      { ...raising(351n * USD), assets: 600n * USD },
      /Another 1\.00 USD was raised/,
    );
    check("leaves out a loan", { advance: { ...offer().advance, ownership: "loan" } }, "");
  });

  describe("for the end of the funding", () => {
    const left = { "facility.escrowAssets": 51n * USD, "facility.totalDrawnAssets": 999n * USD };
    const check = casesOf({ ...USUAL, ...left }, async ({ context }) =>
      listTexts(await unpaidPriceWarnings(context, at("facility"))),
    );
    check("names what goes back, without the reserve", {}, /at 999\.00 USD for good\. Another 1\.00 USD was raised/);
    check("takes less than a token for rounding", { "facility.escrowAssets": 51n * USD - 1n }, "");
    check("leaves out a loan", LOAN, "");
  });

  describe("for lots that a purchase takes over", () => {
    const old = { "old.lotCount": 2n, "old.isPledged": (lotId: bigint) => lotId < 3n, "registry.lotCount": 3n };
    const check = casesOf({ ...USUAL, ...old }, async ({ context }) => {
      const sale = await movedSaleOf(context, at("old"), at("facility"));
      return sale ? [...sale.draws.map(({ assets }) => assets / USD), sale.text] : "no sale";
    });
    check(
      "pays each its limit, and no more",
      {},
      /^600, 300, The sale price is 900\.00 USD, of the 1,000\.00 .* it\. `/,
    );
    check("shares a smaller raise by the limits", { "facility.escrowAssets": 650n * USD }, /^400, 200, /);
    const down = { "valuation.workingShareBps": by({ 2: 0n }, 10_000n) };
    check("says if downtime has lowered the price", down, /^600, 0, .* Downtime/);
    check("does not if the raise is all spent anyway", { ...down, "facility.escrowAssets": 650n * USD }, /it\. `/);
    check("pays none for lots that were sold before", { "old.isPurchase": true }, "no sale");
    check("pays none from a loan", LOAN, "no sale");
  });

  describe("for the price in the deal file", () => {
    const deal = {
      advanceBps: 10_000,
      classes: [{ target: "700" }],
      residual: { target: "350" },
      reserve: { initial: "50" },
      lots: [{ cost: "400" }, { cost: "600" }],
    };
    const check = casesOf({ ...USUAL, decimalCount: 6 }, async ({ context, answers }) => {
      const dossier = {
        deal,
        lotIds: ["4", "1"],
        unit: { decimalCount: answers["decimalCount"] },
      } as unknown as Dossier;
      return (await filedPriceText(context, dossier, at("facility"), 1n)) ?? "none";
    });
    check("is drawn if limit and escrow meet it exactly", { "facility.escrowAssets": 650n * USD }, "600");
    check("is not taken from the reserve", { "facility.escrowAssets": 650n * USD - 1n }, "none");
    check("is not drawn above the lot's limit", { "registry.lot": { costAssets: 600n * USD - 1n } }, "none");
    check(
      "includes an earlier draw",
      { "facility.escrowAssets": 550n * USD, "facility.drawnAssets": 100n * USD },
      "600",
    );
    const wide = { decimalCount: 18, "facility.exchangeRate": { rateRay: 10n ** 12n * RAY } };
    const wideAssets = 650n * 10n ** 18n;
    check("is the same in a token of 18 decimals", { ...wide, "facility.escrowAssets": wideAssets }, "600");
    check("leaves the reserve in that token", { ...wide, "facility.escrowAssets": wideAssets - 1n }, "none");
    check("is not used for a loan", LOAN, "none");
  });
});
