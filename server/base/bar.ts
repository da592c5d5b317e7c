const REDRAW_MS = 100;
const LINE_MS = 500;
const WIDTH = 30;

/** Shows progress on standard error: as a bar in a terminal, otherwise as plain lines. */
export interface Bar {
  /** Shows how much is done, and of how much if that is known. `note` says what is being done. */
  show(done: number, of: number | undefined, note: string): void;
  /** Removes the bar. */
  end(): void;
}

/** Without a terminal, a line is written after every `every` steps, or each half second if `every` is not given. */
export function startBar(
  every?: number,
  stream: Pick<NodeJS.WriteStream, "isTTY" | "columns" | "write"> = process.stderr,
): Bar {
  let drawnAt = 0;
  let lastLine = 0;
  const isTime = (paceMs: number) => {
    if (Date.now() - drawnAt < paceMs) return false;
    drawnAt = Date.now();
    return true;
  };
  return {
    show(done, of, note) {
      const isEnd = of !== undefined && done >= of;
      const text = `${done.toLocaleString("en")}${of === undefined ? "" : ` of ${of.toLocaleString("en")}`} · ${note}`;
      if (!stream.isTTY) {
        if (!isEnd && !(every === undefined ? isTime(LINE_MS) : done - lastLine >= every)) return;
        lastLine = done;
        stream.write(`${text}\n`);
        return;
      }
      if (!isEnd && !isTime(REDRAW_MS)) return;
      const filled = of === undefined ? 0 : Math.round(Math.min(1, done / of) * WIDTH);
      const line = of === undefined ? text : `${"█".repeat(filled)}${"░".repeat(WIDTH - filled)} ${text}`;
      stream.write(`\r\u001b[K${line.slice(0, Math.max(20, stream.columns - 1))}`);
    },
    end() {
      if (stream.isTTY) stream.write("\r\u001b[K");
    },
  };
}
