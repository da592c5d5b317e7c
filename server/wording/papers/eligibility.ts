/** Who may hold shares where the gate does not admit everybody, and what an investor can do about it. */
const ELIGIBILITY_WORDS = {
  Professional: {
    en: "Only professional and institutional investors may hold shares on this platform; retail investors cannot. If you qualify, ask a KYC provider for a credential of the category Professional.",
    ja: "このプラットフォームで持分を保有できるのは、プロ投資家と機関投資家だけです。「個人」区分では保有できません。要件を満たす場合は、「プロ投資家」区分の保有資格をKYCプロバイダーに申請してください。",
  },
  Institutional: {
    en: "Only institutional investors may hold shares on this platform. If you qualify, ask a KYC provider for a credential of the category Institutional.",
    ja: "このプラットフォームで持分を保有できるのは、機関投資家だけです。要件を満たす場合は、「機関投資家」区分の保有資格をKYCプロバイダーに申請してください。",
  },
};

/** Undefined if the gate admits every category. */
export function eligibilityOf(minCategory: string): { en: string; ja: string } | undefined {
  return minCategory === "Professional" || minCategory === "Institutional" ? ELIGIBILITY_WORDS[minCategory] : undefined;
}
