import { Failure } from "./failure.ts";

/**
 * Thrown when a request cannot be accepted now. If `isOwnFault` (status 429), this sender sends too much. Otherwise
 * (status 503) the server is overloaded or has no database.
 */
export class RetryLater extends Failure {
  readonly isOwnFault: boolean;
  readonly retrySec: number;

  constructor(code: string, message: string, isOwnFault: boolean, retryMs: number) {
    super(code, message);
    this.isOwnFault = isOwnFault;
    this.retrySec = Math.max(1, Math.ceil(retryMs / 1000));
  }
}
