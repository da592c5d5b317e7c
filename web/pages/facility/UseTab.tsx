import type { Facility } from "../../../server/schemas/api.ts";
import { EnergySection } from "./energy/EnergySection.tsx";
import { TelemetrySection } from "./TelemetrySection.tsx";

/** How the pledged GPUs are used, and what their energy costs. */
export function UseTab({ facility }: { facility: Facility }) {
  return (
    <>
      <TelemetrySection facility={facility} />
      <EnergySection facility={facility} />
    </>
  );
}
