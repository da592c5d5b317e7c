import { catalogued } from "../../protocol/hardware/gpuModels.ts";
import { firmKey, partyKey } from "../../protocol/partyNames.ts";
import type { Written } from "./fields.ts";
import { applying } from "./figureTexts.ts";
import type { Deal } from "./types.ts";

/** Says which names of a deal file count as one and which do not, because two lessees look much safer than one. */
export function nameNotesOf(file: Written, { lots, leases }: Deal): string[] {
  const written = [...file.lots.flatMap(({ lease }) => lease ?? []), ...file.leases];
  const unnamed = leases.filter((_, index) => written[index]!.lessee === undefined).map(({ lot }) => lots[lot]!.name);
  const lessees = leases.map(({ lessee }) => lessee);
  const distinct = [...Map.groupBy(lessees, partyKey).values()].map((names) => names[0]!);
  const models = lots.map(({ model }) => model);
  return applying(
    ...alike(lessees, partyKey).map(
      (names) => `${names} count as one lessee, and default together. If they are not one, give them distinct names.`,
    ),
    ...alike(distinct, firmKey).map(
      (names) => `${names} count as different lessees. If they are one firm or group, give them one name.`,
    ),
    leases.length > 1 &&
      unnamed.length > 0 &&
      `No lessee is named for ${unnamed.join(", ")}, so each such lease counts as a different lessee. That understates the loss on a default if one firm has several leases. Name each lessee.`,
    ...alike(models, (model) => partyKey(catalogued(model)?.name ?? model)).map(
      (names) => `${names} count as different models, each with its own resale curve. If they are one, use one name.`,
    ),
  );
}

/** Each group of different spellings that share a key, as a quoted list. */
function alike(names: readonly string[], keyOf: (name: string) => string): string[] {
  return [...Map.groupBy(new Set(names), keyOf).values()]
    .filter((group) => group.length > 1)
    .map((group) => group.map((name) => JSON.stringify(name)).join(" and "));
}
