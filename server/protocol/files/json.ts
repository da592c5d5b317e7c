import { FileFault, decodeText } from "./text.ts";

/** The content of a JSON file, with or without a byte-order mark, in any encoding that `decodeText` reads. */
export function jsonOf(bytes: Uint8Array): unknown {
  const text = decodeText(bytes);
  if (text.trim() === "") throw new FileFault("the file is empty");
  try {
    return JSON.parse(text);
  } catch (error) {
    const { message } = error as Error;
    const position = positionIn(text, message);
    const line = position === undefined ? undefined : text.slice(0, position).split("\n").length;
    throw new FileFault(`this is not JSON: ${remedyAt(text, position) ?? message}`, line);
  }
}

/**
 * Where JSON.parse stopped. Its message has either the position, or the text from ten characters before it to ten after
 * it. At the beginning or the end of the file, that text is shorter and has no dots on this side.
 */
function positionIn(text: string, message: string): number | undefined {
  const position = /at position (\d+)/.exec(message)?.[1];
  if (position !== undefined) return Number(position);
  const [, before, around, after] = /, (\.{3})?"([^]*?)"(\.{3})? is not valid JSON$/.exec(message) ?? [];
  if (around === undefined) return undefined;
  if (before === undefined) return after === undefined ? undefined : around.length - 10;
  const start = text.indexOf(around);
  return start === text.lastIndexOf(around) ? start + 10 : undefined;
}

/** What to do about the faults that people make. Undefined for others. */
function remedyAt(text: string, position: number | undefined): string | undefined {
  if (position === undefined) return undefined;
  const rest = text.slice(position);
  if (/^(?:\/[/*]|#)/.test(rest)) return "there is a comment, and JSON has none; delete it";
  if (/^[}\]]/.test(rest) && /,\s*$/.test(text.slice(0, position)))
    return "there is a comma after the last item; delete it";
  return undefined;
}
