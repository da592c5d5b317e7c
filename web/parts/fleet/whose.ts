import { useState } from "react";
import { useWallet } from "../../wallet/wallet.tsx";

/** Whose hardware is shown: the connected account's, or every operator's. */
export interface Whose {
  readonly isMine: boolean;
  /** The account whose hardware is shown; undefined for every operator's. */
  readonly operator: string | undefined;
  readonly choose: (isMine: boolean) => void;
}

/** The connected account's hardware, unless the visitor chose otherwise; without a wallet every operator's. */
export function useWhose(): Whose {
  const { account } = useWallet();
  const [chosen, choose] = useState(true);
  const isMine = chosen && account !== undefined;
  return { isMine, operator: isMine ? account : undefined, choose };
}

/** Whether an address is the connected account's. Wallets spell it without its checksum. */
export function useIsOwn(): (address: string | undefined) => boolean {
  const account = useWallet().account?.toLowerCase();
  return (address) => account !== undefined && address?.toLowerCase() === account;
}
