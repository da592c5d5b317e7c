import { Type, type Static } from "typebox";
import { Count, U64, orNull, strict } from "../protocol/schemaTypes.ts";

const gpus = (description: string) => orNull(Type.Integer({ minimum: 0, description }));

/** The efficiency of one or more lots. Answers that have it take over these fields. */
export const EfficiencySchema = Type.Object(
  {
    activeGpuHoursPerMWh: orNull(
      Type.String({
        ...U64,
        description:
          "efficiency: compute-active GPU-hours for each MWh of site energy, rounded down; null without activity or energy",
      }),
    ),
    efficiencyBasis: Type.Object(
      {
        lotCount: Count,
        countedLotCount: Type.Integer({
          minimum: 0,
          description: "lots with both activity and energy; the others count in neither side of the ratio",
        }),
        noEnergyCount: gpus("GPUs that were available without energy or a wall meter, which raises the figure"),
        noActivityCount: gpus("GPUs without a metric of activity, which lowers the figure"),
        sealedCount: gpus("sealed GPUs, whose readings do not show whether their energy is measured"),
      },
      {
        ...strict,
        description:
          "GPUs are counted in the counted lots, in the last report of the range that was asked for; null if its readings were not examined",
      },
    ),
  },
  strict,
);

/** The released ratio that counts allocated time, whatever the GPUs do in it. */
export const AllocatedPerMWh = Type.String({
  ...U64,
  description: "allocated GPU-hours for each MWh of site energy; a light load scores high, so it is no efficiency",
});

export type Efficiency = Static<typeof EfficiencySchema>;
