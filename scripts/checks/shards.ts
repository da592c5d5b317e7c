import { dirname } from "node:path/posix";

const SHARD_FILES = 48;
const SLOW_SHARD_FILES = 8;
/** The tests that take longest. Each runs by itself and is started first, so that none is still running at the end. */
const ALONE = /^test\/(?:job|differential|exit)\//;
/** Folders whose tests start many programs. They come next, in smaller groups. */
const SLOW = /^test\/(?:server\/cli|coalition|scripts|packages)\//;

/**
 * Divides the test files into groups, one for each process. Files of one folder are together, so that what they share
 * is set up once. A group never mixes folders, because a simulated chain changes how chai compares numbers in its
 * process. Large folders come before small ones, so that all processes end at about the same time.
 */
export function shardsOf(files: string[]): string[][] {
  const sorted = [...files].sort();
  const folders = Map.groupBy(
    sorted.filter((file) => !ALONE.test(file)),
    dirname,
  );
  const isSlow = ([file = ""]: string[]) => SLOW.test(file);
  const inOrder = [...folders.values()].sort((a, b) => Number(isSlow(b)) - Number(isSlow(a)) || b.length - a.length);
  const groups = inOrder.flatMap((inside) => {
    const count = Math.ceil(inside.length / (isSlow(inside) ? SLOW_SHARD_FILES : SHARD_FILES));
    const size = Math.ceil(inside.length / count);
    return Array.from({ length: count }, (_, i) => inside.slice(i * size, (i + 1) * size));
  });
  const alone = sorted.filter((file) => ALONE.test(file)).map((file) => [file]);
  return [...alone, ...groups.filter((shard) => shard.length > 0)];
}
