/** The names of a JSON value's fields in alphabetical order. Those of an object or of a list's first item are in brackets. */
export function fieldNames(value: object): string {
  const named = Object.entries(value).map(([name, field]: [string, unknown]) => {
    const inner: unknown = Array.isArray(field) ? field[0] : field;
    return typeof inner === "object" && inner !== null ? `${name}(${fieldNames(inner)})` : name;
  });
  return named.sort().join(" ");
}
