import type { ActionContext, PortalApi } from "./action.ts";

/** A context for one plan, whose checks share the portal's answers about a facility. The next plan asks again. */
export function askingOnce(context: ActionContext): ActionContext {
  const { api } = context;
  if (api === undefined) return context;
  const answers = new Map<string, Promise<unknown>>();
  const sharing: PortalApi = {
    list: (...asked) => api.list(...asked),
    request<T>(...asked: Parameters<PortalApi["request"]>) {
      const [method, path] = asked;
      if (method !== "GET" || !path.startsWith("v1/facilities/")) return api.request<T>(...asked);
      if (!answers.has(path)) answers.set(path, api.request(...asked));
      return answers.get(path) as Promise<T>;
    },
  };
  return { ...context, api: sharing };
}
