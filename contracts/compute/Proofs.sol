// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Bytes} from "@openzeppelin/contracts/utils/Bytes.sol";
import {MerkleProof} from "@openzeppelin/contracts/utils/cryptography/MerkleProof.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {BitMaps} from "@openzeppelin/contracts/utils/structs/BitMaps.sol";
import {DAY_SEC} from "../calendar.sol";
import {EPOCH_SEC, LotId} from "../units.sol";
import {Book, ComputeBook, MAX_GPU_COUNT, Proven, Series, Use} from "./ComputeBook.sol";
import {Allocation, DeviceLeaf, IComputeMarket, ReportHeader} from "./IComputeMarket.sol";
import {rightOf} from "./rights.sol";
import {Timeline} from "./Timeline.sol";

/// @title What the market asks the telemetry to check the header of a report.
interface IFilings {
    /// @notice keccak256(abi.encode(reportHash, metersHash, submittedAt)) of an epoch that is on-chain, or 0.
    function commitments(uint64 epoch) external view returns (bytes32);

    /// @notice The EIP-712 type hash of a report.
    // solhint-disable-next-line func-name-mixedcase
    function REPORT_TYPEHASH() external view returns (bytes32);
}

/// @title Takes a buyer's proof that its own devices were missing in an hour.
/// @notice The leaves of a report are ordered by lot and device, and their `leafIndex` counts from 0 without gaps. So a
/// device has no leaf if the leaves below it and those above it are all the report's leaves. Each device counts once in
/// an hour. Runs as a linked library, on the market's own book.
library Proofs {
    using BitMaps for BitMaps.BitMap;
    using Timeline for uint256[3];

    /// @notice See `ComputeMarket.prove`.
    function prove(
        Book storage book,
        uint256 allocationId,
        ReportHeader calldata header,
        DeviceLeaf[] calldata leaves
    ) external returns (uint256 missingGpuSec) {
        uint256 hourAt = uint256(header.epoch) * EPOCH_SEC;
        uint256 hourIndex = _provableIndex(book, allocationId, hourAt);
        _requireFiled(IFilings(address(book.telemetry)), header);
        _requireIncluded(leaves, header.readingsRoot);
        uint256[] memory places = book.placesOf(allocationId);
        uint256[] memory missingSecs = _missingSecs(
            _firstKey(book, allocationId),
            places,
            leaves,
            header.devicesReportingCount
        );
        missingGpuSec = _count(book.uses[allocationId], hourIndex, places, missingSecs);
        require(missingGpuSec != 0, IComputeMarket.Compute_NothingProven(allocationId, hourAt));
        _book(book, allocationId, hourIndex, uint32(missingGpuSec));
    }

    /// @notice See `ComputeMarket.provenGpuSec`.
    function provenGpuSec(Book storage book, uint256 allocationId, uint256 hourAt) external view returns (uint256) {
        Use storage use = book.uses[allocationId];
        if (!use.hasProofs) return 0;
        (Series storage series, ) = book.seriesOf(book.allocations[allocationId].rightId);
        if (hourAt < series.terms.fromAt || hourAt >= series.terms.untilAt) return 0;
        return use.provenGpuSecs[(hourAt - series.terms.fromAt) / EPOCH_SEC];
    }

    /// @dev Adds up the missing seconds of the devices that were not proven for this hour before.
    function _count(
        Use storage use,
        uint256 hourIndex,
        uint256[] memory places,
        uint256[] memory missingSecs
    ) private returns (uint256 gpuSec) {
        for (uint256 i; i < places.length; ++i) {
            uint256 bitIndex = hourIndex * MAX_GPU_COUNT + places[i];
            if (missingSecs[i] == 0 || use.provenPlaces.get(bitIndex)) continue;
            use.provenPlaces.set(bitIndex);
            gpuSec += missingSecs[i];
        }
    }

    /// @dev The hour becomes a run of its own, so that the meter's refund of other hours is shared as before.
    function _book(Book storage book, uint256 allocationId, uint256 hourIndex, uint32 gpuSec) private {
        Use storage use = book.uses[allocationId];
        use.hasProofs = true;
        use.provenGpuSecs[hourIndex] += gpuSec;
        uint256 rightId = book.allocations[allocationId].rightId;
        (Series storage series, uint256 seriesId) = book.seriesOf(rightId);
        Proven storage proven = series.proven[hourIndex];
        proven.gpuSec += gpuSec;
        uint256 priceAssets = rightOf(rightId).priceAssets;
        if (priceAssets == 0) {
            proven.forwardGpuSec += gpuSec;
            series.provenGpuSecs[msg.sender][hourIndex] += gpuSec;
        } else {
            proven.spotAssetSec += uint128(priceAssets * gpuSec);
        }
        series.sales.edges.mark(hourIndex);
        series.sales.edges.mark(hourIndex + 1);
        emit IComputeMarket.HourProven(allocationId, seriesId, series.timeOf(hourIndex), gpuSec);
    }

    /// @dev The index of an hour in which the caller's allocation had its devices, and whose day is not settled.
    function _provableIndex(Book storage book, uint256 allocationId, uint256 hourAt) private view returns (uint256) {
        (Allocation storage allocation, Use storage use) = (book.allocations[allocationId], book.uses[allocationId]);
        require(allocation.isAssigned, IComputeMarket.Compute_NotAssigned(allocationId));
        ComputeBook.requireCaller(allocation.user);
        (Series storage series, ) = book.seriesOf(allocation.rightId);
        (, uint256 untilIndex) = series.hoursOf(allocation.rightId);
        if (use.isStopped) untilIndex = Math.min(untilIndex, use.stoppedFromIndex);
        uint256 fromAt = series.timeOf(Math.max(use.assignedIndex, series.settled.hourIndex));
        // Another series of the lot was settled with the proofs of that moment, so a later one would count twice.
        if (book.lots[series.terms.lotId].sharedDays[hourAt - (hourAt % DAY_SEC)].isTallied) {
            fromAt = Math.max(fromAt, hourAt - (hourAt % DAY_SEC) + DAY_SEC);
        }
        uint256 lastAt = series.timeOf(untilIndex) - EPOCH_SEC;
        require(fromAt <= hourAt && hourAt <= lastAt, IComputeMarket.Compute_BadHour(hourAt, fromAt, lastAt));
        return (hourAt - series.terms.fromAt) / EPOCH_SEC;
    }

    /// @dev The lot and the first device of an allocation's series as one number, by which leaves are ordered.
    function _firstKey(Book storage book, uint256 allocationId) private view returns (uint256) {
        (Series storage series, ) = book.seriesOf(book.allocations[allocationId].rightId);
        return (uint256(LotId.unwrap(series.terms.lotId)) << 32) | series.terms.firstDeviceIndex;
    }

    function _requireFiled(IFilings telemetry, ReportHeader calldata header) private view {
        // A report's struct hash has the words of its header, but for the last.
        bytes memory words = bytes.concat(telemetry.REPORT_TYPEHASH(), abi.encode(header));
        bytes32 reportHash = keccak256(Bytes.slice(words, 0, words.length - 32));
        bytes32 commitment = keccak256(abi.encode(reportHash, header.metersHash, header.submittedAt));
        require(commitment == telemetry.commitments(header.epoch), IComputeMarket.Compute_ReportNotFiled(header.epoch));
    }

    function _requireIncluded(DeviceLeaf[] calldata leaves, bytes32 root) private pure {
        for (uint256 i; i < leaves.length; ++i) {
            bytes32 leafHash = keccak256(abi.encode(keccak256(abi.encode(leaves[i].words))));
            require(
                MerkleProof.verifyCalldata(leaves[i].proof, root, leafHash),
                IComputeMarket.Compute_LeafNotIncluded(_leafIndex(leaves[i]))
            );
        }
    }

    /// @dev What the leaves show as missing of the device at each place; 0 if they say nothing of it.
    function _missingSecs(
        uint256 firstKey,
        uint256[] memory places,
        DeviceLeaf[] calldata leaves,
        uint256 leafCount
    ) private pure returns (uint256[] memory missingSecs) {
        missingSecs = new uint256[](places.length);
        uint256 next; // the first leaf that is not below the device
        for (uint256 i; i < places.length; ++i) {
            uint256 key = firstKey + places[i];
            while (next < leaves.length && _keyOf(leaves[next]) < key) ++next;
            if (next < leaves.length && _keyOf(leaves[next]) == key) {
                missingSecs[i] = Math.saturatingSub(EPOCH_SEC, uint256(leaves[next].words[3]) >> 224);
            } else {
                uint256 belowCount = next == 0 ? 0 : _leafIndex(leaves[next - 1]) + 1;
                uint256 aboveIndex = next == leaves.length ? leafCount : _leafIndex(leaves[next]);
                if (belowCount == aboveIndex) missingSecs[i] = EPOCH_SEC;
            }
        }
    }

    function _leafIndex(DeviceLeaf calldata leaf) private pure returns (uint256) {
        return uint32(uint256(leaf.words[0]) >> 192);
    }

    /// @dev (lotId, deviceIndex) as one number.
    function _keyOf(DeviceLeaf calldata leaf) private pure returns (uint256) {
        return (uint256(uint64(uint256(leaf.words[0]) >> 64)) << 32) | uint32(uint256(leaf.words[2]) >> 32);
    }
}
