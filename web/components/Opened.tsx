import { useEffect, useRef, type ReactNode } from "react";

interface OpenedProps {
  /** Whether the visitor has just asked for this part. What a page shows by itself takes no focus. */
  takesFocus?: boolean;
  children: ReactNode;
}

/**
 * A part of a page that a button opens. It takes the keyboard's focus, and gives it back to that button when it goes.
 * Give it a key, so that other content counts as opened anew.
 */
export function Opened({ takesFocus = true, children }: OpenedProps) {
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!takesFocus) return;
    const opener = document.activeElement;
    frame.current?.focus();
    return () => {
      if (document.activeElement === document.body) returnFocus(opener);
    };
  }, [takesFocus]);
  return (
    <div ref={frame} tabIndex={-1} className="takes-focus">
      {children}
    </div>
  );
}

/** Gives the focus back. If that element is gone or disabled, the page's content gets it. */
export function returnFocus(to: Element | null): void {
  if (to instanceof HTMLElement) to.focus();
  if (to === document.body || document.activeElement !== to)
    document.getElementById("content")?.focus({ preventScroll: true });
}
