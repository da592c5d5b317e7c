import { boardLine, namesOf, type Board } from "../../../../server/protocol/telemetry/boardNames.ts";

// The published identities have one name of each board. Its other names stay in the operator's browser, as the commands
// keep them in a folder. A browser may refuse or drop them, and the boards are then known by their published names.

const CACHE = "rackbond.boards";
const toPath = (identityRoot: string) => `/boards/${identityRoot}`;

export async function keepBoards(identityRoot: string, boards: readonly Board[]): Promise<void> {
  if (!("caches" in window) || boards.every((board) => namesOf(board).length === 1)) return;
  const file = new Response(new Blob(boards.map((board) => `${boardLine(board)}\n`)));
  await caches
    .open(CACHE)
    .then((cache) => cache.put(toPath(identityRoot), file))
    .catch(() => undefined);
}

export async function findKeptBoards(identityRoot: string): Promise<Response | undefined> {
  if (!("caches" in window)) return undefined;
  return await caches.match(toPath(identityRoot), { cacheName: CACHE }).catch(() => undefined);
}
