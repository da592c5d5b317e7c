import { calmCourse, isForeign, type Course } from "./course.ts";
import { totalOf } from "./lettings.ts";
import { dearPowerWords } from "./powerWords.ts";
import type { Bilingual } from "./reportData.ts";
import type { Start } from "./start.ts";

export const DEAR_POWER = "dear-power";

export interface Stress {
  readonly name: string;
  readonly title: Bilingual;
  readonly premise: Bilingual;
  readonly course: Course;
}

/** The scenarios of a deal's report. The first three mirror those of the same name that run on a chain. */
export function stressesOf(start: Start): Stress[] {
  const { deal, monthCount, lessees, leases, indexBps } = start;
  const calm = calmCourse(start);
  const fifths = (count: number) => Math.floor((count * monthCount) / 5);
  const [early, middle, late] = [fifths(1), fifths(2), fifths(3)];
  const rents = lessees.map((_, index) =>
    totalOf(leases.map((one) => (one.lesseeIndex === index ? totalOf(one.rents) : 0))),
  );
  const largest = lessees[rents.indexOf(Math.max(...rents))]!;
  const stopsIn = (month: number) => lessees.map((name) => (name === largest ? month : Infinity));
  const halved = (month: number) => (month < early ? 1 : 0.5);
  const stresses: Stress[] = [
    {
      name: "base",
      title: { en: "Base", ja: "基本" },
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
        en: `All rents are repriced: to 83 % from month ${early + 1}, 97 % from month ${middle + 1} and 57 % from month ${late + 1}. Any purchase option lapses.`,
        ja: `すべての賃料が${early + 1}か月目から83%、${middle + 1}か月目から97%、${late + 1}か月目から57%に改定されます。購入オプションは失効します。`,
      },
      course: { ...calm, paid: (month) => (month >= late ? 0.57 : month >= middle ? 0.97 : month >= early ? 0.83 : 1) },
    },
    {
      name: "default",
      title: { en: "Default", ja: "債務不履行" },
      premise: {
        en: `The largest lessee (${largest}) stops paying in month ${middle + 1}, and its lots stay empty.`,
        ja: `最大のリース先（${largest}）が${middle + 1}か月目に支払いを止め、そのロットは空いたままです。`,
      },
      course: { ...calm, stopMonths: stopsIn(middle) },
    },
    {
      name: "downturn",
      title: { en: "Downturn", ja: "市況の悪化" },
      premise: {
        en: `In month ${early + 1} the market's rents and resale prices halve, and the largest lessee stops paying. A new lessee would pay ${deal.paths.reletRentBps / 200} % of the first rent.`,
        ja: `${early + 1}か月目に市場の賃料と中古価格が半減し、最大のリース先が支払いを止めます。再リースの賃料は当初の${deal.paths.reletRentBps / 200}%です。`,
      },
      course: { ...calm, rent: halved, resale: halved, stopMonths: stopsIn(early), nextLesseeMonths: () => Infinity },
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
      course: { ...calm, shiftBps: () => 10_000 },
    });
  if (isForeign(deal))
    stresses.push({
      name: "weak-dollar",
      title: { en: "Default, weak dollar", ja: "債務不履行とドル安" },
      premise: {
        en: `As Default, but the dollar, in which hardware is priced, loses 20 % in month ${early + 1}.`,
        ja: `債務不履行に加えて、ハードウェアの建値であるドルが${early + 1}か月目に20%下落します。`,
      },
      course: { ...calm, stopMonths: stopsIn(middle), exchange: (month) => (month < early ? 1 : 0.8) },
    });
  stresses.push({
    name: DEAR_POWER,
    title: { en: "Power price doubles", ja: "電力価格が2倍" },
    premise: dearPowerWords(deal, early),
    course: { ...calm, powerPrice: (month) => (month < early ? 1 : 2) },
  });
  return stresses;
}
