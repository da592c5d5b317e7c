import { Refusal, demand } from "../refusal.ts";
import { TARGET, dropPodLabels, isCountedLabel, type LabelPair } from "./gpuLabels.ts";

// Parses the Prometheus text format that the exporters of GPU metrics write. We have our own parser because
// parse-prometheus-text-format silently accepts errors: it reads "1x" as a value, joins "1 2 3" to timestamp 23,
// swallows an unclosed quote, reads an HTML page as no metrics and lets a repeated series overwrite the first. This
// parser refuses the whole text at the first malformed line and names the line's number.
//
// `parseExposition` takes each row in the form in which exporters and our journal write it. `readExposition` takes
// everything that Prometheus itself takes, and any labels that an exporter has copied from a pod. It looks only at the
// metrics that are asked for.

/** The longest text that is read, in characters. */
export const MAX_EXPOSITION_CHARS = 4_000_000;
const MAX_LINE_CHARS = 16_384;
const MAX_LABELS = 64;

/** One line of the text format. */
export interface Series {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly value: string;
  readonly line: number;
}

const NAME = /[a-zA-Z_:][a-zA-Z0-9_:]*/y;
// A pod's label can begin with a digit, which the format does not allow.
const LABEL_NAME = /^[a-zA-Z_]/;
const LABEL = /[ \t]*([a-zA-Z0-9_]+)[ \t]*=[ \t]*"((?:[^"\\\n]|\\[\\"n])*)"[ \t]*(,?)/y;
const CLOSE = /[ \t]*\}/y;
const VALUE = /[ \t]*([^ \t]+)(?:[ \t]+(-?[0-9]{1,19}))?[ \t]*$/y;
const DECIMAL = /^[+-]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][+-]?[0-9]+)?$/;
const INFINITE = /^([+-]?)inf(?:inity)?$/i;
const START = /^[ \t]*([a-zA-Z_:][a-zA-Z0-9_:]*)[ \t]*/;
// A name that is not only letters, digits and underscores is quoted, and stands within the braces.
const QUOTED_START = /^[ \t]*\{[ \t]*"(?:[^"\\]|\\.)*"[ \t]*[,}]/;

function malformed(line: number, reason: string): Refusal {
  return new Refusal("Exposition_Malformed", { line, reason });
}

// The match of a sticky pattern at a position, or null.
function at(pattern: RegExp, text: string, position: number): RegExpExecArray | null {
  pattern.lastIndex = position;
  return pattern.exec(text);
}

