import { stdout } from "node:process";

/** The rows of a live table of progress. */
export type Rows = readonly (readonly [label: string, value: string])[];

export interface Progress {
  /** Shows the progress. In a terminal it redraws the table, elsewhere it prints a plain line now and then. */
  show(headline: string, rows: Rows, stepCount?: number): void;
  /** Prints lines that stay. */
  say(text: string): void;
  /** Leaves the table as it is; the next one is drawn below it. */
  end(): void;
}

const REDRAW_MS = 100;

/** Shows progress on a stream. Without a terminal, a line is printed once in `everySteps` steps. */
export function startProgress(everySteps: number, stream: NodeJS.WriteStream = stdout): Progress {
  let drawnLines = 0;
  let drawnAt = 0;
  let steps = 0;
  const clear = () => {
    if (drawnLines > 0) stream.write(`\u001b[${drawnLines}A\u001b[0J`);
    drawnLines = 0;
  };
  return {
    show(headline, rows, stepCount = 1) {
      steps += stepCount;
      if (!stream.isTTY) {
        if (steps % everySteps < stepCount) {
          stream.write(`${headline} · ${rows.map(([label, value]) => `${label} ${value}`).join(" · ")}\n`);
        }
        return;
      }
      if (Date.now() - drawnAt < REDRAW_MS) return;
      drawnAt = Date.now();
      clear();
      const width = Math.max(...rows.map(([label]) => label.length));
      const lines = [headline, ...rows.map(([label, value]) => `  ${label.padEnd(width)}  ${value}`)];
      stream.write(lines.map((line) => line.slice(0, Math.max(20, stream.columns - 1))).join("\n") + "\n");
      drawnLines = lines.length;
    },
    say(text) {
      clear();
      stream.write(`${text}\n`);
    },
    end() {
      drawnLines = 0;
    },
  };
}
