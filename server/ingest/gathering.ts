// Small requests wait a moment for each other, so that they share the waking of a thread and a commit.

const NODES_PER_MS = 100;
const LONGEST_MS = 100;
/** So much is worth a commit of its own. A gateway's batch therefore does not wait. */
const ENOUGH_BYTES = 32 * 1024;

/** Returns a function that resolves when a request may go on. A small fleet has no crowds, and does not wait. */
export function openGathering(): (byteCount: number, nodeCount: number) => Promise<void> {
  const waiting: (() => void)[] = [];
  let waitingBytes = 0;
  let timer: NodeJS.Timeout | undefined;

  const release = () => {
    clearTimeout(timer);
    [timer, waitingBytes] = [undefined, 0];
    for (const resolve of waiting.splice(0)) resolve();
  };

  return (byteCount, nodeCount) =>
    new Promise((resolve) => {
      waiting.push(resolve);
      waitingBytes += byteCount;
      if (waitingBytes >= ENOUGH_BYTES || nodeCount < NODES_PER_MS) release();
      else timer ??= setTimeout(release, Math.min(nodeCount / NODES_PER_MS, LONGEST_MS));
    });
}
