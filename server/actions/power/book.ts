import { powerBookOf, type PowerBook } from "../../model/power/book.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { jsonFields, type NamedEvent } from "../../protocol/eventJson.ts";
import { demand } from "../../protocol/refusal.ts";
import { searchedLogs } from "../../protocol/searches.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { countEvents } from "../../protocol/systemEvents.ts";
import type { ActionContext, Field } from "../action.ts";
import { wholeField } from "../fields.ts";
import type { Text } from "../figures.ts";

// The power programmes by the chain's events, and the fields that name them. The portal's pages take the same items from
// the API.

type Place = Pick<ActionContext, "contracts" | "deployment" | "provider">;

/** The book at the newest block, with that block's time. */
export type Programmes = PowerBook & { readonly nowAt: bigint };

/** Refuses a deployment without the contract. */
export function powerOf({ contracts }: Pick<Place, "contracts">) {
  return demandContract(contracts, "power");
}

/** The events that the contract counts. */
const COUNTED = ["ProgrammeOpened", "EventAnnounced", "LotCommitted"] as const;

export async function readProgrammes(context: Place): Promise<Programmes> {
  const power = powerOf(context);
  const found = await searchedLogs(context, { address: await power.getAddress(), topics: [] }, async (logs, at) => {
    const counts = await Promise.all([power.programmeCount(at), power.eventCount(at), power.commitmentCount(at)]);
    return COUNTED.every((name, place) => countEvents(logs, INTERFACES.power.getEvent(name)) >= counts[place]!);
  });
  // The first search can take hours, so the time is read after it.
  const head = await readBlock(context.provider);
  const nowAt = BigInt(head.timestamp);
  return { ...powerBookOf(eventsIn(context, [{ logs: found }]), nowAt), nowAt };
}

type Logs = readonly { readonly address: string; readonly topics: readonly string[]; readonly data: string }[];

/** The contract's events among the logs of some transactions. */
export function eventsIn({ deployment }: Place, receipts: readonly { readonly logs: Logs }[]): NamedEvent<"power">[] {
  return receipts
    .flatMap(({ logs }) => logs)
    .filter(({ address }) => address.toLowerCase() === deployment.addresses.power!.toLowerCase())
    .map((log) => {
      const { name, fragment, args } = INTERFACES.power.parseLog(log)!;
      return { contract: "power", name, args: jsonFields(fragment.inputs, args) } as unknown as NamedEvent<"power">;
    });
}

/** An item of the book by its id. Ids count from 1 without gaps. */
export function itemOf<Item>(items: readonly Item[], { en, ja }: Text, id: bigint): Item {
  const item = items[Number(id) - 1];
  demand(item !== undefined, "Config_Unknown", {
    en: `There is no ${en.toLowerCase()} ${id}; rackbond power list shows those that there are.`,
    ja: `${ja} ${id}は存在しません。`,
  });
  return item;
}

function itemField<Item>(label: Text, itemsOf: (book: PowerBook) => readonly Item[]): Field<Item> {
  const id = wholeField(label, `id of the ${label.en.toLowerCase()}`, "id");
  return {
    ...id,
    async read(text, context, earlier) {
      const number = await id.read(text, context, earlier);
      return itemOf(itemsOf(await readProgrammes(context)), label, number);
    },
  };
}

export const PROGRAMME = itemField({ en: "Programme", ja: "プログラム" }, (book) => book.programmes);
export const EVENT = itemField({ en: "Event", ja: "イベント" }, (book) => book.events);
export const COMMITMENT = itemField({ en: "Commitment", ja: "応募" }, (book) => book.commitments);

/** A lot of the registry; refuses an id that none has. */
export async function lotIn({ contracts: { registry } }: Pick<Place, "contracts">, lotId: bigint) {
  demand(lotId > 0n && lotId <= (await registry.lotCount()), "Config_Unknown", {
    en: `There is no lot ${lotId}; check the id and the deployment.`,
    ja: `ロット${lotId}は存在しません。`,
  });
  return await registry.lot(lotId);
}
