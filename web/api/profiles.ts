import { useQuery } from "@tanstack/react-query";
import type { Profile } from "../../server/schemas/profiles.ts";
import { fetchAnswer } from "./api.tsx";

// The names of accounts. A page shows many addresses, so those that it asks for together go into one request, and a new
// block does not repeat it.

export const PROFILE_KEY = "profile";
const BATCH_COUNT = 50;
const GATHER_MS = 20;
const FRESH_MS = 60_000;

let open: { accounts: string[]; answer: Promise<Profile[]> } | undefined;

async function askProfile(account: string): Promise<Profile | null> {
  if (open === undefined || open.accounts.length === BATCH_COUNT) {
    const accounts: string[] = [];
    const answer = new Promise((resolve) => setTimeout(resolve, GATHER_MS)).then(async () => {
      if (open?.accounts === accounts) open = undefined;
      return (await fetchAnswer("/v1/profiles", { query: { accounts: accounts.sort().join(","), limit: BATCH_COUNT } }))
        .items;
    });
    open = { accounts, answer };
  }
  open.accounts.push(account);
  return (await open.answer).find((profile) => profile.account.toLowerCase() === account) ?? null;
}

/** The profile of an account; undefined if it has none, if it is not known yet, or if the value is no address. */
export function useProfile(value: string): Profile | undefined {
  const account = value.toLowerCase();
  const query = useQuery({
    queryKey: [PROFILE_KEY, account],
    queryFn: () => askProfile(account),
    enabled: /^0x[0-9a-f]{40}$/.test(account),
    staleTime: FRESH_MS,
    retry: false,
  });
  return query.data ?? undefined;
}
