// The units of a host's power meter. The agent and the portal's form for its settings share them.

/** Each unit with the ending of a metric's name that means it, and its size in µW or µJ. Longer endings come first. */
export const WALL_SCALES = {
  kWh: { ending: /_(kilo_?watt_?hours?|kwh)$/i, isPower: false, micros: 3_600_000_000_000n },
  Wh: { ending: /_(watt_?hours?|wh)$/i, isPower: false, micros: 3_600_000_000n },
  kJ: { ending: /_(kilojoules?|kj)$/i, isPower: false, micros: 1_000_000_000n },
  kW: { ending: /_(kilo_?watts?|kw)$/i, isPower: true, micros: 1_000_000_000n },
  mW: { ending: /_milli_?watts?$/i, isPower: true, micros: 1_000n },
  W: { ending: /_(watts?|w)$/i, isPower: true, micros: 1_000_000n },
  J: { ending: /_(joules?|j)$/i, isPower: false, micros: 1_000_000n },
} as const;
export type WallUnit = keyof typeof WALL_SCALES;
export const WALL_UNITS = Object.keys(WALL_SCALES) as WallUnit[];

/** A metric, with labels that choose among its series, and `sum(…)` around it if they are to be added up. */
export const WALL_SELECTOR = /^(sum\s*\(\s*)?([a-zA-Z_:][\w:]*)\s*(?:\{(.*)\})?\s*(\))?$/;

/** The unit in which the name of a selector's metric ends. */
export function findNamedUnit(selector: string): WallUnit | undefined {
  const name = WALL_SELECTOR.exec(selector.trim())?.[2]?.replace(/_total$/, "") ?? "";
  return WALL_UNITS.find((unit) => WALL_SCALES[unit].ending.test(name));
}
