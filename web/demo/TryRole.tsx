import { Button, type ButtonProps } from "@mantine/core";
import type { DemoRole } from "../../server/schemas/demo.ts";
import { WalletFailure } from "../components/WalletFailure.tsx";
import { useWords } from "../language.tsx";
import { useAttempt } from "../pages/start/useAttempt.ts";
import { useWallet } from "../wallet/wallet.tsx";
import { demoWords } from "./demoWords.ts";
import { useMayTry } from "./useDemo.ts";

/** Connects the demo wallet of a role, and stays on the page. It is shown only to those who may try the role. */
export function TryRole({ of: role, children, ...button }: ButtonProps & { of: DemoRole }) {
  const { tryAs } = useWords(demoWords);
  const { tryDemo } = useWallet();
  const { attempt, busyWith, failure } = useAttempt();
  if (!useMayTry(role)) return null;
  return (
    <>
      <Button
        data-testid={`become-${role}`}
        loading={busyWith !== undefined}
        onClick={() => attempt(role, () => tryDemo(role))}
        {...button}
      >
        {children ?? tryAs[role]}
      </Button>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </>
  );
}
