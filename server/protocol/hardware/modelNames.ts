import { catalogued, isSameModel } from "./gpuModels.ts";

// What a name says about a device. Drivers, inventory systems and people spell one model in many ways, so two names
// differ only if they contradict each other. A name that is not understood, such as a part number, contradicts nothing.

/** No model's name is longer. The rest of a text is not read. */
export const MAX_MODEL_LENGTH = 120;

/** The words that name a series, such as H100. Other words count too, if they follow the vendor's name. */
const NUMBERED = [
  "A(?:2|10G?|16|30|40|[18]00|[1-6][05]00)|H(?:20|[128]00)|GH200|G?B[123]00|L(?:[24]0?|40S)|T4|V100S?|P(?:40?|100)",
  "MI\\d{2,3}[APX]?|GAUDI ?\\d",
  "(?:RTX|GTX?|RX) ?(?:PRO ?)?A?\\d{3,4}(?: ?(?:TI|SUPER|ADA|D|XTX?))*",
  // Some drivers give the number of the circuit board, such as PG509, in place of a model.
  "(?<=(?:NVIDIA|TESLA|QUADRO) )(?!PG)[A-Z]{1,2}\\d{1,4}[A-Z]?",
];
/** Cards for desktops, displays and mining. A server can be called Titan too, and a cluster ARC. */
const CARDS = [
  "(?<=(?:NVIDIA|GEFORCE|GTX) )TITAN(?! \\d+$)|TITAN(?= (?:V|XP?|Z|RTX)\\b)|CMP ?\\d{2,3}HX|NVS ?\\d{3,4}|(?<=GEFORCE )MX ?\\d{3}",
  "(?<=RADEON )(?:VII|RX VEGA|(?:AI )?PRO (?:VII|[RVW]X? ?\\d{3,4}))|ARC (?:TM )?(?:PRO [AB]\\d{2}|[AB][357][1-9]0)|(?<=GPU )(?:MAX|FLEX) \\d{3,4}",
];
/** Audits of saved months compare names with these two, so a further series needs a new mark in the plan. */
export const SERIES = new RegExp(`\\b(?:${[...NUMBERED, ...CARDS].join("|")})\\b`, "g");
export const SERIES_WITHOUT_CARDS = new RegExp(`\\b(?:${NUMBERED.join("|")})\\b`, "g");
const BRAND = /\b(?:NVIDIA|TESLA|QUADRO|GEFORCE|RTX|[DH]GX|INSTINCT|RADEON|ARC TM|SXM\d?|NVL|HBM\d?E?)\b/;
const DETAILS = /\b(?:AMD|INTEL(?: R)?|DATA CENTER|PCIE|OAM|VF|GPU|ACCELERATOR|MEMORY|TENSOR CORE|\d+ ?GB?)\b/g;
/** The driver names these SXM modules without their form. */
const SXM = /\bSXM\d?\b|\bH100 80 ?GB HBM3\b|^NVIDIA H[28]00$/;
/** Memory is given gross or net: a B200 has 192 or 180 GB. */
const MEMORY_TOLERANCE = 1.1;

/** The suffixes that tell the editions of one series apart. The first that a name has counts. */
const EDITIONS = {
  laptop: /\b(?:LAPTOP|MOBILE)\b/,
  maxQ: /\bMAX ?Q\b/,
  small: /\bSFF\b/,
  server: /RTX.*\bSERVER ED(?:ITION)?\b|PRO ?6000\b.*\b(?:SERVER|B?SE)\b/,
  workstation: /RTX.*\b(?:WORKSTATION|WS)\b/,
};

const NOT_WHOLE: readonly (readonly [RegExp, string])[] = [
  [/^MIG-(?:GPU-)?[0-9a-f]{8}-|\b\dg\.\d+gb\b/i, "a MIG instance"],
  [/^(?:GRID|NVIDIA)[ -].*-\d{1,3}[ABCQ]$/i, "a virtual GPU"],
  [/\b(?:DGX Display|ASPEED|Matrox)\b/i, "a display adapter"],
];

/** A name in capitals, with one space between its words. */
export function wordsOf(name: string): string {
  return name
    .slice(0, MAX_MODEL_LENGTH)
    .normalize("NFKC")
    .toUpperCase()
    .replace(/PCI[ -]E(?:XPRESS)?\b/g, "PCIE")
    .replace(/(?<=\d)(?=SXM|PCIE|NVL)|[^\p{L}\p{N}]+/gu, " ")
    .trim();
}

