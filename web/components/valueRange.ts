import uPlot from "uplot";

/** Figures are shown with four decimals. uPlot's ticks never end on an axis that spans a millionth or less. */
const STEP_COUNT = 10_000;

/** The range of a chart's value axis. That of a filled series includes zero. */
export function valueRange(lowest: number, highest: number, isFilled: boolean): uPlot.Range.MinMax {
  const [low, high] = [Math.floor(lowest * STEP_COUNT) / STEP_COUNT, Math.ceil(highest * STEP_COUNT) / STEP_COUNT];
  return isFilled ? [Math.min(0, low), high > 0 ? high * 1.06 : 1] : uPlot.rangeNum(low, high, 0.15, true);
}
