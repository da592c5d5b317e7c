import { Alert } from "@mantine/core";
import type { ReactNode } from "react";
import { useModules } from "../api/modules.ts";
import { inBoth, useWords } from "../language.tsx";

const closedWords = inBoth({
  en: {
    lending: "Lending is closed on this platform. You can still repay and withdraw.",
    spot: "Sales of GPU-hours are closed on this platform. Hours that were bought stay valid.",
    power: "Power programmes are closed on this platform. Events that were announced are still paid.",
  },
  ja: {
    lending: "このプラットフォームではレンディングを停止しています。返済と引き出しは可能です。",
    spot: "このプラットフォームではGPU時間の販売を停止しています。購入済みの時間は引き続き有効です。",
    power: "このプラットフォームでは電力プログラムを停止しています。告知済みのイベントの支払いは行われます。",
  },
});

/** Shows what begins new business in a module, or else says that it is closed, unless the frame says so already. */
export function IfOpen({ module, children }: { module: keyof (typeof closedWords)["en"]; children?: ReactNode }) {
  const words = useWords(closedWords);
  const { isOpen, isOlder } = useModules();
  if (isOpen(module)) return <>{children}</>;
  if (isOlder) return null;
  return (
    <Alert color="gray" role="note" my="md">
      {words[module]}
    </Alert>
  );
}
