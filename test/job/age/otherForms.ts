import type { Action } from "../../../server/actions/action.ts";
import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { failureOf } from "../../../web/wallet/chain.ts";
import { MODEL, dayText } from "../pilot/network.ts";
import { formOf, preview } from "./forms.ts";
import type { Count } from "./meter.ts";
import { CAST, type Name, type Stage } from "./stage.ts";

// Every form of the catalogue, filled in with the deal's lot, lease and facility. Many refuse, because the deal is not in
// the state that they are for.

/** Who tries the forms of a group. Those of compute and power are left out, because they search the whole history. */
const PARTIES: Partial<Record<Action["group"], Name[]>> = {
  invest: ["investor"],
  operator: ["operator"],
  lease: ["operator", "lessee"],
  auditor: ["auditor"],
  credential: ["deployer"],
  staff: ["deployer"],
  workout: ["deployer", "operator"],
};
/** The optional fields without which a form has no subject. */
const SUBJECTS = ["facility", "class", "cost", "lease"];

export function openOtherForms(stage: Stage, isWanted: (name: string) => boolean) {
  /** The highest count of each form. */
  const counts = new Map<string, Count>();

  /** The texts by the fields' names. Any other field gets "1". */
  async function textsNow(): Promise<Record<string, string | undefined>> {
    const { addresses, facilities } = stage.deployment();
    const [lot, other] = [stage.words["LOT"], CAST.lessee.address];
    return {
      lot,
      node: lot,
      site: String(await contractsAt(addresses, stage.provider).registry.siteCount()),
      facility: facilities[0]?.address,
      class: "RB1-A",
      model: MODEL,
      country: "US",
      gridZone: "CAISO",
      cost: "200000",
      from: dayText((await stage.nowAt()) + 3 * DAY_SEC),
      winner: "operator",
      holder: CAST.investor.address,
      to: other,
      borrower: other,
      lessee: other,
      lost: other,
    };
  }

  async function count(action: Action, who: Name, texts: Record<string, string | undefined>): Promise<Count> {
    const needed = Object.entries(action.fields).filter(
      ([name, { isOptional, byDefault }]) =>
        byDefault === undefined && (isOptional !== true || SUBJECTS.includes(name)),
    );
    const form = formOf(action, Object.fromEntries(needed.map(([name]) => [name, texts[name] ?? "1"])));
    let refusal: string | undefined;
    const counted = await stage.meter.during(() =>
      preview(stage, who, form).catch((error: unknown) => {
        refusal = failureOf(error).code;
        if (refusal.startsWith("Wallet_")) throw error;
      }),
    );
    return { ...counted, refusal };
  }

  return {
    counts,
    /** Previews the forms of one group, or all. */
    async preview(only?: Action["group"]): Promise<void> {
      const texts = await textsNow();
      for (const action of CATALOGUE.filter(({ group }) => group === (only ?? group))) {
        const name = `${action.group} ${action.name}`;
        for (const who of isWanted(`form: ${name}`) ? (PARTIES[action.group] ?? []) : []) {
          const counted = await count(action, who, texts);
          if (counted.callCount > (counts.get(name)?.callCount ?? 0)) counts.set(name, counted);
        }
      }
    },
  };
}
