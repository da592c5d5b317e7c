import { ACCENT, BAD, fontOf, INK, MARGIN, PALE, RULE, type Face, type Pdf } from "../../../wording/papers/pdfRows.ts";

// The report's styled text, tables and tiles, which run on over pages. Sizes are PDF points.

interface Style {
  readonly isBold?: boolean;
  readonly color?: string;
  readonly size?: number;
  /** Extra space after each letter. */
  readonly spacing?: number;
  readonly link?: string;
}

/** A text whose parts can have styles. A part that is `false` or undefined is left out. */
export type Text = string | false | undefined | readonly Text[] | (Style & { readonly text: Text });

export const bold = (...text: Text[]): Text => ({ text, isBold: true, color: INK });
export const pale = (...text: Text[]): Text => ({ text, isBold: false, color: PALE });
export const good = (...text: Text[]): Text => ({ text, isBold: true, color: ACCENT });
export const bad = (...text: Text[]): Text => ({ text, isBold: true, color: BAD });
/** A second, smaller line of a cell. */
export const below = (...text: Text[]): Text => ({ text: ["\n", text], isBold: false, color: PALE, size: 7 });

/** The texts that are given, with a joint between them. */
export function joined(texts: readonly Text[], joint: string): Text[] {
  return texts.filter(Boolean).map((text, place) => [place > 0 && joint, text]);
}

export const WIDTH = 515;
export const GOLD = "#e8a317";
const BOTTOM = 794;
/** A heading begins a new page unless this much fits below it. */
const HEADING_ROOM = 75;
const INDENT = 14;
const GAP = 4;

export interface Table {
  readonly widths: readonly number[];
  /** The columns after the first that hold words. The others hold figures, and are aligned to the right. */
  readonly wordColumns?: readonly number[];
  readonly heads?: readonly string[];
  readonly rows: readonly Row[];
  readonly padding?: number;
}

export interface Row {
  readonly cells: readonly Text[];
  readonly isTotal?: boolean;
  /** Draws into the row, given the top of its text. */
  readonly draw?: (y: number) => void;
}

export interface Tile {
  readonly label: string;
  readonly figure: Text;
  readonly note: string;
  readonly color?: string;
}

type Piece = Style & { readonly text: string; readonly size: number; readonly width: number };
type Line = readonly Piece[];

const widthOf = (line: Line) => line.reduce((total, { width }) => total + width, 0);
const heightOf = (lines: readonly Line[]) =>
  lines.reduce((total, line) => total + Math.round(1.33 * Math.max(0, ...line.map(({ size }) => size))), 0);

function runsOf(text: Text, style: Style): (Style & { text: string })[] {
  if (text === false || text === undefined) return [];
  if (typeof text === "string") return [{ ...style, text }];
  return "text" in text ? runsOf(text.text, { ...style, ...text }) : text.flatMap((part) => runsOf(part, style));
}

export class Sheet {
  y = MARGIN;
  /** Whether the fonts lacked a character. */
  hasUnprintable = false;
  private sectionCount = 0;
  readonly pdf: Pdf;
  private readonly face: Face;
  /** The left and the right side of the head of every page but the first. */
  private readonly head: readonly [Text, Text];

  constructor(pdf: Pdf, face: Face, head: readonly [Text, Text]) {
    [this.pdf, this.face, this.head] = [pdf, face, head];
  }

  /** Writes a text in a box, and returns its height. `align` is 0 for the left side, 0.5 for the middle and 1 for the right. */
  write(text: Text, x: number, y: number, width: number, align = 0): number {
    const lines = this.linesOf(text, width);
    this.writeLines(lines, x, y, width, align);
    return heightOf(lines);
  }

  box(x: number, y: number, width: number, height: number, color: string): void {
    this.pdf.rect(MARGIN + x, y, width, height).fill(color);
  }

  /** The rule below a page's head. */
  endHead(y: number): void {
    this.box(0, y + 8, WIDTH, 1.5, ACCENT);
    this.y = y + 9.5;
  }

  /** Begins a new page unless something of this height fits, and returns whether it did. */
  makeRoom(height: number): boolean {
    if (this.y + height <= BOTTOM) return false;
    this.pdf.addPage();
    this.write(this.head[1], 0, MARGIN + 1, WIDTH, 1);
    this.endHead(MARGIN + this.write(this.head[0], 0, MARGIN, WIDTH - 180));
    return true;
  }

  heading(title: string, lead: Text = "", room = HEADING_ROOM): void {
    this.makeRoom(room);
    const text = [{ text: good(`${++this.sectionCount}. ${title}`), size: 10.5 }, pale("    ", lead)];
    this.paragraph(text, 16);
    this.y += 3;
  }

  paragraph(text: Text, gap: number): void {
    this.y += gap;
    for (const line of this.linesOf(text, WIDTH)) {
      this.makeRoom(heightOf([line]));
      this.writeLines([line], 0, this.y, WIDTH, 0);
      this.y += heightOf([line]);
    }
  }

  note(...sentences: Text[]): void {
    if (sentences.some(Boolean)) this.paragraph(pale(joined(sentences, " ")), 5);
  }

