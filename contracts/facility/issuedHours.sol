// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {ILeases} from "../lease/ILeases.sol";
import {ILotHours, ILotIncome} from "../lease/ILotIncome.sol";
import {LotId} from "../units.sol";

/// @dev Reverts if the compute market of these leases has an unsettled series of a lot that ends after a time.
function requireUnissuedAfter(ILeases leases, LotId lotId, uint256 timeAt) view {
    (address compute, , ) = ILotIncome(address(leases)).links();
    if (compute != address(0)) ILotHours(compute).requireUnissued(lotId, timeAt, type(uint256).max);
}
