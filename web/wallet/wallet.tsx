import { useLocalStorage } from "@mantine/hooks";
import { useQueryClient } from "@tanstack/react-query";
import { createContext, use, useCallback, useEffect, useMemo, useState, type ReactNode } from "react";
import { navigate } from "wouter/use-browser-location";
import type { DemoRole, Refill } from "../../server/schemas/demo.ts";
import type { Session } from "../../server/schemas/session.ts";
import { API_KEY, fetchAnswer, sendApiRequest, useApiQuery } from "../api/api.tsx";
import { visit } from "../api/pace.ts";
import { DEMO_WALLET, keptWallet, type DemoWallet } from "../demo/keptWallet.ts";
import { openSession } from "./challenge.ts";
import type { AnnouncedWallet, Eip1193Provider } from "./eip1193.ts";
import { useIsReconnecting } from "./useIsReconnecting.ts";
import { useRenewal } from "./useRenewal.ts";
import { discoverWallets } from "./walletDiscovery.ts";
import { walletFaultOf, WalletProblem } from "./walletFault.ts";

// The visitor's wallet. It is found by EIP-6963 or in window.ethereum, called by EIP-1193, and signed in by ERC-4361.
// Reading needs no wallet. The demo has one of its own. A Safe or a custody account can be named instead.

export interface Wallet {
  /** Wallets in this browser. */
  wallets: AnnouncedWallet[];
  /** The wallet in use. */
  wallet: AnnouncedWallet | undefined;
  /** The account in use, in the wallet's spelling. */
  account: string | undefined;
  /** The account of the last visit is not known yet, so nothing may be shown as if there were none. */
  isReconnecting: boolean;
  /** The account was only named. It has no wallet, so its actions are saved for its signers. */
  isNamed: boolean;
  /** Uses an account without a wallet. That proves nothing to the API. */
  nameAccount: (address: string) => Promise<void>;
  /** Whether the wallet is on the contracts' chain; undefined while that is not known. */
  isOnChain: boolean | undefined;
  /** The account and roles that the API knows the visitor by, after signing in. */
  viewer: Session["viewer"] | undefined;
  /** Connects a wallet, switches its chain, then signs in. Visitors who decline either stay connected. */
  connect: (wallet: AnnouncedWallet) => Promise<void>;
  /** The role of the demo wallet, if that is the one in use. */
  demoRole: DemoRole | undefined;
  /** Has the faucet equip the demo wallet of a role, and connects it. */
  tryDemo: (role: DemoRole) => Promise<void>;
  /** The role that was chosen in the demo for this account, whichever wallet has it. */
  chosenRole: DemoRole | undefined;
  /** Has the faucet equip the visitor's own account for a role. */
  tryOwn: (role: DemoRole) => Promise<void>;
  /** Ends the sign-in too. */
  disconnect: () => Promise<void>;
  /** Switches the wallet to the contracts' chain. Offers it to a wallet that does not know it. */
  switchChain: () => Promise<void>;
  /** For a named account, saves the message and opens the page that takes its signature. */
  signIn: () => Promise<void>;
  signOut: () => Promise<void>;
  /** Defined while requests wait for the visitor to sign in. It lets them fail instead. */
  declineSignIn: (() => void) | undefined;
  /** The test money that the faucet has just added to an account that was in use. */
  refill: { assets: string; dismiss: () => void } | undefined;
}

const WalletContext = createContext<Wallet | undefined>(undefined);
/** Stores the id of the wallet in use, or the address of a named account. */
const KEPT = "rackbond.wallet";