/** Whether a text is the name of a GPU model. The server "UCS B200 M5" and the host "rack-a10-3" are none. */
export function isModelName(text: string): boolean {
  const words = wordsOf(text);
  const rest = words.replace(SERIES, "");
  return rest !== words && (BRAND.test(words) || rest.replace(DETAILS, "").trim() === "");
}

function traitsOf(name: string, known: RegExp) {
  const words = wordsOf(name);
  const series = (words.match(known) ?? []).map((one) => one.replace(/RTX|(?<=ARC) TM| /g, ""));
  // The only H200 for a PCIe slot is the NVL.
  const isNvl = /\bNVL\b|\bH200\b.*\bPCIE\b/.test(words);
  const form = SXM.test(words) ? "SXM" : isNvl ? "NVL" : /\bPCIE\b/.exec(words)?.[0];
  // The names of servers and superchips have the memory of all their parts.
  const memory = /\b(?:[DH]GX|GH200|\d ?X|\d GPU)\b/.test(words) ? undefined : /\b(\d+) ?GB?\b/.exec(words)?.[1];
  return { series, form, memoryGB: Number(memory) };
}

/** A name's words with the catalogue's series for that of a board, and without what hides its series or memory. */
function usualWordsOf(name: string): string {
  return wordsOf(name)
    .replace(/\bMI ?(\d{3}[APX]?)\b/g, (_, number: string) => wordsOf(catalogued(`MI${number}`)?.name ?? `MI${number}`))
    .replace(/ SFF\b/, "")
    .replace(/\bH20 3E\b/, "H20 141GB")
    .replace(/^NVIDIA H20$/, "H20 96GB");
}

/**
 * A name without a suffix is the ordinary card, which is the one for workstations. But if the catalogue has several
 * editions under a series' short name, such a name does not say which it is. Nor does an RTX PRO without its
 * generation, since the driver calls the ordinary card "RTX PRO 4500 Blackwell".
 */
function editionOf(name: string, known: RegExp): string | undefined {
  const words = wordsOf(name);
  const edition = Object.entries(EDITIONS).find(([, suffix]) => suffix.test(words))?.[0];
  const hasEditions = words.match(known)?.some((series) => catalogued(series)?.name.endsWith(" Edition"));
  const isBare = /\bRTX ?PRO(?!.*BLACKWELL)/.test(words);
  return edition ?? (hasEditions === true || isBare ? undefined : "workstation");
}

/** Whether two names cannot mean one model, because they differ in series, edition, form or memory. */
export function isOtherModel(name: string, otherName: string, known = SERIES): boolean {
  if (isSameModel(name, otherName)) return false;
  const names = [name, otherName];
  const [edition, other] = names.map((one) =>
    traitsOf(one, known).series.length === 0 ? undefined : editionOf(one, known),
  );
  const isOtherEdition = edition !== undefined && other !== undefined && edition !== other;
  return isOtherEdition || hasOtherTraits(usualWordsOf(name), usualWordsOf(otherName), known);
}

/** Whether two names differ in series, form or memory as they are written, without the catalogue. */
export function hasOtherTraits(name: string, otherName: string, known = SERIES): boolean {
  const [one, other] = [traitsOf(name, known), traitsOf(otherName, known)];
  if (one.series.length === 0 || other.series.length === 0) return false;
  return (
    !one.series.some((series) => other.series.includes(series)) ||
    (one.form !== undefined && other.form !== undefined && one.form !== other.form) ||
    Math.max(one.memoryGB / other.memoryGB, other.memoryGB / one.memoryGB) > MEMORY_TOLERANCE
  );
}

/** Why a device that a driver shows cannot be in a lot; undefined if it can. */
export function notWholeGpu(device: { readonly uuid?: string; readonly model?: string }): string | undefined {
  if (/^(?:GPU-|0x)?0[0-]*$/i.test(device.uuid ?? ""))
    return "an id of zeros, which AMD's exporter can give in a virtual machine, does not tell GPUs apart";
  for (const given of [device.model, device.uuid]) {
    const text = (given ?? "").trim().slice(0, MAX_MODEL_LENGTH);
    const kind = NOT_WHOLE.find(([pattern]) => pattern.test(text))?.[1];
    if (kind !== undefined) return `${JSON.stringify(text)} is ${kind}, and a lot holds only whole GPUs`;
  }
  return undefined;
}

/** "8 × NVIDIA H200". */
export function gpusText(count: number | bigint, model: string): string {
  return `${count.toLocaleString("en-US")} × ${model}`;
}
