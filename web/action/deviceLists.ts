import type { BoardsOf } from "../../server/actions/action.ts";
import { ApiProblem, fetchAnswer, askFile } from "../api/api.tsx";
import { patiently } from "../wallet/relayedRead.ts";

const NO_ANCHOR = `0x${"0".repeat(64)}`;

/** The device lists that this server has, for one plan. They never change, so the browser keeps them. */
export function deviceLists(): BoardsOf {
  let lacking: Promise<readonly string[]> | undefined;
  return async (root) => {
    // Any search tells which lists the server lacks, so the browser need not ask for those in vain.
    lacking ??= fetchAnswer("/v1/search/identity/:anchor", { params: { anchor: NO_ANCHOR } }).then(
      ({ unknownRoots }) => unknownRoots,
      () => [],
    );
    if ((await lacking).includes(root)) return undefined;
    const { servedBoards } = await import("../../server/audit/servedLots.ts");
    try {
      return await servedBoards(async (path) => await (await patiently(() => askFile(path))).text(), root);
    } catch (error) {
      if (error instanceof ApiProblem) return undefined;
      throw error;
    }
  };
}
