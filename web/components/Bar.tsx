/** A bar for a part of a whole. The figure itself is shown beside it. */
export function Bar({ partBps, tone }: { partBps: number; tone?: "good" | "bad" | "warn" }) {
  const width = `${Math.min(100, Math.max(0, partBps / 100))}%`;
  return (
    <div className="bar" aria-hidden="true">
      <div className={tone} style={{ width, background: tone === undefined ? "var(--teal)" : "currentColor" }} />
    </div>
  );
}
