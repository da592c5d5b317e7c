import { answerQuery, listQuery, queryClient } from "./api/api.tsx";
import { ROUTES } from "./routes.tsx";

// The first page of a visit. Its first requests are on their way while its code is loaded and rendered.

const OF_FRAME = ["/v1/deployment", "/v1/chain", "/v1/session", "/v1/currencies", "/v1/summary"];
const FACILITY = /^\/facilities\/0x\w{40}$/;
/** The page tries again, and shows its own error. */
const leaveToPage = () => undefined;

/** Starts the requests that need no other answer, and loads the page's code. */
export async function openPage(path: string): Promise<void> {
  if (path === "/") queryClient.infiniteQuery(listQuery("/v1/facilities", "after")).catch(leaveToPage);
  const parts = FACILITY.test(path) ? ["", "/value", "/calendar", "/outcomes"] : [];
  const ofPage = path === "/" ? ["/v1/orders?side=sell&limit=100"] : parts.map((part) => `/v1${path}${part}`);
  for (const href of [...ofPage, ...OF_FRAME]) queryClient.query(answerQuery(href)).catch(leaveToPage);
  // React holds a lazy page back for a moment, and its requests with it.
  const route = ROUTES.find((one) => one.path === (FACILITY.test(path) ? "/facilities/:address" : path));
  await route?.load().then(({ default: page }) => (route.page = page), leaveToPage);
}
