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
    simulated: "This is a local chain with test money. The GPUs and all other parties are simulated.",
    inUse: (role: string) => `Demo wallet: ${role}. Local chain and test money; the other parties are simulated.`,
    racing: (now: string, until: string) => `Time runs fast: it is ${now}, and it slows down on ${until}.`,
    signsAtOnce: "The demo wallet signs as soon as you confirm here. The money is test money.",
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
    simulated: "テスト用の資金を使うローカルチェーンです。GPUと他の当事者はすべてシミュレーションです。",
    inUse: (role) =>
      `デモウォレット：${role}。ローカルチェーンとテスト用の資金を使い、他の当事者はシミュレーションです。`,
    racing: (now, until) => `時間を早送りしています。現在は${now}で、${until}に通常の速さに戻ります。`,
    signsAtOnce: "ここで確認すると、デモウォレットがすぐに署名します。資金はテスト用です。",
  },
});
