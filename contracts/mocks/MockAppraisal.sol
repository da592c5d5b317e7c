// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IAppraisal} from "../facility/IAppraisal.sol";
import {IRegistry} from "../registry/IRegistry.sol";
import {LotId} from "../units.sol";

/// @title A facility's registry.
interface IRegistered {
    function registry() external view returns (IRegistry);
}

/// @title An appraisal that returns the values that a test sets.
contract MockAppraisal is IAppraisal {
    error MockAppraisal_NoEnergy(uint64 fromAt, uint64 untilAt);

    struct Value {
        uint256 valueAssets;
        uint256 hardwareAssets;
        uint64 computedAt;
        uint32 maxAgeSec;
    }

    struct LotAssets {
        uint256 exitAssets;
        uint256 entryAssets;
    }

    mapping(address facility => Value) public valueOf;
    mapping(LotId lotId => LotAssets) public lotAssets;
    mapping(LotId lotId => bool) private _isValued;
    mapping(LotId lotId => mapping(uint64 dayAt => uint16)) public coverageBps;
    mapping(uint64 fromAt => mapping(uint64 untilAt => uint256)) private _pueE4;

    function setValue(address facility, Value calldata value) external {
        valueOf[facility] = value;
    }

    function setLotAssets(LotId lotId, uint256 exitAssets, uint256 entryAssets) external {
        lotAssets[lotId] = LotAssets(exitAssets, entryAssets);
        _isValued[lotId] = true;
    }

    function setCoverage(LotId lotId, uint64 dayAt, uint16 coverageBps_) external {
        coverageBps[lotId][dayAt] = coverageBps_;
    }

    function setPue(uint64 fromAt, uint64 untilAt, uint256 pueE4_) external {
        _pueE4[fromAt][untilAt] = pueE4_;
    }

    /// @dev The entry value that the test has set; until then the cost, from the registry of the facility that asks.
    function bookAssets(LotId lotId) external view returns (uint256) {
        if (_isValued[lotId]) return lotAssets[lotId].entryAssets;
        return IRegistered(msg.sender).registry().lot(lotId).costAssets;
    }

    function workingShareBps(LotId) external pure returns (uint16) {
        return 10_000;
    }

    function pueE4(LotId[] calldata, uint64 fromAt, uint64 untilAt) external view returns (uint256 pueE4_) {
        pueE4_ = _pueE4[fromAt][untilAt];
        require(pueE4_ != 0, MockAppraisal_NoEnergy(fromAt, untilAt));
    }
}
