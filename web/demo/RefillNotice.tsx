import { Alert } from "@mantine/core";
import { useCoins } from "../api/coins.ts";
import { amountText } from "../format.ts";
import { inBoth, useLanguage, useWords } from "../language.tsx";
import { partsWords } from "../words/parts.ts";

const refillWords = inBoth({
  en: { added: (amount: string) => `The demo has added ${amount} to your test money, so that it is full again.` },
  ja: { added: (amount) => `デモがテスト資金に${amount}を補充し、最初の金額に戻しました。` },
});

/** Says why an account has more test money than it was left with. */
export function RefillNotice({ assets, dismiss }: { assets: string; dismiss: () => void }) {
  const { added } = useWords(refillWords);
  const { close } = useWords(partsWords);
  const { language } = useLanguage();
  const { unit, decimalCount } = useCoins().coinOf(undefined);
  return (
    <Alert color="gray" mb="md" role="status" withCloseButton closeButtonLabel={close} onClose={dismiss}>
      {added(`${amountText(assets, decimalCount, language)} ${unit}`)}
    </Alert>
  );
}