  table({ widths, wordColumns = [], heads, rows, padding = 2.6 }: Table): void {
    const columns = widths.map((width, place) => {
      const x = widths.slice(0, place).reduce((total, one) => total + one, 0);
      const [indent, align] = place === 0 ? [0, 0] : wordColumns.includes(place) ? [INDENT, 0] : [GAP, 1];
      return { x: x + indent, width: width - indent, align };
    });
    const laidOut = (cells: readonly Text[], style: Style) => {
      const lines = cells.map((text, place) => this.linesOf({ text, ...style }, columns[place]!.width));
      return { lines, height: Math.max(...lines.map(heightOf)) + 2 * padding };
    };
    const writeRow = ({ lines, height }: ReturnType<typeof laidOut>, rule: number, color: string) => {
      for (const [place, own] of lines.entries()) {
        const { x, width, align } = columns[place]!;
        this.writeLines(own, x, this.y + padding, width, align);
      }
      this.box(0, this.y + height, WIDTH, rule, color);
      this.y += height + rule;
    };
    const head = heads && laidOut(heads, { color: PALE, size: 7 });
    for (const [place, { cells, isTotal = false, draw }] of rows.entries()) {
      const row = laidOut(cells, { isBold: isTotal });
      const isTurned = this.makeRoom(row.height + (place === 0 ? (head?.height ?? 0) : 0));
      if (isTurned) this.y += 8;
      if (head !== undefined && (place === 0 || isTurned)) writeRow(head, 0.75, PALE);
      if (isTotal) this.box(0, this.y, WIDTH, row.height, "#eef5f5");
      draw?.(this.y + padding);
      writeRow(row, 0.4, isTotal ? "#ffffff" : RULE);
    }
  }

  /** Figures side by side, `count` in a row. A tile with a colour has a bar, and a larger figure. */
  tiles(tiles: readonly Tile[], count: number): void {
    const step = (WIDTH + 10) / count;
    for (let first = 0; first < tiles.length; first += count) {
      this.makeRoom(70);
      const row = tiles.slice(first, first + count);
      const heights = row.map(({ label, figure, note, color }, place) => {
        const isNarrow = color !== undefined && count > 4;
        const [indent, size] = color === undefined ? [0, 12] : [10, isNarrow ? 13 : 17];
        const text = [
          pale(label),
          "\n",
          { text: figure, isBold: true, size },
          isNarrow ? below(note) : pale("\n", note),
        ];
        return this.write(text, place * step + indent, this.y + 5, step - indent - 10);
      });
      for (const [place, { color }] of row.entries())
        if (color !== undefined) this.box(place * step, this.y + 5, 2.25, Math.max(...heights), color);
      this.y += 5 + Math.max(...heights);
    }
  }

  /** Writes a foot and its number on every page. */
  writeFeet(text: string): void {
    const { count } = this.pdf.bufferedPageRange();
    for (let page = 0; page < count; page++) {
      this.pdf.switchToPage(page);
      const height = this.write({ text: pale(text), size: 6.5 }, 0, BOTTOM + 8, WIDTH - 25);
      this.write({ text: pale(`${page + 1}/${count}`), size: 6.5 }, 0, BOTTOM + height - 1, WIDTH, 1);
    }
  }

  private useFont({ text, isBold, size }: Omit<Piece, "width">): Pdf {
    return this.pdf.font(fontOf(this.face, text, isBold === true ? "bold" : "regular")).fontSize(size);
  }

  /** Breaks a text at its spaces. A word that is wider than a line is broken anywhere, but a figure is made smaller. */
  private linesOf(text: Text, width: number): Line[] {
    const pieces = runsOf(text, {}).flatMap(({ text: given, size = 8, ...style }) => {
      const printed = this.face.printable(given);
      this.hasUnprintable ||= printed !== given.normalize("NFC");
      const measured = (own: string) => {
        const piece = { ...style, size, text: own };
        return { ...piece, width: this.useFont(piece).widthOfString(own) + (style.spacing ?? 0) * own.length };
      };
      return (printed.match(/[ \n]|[^ \n]+/g) ?? []).map(measured).flatMap((word) => {
        if (word.width <= width) return word;
        const isFigure = /^-?[\d,.]+$/.test(word.text);
        return isFigure ? { ...word, size: (size * width) / word.width, width } : Array.from(word.text, measured);
      });
    });
    const lines: Piece[][] = [[]];
    for (const piece of pieces) {
      const line = lines.at(-1)!;
      if (piece.text === "\n") lines.push([]);
      else if (piece.text === " " || line.length === 0 || widthOf(line) + piece.width <= width) line.push(piece);
      else {
        const space = line.findLastIndex((one) => one.text === " ");
        const moved = space < 0 ? [] : line.splice(space).slice(1);
        lines.push(...(widthOf(moved) + piece.width <= width ? [[...moved, piece]] : [moved, [piece]]));
      }
    }
    return lines;
  }

  private writeLines(lines: readonly Line[], x: number, top: number, width: number, align: number): void {
    for (const [place, line] of lines.entries()) {
      const y = top + heightOf(lines.slice(0, place));
      const baseline = y + 0.76 * heightOf([line]);
      let left = MARGIN + x + align * (width - widthOf(line));
      for (const piece of line) {
        const { text, color = INK, spacing = 0, link } = piece;
        this.useFont(piece)
          .fillColor(color)
          .text(text, left, baseline, { lineBreak: false, baseline: "alphabetic", characterSpacing: spacing });
        if (link !== undefined) {
          this.pdf.link(left, y, piece.width, heightOf([line]), link);
          this.box(left - MARGIN, baseline + 1, piece.width, 0.4, color);
        }
        left += piece.width;
      }
    }
  }
}
