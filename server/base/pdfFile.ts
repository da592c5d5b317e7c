import { readFile } from "node:fs/promises";

import type { Booklet } from "../wording/papers/booklet.ts";
import { bookletPdf, type BookletStyle } from "../wording/papers/bookletPdf.ts";
import { FOREIGN } from "../wording/papers/letters.ts";

let japanese: Promise<[Buffer, Buffer]> | undefined;

/** BIZ UDPGothic (SIL Open Font License) has Japanese, Latin, Greek and Cyrillic. A PDF gets only the glyphs that it uses. */
function japaneseFonts(): Promise<[Buffer, Buffer]> {
  const read = (weight: string) =>
    readFile(new URL(import.meta.resolve(`@expo-google-fonts/biz-udpgothic/${weight}/BIZUDPGothic_${weight}.ttf`)));
  return (japanese ??= Promise.all([read("400Regular"), read("700Bold")]));
}

/** The fonts to embed for a text; undefined if the built-in ones have all its characters. */
export async function fontsFor(text: string): Promise<[Buffer, Buffer] | undefined> {
  return text.search(FOREIGN) < 0 ? undefined : await japaneseFonts();
}

/** A booklet as a PDF, with an embedded font if its text needs one. Equal booklets give equal files. */
export async function pdfFile(booklet: Booklet, style: Omit<BookletStyle, "fonts"> = {}): Promise<Buffer> {
  const fonts = await fontsFor(JSON.stringify(booklet));
  return Buffer.from(await bookletPdf(booklet, { ...style, fonts }));
}
