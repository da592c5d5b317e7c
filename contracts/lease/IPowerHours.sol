// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId} from "../units.sol";

/// @title What the leases and the compute market ask the power programmes before they promise an hour.
/// @notice A commitment takes the hours of the whole lot. A promise with flexibility allows for curtailment, so only
/// commitments to mining count against it.
interface IPowerHours {
    /// @notice Reverts with `Power_HourTaken` if the lot is committed for an hour between two full hours.
    function requireUncommitted(LotId lotId, uint256 fromAt, uint256 untilAt, bool isFlexible) external view;

    /// @notice A bit for each of the 256 hours from a full hour on, the lowest first, that is set if the lot is or was
    /// committed for it.
    function committedHours(LotId lotId, uint256 fromAt, bool isFlexible) external view returns (uint256 hoursBitmap);
}
