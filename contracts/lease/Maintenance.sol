// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {addMonths} from "../calendar.sol";
import {IRegistry} from "../registry/IRegistry.sol";
import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {EPOCH_SEC, LeaseId, LotId} from "../units.sol";
import {ILeases} from "./ILeases.sol";
import {IMaintenance} from "./ILotIncome.sol";
import {skippedSec} from "./skippedTime.sol";

/// @title Keeps announced maintenance of a leased lot apart from its downtime.
/// @notice
/// - The lessee agrees to so many hours in each year of the lease. It can raise the number and never lower it.
/// - The lot's operator announces a window of whole hours, at least two days ahead, with a reason. The window counts
///   against the year's hours whether or not it is used.
/// - An invoice treats the time that the lot was down inside a window like curtailed time: it is neither downtime nor
///   delivered. The meters at the window's ends decide, so a window hides no downtime outside it. They must be recorded
///   before the period is settled; anyone can record them.
/// - The lessee can also agree to hours of curtailment in each period, for a power programme that is not on this chain.
///   It can raise that number too, and never lower it.
contract Maintenance is IMaintenance {
    enum Reason {
        Firmware,
        Hardware,
        Network,
        Power,
        Cooling,
        Other
    }

    struct Window {
        uint64 fromAt;
        uint64 untilAt;
    }

    uint256 public constant NOTICE_SEC = 2 days;
    /// @notice The most hours a year that can be agreed, and the most windows in one period.
    uint256 public constant MAX_HOUR_COUNT = 720;
    uint256 public constant MAX_WINDOW_COUNT = 8;
    uint256 private constant PERIOD_HOUR_COUNT = 744; // of the longest period

    ILeases public immutable leases;
    IRegistry public immutable registry;
    ITelemetry public immutable telemetry;

    mapping(LeaseId leaseId => uint256) public agreedHourCount;
    mapping(LeaseId leaseId => mapping(uint256 yearIndex => uint256)) public announcedHourCount;
    mapping(LeaseId leaseId => mapping(uint32 periodIndex => Window[])) private _windows;

    /// @inheritdoc IMaintenance
    mapping(LeaseId leaseId => uint256) public curtailedHourCount;

    event Agreed(LeaseId indexed leaseId, uint256 hourCount);
    event CurtailmentAgreed(LeaseId indexed leaseId, uint256 hourCount);
    event Announced(LeaseId indexed leaseId, uint32 periodIndex, uint64 fromAt, uint64 untilAt, Reason reason);

    error Maintenance_NotLessee(LeaseId leaseId, address caller);
    error Maintenance_NotOperator(LeaseId leaseId, address caller);
    error Maintenance_BadHours(uint256 hourCount, uint256 agreedCount, uint256 maxCount);
    error Maintenance_BadWindow(uint256 fromAt, uint256 untilAt, uint256 earliestAt, uint256 latestAt);
    error Maintenance_Overlap(uint256 fromAt, uint256 untilAt);
    error Maintenance_TooManyWindows(LeaseId leaseId, uint256 maxCount);
    error Maintenance_NotAgreed(LeaseId leaseId, uint256 hourCount, uint256 agreedCount);

    constructor(ILeases leases_, IRegistry registry_, ITelemetry telemetry_) {
        (leases, registry, telemetry) = (leases_, registry_, telemetry_);
    }

    /// @notice Agrees to `hourCount` hours of maintenance in each year of the caller's lease.
    function agree(LeaseId leaseId, uint256 hourCount) external {
        _requireRaise(leaseId, hourCount, agreedHourCount[leaseId], MAX_HOUR_COUNT);
        agreedHourCount[leaseId] = hourCount;
        emit Agreed(leaseId, hourCount);
    }

    /// @notice Agrees to `hourCount` hours of curtailment in each period of the caller's lease, from its next invoice.
    function agreeCurtailment(LeaseId leaseId, uint256 hourCount) external {
        _requireRaise(leaseId, hourCount, curtailedHourCount[leaseId], PERIOD_HOUR_COUNT);
        curtailedHourCount[leaseId] = hourCount;
        emit CurtailmentAgreed(leaseId, hourCount);
    }

    /// @notice Announces a window inside one period of a lease on the caller's lot.
    function announce(LeaseId leaseId, uint32 periodIndex, uint64 fromAt, uint64 untilAt, Reason reason) external {
        uint256 startAt = leases.standing(leaseId).startAt;
        require(
            msg.sender == registry.lot(leases.lotOf(leaseId)).operator,
            Maintenance_NotOperator(leaseId, msg.sender)
        );
        _requireBetween(
            Window(fromAt, untilAt),
            Math.max(addMonths(startAt, periodIndex), block.timestamp + NOTICE_SEC),
            Math.min(addMonths(startAt, uint256(periodIndex) + 1), leases.unsettledUntilAt(leaseId))
        );
        Window[] storage windows = _windows[leaseId][periodIndex];
        require(windows.length < MAX_WINDOW_COUNT, Maintenance_TooManyWindows(leaseId, MAX_WINDOW_COUNT));
        for (uint256 i; i < windows.length; ++i) {
            Window memory other = windows[i];
            require(
                untilAt <= other.fromAt || other.untilAt <= fromAt,
                Maintenance_Overlap(other.fromAt, other.untilAt)
            );
        }
        uint256 hourCount = announcedHourCount[leaseId][periodIndex / 12] + (untilAt - fromAt) / EPOCH_SEC;
        uint256 agreedCount = agreedHourCount[leaseId];
        require(hourCount <= agreedCount, Maintenance_NotAgreed(leaseId, hourCount, agreedCount));

        announcedHourCount[leaseId][periodIndex / 12] = hourCount;
        windows.push(Window(fromAt, untilAt));
        emit Announced(leaseId, periodIndex, fromAt, untilAt, reason);
    }

    /// @notice The windows that were announced for a period of a lease.
    function windowsOf(LeaseId leaseId, uint32 periodIndex) external view returns (Window[] memory) {
        return _windows[leaseId][periodIndex];
    }

    /// @inheritdoc IMaintenance
    /// @dev Errors: Telemetry_NotRecorded.
    function excusedGpuSec(
        LeaseId leaseId,
        uint32 periodIndex,
        uint256 untilAt
    ) external view returns (uint256 gpuSec) {
        Window[] storage windows = _windows[leaseId][periodIndex];
        for (uint256 i; i < windows.length; ++i) {
            Window memory window = windows[i];
            if (window.fromAt >= untilAt) continue;
            gpuSec += _downGpuSec(leases.lotOf(leaseId), window.fromAt, Math.min(window.untilAt, untilAt));
        }
    }

    function _downGpuSec(LotId lotId, uint256 fromAt, uint256 untilAt) private view returns (uint256) {
        ITelemetry.Meter memory from = telemetry.meterAt(lotId, uint64(fromAt / EPOCH_SEC - 1));
        ITelemetry.Meter memory to = telemetry.meterAt(lotId, uint64(untilAt / EPOCH_SEC - 1));
        uint256 upGpuSec = (to.availableGpuSec - from.availableGpuSec) + (to.curtailedGpuSec - from.curtailedGpuSec);
        // An invoice excuses skipped hours anyway.
        uint256 meteredSec = untilAt - fromAt - skippedSec(telemetry, fromAt, untilAt);
        return Math.saturatingSub(to.gpuCount * meteredSec, upGpuSec);
    }

    function _requireRaise(LeaseId leaseId, uint256 hourCount, uint256 agreedCount, uint256 maxCount) private view {
        require(msg.sender == leases.lesseeOf(leaseId), Maintenance_NotLessee(leaseId, msg.sender));
        require(
            hourCount > agreedCount && hourCount <= maxCount,
            Maintenance_BadHours(hourCount, agreedCount, maxCount)
        );
    }

    function _requireBetween(Window memory window, uint256 earliestAt, uint256 latestAt) private pure {
        (uint256 fromAt, uint256 untilAt) = (window.fromAt, window.untilAt);
        bool isWhole = fromAt % EPOCH_SEC == 0 && untilAt % EPOCH_SEC == 0;
        require(
            isWhole && earliestAt <= fromAt && fromAt < untilAt && untilAt <= latestAt,
            Maintenance_BadWindow(fromAt, untilAt, earliestAt, latestAt)
        );
    }
}
