/** Random numbers in [0, 1) (mulberry32). The same seed gives the same numbers on every machine. */
export function randomOf(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** The seed of one path (FNV-1a). It is the same whichever thread runs the path. */
export function seedOf(seed: string, path: number): number {
  let hash = 0x811c9dc5;
  for (const character of `${seed}/${path}`) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193);
  return hash >>> 0;
}

/** A random number of the standard normal distribution (Box and Muller). */
export function normal(random: () => number): number {
  return Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
}

/** The chance that a standard normal number is above `x`, by its power series. */
export function chanceAbove(x: number): number {
  if (Math.abs(x) > 7) return x > 0 ? 0 : 1;
  let sum = 0;
  for (let [term, odd] = [x, 3]; sum + term !== sum; term *= (x * x) / odd, odd += 2) sum += term;
  return 0.5 - (sum * Math.exp((-x * x) / 2)) / Math.sqrt(2 * Math.PI);
}
