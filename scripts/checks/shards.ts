import { dirname } from "node:path/posix";

const SHARD_FILES = 24;
/**
 * Whole months and deals, chaos, killed deployments, random histories and the big executable: `npm run test:long` runs
 * them, and CI does.
 */
const LONG =
  /^test\/(?:differential\/|job\/(?:once|simulate|chaos|deploy|rehearse|hosting|containers|backup|service)\.ts$|packages\/executable\.ts$)/;
/** The tests that take longest. Each runs by itself and is started first, so that none is still running at the end. */
const ALONE = /^test\/(?:job|differential)\//;
/** Folders whose tests start many programs. They come next. */
const SLOW = /^test\/(?:server\/cli|coalition|scripts|packages)\//;

/** The test files of `npm test`, or those of `npm run test:long`. */
export function filesOf(set: "short" | "long", files: string[]): string[] {
  return files.filter((file) => LONG.test(file) === (set === "long"));
}

/**
 * Divides the test files into groups, one for each process. Files of one folder are together, so that what they share
 * is set up once.
 */
export function shardsOf(files: string[]): string[][] {
  const sorted = [...files].sort();
  const folders = Map.groupBy(
    sorted.filter((file) => !ALONE.test(file)),
    dirname,
  );
  const isSlow = ([file = ""]: string[]) => SLOW.test(file);
  const inOrder = [...folders.values()].sort((a, b) => Number(isSlow(b)) - Number(isSlow(a)));
  const groups = inOrder.flatMap((inside) => {
    const count = Math.ceil(inside.length / SHARD_FILES);
    const size = Math.ceil(inside.length / count);
    return Array.from({ length: count }, (_, i) => inside.slice(i * size, (i + 1) * size));
  });
  const alone = sorted.filter((file) => ALONE.test(file)).map((file) => [file]);
  return [...alone, ...groups.filter((shard) => shard.length > 0)];
}
