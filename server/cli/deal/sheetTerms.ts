import { formula, type Formula } from "../../protocol/files/formula.ts";

// Arithmetic that gives a spreadsheet's formula together with its result, which a viewer shows until it calculates.

export interface Term extends Formula {
  readonly value: number;
}

type Operand = Term | number;

const termOf = (one: Operand): Term => (typeof one === "number" ? { ...formula`${one}`, value: one } : one);

function combined(opening: string, between: string, compute: (...values: number[]) => number) {
  return (...operands: Operand[]): Term => {
    const terms = operands.map(termOf);
    const value = compute(...terms.map((term) => term.value));
    if (terms.length <= 1 && opening === "") return terms[0] ?? termOf(value);
    return { code: `${opening}(${terms.map(({ code }) => code).join(between)})`, value };
  };
}

export const plus = combined("", "+", (...values) => values.reduce((total, one) => total + one, 0));
export const less = combined("", "-", (...values) => values.reduce((left, one) => left - one));
export const times = combined("", "*", (...values) => values.reduce((product, one) => product * one, 1));
export const over = combined("", "/", (dividend, divisor) => dividend / divisor);
export const least = combined("MIN", ",", Math.min);
export const most = combined("MAX", ",", Math.max);
/** Like a spreadsheet, these pass over a float's last digits. */
const shifted = (value: number, digits: number) => Number((value * 10 ** digits).toPrecision(13));
export const roundUp = combined("ROUNDUP", ",", (value, digits) => Math.ceil(shifted(value, digits)) / 10 ** digits);

/** An amount rounded down to three significant digits, and 0 if it is below 1. */
export function threeDigits(amount: Term): Term {
  const power = Math.floor(Math.log10(amount.value)) - 2;
  const { code } = formula`IF(${amount}<1,0,ROUNDDOWN(${amount},2-INT(LOG10(${amount}))))`;
  return { code, value: amount.value < 1 ? 0 : Math.floor(shifted(amount.value, -power)) * 10 ** power };
}

export function ifBelow(term: Term, limit: number, then: Operand, otherwise: Operand): Term {
  const { code } = formula`IF(${term}<${limit},${then},${otherwise})`;
  return { code, value: termOf(term.value < limit ? then : otherwise).value };
}

/** A function of the cells from the first to the last of these, which are in one column. */
export function ofRange(name: "SUM" | "MIN" | "MAX", cells: readonly Term[]): Term {
  const { value } = { SUM: plus, MIN: least, MAX: most }[name](...cells);
  return { code: `${name}(${cells[0]!.code}:${cells.at(-1)!.code})`, value };
}
