/** What a start says of a folder whose contracts take no new business. `remedy` says how to start with another. */
export function describeOlderFolder(remedy: string): string {
  return (
    "This folder has the contracts of version 0.10.0 or earlier, so it takes no new business. Its running deals go on. " +
    `For new ones, ${remedy}`
  );
}