function unescape(text: string): string {
  if (!text.includes("\\")) return text;
  return text.replace(/\\([\\"n])/g, (_, letter: string) => (letter === "n" ? "\n" : letter));
}

function escape(text: string): string {
  if (!/[\\"\n]/.test(text)) return text;
  return text.replace(/[\\"\n]/g, (letter) => (letter === "\n" ? "\\n" : `\\${letter}`));
}

/**
 * A series as one line of the text format, without its timestamp. Labels are sorted, so equal series give equal lines.
 */
export function lineOf({ name, labels, value }: Series): string {
  const pairs = [...labels].map(([label, text]) => `${label}="${escape(text)}"`).sort();
  return `${name}{${pairs.join(",")}} ${value}`;
}

/**
 * A value as Go reads it, with one spelling for NaN and for each infinity. Undefined if it is not a number. Hexadecimal
 * numbers and underscores are refused, as Prometheus refuses them.
 */
function numberOf(text: string): string | undefined {
  if (DECIMAL.test(text)) return text;
  if (text.toLowerCase() === "nan") return "NaN";
  const sign = INFINITE.exec(text)?.[1];
  return sign === undefined ? undefined : sign === "-" ? "-Inf" : "+Inf";
}

/** Turns the labels of a row, in their order, into those of its series. */
type TakeLabels = (pairs: readonly LabelPair[], line: number) => Map<string, string>;

const takeAll: TakeLabels = (pairs, line) => {
  if (!pairs.every(([label]) => LABEL_NAME.test(label))) throw malformed(line, "a label is not valid");
  const labels = new Map(pairs);
  if (labels.size < pairs.length) throw malformed(line, "a label is repeated");
  if (labels.size > MAX_LABELS) throw malformed(line, "too many labels");
  return labels;
};

function parseSeries(text: string, line: number, takeLabels: TakeLabels): Series {
  const name = at(NAME, text, 0)?.[0];
  if (name === undefined) throw malformed(line, "the name of the metric is missing");
  const pairs: LabelPair[] = [];
  let position = name.length;
  if (text[position] === "{") {
    position++;
    let isOpen = true;
    for (let close = at(CLOSE, text, position); close === null; close = at(CLOSE, text, position)) {
      const match: RegExpExecArray | null = isOpen ? at(LABEL, text, position) : null;
      if (match === null) throw malformed(line, "a label is not valid");
      const [whole, label = "", value = "", comma = ""]: string[] = match;
      pairs.push([label, unescape(value)]);
      position += whole.length;
      isOpen = comma === ",";
    }
    position = CLOSE.lastIndex;
  } else if (text[position] !== " " && text[position] !== "\t") {
    throw malformed(line, "the value is missing");
  }
  const value = numberOf(at(VALUE, text, position)?.[1] ?? "");
  if (value === undefined) throw malformed(line, "the value is not a number");
  return { name, labels: takeLabels(pairs, line), value, line };
}

/** The lines of a text with their numbers, without empty ones. */
function* linesOf(text: string): Generator<readonly [content: string, line: number]> {
  demand(text.length <= MAX_EXPOSITION_CHARS, "Exposition_TooLong", { length: text.length });
  let line = 0;
  for (const raw of text.split("\n")) {
    line++;
    const content = raw.endsWith("\r") ? raw.slice(0, -1) : raw;
    if (content.trim() !== "") yield [content, line];
  }
}

function parseLine(content: string, line: number): Series {
  if (content.length > MAX_LINE_CHARS) throw malformed(line, "the line is too long");
  return parseSeries(content, line, takeAll);
}

const takeExporters: TakeLabels = (pairs) => dropPodLabels(pairs.filter(([label]) => LABEL_NAME.test(label)));

/** A row of an exporter, as a series that `parseExposition` can read again. Unused labels stay as far as they fit. */
function readRow(content: string, line: number): Series {
  const series = parseSeries(content, line, takeExporters);
  if (series.labels.size <= MAX_LABELS && content.length + "{}".length < MAX_LINE_CHARS) return series;
  const labels = new Map([...series.labels].filter(([label]) => isCountedLabel(label) || TARGET.includes(label)));
  let roomCount = MAX_LINE_CHARS - lineOf({ ...series, labels }).length;
  if (roomCount < 0) throw malformed(line, "the line is too long");
  for (const [label, value] of series.labels) {
    if (labels.has(label)) continue;
    roomCount -= `,${label}="${escape(value)}"`.length;
    if (roomCount < 0 || labels.size === MAX_LABELS) break;
    labels.set(label, value);
  }
  return { ...series, labels };
}

/** The series of a text; comments and empty lines are skipped. */
export function parseExposition(text: string): Series[] {
  const series: Series[] = [];
  for (const [content, line] of linesOf(text)) if (!content.startsWith("#")) series.push(parseLine(content, line));
  return series;
}

/**
 * The series of the wanted metrics in an exporter's answer. Blanks may stand wherever Prometheus allows them. Rows of
 * other metrics are skipped unread, so none of them can spoil the answer. A line that cannot be a row at all is refused,
 * because the text is then not an exporter's.
 */
export function readExposition(text: string, isWanted: (metric: string) => boolean): Series[] {
  const series: Series[] = [];
  for (const [content, line] of linesOf(text)) {
    if (content.trimStart().startsWith("#")) continue;
    const [start, name] = START.exec(content) ?? [];
    if (start === undefined || name === undefined) {
      if (QUOTED_START.test(content)) continue;
      throw malformed(line, "the name of the metric is missing");
    }
    if (!isWanted(name)) continue;
    const rest = content.slice(start.length);
    series.push(readRow(rest.startsWith("{") ? name + rest : `${name} ${rest}`, line));
  }
  return series;
}
