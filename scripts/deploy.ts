import { tasks } from "hardhat";

// Deploys all contracts: npx hardhat run scripts/deploy.ts --network localhost
//
// `hardhat run` passes no options to a script, and a public chain needs some. Add them below, or give them to
// `npx hardhat deploy` (docs/guide/running/deploy.md).

await tasks.getTask("deploy").run({ noCompile: true });
