import fontUrl from "@expo-google-fonts/biz-udpgothic/400Regular/BIZUDPGothic_400Regular.ttf?url";
import * as pdfkit from "pdfkit";
import Helvetica from "pdfkit/standard-fonts/Helvetica";
import HelveticaBold from "pdfkit/standard-fonts/HelveticaBold";
import { timedFetch, TRANSFER_MS } from "../../../server/protocol/timedFetch.ts";
import type { Booklet } from "../../../server/wording/papers/booklet.ts";
import { bookletPdf } from "../../../server/wording/papers/bookletPdf.ts";
import { FOREIGN } from "../../../server/wording/papers/letters.ts";

/** What pdfkit's build for browsers has beyond its published types. */
interface BrowserBuild {
  registerStdFonts(...fonts: unknown[]): void;
}

/** Makes the PDF in the browser, so that a deal which is not submitted never leaves it. */
export async function reportPdf(booklet: Booklet, name: string): Promise<File> {
  (pdfkit as unknown as BrowserBuild).registerStdFonts(Helvetica, HelveticaBold);
  const font = JSON.stringify(booklet).search(FOREIGN) < 0 ? undefined : await japaneseFont();
  return new File([await bookletPdf(booklet, { fonts: font && [font, font] })], name, { type: "application/pdf" });
}

/** The font of the command's PDF. Each weight has 4.5 MB, so the regular one also serves for headings. */
async function japaneseFont(): Promise<Uint8Array> {
  const response = await timedFetch(fontUrl, {}, TRANSFER_MS);
  if (!response.ok)
    throw new Error(`The PDF's font did not load (status ${response.status}). Try again, or save the HTML version.`);
  return new Uint8Array(await response.arrayBuffer());
}
