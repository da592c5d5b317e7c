import { registerHooks } from "node:module";

// Runs the portal's hooks without a browser. A test draws a hook again to see its new state, and its effects run once.

interface Instance {
  readonly slots: unknown[];
  readonly cleanUps: (() => void)[];
  place: number;
}

let drawing: Instance;

function useRef<T>(initial: T): { current: T } {
  return (drawing.slots[drawing.place++] ??= { current: initial }) as { current: T };
}

const REACT = {
  useRef,
  useState(initial: unknown) {
    const slot = useRef(initial);
    const set = (next: unknown) => {
      slot.current = typeof next === "function" ? (next as (before: unknown) => unknown)(slot.current) : next;
    };
    return [slot.current, set];
  },
  useEffect(effect: () => () => void) {
    const hasRun = useRef(false);
    if (!hasRun.current) drawing.cleanUps.push(effect());
    hasRun.current = true;
  },
  useMemo: (compute: () => unknown) => compute(),
  useEffectEvent: (handler: unknown) => handler,
};

/** `now` draws the hook and returns its result. `leave` ends its effects. */
export function mounted<T>(useHook: () => T): { now: () => T; leave: () => void } {
  const own: Instance = { slots: [], cleanUps: [], place: 0 };
  const now = () => {
    drawing = Object.assign(own, { place: 0 });
    return useHook();
  };
  return { now, leave: () => own.cleanUps.forEach((cleanUp) => cleanUp()) };
}

/** The exports of all stand-ins, from which their generated modules read. */
export const STAND_INS: object[] = [];

/**
 * Until it is deregistered, the portal's files get these exports in place of the modules whose names end like the keys,
 * and the hooks above in place of React's. Node cannot load a file with JSX, so each of those needs a stand-in.
 */
export function replaceModules(modules: Record<string, object>): { deregister(): void } {
  const portal = new URL("../../web/", import.meta.url).href;
  const urls = Object.entries({ ...modules, react: REACT }).map(([ending, exports]) => {
    const source = `import { STAND_INS } from ${JSON.stringify(import.meta.url)};
      export const { ${Object.keys(exports).join()} } = STAND_INS[${STAND_INS.push(exports) - 1}];`;
    return { ending, url: `data:text/javascript,${encodeURIComponent(source)}` };
  });
  return registerHooks({
    resolve(name, context, next) {
      const found = context.parentURL?.startsWith(portal) === true && urls.find(({ ending }) => name.endsWith(ending));
      return found ? { url: found.url, shortCircuit: true } : next(name, context);
    },
  });
}
