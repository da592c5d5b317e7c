// A server reads the chain in turns, so it can lack a transaction that its user has already seen. This is what clients
// and servers agree on for that time (docs/reference/api.md#your-own-transactions).

/** A request's header: the number of a block that the answer should include, or `latest` for the newest one. */
export const MIN_BLOCK_HEADER = "x-min-block";
/** The header of the answer to such a request: `true` if the server has not read that block, otherwise `false`. */
export const BEHIND_HEADER = "x-behind";

/** How long a client waits for a server to read a block. With two-second blocks, one is up to 94 seconds behind. */
export const SERVER_PATIENCE_MS = 180_000;
const FIRST_PAUSE_MS = 500;
/** A long wait stays far below the API's limits of requests a minute. */
const LAST_PAUSE_MS = 4_000;

/**
 * Repeats a request while `isEarly` says that its outcome may change once the server has read further. When the patience
 * ends, the last outcome stands, whether it is an answer or an error.
 */
export async function untilRead<T>(
  request: () => Promise<T>,
  isEarly: { readonly answer?: (answer: T) => boolean; readonly error?: (error: unknown) => boolean },
  patienceMs = SERVER_PATIENCE_MS,
): Promise<T> {
  const untilMs = Date.now() + patienceMs;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, LAST_PAUSE_MS)) {
    try {
      const answer = await request();
      if (isEarly.answer?.(answer) !== true || Date.now() >= untilMs) return answer;
    } catch (error) {
      if (isEarly.error?.(error) !== true || Date.now() >= untilMs) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(pauseMs, untilMs - Date.now())));
  }
}
