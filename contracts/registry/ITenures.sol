// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId} from "../units.sol";

// Stands for no tenure: nobody's bond answers for the fault.
uint64 constant NO_TENURE = type(uint64).max;

/// @title Records who operated a lot at which time. A tenure lasts from one sale of the lot to the next; the first one
/// is 0.
interface ITenures {
    /// @notice The current tenure of a lot. It equals the number of its sales.
    function tenureOf(LotId lotId) external view returns (uint64 tenureIndex);

    /// @notice The tenure of a lot at a time, and its operator. A sale counts from its own second on.
    function tenureAt(LotId lotId, uint256 timeAt) external view returns (uint64 tenureIndex, address operator);

    /// @notice The tenure in which the lot's last proven duplicate began. The bond of that tenure's operator answers
    /// for it. `NO_TENURE` if no operator of the lot is to blame, or the proof did not show which.
    function tenureAtFault(LotId lotId) external view returns (uint64 tenureIndex);

    /// @notice The tenure in which the lot's last duplicate was proven. If a lien was held then, that tenure's bond
    /// answers to its holder, whoever is to blame.
    function tenureAtProof(LotId lotId) external view returns (uint64 tenureIndex);
}
