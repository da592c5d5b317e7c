import { demand } from "../refusal.ts";
import { knownNames, mayShare, namesOf, type Board } from "../telemetry/boardNames.ts";
import type { DeviceList } from "../telemetry/deviceList.ts";

/**
 * The boards of a lot with the names that a list adds. Refuses a row that is no board of the lot or names two, and two
 * rows for one board.
 */
export function withNames(known: readonly Board[], list: DeviceList, lotId: bigint): Board[] {
  const boards = [...known];
  const indexes = new Map(known.flatMap((board, index) => namesOf(board).map((name) => [name, index] as const)));
  const lines = new Map<number, number>();
  for (const [row, name] of list.names.entries()) {
    const [names, line] = [list.boards[row] ?? {}, list.lines[row]!];
    const all = [name, ...knownNames(names)];
    const own = all.map((one) => (one === names.serial ? undefined : indexes.get(one))).find((at) => at !== undefined);
    const found = new Set(
      all.flatMap((one) => {
        const at = indexes.get(one);
        if (at === undefined) return [];
        return own !== undefined && mayShare(one, { ...boards[own]!, ...names }, boards[at]!) ? [] : [at];
      }),
    );
    const [index] = found;
    const facts = { lotId, line, name, boardCount: found.size };
    demand(found.size === 1 && index !== undefined, "Operator_OtherBoards", facts);
    demand(!lines.has(index), "Operator_OtherBoards", {
      ...facts,
      why: `the lot has this GPU and that of line ${lines.get(index) ?? line} as one GPU`,
      remedy: "to register each by its UUID, use rackbond operator swap",
    });
    lines.set(index, line);
    boards[index] = { ...boards[index]!, ...names };
    for (const one of all) indexes.set(one, index);
  }
  return boards;
}
