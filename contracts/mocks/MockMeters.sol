// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {LotId} from "../units.sol";

/// @title A telemetry with the Final meters that a test sets.
contract MockMeters is ITelemetry {
    error Telemetry_NotRecorded(LotId lotId, uint64 epoch);

    bytes32 public constant REPORT_TYPEHASH = keccak256("a report");

    mapping(LotId lotId => mapping(uint64 epoch => Meter)) private _meters;
    mapping(LotId lotId => mapping(uint64 epoch => bool)) private _isRecorded;
    mapping(LotId lotId => uint64) public firstEpoch;
    mapping(uint64 epoch => bool) public skipped;
    mapping(uint64 epoch => bytes32) public commitments;
    uint64 public reportedUntilAt;
    uint64 public filedUntilAt = type(uint64).max;
    uint64[] private _skips;

    function record(LotId lotId, uint64 epoch, Meter calldata meter) external {
        _meters[lotId][epoch] = meter;
        _isRecorded[lotId][epoch] = true;
        bool isFirst = firstEpoch[lotId] == 0 || epoch < firstEpoch[lotId];
        if (isFirst && meter.gpuCount > 0) firstEpoch[lotId] = epoch;
    }

    function file(uint64 epoch, bytes32 commitment) external {
        commitments[epoch] = commitment;
    }

    function skip(uint64 epoch) external {
        if (!skipped[epoch]) _skips.push(epoch);
        skipped[epoch] = true;
    }

    function setReportedUntil(uint64 reportedUntilAt_) external {
        reportedUntilAt = reportedUntilAt_;
    }

    function setFiledUntil(uint64 filedUntilAt_) external {
        filedUntilAt = filedUntilAt_;
    }

    function skippedCount(uint64 epoch) external view returns (uint64 count) {
        for (uint256 i = 0; i < _skips.length; ++i) {
            if (_skips[i] <= epoch) ++count;
        }
    }

    function meterAt(LotId lotId, uint64 epoch) external view returns (Meter memory) {
        require(_isRecorded[lotId][epoch], Telemetry_NotRecorded(lotId, epoch));
        return _meters[lotId][epoch];
    }
}
