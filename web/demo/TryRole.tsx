import { Button, type ButtonProps } from "@mantine/core";
import { navigate } from "wouter/use-browser-location";
import type { DemoRole } from "../../server/schemas/demo.ts";
import { WalletFailure } from "../components/WalletFailure.tsx";
import { useWords } from "../language.tsx";
import { useAttempt } from "../action/useAttempt.ts";
import { useWallet } from "../wallet/wallet.tsx";
import { demoWords } from "./demoWords.ts";
import { useMayTry } from "./useDemo.ts";

/** Connects the demo wallet of a role, and then `opens` a page or stays. Only those who may try the role see it. */
export function TryRole({ of: role, opens, children, ...button }: ButtonProps & { of: DemoRole; opens?: string }) {
  const { tryAs } = useWords(demoWords);
  const { tryDemo } = useWallet();
  const { attempt, busyWith, failure } = useAttempt();
  if (!useMayTry(role)) return null;
  return (
    <>
      <Button
        data-testid={`become-${role}`}
        loading={busyWith !== undefined}
        onClick={() => attempt(role, () => tryDemo(role).then(() => opens && navigate(opens)))}
        {...button}
      >
        {children ?? tryAs[role]}
      </Button>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </>
  );
}
