import { testPlaceAndReports } from "../actions/operator/firstTests.ts";
import { namedUnitOf } from "../actions/operator/amounts.ts";
import { lotsOf } from "../actions/pledged.ts";
import { readSeniorAssets } from "../model/call/priceNow.ts";
import { siteObstacles } from "../model/financing/covenants.ts";
import { projectSuccessor, readClosingCash, type Move } from "../model/financing/successor.ts";
import { isOlder } from "../older/marks.ts";
import { minus, sum } from "../protocol/bigints.ts";
import { countryText } from "../protocol/bytes.ts";
import { ltvBpsOf } from "../protocol/cover.ts";
import { ownershipOf } from "../protocol/financing/ownershipOf.ts";
import type { Stop } from "../protocol/losses.ts";
import { BPS } from "../protocol/units.ts";
import { coverLimitText, coverText, percentExactText, percentUpText } from "../wording/ratios.ts";
import { dateText } from "./reasons.ts";
import { timeOf, type Holder } from "./steps.ts";

// What the signers of a move should read first. A failure to make a projection stops nothing.

const BREACH = "Warning: the successor would break a covenant.";

/** Says who gets the old facility's cash, and which covenants the successor would break. A breach that lasts stops the move. */
export async function previewMove(
  holder: Holder,
  from: string,
  to: string,
  priceAssets: bigint,
  drawAssets?: bigint,
): Promise<{ texts: string[]; stops: Stop[] }> {
  const [movedIds, ownIds] = await Promise.all([lotsOf(holder, from), lotsOf(holder, to)]);
  const move = { from, to, movedIds, ownIds, drawAssets };
  const cash = await describeCash(holder, from, priceAssets);
  // A facility from before 0.3.0 tests its covenants by other rules.
  if (await isOlder("facility", holder.contracts.facility(to))) return { texts: [cash], stops: [] };
  const warnOfUnchecked = (subject: string) => [
    `Warning: the successor's covenants on ${subject} could not be checked. Check them yourself.`,
  ];
  const ofLots = await testLots(holder, move).catch(() => warnOfUnchecked("countries and reporting"));
  const ratios = await testRatios(holder, move).catch(() => ({
    warnings: warnOfUnchecked("loan to value and debt service cover"),
    breaches: [],
  }));
  const breaches = [...(await findForbiddenLots(holder, move)), ...ratios.breaches];
  return {
    texts: [cash, ...ofLots, ...ratios.warnings, ...ratios.breaches.map((text) => `${BREACH} ${text}`)],
    stops: breaches.map((text) => ({ loss: "breach", en: `The successor would break a covenant. ${text}` })),
  };
}

/** The lots in a country that the successor or their lease forbids. */
async function findForbiddenLots({ contracts }: Holder, { to, movedIds }: Move): Promise<string[]> {
  const countries = [...(await contracts.facility(to).covenants()).countries].map(countryText);
  const found: string[] = [];
  for (const lotId of movedIds) {
    const obstacles = await siteObstacles(contracts, lotId, null, { countries, minCoverageBps: 0n }, () =>
      Promise.resolve(undefined),
    );
    if (obstacles.some(({ code }) => code === "OtherCountry"))
      found.push(`Lot ${lotId} is in a country that ${to} or its lease forbids, so the cash would be trapped.`);
  }
  return found;
}

/** Says what the close of a facility pays its equity, of its cash and of a price that is still to be paid. */
export async function describeCash(holder: Holder, address: string, priceAssets = 0n): Promise<string> {
  const { contracts } = holder;
  const amount = (assets: bigint) => holder.amount(assets, address);
  try {
    const leftAssets = minus(priceAssets, sum(await readSeniorAssets(contracts, address)));
    const cash = await readClosingCash(contracts, address, leftAssets);
    const recourses = cash.cashRecourseAssets > 0n ? ` and recourses of ${amount(cash.cashRecourseAssets)}` : "";
    const parts = `reserve ${amount(cash.reserveAssets)}, trapped cash ${amount(cash.trappedAssets)}, other cash ${amount(cash.otherAssets)}, less fees of ${amount(cash.feeAssets)}${recourses}`;
    const whom = await describeEquity(holder, address, cash.equityAssets);
    const surplus =
      cash.surplusAssets > 0n
        ? ` Its equity also gets ${amount(cash.surplusAssets)} of the price. A new appraisal can change that.`
        : "";
    return `The close of ${address} pays ${amount(cash.equityAssets)} of its cash to ${whom}: ${parts}. Rent or a payment date before the close changes that.${surplus}`;
  } catch {
    return `The close of ${address} pays its equity what its debts leave of its cash and of the price. The amount could not be read.`;
  }
}

async function describeEquity({ contracts, amount }: Holder, address: string, assets: bigint): Promise<string> {
  const facility = contracts.facility(address);
  const { borrower } = await ownershipOf(facility);
  if (borrower === null) return "the holders of its equity";
  const equity = contracts.classToken(await facility.classToken((await facility.classCount()) - 1n));
  const [shares, allShares] = await Promise.all([equity.balanceOf(borrower), equity.totalSupply()]);
  if (shares === allShares) return `the borrower ${borrower}`;
  return `the holders of its equity (${amount((assets * shares) / allShares, address)} of it to the borrower ${borrower})`;
}

async function testLots(holder: Holder, { to, movedIds, ownIds }: Move): Promise<string[]> {
  const successor = holder.contracts.facility(to);
  const [{ countries, minCoverageBps }, asset] = await Promise.all([successor.covenants(), successor.asset()]);
  const terms = { address: to, countries: [...countries].map(countryText), minCoverageBps };
  const unit = await namedUnitOf(holder, asset);
  return (await testPlaceAndReports(holder, [...movedIds, ...ownIds], terms, unit)).map(({ en }) => `${BREACH} ${en}`);
}

/** Income by the hour can still meet the cover, so that is only a warning. */
async function testRatios(holder: Holder, move: Move): Promise<{ warnings: string[]; breaches: string[] }> {
  const [{ maxLtvBps, trapDscrBps }, { owedAssets, valueAssets, cover, isRentFixed, lackingAssets }] =
    await Promise.all([
      holder.contracts.facility(move.to).covenants(),
      projectSuccessor(holder.contracts, move, await timeOf(holder)),
    ]);
  const [warnings, breaches]: [string[], string[]] = [[], []];
  if (lackingAssets > 0n)
    warnings.push(
      `Warning: the successor raises ${holder.amount(lackingAssets, move.to, "up")} too little for the price, a margin for interest and its whole reserve. Unless it starts with a smaller reserve, the move can fail; create a larger successor then.`,
    );
  if (maxLtvBps > 0n && owedAssets * BPS > maxLtvBps * valueAssets) {
    const ltvBps = ltvBpsOf(owedAssets, valueAssets);
    breaches.push(
      `Its collateral would count for about ${holder.amount(valueAssets, move.to)}${ltvBps === null ? "" : `, a loan to value of ${percentUpText(ltvBps)}`}, and it traps cash above ${percentExactText(maxLtvBps)}.`,
    );
  }
  if (cover !== undefined && cover.dscrBps < trapDscrBps) {
    const text = `With all fixed rent paid, its first test of debt service cover, on ${dateText(cover.dueAt)}, would find ${coverText(cover.dscrBps)}, and it traps cash below ${coverLimitText(trapDscrBps)}.`;
    if (isRentFixed) breaches.push(text);
    else warnings.push(`${BREACH} ${text} Income by the hour is not known yet, and can raise that.`);
  }
  return { warnings, breaches };
}
