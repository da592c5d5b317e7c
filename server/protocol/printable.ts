/** Makes untrusted text safe for one line of a terminal, by removing control and text-direction characters. */
export function printable(text: string): string {
  return text.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, " ");
}
