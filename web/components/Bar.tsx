/** A bar for a part of a whole. The figure itself is shown beside it. */
export function Bar({ partBps, tone }: { partBps: number; tone?: "good" | "bad" | "warn" }) {
  const width = `${Math.min(100, Math.max(0, partBps / 100))}%`;
  return (
    <div className="bar" aria-hidden="true">
      <div className={tone} style={{ width, background: tone === undefined ? "var(--teal)" : "currentColor" }} />
    </div>
  );
}

export interface Part {
  label: string;
  size: bigint;
  color: string;
}

/** The parts of a whole side by side in one bar. Their figures are in a table. */
export function Parts({ parts }: { parts: Part[] }) {
  const whole = parts.reduce((sum, { size }) => sum + size, 0n);
  if (whole === 0n) return null;
  return (
    <div className="parts" aria-hidden="true">
      {parts
        .filter(({ size }) => size > 0n)
        .map(({ label, size, color }) => (
          <div key={label} title={label} style={{ flexGrow: Number((size * 10_000n) / whole), background: color }} />
        ))}
    </div>
  );
}
