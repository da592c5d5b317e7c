import { useQueries } from "@tanstack/react-query";
import { API_KEY, fetchAnswer } from "../../api/api.tsx";
import { useWallet } from "../../wallet/wallet.tsx";

/** As many hosts as one request may name. */
export const HOSTS_PER_REQUEST = 200;

/** By node id: the host names that the signed-in operator gave to its own among these nodes. */
export function useHostnames(
  nodes: readonly { nodeId: string | null; operator: string | null }[] | undefined,
): ReadonlyMap<string, string> {
  const { viewer } = useWallet();
  const own = (nodes ?? [])
    .filter(({ operator }) => operator === viewer?.address)
    .flatMap(({ nodeId }) => nodeId ?? []);
  const answers = useQueries({
    queries: Array.from({ length: Math.ceil(own.length / HOSTS_PER_REQUEST) }, (_, place) => {
      const nodeIds = own.slice(place * HOSTS_PER_REQUEST, (place + 1) * HOSTS_PER_REQUEST).join(",");
      return { queryKey: [API_KEY, "hosts", nodeIds], queryFn: () => fetchAnswer("/v1/hosts", { query: { nodeIds } }) };
    }),
  });
  return new Map(answers.flatMap(({ data }) => data?.hosts.map(({ nodeId, hostname }) => [nodeId, hostname]) ?? []));
}
