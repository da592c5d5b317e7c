import { expect } from "chai";
import type { AnnouncedWallet, Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { discoverWallets, UNANNOUNCED, type WalletPage } from "../../web/wallet/walletDiscovery.ts";

const providerOf = (): Eip1193Provider => ({ request: () => Promise.resolve([]) });

describe("portal: the wallets of a page", () => {
  const stops: (() => void)[] = [];
  afterEach(() => stops.splice(0).forEach((stop) => stop()));

  /** A page, and the ids of the wallets that the portal offers on it. */
  const pageWith = (ethereum?: unknown) => {
    const page: EventTarget & { ethereum?: unknown } = new EventTarget();
    page.ethereum = ethereum;
    let offered: string[] = [];
    return {
      page,
      open: () => stops.push(discoverWallets(page, (wallets) => (offered = wallets.map(({ info }) => info.uuid)))),
      offered: () => offered,
    };
  };
  /** Adds a wallet that announces itself now and whenever it is asked. */
  const addAnnounced = (page: WalletPage, uuid: string, provider = providerOf()) => {
    const detail: AnnouncedWallet = { info: { uuid, name: uuid, icon: "", rdns: uuid }, provider };
    const announce = () => page.dispatchEvent(new CustomEvent("eip6963:announceProvider", { detail }));
    page.addEventListener("eip6963:requestProvider", announce);
    announce();
  };

  it("include the one in window.ethereum if none announced itself, as in a wallet app on a phone", () => {
    const { open, offered } = pageWith(providerOf());
    open();
    expect(offered()).to.deep.equal([UNANNOUNCED]);
  });

  it("include a wallet once that announced itself and is in window.ethereum", () => {
    const provider = providerOf();
    const { page, open, offered } = pageWith(provider);
    addAnnounced(page, "fox", provider);
    open();
    expect(offered()).to.deep.equal(["fox"]);
    addAnnounced(page, "bear");
    page.dispatchEvent(new Event("eip6963:requestProvider"));
    expect(offered()).to.deep.equal(["fox", "bear"]);
  });

  it("include a late wallet, whichever way it appears", () => {
    const { page, open, offered } = pageWith();
    open();
    expect(offered()).to.deep.equal([]);
    page.ethereum = providerOf();
    page.dispatchEvent(new Event("ethereum#initialized"));
    expect(offered()).to.deep.equal([UNANNOUNCED]);
    addAnnounced(page, "fox");
    expect(offered()).to.deep.equal(["fox"]);
  });

  it("do not include objects that are not wallets", () => {
    const { open, offered } = pageWith({ isMetaMask: true });
    open();
    expect(offered()).to.deep.equal([]);
  });
});
