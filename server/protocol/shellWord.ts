/** A word for a POSIX shell. A path in a printed command needs this, because it may have a space. */
export function shellWord(text: string): string {
  return /^[\w@+=:,./~-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
