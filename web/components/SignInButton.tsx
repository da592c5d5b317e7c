import { Button, type ButtonProps } from "@mantine/core";
import { useAttempt } from "../action/useAttempt.ts";
import { useWords } from "../language.tsx";
import { useWallet } from "../wallet/wallet.tsx";
import { shellWords } from "../words/shell.ts";
import { WalletFailure } from "./WalletFailure.tsx";

/** Signs the connected account in, and says why if that fails. */
export function SignInButton(look: ButtonProps) {
  const words = useWords(shellWords);
  const { account, signIn } = useWallet();
  const { attempt, busyWith, failure } = useAttempt();
  if (account === undefined) return null;
  return (
    <div>
      <Button
        mt="sm"
        size="xs"
        variant="default"
        {...look}
        loading={busyWith !== undefined}
        onClick={() => attempt("signIn", signIn)}
      >
        {words.signIn}
      </Button>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </div>
  );
}
