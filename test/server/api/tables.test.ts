import { expect } from "chai";
import { formatUnits, Wallet } from "ethers";
import { strFromU8, unzipSync } from "fflate";
import readWorkbook, { type Sheet } from "read-excel-file/node";
import { Type, type TSchema } from "typebox";
import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { shownColumns } from "../../../server/api/tables/columns.ts";
import { MAX_ROW_COUNT } from "../../../server/api/tables/listTable.ts";
import { openWorkbook, WORKBOOK_TYPE } from "../../../server/api/tables/workbook.ts";
import type { Problem } from "../../../server/schemas/api.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import type { Flow } from "../../../server/schemas/money.ts";
import type { Challenge } from "../../../server/schemas/session.ts";
import { noteBlock } from "../../../server/readmodel/asOf.ts";
import { FacilitySchema } from "../../../server/schemas/facilities.ts";
import type { Sources } from "../../../server/readmodel/readmodel.ts";
import { ADDRESS, HASH, sampleSources } from "./sample.ts";
import { sampleReport } from "./sampleReport.ts";
import { testConfig } from "../testConfig.ts";

const OTHER = "0x00000000000000000000000000000000000000AA";
const FACILITY = `/v1/facilities/${ADDRESS}`;
const LISTS = [
  "/v1/facilities",
  `${FACILITY}/payments`,
  `${FACILITY}/calendar`,
  `${FACILITY}/values`,
  `${FACILITY}/telemetry?from=489000&to=490002`,
  `${FACILITY}/invoices`,
  `${FACILITY}/receivables`,
  `${FACILITY}/holders`,
  `${FACILITY}/reports`,
  "/v1/lots",
  "/v1/lots/1/meters?from=490000&to=490002",
  "/v1/lots/1/record/gpus",
  "/v1/leases",
  "/v1/leases/1/invoices",
  "/v1/receivables",
  "/v1/epochs",
  "/v1/power/programmes",
  "/v1/power/events",
  "/v1/power/commitments",
  `/v1/accounts/${ADDRESS}/flows?year=2025`,
];

type Fields = Readonly<Record<string, unknown>>;

/** What a person should see of a field, by the unit in its name (ADR 0004). Tokens have six decimals here. */
function seen(name: string, value: unknown): unknown {
  if (value === null || typeof value === "boolean") return value;
  if (Array.isArray(value)) return value.length === 0 ? null : value.join(", ");
  const digits = typeof value === "string" ? value : JSON.stringify(value);
  if (!/^-?\d+$/.test(digits)) return digits;
  const scaled = (decimals: number) => Number(formatUnits(digits, decimals));
  if (/(^a|A)t$/.test(name)) return new Date(Number(digits) * 1000).toISOString();
  if (/(^e|E)poch$/.test(name)) return new Date(Number(digits) * 3_600_000).toISOString();
  if (/(^a|A)ssets$|(^s|S)hares$/.test(name)) return scaled(6);
  if (/Bps$|E4$/.test(name)) return scaled(4);
  if (/Wad$/.test(name)) return scaled(18);
  if (/(Count|Index|Sec|Wh|Ml|W|GCO2e|PerMWh|PerKWh|Units)$/.test(name)) return Number(digits);
  return typeof value === "number" ? value : digits;
}

const isPart = (value: unknown): value is Fields[] => Array.isArray(value) && typeof value[0] === "object";

/** The cells of an item's row, in the order of its fields. */
function rowOf(item: Fields): unknown[] {
  return Object.entries(item).flatMap(([name, value]) => {
    if (isPart(value)) return [];
    const isInside = typeof value === "object" && value !== null && !Array.isArray(value);
    return isInside ? rowOf(value as Fields) : [seen(name, value)];
  });
}

const read = async (file: Buffer): Promise<Sheet[]> => await readWorkbook(file, { trim: false });
const plain = (row: readonly unknown[]) => row.map((cell) => (cell instanceof Date ? cell.toISOString() : cell));

