// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId} from "../units.sol";

/// @title The valuation's functions that a facility reads: values and telemetry.
interface IAppraisal {
    /// @notice The value of a facility without its rent and trapped cash, and of its lots as if they worked and had the
    /// best evidence; when they were computed (0: never), and for how many seconds after that they may be acted on.
    function valueOf(
        address facility
    ) external view returns (uint256 valueAssets, uint256 hardwareAssets, uint64 computedAt, uint32 maxAgeSec);

    /// @notice A lot's hardware alone today, in dollars, with its working share and haircut, and without. Both are
    /// 0 if they cannot be known: no lot, no curve, or an index that is too old or out of range. Never reverts.
    function lotAssets(LotId lotId) external view returns (uint256 exitAssets, uint256 entryAssets);

    /// @notice The book value of a lot: its cost × its model's curve × the newest index, however old. Without a curve
    /// it is the cost. It is in dollars. No party to a deal can move it. Never reverts for a known lot.
    function bookAssets(LotId lotId) external view returns (uint256);

    /// @notice The part of a lot's hardware that works, by its last observation; 100 % before the first.
    function workingShareBps(LotId lotId) external view returns (uint16);

    /// @notice The part of a lot's registered GPUs that reported at the seven midnights up to `dayAt`, from recorded
    /// Final meters, rounded down. A midnight before the lot's first report counts as if all GPUs had reported. For a
    /// lot that never reported, this holds only within a week of its commissioning.
    function coverageBps(LotId lotId, uint64 dayAt) external view returns (uint16 coverageBps_);

    /// @notice The PUE of lots: facility energy ÷ IT energy, from recorded Final meters, rounded up. It counts from the
    /// start of the hour of `fromAt` to the start of the hour of `untilAt`. Reverts if no IT energy was metered.
    function pueE4(LotId[] calldata lotIds, uint64 fromAt, uint64 untilAt) external view returns (uint256);
}
