import type { Facility } from "../server/schemas/api.ts";
import type { Answers } from "./api/answers.ts";
import { listQuery, queryClient, sharedAnswer } from "./api/api.tsx";
import { ROUTES } from "./routes.tsx";

// The first page of a visit. Its first requests are on their way while its code is loaded and rendered.

const OF_FRAME = ["/v1/deployment", "/v1/chain", "/v1/session", "/v1/currencies", "/v1/summary"];
const OF_FACILITY = ["/outcomes", "/pool", "/value", "/calendar"];
const FACILITY = /^\/facilities\/0x\w{40}$/;
/** The page tries again, and shows its own error. */
const leaveToPage = () => undefined;

/** Starts the requests that need no other answer, and loads the page's code. */
export async function openPage(path: string): Promise<void> {
  if (path === "/") askForOffers().catch(leaveToPage);
  if (FACILITY.test(path)) askFor(["", ...OF_FACILITY].map((part) => `/v1${path}${part}`));
  askFor(OF_FRAME);
  // React holds a lazy page back for a moment, and its requests with it.
  const route = ROUTES.find((one) => one.path === (FACILITY.test(path) ? "/facilities/:address" : path));
  await route?.load().then(({ default: page }) => (route.page = page), leaveToPage);
}

function askFor(hrefs: readonly string[]): void {
  for (const href of hrefs) sharedAnswer(href).catch(leaveToPage);
}

/** The server computes the figures of the first rows while the browser draws the page. */
async function askForOffers(): Promise<void> {
  const [{ pages }, asks, { offerListOf, shownRowsOf, ROW_COUNT }] = await Promise.all([
    queryClient.infiniteQuery(listQuery<Facility>("/v1/facilities", "after")),
    sharedAnswer<Answers["/v1/orders"]>("/v1/orders?side=sell&limit=100"),
    import("./parts/tranche/offerList.ts"),
  ]);
  const rows = shownRowsOf(offerListOf(pages[0]!.data.items, asks.items, 0).rows).slice(0, ROW_COUNT);
  askFor(OF_FACILITY.flatMap((part) => rows.map(({ facility }) => `/v1/facilities/${facility.address}${part}`)));
}
