import { atMost } from "../../../server/chain/atMost.ts";
import type { Program } from "../../../server/local.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import type { EpochDetail } from "../../../server/schemas/api.ts";
import { IS_DEEP } from "../../deep.ts";
import { START_AT, getJson, type RunningWorld } from "../../worlds/withProgram.ts";
import { signIn } from "./services.ts";
import { STRANGER } from "./stranger.ts";

// Asks every route of the OpenAPI document, papers included.

interface Operation {
  readonly parameters?: { readonly name: string; readonly in: string; readonly required?: boolean }[];
}

/** By the name of a parameter: the values to ask for. */
export type Subjects = Readonly<Record<string, readonly string[]>>;

export interface Asked {
  /** Such as "GET /v1/lots/{lotId}". */
  readonly route: string;
  readonly status: number;
  readonly body: string;
}

/** An answer that never ends. */
const ENDLESS = "/v1/stream";
const AT_ONCE_COUNT = 3;
const PAPER = /\.(pdf|xlsx|zip)$/;
const OF_VIEWER = /deadlines|invoices|hosts|drafts|applications|receivables|last-hour|session/;
/** These give what was sent to a server and not to the chain, or what only an oracle knows. This world has none of it. */
export const WITHOUT_ROWS = [
  "/v1/applications/{applicationId}",
  "/v1/findings/{findingsHash}",
  "/v1/lease-drafts/{draftId}",
  "/v1/nodes/{nodeId}/evidence",
  "/v1/orders/{orderHash}",
  "/v1/status/oracle",
].map((path) => `GET ${path}`);
/** The filters that choose rows of one party. */
const FILTERS = ["operator", "account", "payee", "lessee", "facility", "seller", "lotId", "lot"];

/** The rows of the honest deal. */
export async function honestSubjects(world: RunningWorld, program: Program): Promise<Subjects> {
  const { cast, deployment, fleet } = world;
  const facility = deployment.facilities[0]!;
  const operator = [cast.operator.address];
  const anchor = [identityAnchor(fleet[0]!.hosts[0]!.gpus[0]!.uuid)];
  const epoch = String(START_AT / 3600);
  const report = await getJson<EpochDetail>(program, `/v1/epochs/${epoch}`);
  return {
    account: [...operator, cast.investors[0]!.address],
    facility: [facility.address],
    operator,
    payee: [...operator, facility.address],
    lessee: [cast.lessees[0]!.address],
    ...Object.fromEntries(["lotId", "lot", "leaseId", "nodeId"].map((name) => [name, ["1"]])),
    deviceIndex: ["0"],
    paymentIndex: ["0"],
    deviceId: anchor,
    anchor,
    epoch: [epoch],
    year: ["2026"],
    month: ["2026-01"],
    number: ["RB-1-001"],
    id: [facility.markets[0]!.id],
    model: [fleet[0]!.model.name],
    gpuCount: ["1"],
    hourCount: ["1"],
    kind: ["readings"],
    hash: [report.report!.dataHash],
  };
}

/**
 * By request: the answer. An auditor asks, who may see everything. The routes that answer about the viewer are also asked
 * as the honest operator and as the stranger. A route that takes something gets an empty object.
 */
export async function askRoutes(
  world: RunningWorld,
  program: Program,
  asking: { honest: Subjects; others: Subjects; withPapers: boolean },
) {
  const { honest, others, withPapers } = asking;
  const described = await fetch(`${program.apiUrl}/openapi.json`);
  const { paths } = (await described.json()) as { paths: Record<string, Record<string, Operation>> };
  const cookies = {
    auditor: await signIn(program, world.cast.auditor),
    operator: await signIn(program, world.cast.operator),
    stranger: await signIn(program, STRANGER),
  };
  const valuesOf = (name: string) => [...(honest[name] ?? []), ...(others[name] ?? [])];
  const fewValuesOf = (name: string) => [...(honest[name] ?? []).slice(-1), ...(others[name] ?? []).slice(0, 1)];
  const answers = new Map<string, Asked>();
  const ask = async (method: string, path: string, url: string, viewer?: keyof typeof cookies) => {
    const headers = viewer === undefined ? { "content-type": "application/json" } : { cookie: cookies[viewer] };
    const answer = await fetch(program.apiUrl + url, { method, headers, ...(viewer === undefined && { body: "{}" }) });
    const body = (await answer.text()).slice(0, 300);
    answers.set(`${method} ${url} as ${viewer ?? "nobody"}`, {
      route: `${method} ${path}`,
      status: answer.status,
      body,
    });
    return answer.status;
  };

  const chosen = Object.entries(paths).filter(([path]) => path !== ENDLESS && (withPapers || !PAPER.test(path)));
  await atMost(AT_ONCE_COUNT, chosen, async ([path, operations]) => {
    const addressName = /facilities|financing/.test(path) ? "facility" : path.includes("payees") ? "payee" : "account";
    let urls = [path];
    for (const [whole, name] of path.matchAll(/\{(\w+)\}/g)) {
      const subject = name === "address" ? addressName : name!;
      const values = PAPER.test(path) && !IS_DEEP ? fewValuesOf(subject) : valuesOf(subject);
      urls = urls.flatMap((url) => (values.length > 0 ? values : ["1"]).map((value) => url.replace(whole, value)));
    }
    for (const [method, { parameters = [] }] of Object.entries(operations)) {
      if (method !== "get") {
        await ask(method.toUpperCase(), path, urls[0]!);
        continue;
      }
      const inQuery = parameters.filter((one) => one.in === "query");
      const base = inQuery.flatMap(({ name, required }) => (required ? [`${name}=${valuesOf(name)[0] ?? 1}`] : []));
      if (inQuery.some(({ name }) => name === "limit")) base.push("limit=200");
      const filters = inQuery
        .filter(({ name, required }) => required !== true && FILTERS.includes(name))
        .flatMap(({ name }) => valuesOf(name).map((value) => [`${name}=${value}`]));
      for (const url of urls)
        for (const filter of [[], ...filters]) {
          const whole = `${url}?${[...base, ...filter].join("&")}`;
          const status = await ask("GET", path, whole, "auditor");
          if (status !== 403 && !(url === path && filter.length === 0 && OF_VIEWER.test(path))) continue;
          await ask("GET", path, whole, "operator");
          await ask("GET", path, whole, "stranger");
        }
    }
  });
  return answers;
}
