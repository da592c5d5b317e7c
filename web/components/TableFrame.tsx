import type { ReactNode } from "react";

/** The forms of a table, widest first: each cell on one line, cells that wrap, and a card for each row (portal.css). */
const FORMS = ["lines", "wrapped", "cards"] as const;

interface TableFrameProps {
  /** The name of the table, for screen readers. */
  label: string;
  /** A longer table scrolls. */
  maxHeight?: number;
  children: ReactNode;
}

/** The place of every table. It gives the table the first form that fits its width. */
export function TableFrame({ label, maxHeight, children }: TableFrameProps) {
  return (
    <div ref={keepFitted} className="scrolls" style={{ maxHeight }} role="region" aria-label={label} tabIndex={0}>
      {children}
    </div>
  );
}

function keepFitted(frame: HTMLDivElement): () => void {
  // A size must not change while it is being reported, so the fitting waits for the next frame.
  const sizes = new ResizeObserver(() => requestAnimationFrame(() => fit(frame)));
  const contents = new MutationObserver(() => fit(frame));
  sizes.observe(frame);
  contents.observe(frame, { childList: true, characterData: true, subtree: true });
  fit(frame);
  return () => {
    sizes.disconnect();
    contents.disconnect();
  };
}

function fit(frame: HTMLElement): void {
  if (frame.closest("details:not([open])") !== null) return;
  const { offsetHeight, scrollTop } = frame;
  // The height is held, so that trying a shorter form does not scroll the page.
  frame.style.minHeight = `${offsetHeight}px`;
  for (const form of FORMS) {
    frame.dataset["form"] = form;
    if (form === "cards") titleCells(frame);
    else if (frame.scrollWidth <= frame.clientWidth) break;
  }
  frame.style.minHeight = "";
  frame.scrollTop = scrollTop;
}

/** Gives each cell the title of its column, which a card shows above it. A cell across columns has none. */
function titleCells(frame: HTMLElement): void {
  const heads = [...frame.querySelectorAll<HTMLElement>("thead th")];
  const titles = heads.map((head) => head.dataset["title"] ?? head.textContent);
  for (const row of frame.querySelectorAll("tr")) {
    let column = 0;
    for (const cell of row.cells) {
      if (cell.localName === "td") cell.dataset["title"] = (cell.colSpan === 1 && titles[column]) || "";
      column += cell.colSpan;
    }
  }
}
