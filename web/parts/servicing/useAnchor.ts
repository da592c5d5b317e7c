import { useEffect } from "react";

const LOOK_MS = 100;
const MAX_LOOK_COUNT = 30;

/** Unfolds and shows what the address's anchor names. The browser cannot, because it is loaded after the page. */
export function useAnchor(): void {
  useEffect(() => {
    let timer: number | undefined;
    const show = (lookCount: number) => {
      window.clearTimeout(timer);
      const target = document.getElementById(location.hash.slice(1));
      if (target instanceof HTMLDetailsElement) target.open = true;
      if (lookCount === 0 || (lookCount < MAX_LOOK_COUNT && document.querySelector("main [aria-busy=true]")))
        timer = window.setTimeout(() => show(lookCount + 1), LOOK_MS);
      else if (target && Math.abs(target.getBoundingClientRect().top) > innerHeight / 2) target.scrollIntoView();
    };
    const listening = new AbortController();
    for (const name of ["popstate", "pushState"]) addEventListener(name, () => show(0), { signal: listening.signal });
    show(0);
    return () => {
      listening.abort();
      window.clearTimeout(timer);
    };
  }, []);
}
