import { plant, type PlantedFault } from "./planted.ts";
import { switchedOn } from "./schemata.ts";

// Faults that the markets' random histories must find (npm run invariants -- --market-faults).

/** Its `rule` is one of test/invariants/markets.t.sol. */
type MarketFault = Omit<PlantedFault, "moves"> & { readonly rule: string };

const MARKETS = "contracts/credit/Markets.sol";
const CASH = "the cash covers what can be withdrawn, collected and paid out";
const ORDER = "the order of collecting changes nobody's amount";
const SECURITY = "no share leaves while it secures debt";

export const MARKET_FAULTS: readonly MarketFault[] = [
  {
    name: "paid money stays held",
    file: MARKETS,
    find: "held.heldAssets = 0;",
    replace: "",
    rule: CASH,
  },
  {
    name: "money that was taken back stays held",
    file: MARKETS,
    find: "held.heldAssets -= uint128(repaidAssets);",
    replace: "",
    rule: CASH,
  },
  {
    name: "a collection is not recorded",
    file: MARKETS,
    find: "held.collectedAssets += uint128(assets);",
    replace: "",
    rule: CASH,
  },
  {
    name: "a collection lowers the cash that the next depositor shares",
    file: MARKETS,
    find: "emit Collect(id, msg.sender, onBehalf, receiver, assets);",
    replace: "ledger.removeSupply(assets, 0); _ledgers[id].store(ledger);",
    rule: ORDER,
  },
  {
    name: "a market that winds up takes a fee",
    file: "contracts/credit/Market.sol",
    find: "ledger.feeBps == 0 || ledger.isWindingUp()",
    replace: "ledger.feeBps == 0",
    rule: "no deposit is made or burnt after a collection",
  },
  {
    name: "a market lends after a collection",
    file: MARKETS,
    find: "require(!ledger.isWindingUp(), Market_WindingUp(id));",
    replace: "",
    rule: "nothing is lent after a collection or in a pause",
  },
  {
    name: "shares leave a position with debt",
    file: MARKETS,
    find: "require(_positions[id][onBehalf].borrowShares == 0, Market_InDebt(id, onBehalf));",
    replace: "",
    rule: SECURITY,
  },
  {
    name: "the debt of released shares is rounded down",
    file: MARKETS,
    find: "mulDivUp(held.borrowShares, collateralShares, heldShares)",
    replace: "(held.borrowShares * collateralShares) / heldShares",
    rule: SECURITY,
  },
  {
    name: "a recovery drops the debt",
    file: MARKETS,
    find: "next.borrowShares += uint120(owedShares);",
    replace: "",
    rule: "the positions add up to the totals",
  },
  {
    name: "held money is paid without a sign of life",
    file: MARKETS,
    find: "IShareFacts(params.oracle).aliveAt() >= borrowedAt",
    replace: "true",
    rule: "held money is paid out exactly when it is due",
  },
  {
    name: "income is credited again",
    file: "contracts/credit/CollateralIncome.sol",
    find: "entitlement.perShareRay = perShareRay;",
    replace: "",
    rule: "the income that is owed is there",
  },
];

export const MARKET_FAULTS_TEST = "test/invariants/marketFaults.t.sol";

/** The contracts' files with these faults, and a Solidity test for each that passes if a history breaks its rule. */
export function plantMarketFaults(root: string): Map<string, string> {
  const tests = MARKET_FAULTS.map(
    ({ name, rule }, i) => `
    function test_${name.replaceAll(/\W+/g, "_")}() external {
        Switch(address(vm)).coinbase(address(uint160(${BigInt(switchedOn(i + 1))})));
        for (uint256 seed; seed < 12; ++seed) if (playHistory(seed).isBroken("${rule}")) return;
        revert("no history found the fault");
    }`,
  );
  const source = `// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;
import {playHistory} from "./markets.t.sol";
import {vm} from "./Vm.sol";
interface Switch { function coinbase(address account) external; }
contract MarketFaults {${tests.join("")}
}`;
  return plant(root, MARKET_FAULTS, MARKET_FAULTS).set(MARKET_FAULTS_TEST, source);
}
