import { Text } from "@mantine/core";
import { useApiQuery } from "../api/api.tsx";
import { useWords } from "../language.tsx";
import { walletFaultOf } from "../wallet/walletFault.ts";
import { walletWords } from "../words/wallet.ts";
import { useErrorText } from "./useErrorText.ts";

/** Says why a request to the wallet failed and what to do about it. Other errors get their own sentence. */
export function WalletFailure({ error }: { error: unknown }) {
  const words = useWords(walletWords);
  const chainId = useApiQuery("/v1/deployment").data?.chainId;
  const errorText = useErrorText();
  const fault = walletFaultOf(error);
  const message = fault === undefined ? errorText(error) : words.faults[fault];
  const isAboutChain = fault === "Wallet_UnknownChain" || fault === "Wallet_OtherChain";
  return (
    <Text size="sm" className="bad" role="alert" style={{ overflowWrap: "anywhere" }}>
      {message}
      {isAboutChain && chainId !== undefined && ` ${words.chainId(String(chainId))}`}
    </Text>
  );
}
