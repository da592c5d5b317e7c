import manifest from "../../package.json" with { type: "json" };

/** The version of every program and package. */
export const VERSION = manifest.version;
