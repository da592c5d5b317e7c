import { inBoth } from "../language.tsx";

/** The demo's texts that the frame of every page needs. */
export const demoWords = inBoth({
  en: {
    demo: "Demo",
    tryIt: "Try it with test money",
    tryAs: {
      investor: "Try it as investor",
      operator: "Try it as operator",
      auditor: "Try it as auditor",
      staff: "Try it as staff",
      sponsor: "Try it as sponsor",
      lessee: "Try it as lessee",
      buyer: "Try it as buyer",
    },
    toSteps: "What to do",
    wallet: "Demo wallet",
    simulated: "Test money, simulated GPUs and parties",
    inUse: (role: string) => `${role}, with test money.`,
    racing: (now: string, until: string) => `Time runs fast: it is ${now}, and it slows down on ${until}.`,
  },
  ja: {
    demo: "デモ",
    tryIt: "テスト資金で試す",
    tryAs: {
      investor: "投資家として試す",
      operator: "GPU事業者として試す",
      auditor: "監査人として試す",
      staff: "運営スタッフとして試す",
      sponsor: "スポンサーとして試す",
      lessee: "リース先として試す",
      buyer: "GPU利用者として試す",
    },
    toSteps: "手順を見る",
    wallet: "デモウォレット",
    simulated: "資金はテスト用、GPUと当事者は模擬です",
    inUse: (role) => `${role}（テスト資金）`,
    racing: (now, until) => `時間を早送りしています。現在は${now}で、${until}に通常の速さに戻ります。`,
  },
});
