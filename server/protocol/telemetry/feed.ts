/** The figures that a `FigureFeed` can give, in the order of the contract's enumeration. */
export const FEED_FIGURES = [
  "availability",
  "allocation",
  "activity",
  "pue",
  "efficiency",
  "carbon",
  "energy",
] as const;

export type FeedFigure = (typeof FEED_FIGURES)[number];

/** The hours of a whole day. */
export const DAY_HOUR_COUNT = 24;
