import { useMemo, useSyncExternalStore } from "react";
import { useApiQuery } from "../api/api.tsx";
import { useWallet } from "../wallet/wallet.tsx";
import { savedActionsOf, subscribe } from "./browserStore.ts";
import type { SavedAction, SavedActions } from "./savedActions.ts";

/** What the account in use has saved, in any tab. */
export function useSaved(): { store: SavedActions; actions: SavedAction[] } {
  const { account = "" } = useWallet();
  const store = savedActionsOf(useApiQuery("/v1/deployment").data?.id ?? "", account);
  // React compares snapshots by identity, which texts have and new arrays do not.
  const text = useSyncExternalStore(subscribe, () => JSON.stringify(store.all()));
  return { store, actions: useMemo(() => JSON.parse(text) as SavedAction[], [text]) };
}
