// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Ledger} from "../../contracts/credit/Market.sol";
import {mulDivUp} from "../../contracts/units.sol";

// What leaves a lending market. The checker is given the formulas of `mulDivDown` and `mulDivUp` for their assembly.

/// One depositor, and all the others as one.
/// @custom:engine bmc
/// @custom:arithmetic 8
contract WindUp {
    function collect(Ledger memory ledger, uint120 shares, uint120 otherShares) external pure {
        require(ledger.totalBorrowAssets <= ledger.totalSupplyAssets);
        require(uint256(shares) + otherShares <= ledger.totalSupplyShares);
        uint256 cashAssets = ledger.totalSupplyAssets - ledger.totalBorrowAssets;
        uint256 assets = ledger.cashOf(shares) + ledger.cashOf(otherShares);
        // depositors never collect more together than the cash
        assert(assets <= cashAssets);
        // possible: a depositor collects something
        assert(assets == 0);
    }
}

/// The debt shares that `Markets.repayAndWithdraw` takes. Debts per share are compared without dividing.
/// @custom:engine bmc
/// @custom:arithmetic 7
contract PartialRelease {
    function release(uint120 owedShares, uint96 postedShares, uint96 leavingShares) external pure {
        require(leavingShares != 0 && leavingShares <= postedShares);
        uint256 repaidShares = mulDivUp(owedShares, leavingShares, postedShares);
        // a release repays no more than is owed
        assert(repaidShares <= owedShares);
        uint256 leftShares = owedShares - repaidShares;
        // a partial release never raises the debt per share
        assert(leftShares * postedShares <= uint256(owedShares) * (postedShares - leavingShares));
        // the last share leaves with the last debt
        assert(leavingShares != postedShares || leftShares == 0);
        // possible: debt stays after a release
        assert(leftShares == 0);
    }
}
