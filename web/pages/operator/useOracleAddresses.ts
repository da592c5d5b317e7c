import { useQuery } from "@tanstack/react-query";
import { ZeroAddress } from "ethers";
import { useApiQuery } from "../../api/api.tsx";
import { useWallet } from "../../wallet/wallet.tsx";

export interface OracleAddresses {
  readonly urls: readonly string[];
  /** Whether an oracle may be left out. False while the answers are awaited. */
  readonly isIncomplete: boolean;
}

/**
 * Where agents send their readings: the addresses in the cards of the chain's signers. Without a list of cards, this
 * server is named only if it takes readings itself.
 */
export function useOracleAddresses(): OracleAddresses {
  const { wallet, account = ZeroAddress } = useWallet();
  const deployment = useApiQuery("/v1/deployment").data;
  const served = useApiQuery("/v1/oracles").data?.cards;
  const sealing = useApiQuery("/v1/sealing").data;
  const { data: checked, isError } = useQuery({
    queryKey: ["oracle cards", served, account],
    enabled: deployment !== undefined && Array.isArray(served),
    queryFn: async () => {
      const [{ openPortalChain }, { signerCards }] = await Promise.all([
        import("../../wallet/portalChain.ts"),
        import("../../../server/protocol/signerCards.ts"),
      ]);
      const { chainId } = deployment!;
      const chain = await openPortalChain(wallet?.provider, account, deployment!);
      return signerCards(served!, chainId, await chain.reading(() => chain.contracts.telemetry.signers()));
    },
  });
  if (served === null && sealing !== undefined)
    return sealing.hasOracle === false
      ? { urls: [], isIncomplete: true }
      : { urls: [window.location.origin], isIncomplete: false };
  if (checked === undefined) return { urls: [], isIncomplete: isError };
  return { urls: checked.cards.map(({ url }) => url), isIncomplete: checked.missing.length > 0 };
}
