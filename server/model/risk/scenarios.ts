import type { Deal } from "../dealFile.ts";
import { calmCourse, followsMarket, isForeign, leadCourse, type Course } from "./course.ts";
import { totalOf } from "./lettings.ts";
import { dearPowerWords } from "./powerWords.ts";
import type { Bilingual } from "./reportData.ts";
import type { Start } from "./start.ts";

export const DEAR_POWER = "dear-power";

/** The part of the assumed use that is left in the scenario with lower use. */
const LOW_USE = 0.75;

export interface Stress {
  readonly name: string;
  readonly title: Bilingual;
  readonly premise: Bilingual;
  readonly course: Course;
}

/** The name of the scenario that a report leads with. */
export function leadNameOf(deal: Deal): string {
  return followsMarket(deal) ? "trend" : "base";
}

/**
 * The scenarios of a deal's report. By the contracts' rules, the first three mirror those of the same name that run on
 * a chain. After the real bills, a stress comes on top of the price trend, and has no price above it.
 */
export function stressesOf(start: Start): Stress[] {
  const { deal, firstMonth, monthCount, lessees, leases, indexBps } = start;
  const calm = calmCourse(start);
  const lead = start.paysBills ? leadCourse(start) : calm;
  const fifths = (count: number) => firstMonth + Math.floor((count * (monthCount - firstMonth)) / 5);
  const [early, middle, late] = [fifths(1), fifths(2), fifths(3)];
  const rents = lessees.map((_, index) =>
    totalOf(leases.map((one) => (one.lesseeIndex === index ? totalOf(one.rents.subarray(firstMonth)) : 0))),
  );
  const largest = lessees[rents.indexOf(Math.max(...rents))]!;
  const stopsIn = (month: number) => lessees.map((name) => (name === largest ? month : Infinity));
  const halved = (month: number) => (month < early ? 1 : 0.5);
  const crashed = (month: number) => (month >= late ? 0.57 : month >= middle ? 0.97 : month >= early ? 0.83 : 1);
  const hasTrend = start.paysBills && followsMarket(deal);
  const stresses: Stress[] = [
    {
      name: "base",
      title: followsMarket(deal) ? { en: "Flat price", ja: "価格横ばい" } : { en: "Base", ja: "基本" },
      premise: {
        en: "Every lessee pays as agreed, and the hardware follows its curve.",
        ja: "すべてのリース先が契約どおりに支払い、ハードウェアの価値は残価曲線に従います。",
      },
      course: calm,
    },
    {
      name: "rent-crash",
      title: { en: "Rent crash", ja: "賃料の急落" },
      premise: {
        en: `All rents are repriced: to 83 % from month ${early + 1}, 97 % from month ${middle + 1} and 57 % from month ${late + 1}. Any purchase option lapses.${hasTrend ? " Hourly prices follow their trend where that is lower." : ""}`,
        ja: `すべての賃料が${early + 1}か月目から83%、${middle + 1}か月目から97%、${late + 1}か月目から57%に改定されます。購入オプションは失効します。${hasTrend ? "時間単価は、トレンドの方が低い場合はトレンドに従います。" : ""}`,
      },
      course: { ...calm, paid: crashed, rent: (month) => Math.min(1, lead.rent(month) / crashed(month)) },
    },
    {
      name: "default",
      title: { en: "Default", ja: "債務不履行" },
      premise: {
        en: `The largest lessee (${largest}) stops paying in month ${middle + 1}, and its lots stay empty.`,
        ja: `最大のリース先（${largest}）が${middle + 1}か月目に支払いを止め、そのロットは空いたままです。`,
      },
      course: { ...lead, stopMonths: stopsIn(middle) },
    },
    {
      name: "downturn",
      title: { en: "Downturn", ja: "市況の悪化" },
      premise: {
        en: `In month ${early + 1} the market's rents and resale prices halve, and the largest lessee stops paying. A new lessee would pay ${deal.paths.reletRentBps / 200} % of the first rent.`,
        ja: `${early + 1}か月目に市場の賃料と中古価格が半減し、最大のリース先が支払いを止めます。新しいリース先の賃料は当初の${deal.paths.reletRentBps / 200}%です。`,
      },
      course: {
        ...calm,
        rent: (month) => Math.min(halved(month), lead.rent(month)),
        resale: halved,
        stopMonths: stopsIn(early),
        nextLesseeMonths: () => Infinity,
      },
    },
  ];
  if (indexBps.size > 0)
    stresses.push({
      name: "rate-cap",
      title: { en: "Index at cap", ja: "指標金利が上限" },
      premise: {
        en: "From the second period on, each floating index is at its cap.",
        ja: "第2期から、各変動金利の指標が上限に達します。",
      },
      course: { ...lead, shiftBps: () => 10_000 },
    });
  if (isForeign(deal))
    stresses.push({
      name: "weak-dollar",
      title: { en: "Default, weak dollar", ja: "債務不履行とドル安" },
      premise: {
        en: `As Default, but the dollar, in which hardware is priced, loses 20 % in month ${early + 1}.`,
        ja: `債務不履行に加えて、ハードウェアの建値であるドルが${early + 1}か月目に20%下落します。`,
      },
      course: { ...lead, stopMonths: stopsIn(middle), exchange: (month) => (month < early ? 1 : 0.8) },
    });
  stresses.push({
    name: DEAR_POWER,
    title: { en: "Power price doubles", ja: "電力価格が2倍" },
    premise: dearPowerWords(deal, early),
    course: { ...lead, powerPrice: (month) => (month < early ? 1 : 2) },
  });
  return followsMarket(deal) ? [...stresses, ...marketStressesOf(start)] : stresses;
}

function marketStressesOf(start: Start): Stress[] {
  const { operation, paths } = start.deal;
  const fall = Math.max(0, -paths.rentDriftBpsAYear) / 100;
  const atUse = (bps: number) => ({
    premise: {
      en: `Hourly prices ${fall === 0 ? "stay level" : `fall by ${fall} % a year`}, and ${bps / 100} % of the hours are sold.`,
      ja: `時間単価は${fall === 0 ? "横ばいで" : `年${fall}%下落し`}、使用率は${bps / 100}%です。`,
    },
    course: { ...leadCourse(start), use: () => bps / 10_000 },
  });
  return [
    { name: "trend", title: { en: "Price trend", ja: "価格トレンド" }, ...atUse(operation.allocatedBps) },
    {
      name: "low-use",
      title: { en: "Lower use", ja: "使用率の低下" },
      ...atUse(Math.round(operation.allocatedBps * LOW_USE)),
    },
  ];
}
