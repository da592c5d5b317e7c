import { Button } from "@mantine/core";
import { Link } from "wouter";
import { ActionButton, type Action } from "../../action/action.tsx";
import { demoWords } from "../../demo/demoWords.ts";
import { TryRole } from "../../demo/TryRole.tsx";
import { useMayTry } from "../../demo/useDemo.ts";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { buyWords } from "./buyWords.ts";

interface ReviewProps {
  action: Action;
  disabled: boolean;
  mayHold?: boolean | undefined;
  children: string;
}

/** The button that opens the dialog of a trade or a loan. Without a wallet or a permission, it leads to that step instead. */
export function Review({ mayHold = true, ...button }: ReviewProps) {
  const words = useWords(buyWords);
  const { tryIt } = useWords(demoWords);
  const { account } = useWallet();
  const mayTry = useMayTry("investor");
  if (account !== undefined && mayHold) return <ActionButton size="md" {...button} />;
  if (mayTry)
    return (
      <TryRole of="investor" size="md">
        {account === undefined ? tryIt : undefined}
      </TryRole>
    );
  return (
    <Button component={Link} href="/start" size="md">
      {account === undefined ? words.connect : words.getPermission}
    </Button>
  );
}
