/** A number, or its text such as "1,024". */
type Count = number | bigint | string;

/** The English words that agree with a count. Only "1" takes the singular: "1.0 hours" is right. */
export function plural(count: Count, one: string, other = `${one}s`): string {
  return String(count) === "1" ? one : other;
}

/** A count and the English words that agree with it: "1 lot", "2 lots". */
export function counted(count: Count, one: string, other?: string): string {
  return `${count} ${plural(count, one, other)}`;
}
