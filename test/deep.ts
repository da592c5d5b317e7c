/** Whether this run includes the long repetitions: `npm run check -- --deep`. */
export const IS_DEEP = process.env["SUITE_DEEP"] === "true";
