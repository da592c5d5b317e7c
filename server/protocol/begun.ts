/**
 * Work that runs beside other work, and is awaited later or never. Its error is thrown only where it is awaited, so
 * refusals keep their order.
 */
export function begun<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  return work;
}
