// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId} from "../units.sol";

/// @title The interface of the telemetry for other contracts.
interface ITelemetry {
    /// A lot's cumulative counters, since its first report; none ever falls.
    struct Meter {
        uint32 gpuCount;
        uint32 reportingCount; // GPUs that reported in the epoch the meter was read at
        uint64 availableGpuSec;
        uint64 allocatedGpuSec;
        uint64 smActiveGpuSec;
        uint64 gpuEnergyWh;
        uint64 itEnergyWh;
        uint64 facilityEnergyWh;
        uint64 cfeMatchedWh;
        uint64 waterMl;
        uint64 emissionsGCO2e;
        uint64 curtailedGpuSec;
        uint64 workUnits;
    }

    /// @notice The recorded Final meter of a lot at the end of an epoch. All zero for an epoch before the lot's first
    /// report; for a lot that was never reported, up to the newest recorded epoch. Reverts with `Telemetry_NotRecorded`
    /// if the meter is not recorded yet.
    function meterAt(LotId lotId, uint64 epoch) external view returns (Meter memory);

    /// @notice The first epoch in which a lot was reported; 0 if it never was.
    function firstEpoch(LotId lotId) external view returns (uint64);

    /// @notice The number of epochs up to this one that the oracles skipped, or that a declared silence covers. It is
    /// permanent once a meter of this epoch or a later one is recorded.
    function skippedCount(uint64 epoch) external view returns (uint64);

    /// @notice The end of the newest hour that is filed, by a report or a skip, and not halted, in unix seconds.
    function filedUntilAt() external view returns (uint64);

    /// @notice The end of the newest period that a quorum has reported on (submitted or Final), in unix seconds. It
    /// says how recent the telemetry is.
    function reportedUntilAt() external view returns (uint64);
}
