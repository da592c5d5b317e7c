import { Alert } from "@mantine/core";
import { useIsOlderSystem } from "../api/olderSystem.ts";
import { inBoth, useWords } from "../language.tsx";

const noticeWords = inBoth({
  en: {
    title: "This deployment takes no new business",
    text: "Its contracts are of version 0.10.0 or earlier, and have known errors that can lose money. Running deals go on to their end. You can still claim, sell shares, repay, withdraw, pay rent, renew a lease, and use your GPU-hours or have them refunded.",
  },
  ja: {
    title: "この環境では新規の取引を受け付けていません",
    text: "コントラクトがバージョン0.10.0以前のもので、損失につながる既知の不具合があるためです。進行中の案件は終了まで継続します。分配金の受取、持分の売却、返済、引き出し、賃料の支払い、リースの更新、購入済みGPU時間の使用と返金は、引き続き可能です。",
  },
});

/** Says why an older deployment takes no new business, and what still works. The pages only leave out its forms. */
export function OlderSystemNotice() {
  const words = useWords(noticeWords);
  return (
    useIsOlderSystem() && (
      <Alert color="yellow" role="note" title={words.title} mb="md" data-testid="older-system">
        {words.text}
      </Alert>
    )
  );
}
