import { expect } from "chai";
import ts from "typescript";

import { officeFunctions } from "../../server/cli/govern/names.ts";
import { SUBJECTS } from "../../server/notify/notice.ts";
import { SYSTEM_FACTORIES, type SystemContract } from "../../server/protocol/systemContracts.ts";
import { DEADLINE_KINDS } from "../../server/schemas/deadlines.ts";
import { read } from "./project.ts";
import { EXEMPTIONS, OWN_CALLS } from "./rules/exemptions.ts";
import { reachedFrom } from "./rules/reach.ts";
import { sentAmong } from "./rules/sending.ts";

/** From the snapshot of all deployable contracts, which another test compares with the compiler's output. */
function writingFunctions(): string[] {
  const lines = read("test/snapshots/", "abi.txt")[0]!.text.matchAll(
    /^(\w+): function (\w+)\((?!.*\) (?:view|pure))/gm,
  );
  return [...new Set([...lines].map(([, contract, name]) => `${contract!}.${name!}`))];
}

/** What `govern call` and `govern propose` offer. */
function governedFunctions(): string[] {
  const contracts = [
    ...Object.entries(SYSTEM_FACTORIES).map(
      ([kind, { name }]) => [kind as SystemContract, name.replace("__factory", "")] as const,
    ),
    ["facility", "Facility"] as const,
    ["classToken", "ClassToken"] as const,
  ];
  return contracts.flatMap(([kind, name]) =>
    officeFunctions(kind, {}).map(({ fragment }) => `${name}.${fragment.name}`),
  );
}

describe("each public writing function", () => {
  const exempt = Object.values(EXEMPTIONS).flat();
  const isNamed = (name: string, exemption: string) => [name, name.replace(/^\w+/, "*")].includes(exemption);
  let unsent: string[];

  before(() => {
    const all = writingFunctions();
    const sent = new Set([...sentAmong(all), ...governedFunctions()]);
    unsent = all.filter((name) => !sent.has(name));
  });

  it("has a command, a keeper duty or an exemption", () => {
    const missing = unsent.filter((name) => !exempt.some((exemption) => isNamed(name, exemption)));
    expect(missing, "add an action or a duty, or give the reason in rules/exemptions.ts").to.deep.equal([]);
  });

  it("is exempt only while it exists and nothing sends it", () => {
    const stale = exempt.filter((exemption) => !unsent.some((name) => isNamed(name, exemption)));
    expect(stale, "delete these from rules/exemptions.ts").to.deep.equal([]);
  });

  it("counts as sent only by code that the program reaches", () => {
    const files: Record<string, string> = {
      "program.ts": 'export const program = () => import("./list.ts");',
      "list.ts": 'import { listed as one, dropped } from "./verbs.ts"; const LIST = [{ dropped: one }.dropped];',
      "verbs.ts": "export const listed = plan; function plan() {} export const dropped = 1;",
    };
    const sourceOf = (path: string) => ts.createSourceFile(path, files[path]!, ts.ScriptTarget.Latest, true);
    const reached = [...reachedFrom(sourceOf, "program.ts", "program")].map((statement) => statement.getText());
    expect(reached).to.include("function plan() {}").and.not.include("export const dropped = 1;");
  });
});

describe("each call of a guarded deal that anyone may send", () => {
  const codeIn = (text: string) => [...text.matchAll(/`([^`]+)`/g)].map(([, code]) => code!);
  const table = read("docs/reference/", "keeper.md")[0]!.text.split("## Who sends each call")[1]!;
  const rows = [...table.matchAll(/^\| (`.*?) \| (.*) \|$/gm)].map(([, names, who]) => {
    // A bare name belongs to the contract that was named last.
    let contract = "";
    const calls = codeIn(names!).map((name) => {
      if (!name.includes(".")) return `${contract}.${name}`;
      contract = name.split(".")[0]!;
      return name;
    });
    return { calls, who: who! };
  });

  it("is in the table of docs/reference/keeper.md, once", () => {
    const governed = governedFunctions();
    const open = writingFunctions().filter((call) => {
      const [contract, name] = call.split(".") as [string, string];
      const own = OWN_CALLS[contract]?.split(/\s+/);
      return own !== undefined && !own.includes(name) && !governed.includes(call) && name !== "setAuthority";
    });
    const listed = rows.flatMap(({ calls }) => calls);
    expect(listed.sort(), "complete the table, or OWN_CALLS in rules/exemptions.ts").to.deep.equal(open.sort());
  });

  it("is in the code of the service that the table names", () => {
    for (const service of ["keeper", "oracle"]) {
      const promised = rows.filter(({ who }) => who.startsWith(`The ${service}`)).flatMap(({ calls }) => calls);
      expect(promised).to.not.have.length(0);
      expect(sentAmong(promised, `server/cli/${service}/command.ts`, `${service}Command`)).to.deep.equal(promised);
    }
  });

  it("has the notice that the table names", () => {
    const named = rows.flatMap(({ who }) => codeIn(who)).filter((code) => /^[A-Z]/.test(code));
    expect([...DEADLINE_KINDS, ...SUBJECTS]).to.include.members(named);
  });
});
