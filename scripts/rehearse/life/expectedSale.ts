import type { Surroundings } from "../../../server/model/collateral.ts";
import { assetsOf } from "../../../server/model/dealFigures.ts";
import { buyLot, offerLot, startAuction } from "../../../server/model/enforcement.ts";
import type { Facility } from "../../../server/model/facility.ts";
import { ceilDiv } from "../../../server/model/schedule.ts";
import * as triggers from "../../../server/model/triggers.ts";
import { TRIGGERS } from "../../../server/protocol/deal.ts";
import { BPS, WAD, YEAR_SEC } from "../../../server/protocol/units.ts";
import type { Happening } from "./happening.ts";
import { COMMISSIONED_ON, DEAL, SLUMP_BPS } from "./plot.ts";

// The enforcement in the independent model. The chain supplies the times, and the floors that the agent chose. Book
// values, the other floors and the price are the model's.

/** Gives the moves for the events from early amortisation to the sale. Each throws if the model does not allow it. */
export function openSale(facility: Facility, netAssets: { buyer: bigint }) {
  const demand = (isAllowed: boolean, what: string) => {
    if (!isAllowed) throw new Error(`the model does not allow ${what}`);
  };
  const around = (at: bigint): Surroundings => ({ bookValues: new Map([["1", computeBookAssets(at)]]) });
  return {
    AmortisationDeclared: ({ at }) => demand(triggers.declareAmortisation(facility, at, "Ltv", ""), "amortisation"),
    DefaultDeclared({ at, args }) {
      const trigger = TRIGGERS[Number(args["trigger"])];
      // The model has no appraisal, so an acceleration rests on the breach that the chain has kept open.
      const isAccelerated = trigger === "Dscr" || trigger === "Ltv";
      const isAllowed = isAccelerated
        ? triggers.accelerate(facility, at, 0n)
        : triggers.declareInterestDefault(facility, at, 0);
      demand(isAllowed, "the enforcement");
    },
    AuctionStarted: ({ at, args, isKeepers }) =>
      demand(
        isKeepers
          ? startAuction(facility, at, "1", around(at))
          : offerLot(facility, at, "1", args["floorAssets"]!, around(at)),
        "the auction",
      ),
    LotSold({ at }) {
      const priceAssets = buyLot(facility, at, "1", around(at), "SPV");
      demand(priceAssets !== undefined, "the sale");
      netAssets.buyer -= priceAssets!;
    },
  } satisfies Record<string, (happening: Happening) => unknown>;
}

/** The lot's cost by the lowered curve, which is straight within each year. */
function computeBookAssets(at: bigint): bigint {
  const ageSec = at - BigInt(Date.parse(COMMISSIONED_ON) / 1_000);
  const year = Number(ageSec / YEAR_SEC);
  const [fromWad, untilWad] = [year, year + 1].map((one) => (BigInt(SLUMP_BPS[one]!) * WAD) / BPS) as [bigint, bigint];
  const partWad = fromWad - ceilDiv((fromWad - untilWad) * (ageSec % YEAR_SEC), YEAR_SEC);
  return (assetsOf(DEAL.lots[0]!.cost) * partWad) / WAD;
}
