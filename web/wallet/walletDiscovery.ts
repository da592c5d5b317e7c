import type { AnnouncedWallet, Eip1193Provider } from "./eip1193.ts";

// Finds the wallets of a page. Most announce themselves (EIP-6963). The browsers inside wallet apps on phones, and older
// extensions, only set window.ethereum.

/** A page that wallets may have changed. */
export type WalletPage = EventTarget & { readonly ethereum?: unknown };

/** The id of the wallet in window.ethereum. It has neither a name nor an icon. */
export const UNANNOUNCED = "window.ethereum";
/** Wallets that are slow to load set window.ethereum within this time. */
const LATE_MS = 1000;

/**
 * Reports the wallets of a page, again whenever one is added. The wallet in window.ethereum is among them only while no
 * wallet has announced itself, because it is usually one of those that do. Returns a function that stops the search.
 */
export function discoverWallets(page: WalletPage, onWallets: (wallets: AnnouncedWallet[]) => void): () => void {
  const announced = new Map<string, AnnouncedWallet>();
  let unannounced: AnnouncedWallet | undefined;

  const onAnnounced = (event: Event) => {
    const { detail } = event as CustomEvent<AnnouncedWallet | undefined>;
    if (detail?.info.uuid === undefined || announced.has(detail.info.uuid)) return;
    announced.set(detail.info.uuid, detail);
    onWallets([...announced.values()]);
  };
  const look = () => {
    if (announced.size > 0 || unannounced !== undefined || !isProvider(page.ethereum)) return;
    const info = { uuid: UNANNOUNCED, rdns: UNANNOUNCED, name: "", icon: "" };
    unannounced = { info, provider: page.ethereum };
    onWallets([unannounced]);
  };

  page.addEventListener("eip6963:announceProvider", onAnnounced);
  page.addEventListener("ethereum#initialized", look);
  page.dispatchEvent(new Event("eip6963:requestProvider")); // wallets answer before this returns
  look();
  const timer = setTimeout(look, LATE_MS);
  return () => {
    clearTimeout(timer);
    page.removeEventListener("eip6963:announceProvider", onAnnounced);
    page.removeEventListener("ethereum#initialized", look);
  };
}

function isProvider(value: unknown): value is Eip1193Provider {
  return typeof (value as Partial<Eip1193Provider> | undefined)?.request === "function";
}
