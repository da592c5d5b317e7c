import { Alert, Button, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { useApiQuery } from "../api/api.tsx";
import { useWords } from "../language.tsx";
import { useWallet } from "../wallet/wallet.tsx";
import { shellWords } from "../words/shell.ts";
import { walletWords } from "../words/wallet.ts";
import { WalletFailure } from "./WalletFailure.tsx";

/** Says that the wallet is on another chain than the contracts, and offers to switch it. */
export function WrongChain({ onSwitched }: { onSwitched?: (() => void) | undefined }) {
  const shell = useWords(shellWords);
  const words = useWords(walletWords);
  const { switchChain } = useWallet();
  const chain = useApiQuery("/v1/chain").data;
  const [failure, setFailure] = useState<{ error: unknown }>();
  const change = () => {
    setFailure(undefined);
    switchChain().then(onSwitched, (error: unknown) => setFailure({ error }));
  };
  return (
    <Alert color="yellow" title={shell.wrongChain} mb="md" data-testid="wrong-chain">
      <Stack gap="xs" align="flex-start">
        {chain !== undefined && <Text size="sm">{words.needsChain(chain.name, String(chain.chainId))}</Text>}
        <Button size="xs" variant="default" onClick={change}>
          {shell.switchChain}
        </Button>
        {failure !== undefined && <WalletFailure error={failure.error} />}
      </Stack>
    </Alert>
  );
}
