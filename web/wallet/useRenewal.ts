import { useCallback, useEffect, useRef, useState } from "react";
import { fetchAnswer, session } from "../api/api.tsx";
import { DEMO_WALLET } from "../demo/keptWallet.ts";
import { openSession } from "./challenge.ts";
import type { AnnouncedWallet } from "./eip1193.ts";

interface Renewing {
  readonly wallet: AnnouncedWallet | undefined;
  readonly account: string | undefined;
  readonly signedInAs: string | undefined;
}

/**
 * Holds the requests that lack a session until the visitor has signed in again or declined, so that pages keep what was
 * typed. The demo's wallet signs in by itself. A page's own queries wait only if the session ended without the
 * visitor's doing.
 */
export function useRenewal({ wallet, account, signedInAs }: Renewing) {
  const [isAsking, setAsking] = useState(false);
  const expected = useRef<string>(undefined);
  const waiting = useRef<PromiseWithResolvers<boolean>>(undefined);
  /** Lets the requests go on. Without a session, pages then stop asking for one. */
  const settle = useCallback((isSignedIn: boolean) => {
    if (!isSignedIn) expected.current = undefined;
    waiting.current?.resolve(isSignedIn);
    waiting.current = undefined;
    setAsking(false);
  }, []);

  useEffect(() => {
    expected.current = signedInAs?.toLowerCase();
  }, [signedInAs]);

  useEffect(() => {
    session.renew = async (isForVisitor) => {
      if (wallet === undefined || account === undefined) return false;
      const own = account.toLowerCase();
      const isWanted = () => isForVisitor || expected.current === own;
      if (!isWanted()) return false;
      // The request may have left before the last sign-in.
      if ((await fetchAnswer("/v1/session")).viewer?.address.toLowerCase() === own) return true;
      if (!isWanted()) return false;
      if (waiting.current === undefined) {
        waiting.current = Promise.withResolvers();
        if (wallet.info.rdns !== DEMO_WALLET) setAsking(true);
        else
          openSession(wallet.provider, account).then(
            () => settle(true),
            () => settle(false),
          );
      }
      return await waiting.current.promise;
    };
  }, [wallet, account, settle]);

  useEffect(() => () => waiting.current && settle(false), [account, settle]);

  return { isAsking, settle };
}
