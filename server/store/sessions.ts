import type { Db } from "./db.ts";

// A session is a sealed cookie that contains its own end. Only sessions that were signed out earlier are stored, until
// that end.

/** Stores that a session was signed out. */
export async function keepEnded(db: Db, sessionId: string, endsAt: bigint, nowAt: bigint): Promise<void> {
  await useUp(db, sessionId, endsAt, nowAt);
}

/** Uses up a session's id or a challenge's nonce; true for the first caller only. Deletes those that have expired. */
export async function useUp(db: Db, id: string, endsAt: bigint, nowAt: bigint): Promise<boolean> {
  await db.query("delete from ended_sessions where ends_at <= $1", [nowAt]);
  const { rows } = await db.query(
    "insert into ended_sessions (session_id, ends_at) values ($1, $2) on conflict do nothing returning 1",
    [id, endsAt],
  );
  return rows.length > 0;
}

/** Whether a session was signed out. */
export async function isEnded(db: Db, sessionId: string): Promise<boolean> {
  const { rows } = await db.query("select 1 from ended_sessions where session_id = $1", [sessionId]);
  return rows.length > 0;
}
