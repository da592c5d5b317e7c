// Pays cash down a list of dues, in their order. Each gets its due, or less if the dues above it did not leave enough.

export function allocate(dues: readonly bigint[], cash: bigint): bigint[] {
  const payments: bigint[] = [];
  let left = cash;
  for (const due of dues) {
    const paid = due < left ? due : left;
    payments.push(paid);
    left -= paid;
  }
  return payments;
}
