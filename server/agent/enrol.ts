import { mkdir, readFile, rename } from "node:fs/promises";
import { join } from "node:path";

import { writeDurably } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { gpusText, isOtherModel, MAX_MODEL_LENGTH, notWholeGpu } from "../protocol/hardware/modelNames.ts";
import { isUuid, namesOf, type Board } from "../protocol/telemetry/boardNames.ts";
import { textOfPoint, type NodePoint } from "../protocol/telemetry/nodePoint.ts";
import { otherIdsOf, readScrape } from "../protocol/telemetry/scrape.ts";
import { boardNameOf } from "./node.ts";
import type { Source } from "./source.ts";

// A host's place in the registry. Its exporters say which boards it has, so neither its rows in the list of devices nor
// its node id has to be written by hand.

/**
 * The agent's folder, which keeps the boards that the exporters showed at the agent's last start. With them, it can start
 * and send its stored readings while the exporters are away, as during an upgrade of the driver.
 */
export interface BoardMemory {
  readonly folder: string;
  /** Only the running agent writes to its folder. */
  readonly isWritten: boolean;
  readonly log: (line: string) => void;
}

/** One line for each board: its name, those of its dies, and its model after a mark. */
const MEMORY_FILE = "boards.txt";
const MODEL_MARK = " #";

interface ShownBoard {
  readonly names: readonly string[];
  readonly model: string;
}

/** The host's rows in the list of devices that registers a lot, below the list's header (docs/guide/fleet.md). */
export async function deviceRows(
  sources: readonly Source[],
  hostname: string,
  point: NodePoint,
  memory?: BoardMemory,
): Promise<string> {
  const gpus = wholeGpus(await hostsBoards(sources, memory), memory?.log);
  const rows = gpus.map(({ names: [name = ""], model }) => {
    const [uuid, serial] = isUuid(name) ? [name, ""] : ["", name];
    return `${uuid},${serial},${hostname},${textOfPoint(point)},${model}\n`;
  });
  return `uuid,serial,hostname,node_point,model\n${rows.join("")}`;
}

/** The devices that can be in a lot. Names the others, and the models if they need several lots. */
function wholeGpus(shown: readonly ShownBoard[], log?: (line: string) => void): ShownBoard[] {
  const reasonOf = ({ names: [uuid = ""], model }: ShownBoard) => notWholeGpu({ uuid, model });
  const gpus = shown.filter((board) => reasonOf(board) === undefined);
  const reasons = [...new Set(shown.flatMap((board) => reasonOf(board) ?? []))];
  if (gpus.length === 0)
    throw new Failure(
      "Scrape_NoBoards",
      `${reasons.join("; ")}; run the agent on the host that has the GPUs themselves`,
    );
  for (const reason of reasons) log?.(`left out: ${reason}`);
  const models = [...new Set(gpus.map(({ model }) => model))];
  if (models.some((one) => models.some((other) => isOtherModel(one, other)))) {
    const counts = models.map((one) => gpusText(gpus.filter(({ model }) => model === one).length, one));
    log?.(`this host has ${counts.join(" and ")}; a lot holds one model, so keep only that model's rows in its list`);
  }
  return gpus;
}

/** The node to which the lot's identities give the boards of this host. */
export async function findNodeId(
  sources: readonly Source[],
  boards: readonly Board[],
  memory?: BoardMemory,
): Promise<bigint> {
  const nodeIds = new Map(boards.flatMap((board) => namesOf(board).map((name) => [name, board.nodeId] as const)));
  const names = (await hostsBoards(sources, memory)).flatMap((board) => board.names);
  const found = [...new Set(names.flatMap((name) => nodeIds.get(name) ?? []))];
  if (found.length === 1) return found[0]!;
  const why =
    found.length === 0
      ? `the lot has none of this host's GPUs (${names.slice(0, 3).join(", ")}); get the lot's newest identities`
      : `the lot has this host's GPUs under several nodes (${found.join(", ")}); set the id of the right one`;
  throw new Failure("Agent_NodeNotFound", `cannot find the node id: ${why}`);
}

async function hostsBoards(sources: readonly Source[], memory: BoardMemory | undefined): Promise<ShownBoard[]> {
  if (memory === undefined) return await shownBoards(sources);
  const file = join(memory.folder, MEMORY_FILE);
  let boards: ShownBoard[];
  try {
    boards = await shownBoards(sources);
  } catch (error) {
    const kept = (await readFile(file, "utf8").catch(() => "")).trim();
    if (kept === "") throw error;
    memory.log(`${messageOf(error)}; going by the GPUs that this host had at the agent's last start`);
    return kept.split("\n").map((line) => {
      const [names = "", model = ""] = line.split(MODEL_MARK);
      return { names: names.split(" "), model };
    });
  }
  if (!memory.isWritten) return boards;
  try {
    await mkdir(memory.folder, { recursive: true, mode: 0o700 });
    await writeDurably(
      `${file}.new`,
      boards.map(({ names, model }) => `${names.join(" ")}${MODEL_MARK}${model}\n`),
    );
    await rename(`${file}.new`, file);
  } catch (error) {
    memory.log(`cannot write ${file}, so the next start needs the exporter: ${messageOf(error)}`);
  }
  return boards;
}

async function shownBoards(sources: readonly Source[]): Promise<ShownBoard[]> {
  const texts = await Promise.all(sources.map((source) => source.read()));
  const known = readScrape(texts.join("\n"))
    .samples.map((board) => ({
      names: [board.uuid, ...otherIdsOf(board)].map((id) => boardNameOf(id, {})),
      // The model becomes a cell, so it must not hold a separator or begin a formula.
      model: board.model
        .slice(0, MAX_MODEL_LENGTH)
        .replace(/^\W+|[^\w ()./-]+/g, " ")
        .trim(),
    }))
    .filter(({ names: [name] }) => name !== "");
  if (known.length === 0) {
    const places = sources.map(({ name }) => name).join(", ");
    throw new Failure("Scrape_NoBoards", `${places} shows no GPU with a UUID or serial number; look at its log`);
  }
  return known;
}
