import { inBoth } from "../language.tsx";

/** Words for a facility's arrears. The capitalised keys are the API's kinds. */
export const arrearsWords = inBoth({
  en: {
    title: "In arrears",
    hint: "The last payment date could not pay all that was owed. The rest is due on the next one.",
    since: (day: string) => `since ${day}`,
    Fee: (number: string) => `Fee ${number}`,
    Interest: (name: string) => `Interest of ${name}`,
    Principal: (name: string) => `Scheduled principal of ${name}`,
  },
  ja: {
    title: "延滞",
    hint: "直近の分配日に、支払うべき額の全額を支払えませんでした。未払い分は次の分配日に繰り越されます。",
    since: (day: string) => `（${day}から）`,
    Fee: (number: string) => `費用${number}`,
    Interest: (name: string) => `${name}の利息`,
    Principal: (name: string) => `${name}の約定元本`,
  },
});
