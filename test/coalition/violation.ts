/** Something that must hold does not: an honest person lost what no rule takes from it, or a verb is blocked for good. */
export class Violation extends Error {}
