import { matchesGlob } from "node:path/posix";

/**
 * The files of `npm run test:long`, below test/. CI runs them too. `npm test` must end within eight minutes, so a file
 * belongs here if it starts a chain node, or takes several seconds for a handful of tests, or twenty seconds in all.
 */
export const LONG = [
  // Whole months and deals, chaos, deployments and hosting; leaving a deal without any server.
  "{job,exit}/**",
  // Random histories and inputs.
  "{differential,coalition}/**",
  "contracts/{credit/adaptive-rate,facility/calendar-periods,facility/waterfall-lists}.ts",
  "server/{api/fuzz,compute/matching,protocol/consensus,protocol/consensusStorm}.ts",
  "scripts/{simulateOutputs,telemetry}.ts",
  // Long stories on all contracts, thousands of holders or lots, and every verb under every role, pause or token.
  "contracts/capital/{chaos,midway,recompute,shown,trips}.ts",
  "contracts/facility/{holders,pause,hostile-facility}.ts",
  "contracts/{governance/roles,governance/threats,telemetry/gas,valuation/signed}.ts",
  "findings/{appraisal-gas,churn,entry-rent,framed-oracles,late-donation,liens,offers}.ts",
  "findings/{own-liquidation,past-event,payment-dates,two-prices}.ts",
  // The program or a part of it, running against a chain node.
  "findings/{chain,equivocation,jobs,oracles,program}.ts",
  "server/chain/{follow,rebuild,transmit*}.ts",
  "server/{compute/routes,ingest/identityIntake,oracle/*}.ts",
  "server/keeper/{capital,compute,keeper,requests}.ts",
  "server/readmodel/{arrears,capital,capitalFacts,money,nextPayment,readings,readmodel}.ts",
  // A new server or database for each test, or a day of an agent.
  "server/api/{answering,limits,session,smartAccounts,surroundings,tables}.ts",
  "server/{chain/followNodes,ingest/nameIntake,ingest/routes,store/migrations,store/remote,store/store}.ts",
  "server/readmodel/{events,leases,proofs}.ts",
  "server/agent/{day,delivery,gatewayDay,prometheus,wholeDay}.ts",
  // Commands, each started as a process.
  "server/cli/{api,attest,audit,boards,deploy,evidence,falseNames,interruption,invest,keeper,measure,operator,oracle,prove}.ts",
  "server/{actions/catalogue,actions/forms,agent/command,agent/run,cli/compute/verbs,notify/watch,setup}.ts",
  "docs/{commands,guides}.ts",
  // What runs the model checker or the compiler, or takes long to build or to install.
  "scripts/{mutate,prove}.ts",
  "packages/{agent,executable,installed,libraries,platform}.ts",
  "web/bundle.ts",
  // `npm run snapshots` runs these by themselves.
  "snapshots/**",
];

/** The test files of `npm test`, or those of `npm run test:long`. */
export function filesOf(set: "short" | "long", files: string[]): string[] {
  return files.filter((file) => LONG.some((long) => matchesGlob(file, `test/${long}`)) === (set === "long"));
}
