import { createContext, use, type ReactNode } from "react";
import { createPortal } from "react-dom";

/** The element of the ending that takes the buttons. */
export const OnwardPlace = createContext<HTMLElement | null>(null);

/** The buttons of an ending. They are shown last, below the receipt. */
export function Onward({ children }: { children: ReactNode }) {
  const place = use(OnwardPlace);
  return place && createPortal(children, place);
}
