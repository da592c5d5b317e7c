import { InvalidArgumentError } from "commander";

// Parsers of the numbers on the command line of `rackbond power`.

/** A decimal number in a range. */
export function numberFrom(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^-?\d{1,15}(\.\d{1,9})?$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a number from ${min} to ${max}, written as 1234.5.`);
  };
}

/** A whole number in a range. */
export function countFrom(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^\d{1,15}$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
  };
}
