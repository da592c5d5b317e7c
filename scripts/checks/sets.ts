import { matchesGlob } from "node:path/posix";

/**
 * The files of `npm run test:long`, below test/. CI runs them too. `npm test` must end within eight minutes, so a file
 * belongs here if it takes twenty seconds, or five seconds for fewer than a dozen tests. Snapshots and the rules of the
 * architecture stay short whatever they take, because most changes concern them.
 */
export const LONG = [
  // Whole months and deals, chaos, deployments and hosting; leaving a deal without any server.
  "{job,exit}/**",
  // Random histories and inputs.
  "{differential,coalition}/**",
  "contracts/{adaptiveRate,calendar-periods,waterfall-lists}.ts",
  "server/{api/fuzz,compute/matching,protocol/consensus,protocol/consensusStorm}.ts",
  // Long stories on all contracts, thousands of holders or lots, and every verb under every role, pause or token.
  "contracts/capital-{chaos,midway,recompute,shown,trips}.ts",
  "contracts/{facility-holders,facility-pause,governance,hostile-facility,telemetry-gas,threats,valuation-signed}.ts",
  "findings/{capital-12-appraisal-gas,churn,late-donation,offers,own-liquidation,two-prices}.ts",
  // The program or a part of it, running against a chain node and a database.
  "findings/{chain,equivocation,jobs,program}.ts",
  "server/chain/{follow,followNodes,rebuild,transmitEffect}.ts",
  "server/{compute/routes,ingest/identityIntake,ingest/nameIntake,oracle/peers,oracle/reports}.ts",
  "server/keeper/{capital,compute,keeper,requests}.ts",
  "server/readmodel/{capital,capitalFacts,events,leases,money,nextPayment,proofs,readings,readmodel}.ts",
  // A new server for each test, or a day of an agent.
  "server/api/{answering,limits,session,smartAccounts,surroundings,tables}.ts",
  "server/{ingest/routes,store/migrations,store/remote,store/store}.ts",
  "server/agent/{day,delivery,gatewayDay,prometheus,wholeDay}.ts",
  // Commands, each started as a process.
  "server/cli/{api,attest,audit,boards,deploy,evidence,falseNames,invest,keeper,measure,operator,oracle,prove}.ts",
  "server/{agent/command,agent/run,cli/compute/verbs,notify/watch,setup}.ts",
  "docs/{commands,guides}.ts",
  // Tools that run the model checker or the compiler, and what takes long to build or to install.
  "scripts/{mutate,prove}.ts",
  "packages/{agent,executable,installed,libraries}.ts",
  "web/bundle.ts",
];

/** The test files of `npm test`, or those of `npm run test:long`. */
export function filesOf(set: "short" | "long", files: string[]): string[] {
  return files.filter((file) => LONG.some((long) => matchesGlob(file, `test/${long}`)) === (set === "long"));
}
