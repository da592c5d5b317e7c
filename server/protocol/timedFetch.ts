/** The time limit of an ordinary request. */
export const REQUEST_MS = 120_000;
/** The time limit for a file, which may have hundreds of megabytes and come over a slow line. */
export const TRANSFER_MS = 3_600_000;

/** `fetch` with a limit on the whole request, the reading of its answer included. It then throws a `TimeoutError`. */
export function timedFetch(url: string, init: RequestInit = {}, limitMs = REQUEST_MS): Promise<Response> {
  const limit = AbortSignal.timeout(limitMs);
  return fetch(url, { ...init, signal: init.signal ? AbortSignal.any([init.signal, limit]) : limit });
}
