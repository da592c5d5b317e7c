import { Failure } from "../base/failure.ts";
import { namesOf, type Board } from "../protocol/telemetry/boardNames.ts";
import { textOfPoint, type NodePoint } from "../protocol/telemetry/nodePoint.ts";
import { readScrape } from "../protocol/telemetry/scrape.ts";
import { boardNameOf } from "./node.ts";
import type { Source } from "./source.ts";

// A host's place in the registry. Its exporters say which boards it has, so neither its rows in the list of devices nor
// its node id has to be written by hand.

/** The host's rows in the list of devices that registers a lot, below the list's header (docs/guide/fleet.md). */
export async function deviceRows(sources: readonly Source[], hostname: string, point: NodePoint): Promise<string> {
  const rows = (await shownNames(sources)).map((name) => {
    const [uuid, serial] = name.startsWith("GPU-") ? [name, ""] : ["", name];
    return `${uuid},${serial},${hostname},${textOfPoint(point)}\n`;
  });
  return `uuid,serial,hostname,node_point\n${rows.join("")}`;
}

/** The node to which the lot's identities give the boards of this host. */
export async function findNodeId(sources: readonly Source[], boards: readonly Board[]): Promise<bigint> {
  const nodeIds = new Map(boards.flatMap((board) => namesOf(board).map((name) => [name, board.nodeId] as const)));
  const names = await shownNames(sources);
  const found = [...new Set(names.flatMap((name) => nodeIds.get(name) ?? []))];
  if (found.length === 1) return found[0]!;
  const why =
    found.length === 0
      ? `the lot has none of this host's GPUs (${names.slice(0, 3).join(", ")}); get the lot's newest identities`
      : `the lot has this host's GPUs under several nodes (${found.join(", ")}); set the id of the right one`;
  throw new Failure("Agent_NodeNotFound", `cannot find the node id: ${why}`);
}

async function shownNames(sources: readonly Source[]): Promise<string[]> {
  const texts = await Promise.all(sources.map((source) => source.read()));
  const names = readScrape(texts.join("\n")).samples.map(({ uuid }) => boardNameOf(uuid, {}));
  const known = names.filter((name) => name !== "");
  if (known.length === 0) {
    const places = sources.map(({ name }) => name).join(", ");
    throw new Failure("Scrape_NoBoards", `${places} shows no GPU with a UUID or serial number; look at its log`);
  }
  return known;
}
