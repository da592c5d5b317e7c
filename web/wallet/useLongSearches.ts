import { useEffect, useRef, useState } from "react";
import type { SearchWatch } from "./walletLogs.ts";

/** A search that ends sooner is not shown. */
const QUIET_MS = 3_000;

/** The long searches of one dialog or one part of a page. The visitor's choice lasts as long as that is shown. */
export interface LongSearches {
  readonly percent: number | undefined;
  readonly hasFailed: boolean;
  readonly isPortals: boolean;
  /** Begins a preview or a reading, and returns what its chain is opened with. The one before it is ended. */
  begin(): SearchWatch;
  choosePortal(): void;
}

export function useLongSearches(): LongSearches {
  const [percent, setPercent] = useState<number>();
  const [hasFailed, setFailed] = useState(false);
  const [isPortals, setPortals] = useState(false);
  const isChosen = useRef(false);
  const present = useRef<SearchWatch>(undefined);
  useEffect(() => () => void (present.current = undefined), []);

  const begin = () => {
    const beganMs = Date.now();
    const watch: SearchWatch = {
      onProgress(share) {
        if (present.current !== watch) throw new Error("nobody waits for this search any more");
        if (Date.now() - beganMs > QUIET_MS) setPercent(Math.floor(100 * share));
      },
      onEnd(source) {
        if (present.current !== watch) return;
        setPercent(undefined);
        if (source === null) setFailed(true);
        if (source === "portal") setPortals(true);
      },
      isPortalChosen: () => isChosen.current,
    };
    setFailed(false);
    setPercent(undefined);
    return (present.current = watch);
  };
  return { percent, hasFailed, isPortals, begin, choosePortal: () => void (isChosen.current = true) };
}
