/** The address of a tranche on its facility's page: at the panel that trades it if a form is named, or else at its orders. */
export function tradeHref(
  facility: string,
  classIndex: number,
  form: { side?: string; form?: string; order?: string } = {},
): string {
  const query = new URLSearchParams({ tranche: String(classIndex), ...form });
  return `/facilities/${facility}?${query.toString()}#${query.size > 1 ? "buy" : "orders"}`;
}
