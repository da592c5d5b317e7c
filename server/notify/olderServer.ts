import { codeOf } from "../base/failure.ts";

/** Gives this answer for a route that an older server lacks. */
export function unlessOlder<T>(answer: T): (error: unknown) => T {
  return (error) => {
    if (codeOf(error) !== "Route_Unknown") throw error;
    return answer;
  };
}
