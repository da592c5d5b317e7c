/** A broken rule: an honest person lost more than the rules allow, or an action is blocked for good. */
export class Violation extends Error {}
