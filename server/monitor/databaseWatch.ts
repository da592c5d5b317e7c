import { Failure, codeOf, messageOf } from "../base/failure.ts";

// A monitor whose database keeps failing records nothing. It must end, so that systemd starts both again.

const FAILURE_COUNT = 3;
/** PostgreSQL's codes have five characters. Node's, such as EPIPE, have no digit. */
const SQL_STATE = /^(?=.*\d)[\dA-Z]{5}$/;

export function isDatabaseError(error: unknown): boolean {
  return error instanceof Error && (SQL_STATE.test(codeOf(error) ?? "") || isDatabaseError(error.cause));
}

export interface DatabaseWatch {
  passed(): void;
  /** Throws at the third failure without a success in between. */
  failed(error: unknown): void;
}

/** Counts how often the database has failed one kind of work. */
export function watchDatabase(logFile: string): DatabaseWatch {
  let count = 0;
  return {
    passed() {
      count = 0;
    },
    failed(error) {
      if (++count < FAILURE_COUNT) return;
      throw new Failure(
        "Monitor_DatabaseFailing",
        `the database has failed ${count} times in a row: ${messageOf(error)}; start the monitor again, and read ${logFile} if that does not help`,
        { cause: error },
      );
    },
  };
}
