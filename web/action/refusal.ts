import type { RefusalFacts } from "../../server/protocol/refusal.ts";
import { COMPUTE_REFUSALS } from "../../server/wording/refusals/compute.ts";
import { OPERATOR_REFUSALS } from "../../server/wording/refusals/operator.ts";
import { POWER_REFUSALS } from "../../server/wording/refusals/power.ts";
import { ENGLISH_REFUSALS } from "../../server/wording/refusals/sentences.ts";
import { sentenceOf, type Unit } from "../../server/wording/refusals/telling.ts";
import { useCoins } from "../api/coins.ts";
import { useLanguage } from "../language.tsx";
import { useSentence } from "../signs.tsx";
import { JAPANESE_COMPUTE_REFUSALS } from "../words/computeRefusals.ts";
import { JAPANESE_OPERATOR_REFUSALS } from "../words/operatorRefusals.ts";
import { JAPANESE_POWER_REFUSALS } from "../words/powerRefusals.ts";
import { JAPANESE_REFUSALS } from "../words/refusals.ts";

const SENTENCES = {
  en: { ...OPERATOR_REFUSALS, ...COMPUTE_REFUSALS, ...POWER_REFUSALS, ...ENGLISH_REFUSALS },
  ja: { ...JAPANESE_OPERATOR_REFUSALS, ...JAPANESE_COMPUTE_REFUSALS, ...JAPANESE_POWER_REFUSALS, ...JAPANESE_REFUSALS },
};

/**
 * A refusal as a sentence in the visitor's language; undefined if there is none for it. Its amounts are in the token
 * that its facts `symbol` and `decimalCount` name, or else in that of its class or the settlement token.
 */
export function useRefusalSentence(refusal: { code: string; facts: RefusalFacts }): string | undefined {
  const { language } = useLanguage();
  const sentence = useSentence();
  const { coinOf, facilityOf } = useCoins();
  const { facts } = refusal;
  const { unit, decimalCount } = coinOf(facilityOf(facts["token"]?.toString())?.asset);
  if (language in facts) return sentence(String(facts[language]));
  const token: Unit | undefined =
    facts["symbol"] === undefined
      ? undefined
      : { symbol: String(facts["symbol"]), decimalCount: Number(facts["decimalCount"] ?? decimalCount) };
  const asset = { symbol: unit, decimalCount };
  const text = sentenceOf(SENTENCES[language], refusal, { asset, token });
  return text && sentence(text);
}