describe("tables for people", () => {
  const apps: Api[] = [];
  let sample: Api;
  let auditor: { cookie: string };
  before(async () => {
    sample = await build();
    auditor = await signedIn(sample);
  });
  after(() => Promise.all(apps.map((app) => app.close())));

  const build = async (replaced: Partial<Sources> = {}) => {
    const sources = sampleSources({ rolesOf: () => Promise.resolve(["auditor"]), ...replaced });
    const app = await buildApp({ config: testConfig({ requestsPerMinute: "100000" }), sources });
    apps.push(app);
    return app;
  };
  const signedIn = async (app: Api): Promise<{ cookie: string }> => {
    const wallet = new Wallet(`0x${"11".repeat(32)}`);
    const post = (url: string, payload: object) => app.inject({ method: "POST", url, payload });
    const { message } = (await post("/v1/session/challenge", { address: wallet.address })).json<Challenge>();
    const answer = await post("/v1/session", { message, signature: await wallet.signMessage(message) });
    return { cookie: String(answer.headers["set-cookie"]).split(";")[0]! };
  };
  const asked = async (app: Api, url: string, headers: Record<string, string> = {}) => {
    const answer = await app.inject({ url: `${url}${url.includes("?") ? "&" : "?"}format=xlsx`, headers });
    expect(answer.statusCode, answer.body.slice(0, 500)).to.equal(200);
    return { answer, sheets: await read(answer.rawPayload) };
  };
  /** Lots whose ids begin with 1, page by page. */
  const manyLots = async (count: number): Promise<Partial<Sources>> => {
    const [lot] = await sampleSources().lots({ limit: 1 });
    return {
      lots: ({ after = 0n, limit }) =>
        Promise.resolve(
          Array.from({ length: Math.min(limit, count - Number(after)) }, (_, index) => ({
            ...lot!,
            levels: [],
            lotId: String(after + BigInt(index) + 1n),
          })),
        ),
    };
  };

  it("have every value of the JSON answer: times as dates, amounts in whole tokens, ids as text", async () => {
    for (const url of LISTS) {
      const { items } = (await sample.inject({ url, headers: auditor })).json<{ items: Fields[] }>();
      expect(items, url).to.not.deep.equal([]);
      const { sheets } = await asked(sample, url, auditor);
      const [first, ...parts] = sheets;
      // JSON has optional fields last, but a facility's newer columns follow its optional ones.
      const callPrices = { pricesWad: null, drawnAssets: null };
      const order = url === "/v1/facilities" ? { ...FacilitySchema.properties, callPrices } : {};
      const empty = url.includes("/flows") ? { unknownCostShares: null, uncertainGainAssets: null } : {};
      expect(first!.data.slice(1).map(plain), url).to.deep.equal(
        items.map((item) => rowOf({ ...order, ...item, ...empty })),
      );
      const partsIn = (value: unknown): Fields[][] => {
        if (isPart(value)) return [value];
        return typeof value === "object" && value !== null ? Object.values(value).flatMap(partsIn) : [];
      };
      const inner = items.flatMap(partsIn);
      const rows = parts.flatMap(({ data }) => data.slice(1).map(plain));
      expect(rows.length, url).to.equal(inner.flat().length);
      for (const [index, entry] of inner.flat().entries()) {
        const own = rowOf(entry);
        expect(rows[index]!.slice(-own.length), url).to.deep.equal(own);
      }
    }
  });

  it("have titles in words with the unit, and rows of inner lists name their item", async () => {
    const { sheets } = await asked(sample, `${FACILITY}/payments`);
    expect(sheets.map(({ sheet }) => sheet)).to.deep.equal(["Payments", "Steps"]);
    expect(sheets[0]!.data[0]!.slice(0, 4)).to.deep.equal([
      "Payment index",
      "Due (UTC)",
      "Collections (USDX)",
      "Reserve (USDX)",
    ]);
    expect(sheets[1]!.data[0]!.slice(0, 2)).to.deep.equal(["Payment index", "Due (UTC)"]);
    expect(sheets[1]!.data[1]!.slice(-2)).to.deep.equal([0.000002, 0.000001]);
  });

  it("have all rows of all pages", async () => {
    const app = await build(await manyLots(2_500));
    const { answer, sheets } = await asked(app, "/v1/lots");
    const ids = sheets[0]!.data.slice(1).map(([lotId]) => lotId);
    expect(ids).to.deep.equal(Array.from({ length: 2_500 }, (_, index) => String(index + 1)));
    expect(answer.headers).to.not.have.property("link");
    const page = await asked(app, "/v1/lots?limit=7");
    expect(page.sheets[0]!.data).to.have.lengthOf(8);
  });

  it("are refused when they are too long, and the refusal says how to get the rows", async () => {
    const app = await build(await manyLots(MAX_ROW_COUNT + 1));
    const answer = await app.inject("/v1/lots?format=xlsx");
    const { code, detail } = answer.json<Problem>();
    expect([answer.statusCode, code]).to.deep.equal([400, "Table_TooLong"]);
    expect(detail).to.include(`more than ${MAX_ROW_COUNT} rows`).and.include("operator, siteId").and.include("csv");
  });

  it("keep texts as texts, whatever is in them", async () => {
    const names = [
      '=HYPERLINK("http://x","y")',
      "+1",
      "-1+1",
      "@SUM(A1)",
      "\t=1",
      'ラック "ボンド"\n<b>&amp;</b>',
      "USD₮0",
      "_x0041_",
      "1654923000101000000000",
      "2026-03",
      " 007 ",
      "a\u0001b\rc",
    ];
    const [lot] = await sampleSources().lots({ limit: 1 });
    const app = await build({ lots: () => Promise.resolve(names.map((modelName) => ({ ...lot!, modelName }))) });
    const { sheets, answer } = await asked(app, "/v1/lots");
    const [titles, ...rows] = sheets[0]!.data;
    expect(rows.map((row) => row[titles!.indexOf("Model name")])).to.deep.equal(names);
    expect(strFromU8(unzipSync(answer.rawPayload)["xl/worksheets/sheet1.xml"]!)).to.not.include("<f");
  });

  it("are files that Excel takes: long texts are cut, and sheets have allowed names", async () => {
    const columns = [{ title: "text", width: 9 }];
    const workbook = openWorkbook(["a/b", "History", "x".repeat(40)].map((name) => ({ name, columns })));
    workbook.add(0, ["x".repeat(40_000)]);
    const sheets = await read(workbook.end());
    expect(sheets.map(({ sheet }) => sheet)).to.deep.equal(["a b", "The history", "x".repeat(31)]);
    expect(String(sheets[0]!.data[1]![0])).to.equal(`${"x".repeat(32_766)}…`);
  });

  it("have amounts to the last digit, with the decimals of their own token", async () => {
    const [flow] = await sampleSources().flows(ADDRESS, { limit: 1 }, { method: "fifo" });
    const flows: Flow[] = [
      { ...flow!, assets: "-1234567890123", shares: "5" },
      { ...flow!, asset: OTHER, assets: "1234567890123456789012", shares: "5" },
    ];
    const app = await build({
      flows: () => Promise.resolve(flows),
      token: (address) =>
        Promise.resolve(
          address === OTHER ? { symbol: 'D"A\nI', decimalCount: 18 } : { symbol: "USD₮0", decimalCount: 6 },
        ),
    });
    const url = `/v1/accounts/${ADDRESS}/flows?year=2025`;
    const { answer, sheets } = await asked(app, url, await signedIn(app));
    expect(sheets[0]!.data[0]).to.include.members(["Amount (USD₮0)", "Shares", "Time (UTC)"]);
    const files = unzipSync(answer.rawPayload);
    const sheet = strFromU8(files["xl/worksheets/sheet1.xml"]!);
    for (const digits of ["-1234567.890123", "1234.567890123456789012", "0.000005", "0.000000000000000005"])
      expect(sheet).to.include(`<v>${digits}</v>`);
    expect(strFromU8(files["xl/styles.xml"]!)).to.include("&quot;DAI&quot;").and.not.include("USD₮0");
  });

  it("are in the token of the facility, lease or market that they are about", async () => {
    const [facility, lease] = [await sampleSources().facility(ADDRESS), await sampleSources().lease(1n)];
    const market = { params: { loanToken: OTHER, collateralToken: ADDRESS } } as Market;
    const app = await build({
      facility: () => Promise.resolve({ ...facility!, asset: OTHER }),
      lease: () => Promise.resolve({ ...lease!, asset: OTHER }),
      market: () => Promise.resolve(market),
      liquidations: () => Promise.resolve([]),
      token: (address) => Promise.resolve({ symbol: address === OTHER ? "DAI" : "USDX", decimalCount: 18 }),
    });
    for (const url of [`${FACILITY}/payments`, "/v1/leases/1/invoices", `/v1/markets/${HASH}/liquidations`]) {
      const titles = (await asked(app, url)).sheets[0]!.data[0]!.join();
      expect(titles, url).to.include("(DAI)").and.not.include("(USDX)");
    }
  });

  it("have amounts of no known token as they are", async () => {
    const none = await build({ token: () => Promise.resolve(undefined) });
    const [{ data: lots } = { data: [] }] = (await asked(none, "/v1/lots")).sheets;
    expect(lots[1]![lots[0]!.indexOf("Cost (smallest unit)")]).to.equal(1);
  });

  it("know what each figure of each list measures: what has no unit is an id", () => {
    const paths = (sample.swagger() as { paths: Record<string, { get?: { responses: Record<string, unknown> } }> })
      .paths;
    const unclear: string[] = [];
    const walk = (schema: TSchema, at: string): void => {
      const {
        properties,
        items,
        anyOf,
        pattern = "",
      } = schema as {
        properties?: Record<string, TSchema>;
        items?: TSchema;
        anyOf?: TSchema[];
        pattern?: string;
      };
      for (const [name, field] of Object.entries(properties ?? {})) walk(field, `${at}.${name}`);
      for (const inner of [items ?? [], anyOf ?? []].flat()) walk(inner, at);
      const name = at.split(".").at(-1)!;
      if (!/^\^\(?(0\||-|\[[01]-9\])/.test(pattern) || /(^i|I)ds?$|^nonce$|^block$|(^b|B)lockNumber$/.test(name))
        return;
      if (shownColumns(Type.Object({ [name]: schema })).columns[0]!.measure === undefined) unclear.push(at);
    };
    let listCount = 0;
    for (const [path, { get }] of Object.entries(paths)) {
      const answer = get?.responses["200"] as { content?: Record<string, { schema: TSchema }> } | undefined;
      if (answer?.content?.[WORKBOOK_TYPE] === undefined || path.endsWith(".xlsx")) continue;
      listCount += 1;
      walk(answer.content["application/json"]!.schema, path);
    }
    expect(listCount).to.be.above(30);
    expect(unclear).to.deep.equal([]);
  });

  it("are named for what they are", async () => {
    const nameOf = async (url: string) =>
      String((await asked(sample, url, auditor)).answer.headers["content-disposition"]).replace(
        /\d{4}-\d\d-\d\d/,
        "DAY",
      );
    expect(await nameOf(`${FACILITY}/payments`)).to.equal('attachment; filename="Rackbond One payments DAY.xlsx"');
    expect(await nameOf(`/v1/lots?facility=${ADDRESS}`)).to.include('"Rackbond One lots DAY.xlsx"');
    expect(await nameOf("/v1/leases/1/invoices")).to.include('"lease 1 invoices DAY.xlsx"');
    expect(await nameOf("/v1/epochs")).to.include('"Rackbond epochs DAY.xlsx"');
    expect(await nameOf(`/v1/accounts/${ADDRESS}/flows?year=2025`)).to.include('"account 0x5aAeb605 flows 2025.xlsx"');
    const facility = await sampleSources().facility(ADDRESS);
    let name = 'ラック/"ボンド"\n1';
    const named = await build({ facility: () => Promise.resolve({ ...facility!, name }) });
    const encodedName = async () =>
      /filename\*=UTF-8''(.*)/.exec(
        String(
          (await asked(named, `/v1/lots?facility=${ADDRESS}&after=${name.length}`)).answer.headers[
            "content-disposition"
          ],
        ),
      )?.[1];
    expect(await encodedName()).to.match(new RegExp(`^${encodeURIComponent("ラック ボンド 1 lots ")}`));
    name = `a${"🙂".repeat(60)}`; // the cut is in the middle of a character
    expect(decodeURIComponent((await encodedName())!)).to.match(/^a(🙂){29} lots [\d-]+\.xlsx$/u);
  });

  it("are made once for a block like other answers, and never packed twice", async () => {
    let askedCount = 0;
    const { epochs } = sampleSources();
    const app = await build({
      epochs: (page) => {
        askedCount += 1;
        noteBlock({ number: 99n, hash: HASH });
        return epochs(page);
      },
    });
    const [first, second] = [
      await asked(app, "/v1/epochs"),
      await asked(app, "/v1/epochs", { "accept-encoding": "gzip" }),
    ];
    expect(first.answer.headers).to.include({ "content-type": WORKBOOK_TYPE, "x-block-number": "99" });
    expect(second.answer.headers).to.not.have.property("content-encoding");
    expect(askedCount).to.equal(1);
    expect(first.answer.headers.etag).to.equal(second.answer.headers.etag);
    expect(first.answer.rawPayload.equals(second.answer.rawPayload)).to.equal(true);
  });

  it("leave the CSV for programs as it is: base units, seconds, no byte-order mark", async () => {
    const { body, headers } = await sample.inject("/v1/epochs?format=csv&limit=1");
    expect(headers["content-disposition"]).to.equal('attachment; filename="epochs.csv"');
    expect(body).to.equal(
      "epoch,state,reportHash,submittedAt,transactionHash,devicesRegisteredCount,devicesReportingCount\r\n" +
        `490002,Final,${HASH},1764000000,${HASH},8,8\r\n`,
    );
  });

  it("have the lines of a monthly report, with figures as numbers", async () => {
    const answer = await sample.inject(`${FACILITY}/reports/${sampleReport.month}.xlsx`);
    expect(answer.headers).to.include({
      "content-type": WORKBOOK_TYPE,
      "content-disposition": 'attachment; filename="Rackbond One report 2026-03.xlsx"',
    });
    const [{ data } = { data: [] }] = await read(answer.rawPayload);
    expect(data[0]).to.deep.equal(["Month", "Section", "Item", "Value", "Unit"]);
    const rows = data.map(plain);
    expect(rows).to.deep.include(["2026-03", "Cash", "Fees paid", -40_000, "USDX"]);
    expect(rows).to.deep.include(["2026-03", "Facility", "Debt service cover", 1.42, "×"]);
    expect(rows).to.deep.include(["2026-03", "Facility", "Valued", "2026-03-31T20:46:00.000Z", null]);
  });
});
