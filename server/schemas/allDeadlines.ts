import type { Deadline } from "./deadlines.ts";

interface Lists {
  list<T>(path: string, cursor: "after", query: Record<string, string>): Promise<T[]>;
}

/** A portal's deadlines of every kind. One before version 0.6.0 refuses that parameter, and lists all without it. */
export async function allDeadlines(api: Lists, filter: Record<string, string>): Promise<Deadline[]> {
  try {
    return await api.list<Deadline>("v1/deadlines", "after", { ...filter, allKinds: "true" });
  } catch (error) {
    if ((error as { code?: unknown }).code !== "Request_Invalid") throw error;
    return await api.list<Deadline>("v1/deadlines", "after", filter);
  }
}
