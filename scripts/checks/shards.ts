import { dirname } from "node:path/posix";

const SHARD_FILES = 24;
const SLOW_SHARD_FILES = 8;
/** The tests of `npm run test:long`, which CI runs too. */
const LONG = [
  // Random histories against the model, and leaving a deal without any server.
  /^test\/(?:differential|exit)\//,
  // Whole months and deals, chaos, deployments and hosting. The first days of the main job are a short test.
  /^test\/job\/(?!(?:start|badInput)\.ts$)/,
  // The accomplices' random histories, and the tools that run the model checker and compile planted faults.
  /^test\/(?:coalition\/histories|scripts\/(?:prove|mutate))\.ts$/,
  // Packages that take long to make or to install.
  /^test\/packages\/(?:executable|installed|libraries)\.ts$/,
];
/** The tests that take longest. Each runs by itself and is started first, so that none is still running at the end. */
const ALONE = /^test\/(?:job|differential|exit)\//;
/** Folders whose tests start many programs. They come next, in smaller groups. */
const SLOW = /^test\/(?:server\/cli|coalition|scripts|packages)\//;

/** The test files of `npm test`, or those of `npm run test:long`. */
export function filesOf(set: "short" | "long", files: string[]): string[] {
  return files.filter((file) => LONG.some((long) => long.test(file)) === (set === "long"));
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
    const count = Math.ceil(inside.length / (isSlow(inside) ? SLOW_SHARD_FILES : SHARD_FILES));
    const size = Math.ceil(inside.length / count);
    return Array.from({ length: count }, (_, i) => inside.slice(i * size, (i + 1) * size));
  });
  const alone = sorted.filter((file) => ALONE.test(file)).map((file) => [file]);
  return [...alone, ...groups.filter((shard) => shard.length > 0)];
}
