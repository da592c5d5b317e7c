// The portal's few icons, drawn on a grid of 16.

const PATHS = {
  check: "M3.5 8.5l3 3 6-7",
  close: "M4 4l8 8M12 4l-8 8",
  copy: "M6 6V3.5h6.5V10H10M3.5 6H10v6.5H3.5z",
  download: "M8 2.5v8M4.5 7.5L8 11l3.5-3.5M3 13.5h10",
  moon: "M13 9.5A5.5 5.5 0 0 1 6.5 3 5.5 5.5 0 1 0 13 9.5z",
  sun: "M8 5.2A2.8 2.8 0 1 0 8 10.8 2.8 2.8 0 0 0 8 5.2zM8 1.5v1.4M8 13.1v1.4M1.5 8h1.4M13.1 8h1.4M3.4 3.4l1 1M11.6 11.6l1 1M3.4 12.6l1-1M11.6 4.4l1-1",
  up: "M4 10l4-4 4 4",
  down: "M4 6l4 4 4-4",
  warn: "M8 2.5L14.5 13.5H1.5zM8 6.5v3.2M8 11.4v.4",
  arrow: "M3 8h10M9 4l4 4-4 4",
  bars: "M3 13.5V9M8 13.5V6M13 13.5v-11",
  lock: "M3.5 7.5h9v6h-9zM5.5 7.5V5a2.5 2.5 0 0 1 5 0v2.5",
  menu: "M2.5 4h11M2.5 8h11M2.5 12h11",
  order: "M2.5 4h11M2.5 8h11M2.5 12h6",
  pause: "M6 4v8M10 4v8",
  paper: "M3.5 2h6l3 3v9h-9zM6 8h4M6 11h4",
  rack: "M2.5 2.5h11v4.5h-11zM2.5 9h11v4.5h-11zM5 4.75h.1M5 11.25h.1",
  shield: "M8 1.8l5.2 1.9v4c0 3-2.2 5.3-5.2 6.5-3-1.2-5.2-3.5-5.2-6.5v-4zM5.8 8l1.6 1.6 2.8-3.2",
} as const;

/** A small icon beside words that say the same. */
export function Glyph({ name, size = 16 }: { name: keyof typeof PATHS; size?: number }) {
  return (
    <svg width={size} height={size} viewBox="0 0 16 16" aria-hidden="true" focusable="false" style={{ flex: "none" }}>
      <path
        d={PATHS[name]}
        fill="none"
        stroke="currentColor"
        strokeWidth="1.5"
        strokeLinecap="round"
        strokeLinejoin="round"
      />
    </svg>
  );
}