/** Finds the wallets of this browser and remembers the one in use. */
export function WalletProvider({ children }: { children: ReactNode }) {
  const client = useQueryClient();
  const [wallets, setWallets] = useState<AnnouncedWallet[]>([]);
  const [wallet, setWallet] = useState<AnnouncedWallet | DemoWallet>();
  const [account, setAccount] = useState(() => /^0x[0-9a-f]{40}$/i.exec(localStorage.getItem(KEPT) ?? "")?.[0]);
  const [chainId, setChainId] = useState<number>();
  const deployment = useApiQuery("/v1/deployment").data;
  useEffect(() => {
    visit.chainId = deployment?.chainId;
    visit.isNamed = wallet === undefined;
  }, [deployment, wallet]);
  const hasDemo = useApiQuery("/v1/chain").data?.hasDemo === true;
  const session = useApiQuery("/v1/session");
  const viewer = session.data?.viewer;
  const [keptId] = useState(() => localStorage.getItem(KEPT));
  const [isWithheld, setWithheld] = useState(false);
  const isReconnecting = useIsReconnecting({
    isExpected: keptId !== null,
    isFound:
      keptId === DEMO_WALLET
        ? deployment === undefined || keptWallet(deployment.id) !== undefined
        : account !== undefined || wallets.some(({ info }) => info.rdns === keptId),
    isAnswered: isWithheld || (account !== undefined && !session.isLoading),
  });
  const [ownChoice, setOwnChoice] = useLocalStorage<{ owner: string; role: DemoRole } | undefined>({
    key: "rackbond.role",
  });
  const [refilled, setRefilled] = useState<Refill & { address: string }>();
  const { isAsking, settle } = useRenewal({ wallet, account, signedInAs: viewer?.address });

  /** Ends the sign-in on the server, unless it is this account's. Returns whether that account is signed in. */
  const keepOnly = useCallback(
    async (kept: string | undefined) => {
      const signedIn = (await fetchAnswer("/v1/session")).viewer?.address.toLowerCase();
      if (signedIn === undefined || signedIn === kept?.toLowerCase()) return signedIn !== undefined;
      settle(false);
      await sendApiRequest("DELETE", "/v1/session");
      // The session comes first, so that the page stops asking for what it may no longer see.
      await client.invalidateQueries({ queryKey: [API_KEY, "/v1/session"] });
      void client.invalidateQueries({ queryKey: [API_KEY] });
      return false;
    },
    [client, settle],
  );

  const take = useCallback(async (found: AnnouncedWallet, method: "eth_accounts" | "eth_requestAccounts") => {
    const [first] = (await found.provider.request({ method })) as string[];
    setWithheld(first === undefined);
    if (first === undefined) return undefined;
    setChainId(Number(await found.provider.request({ method: "eth_chainId" })));
    setWallet(found);
    setAccount(first);
    localStorage.setItem(KEPT, found.info.rdns);
    return first;
  }, []);

  useEffect(() => {
    const seen = new Set<string>();
    return discoverWallets(window, (found) => {
      setWallets(found);
      // Reconnects only the wallet that this visitor used before, and only if it still allows that. The visitor is not
      // asked.
      const kept = found.find(({ info }) => !seen.has(info.uuid) && localStorage.getItem(KEPT) === info.rdns);
      for (const { info } of found) seen.add(info.uuid);
      // The wallet may have got another account, or withdrawn its permission, while no page was open.
      if (kept !== undefined)
        void take(kept, "eth_accounts")
          .then(keepOnly)
          .catch(() => undefined);
    });
  }, [take, keepOnly]);

  const { id: deploymentId, chainId: deployedChainId } = deployment ?? {};
  useEffect(() => {
    if (!hasDemo || deploymentId === undefined || deployedChainId === undefined) return;
    if (localStorage.getItem(KEPT) !== DEMO_WALLET) return;
    const role = keptWallet(deploymentId)?.role;
    if (role === undefined) {
      // The wallet was one of an earlier world.
      // eslint-disable-next-line react/set-state-in-effect -- only the browser's storage tells that
      setWallet(undefined);
      setAccount(undefined);
      return;
    }
    const place = { id: deploymentId, chainId: deployedChainId };
    void import("../demo/demoWallet.ts")
      .then(async ({ openDemoWallet }) => {
        const found = openDemoWallet(place, role);
        // It signs in first, so that no page asks the visitor to.
        try {
          if (await keepOnly(found.address)) return;
          await openSession(found.provider, found.address);
          void client.invalidateQueries({ queryKey: [API_KEY] });
        } finally {
          await take(found, "eth_accounts");
        }
      })
      .catch(() => undefined);
  }, [hasDemo, deploymentId, deployedChainId, take, keepOnly, client]);

  useEffect(() => {
    const provider = wallet?.provider;
    if (provider?.on === undefined) return;
    const onAccounts = (accounts: string[]) => {
      setAccount(accounts[0]);
      if (accounts.length === 0) setWallet(undefined);
      // If this fails, the next visit of a page tries again.
      keepOnly(accounts[0]).catch(() => undefined);
    };
    const onChain = (id: string) => setChainId(Number(id));
    provider.on("accountsChanged", onAccounts);
    provider.on("chainChanged", onChain);
    return () => {
      provider.removeListener?.("accountsChanged", onAccounts);
      provider.removeListener?.("chainChanged", onChain);
    };
  }, [wallet, keepOnly]);

  const value = useMemo<Wallet>(() => {
    const askAgain = () => client.invalidateQueries({ queryKey: [API_KEY] });
    const switchChain = async (provider: Eip1193Provider) => {
      const { chainId: wanted } = deployment ?? (await fetchAnswer("/v1/deployment"));
      if (Number(await provider.request({ method: "eth_chainId" })) !== wanted) {
        const { switchWallet } = await import("./walletChain.ts");
        await switchWallet(provider, wanted, () => fetchAnswer("/v1/chain"));
      }
      setChainId(wanted);
    };
    const signInWith = async (provider: Eip1193Provider, address: string) => {
      // A smart wallet's signature counts only on the chain where it was made. A key can sign in from any chain.
      await switchChain(provider).catch((error: unknown) => {
        if (walletFaultOf(error) === "Wallet_Declined") throw error;
      });
      await openSession(provider, address);
      settle(true);
      await askAgain();
    };
    const connect = async (found: AnnouncedWallet) => {
      const taken = await take(found, "eth_requestAccounts");
      if (taken === undefined) throw new WalletProblem("Wallet_Locked");
      if (await keepOnly(taken)) return;
      await signInWith(found.provider, taken).catch((error: unknown) => {
        if (walletFaultOf(error) !== "Wallet_Declined") throw error;
      });
    };
    const demoRole = wallet !== undefined && "role" in wallet ? wallet.role : undefined;
    const owner = `${deployment?.id} ${account?.toLowerCase()}`;
    const isNamed = wallet === undefined && account !== undefined;
    const askFaucet = async (address: string, role: DemoRole) => {
      const refill = (await sendApiRequest("POST", "/v1/demo/faucet", { address, role })) as Refill | undefined;
      setRefilled(refill && { ...refill, address });
    };
    const signOut = async () => {
      settle(false);
      await sendApiRequest("DELETE", "/v1/session");
      await askAgain();
    };
    return {
      wallets,
      wallet,
      account,
      isReconnecting,
      viewer,
      isOnChain:
        isNamed || (deployment === undefined || chainId === undefined ? undefined : chainId === deployment.chainId),
      isNamed,
      nameAccount: async (address) => {
        // With another account's session, a request such as one for a credential would be made for that account.
        await keepOnly(address);
        localStorage.setItem(KEPT, address);
        setWallet(undefined);
        setAccount(address);
      },
      connect,
      demoRole,
      chosenRole: demoRole ?? (ownChoice?.owner === owner ? ownChoice.role : undefined),
      tryOwn: async (role) => {
        await askFaucet(account!, role);
        setOwnChoice({ owner, role });
      },
      tryDemo: async (role) => {
        const { openDemoWallet } = await import("../demo/demoWallet.ts");
        const found = openDemoWallet(deployment ?? (await fetchAnswer("/v1/deployment")), role);
        await askFaucet(found.address, role);
        await connect(found);
      },
      disconnect: async () => {
        await keepOnly(undefined);
        localStorage.removeItem(KEPT);
        setWallet(undefined);
        setAccount(undefined);
      },
      switchChain: async () => {
        if (wallet !== undefined) await switchChain(wallet.provider);
      },
      signIn: async () => {
        if (account === undefined) return;
        if (wallet === undefined) {
          const { saveSignIn } = await import("../saved/signIn.ts");
          await saveSignIn(deployment ?? (await fetchAnswer("/v1/deployment")), account);
          navigate("/multisig");
          return;
        }
        await signInWith(wallet.provider, account);
      },
      signOut,
      declineSignIn: isAsking ? () => settle(false) : undefined,
      refill:
        refilled !== undefined && refilled.address === account
          ? { assets: refilled.refilledAssets, dismiss: () => setRefilled(undefined) }
          : undefined,
    };
  }, [
    wallets,
    wallet,
    account,
    isReconnecting,
    viewer,
    deployment,
    chainId,
    client,
    take,
    keepOnly,
    ownChoice,
    setOwnChoice,
    isAsking,
    settle,
    refilled,
  ]);

  return <WalletContext value={value}>{children}</WalletContext>;
}

/** The visitor's wallet. */
export function useWallet(): Wallet {
  const wallet = use(WalletContext);
  if (wallet === undefined) throw new Error("useWallet outside of WalletProvider");
  return wallet;
}
