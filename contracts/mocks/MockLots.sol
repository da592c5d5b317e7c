// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IRegistry} from "../registry/IRegistry.sol";
import {ITenures} from "../registry/ITenures.sol";
import {LotId, NodeId} from "../units.sol";

/// @title A registry with the lots that a test sets.
contract MockLots is IRegistry, ITenures {
    error Registry_UnknownLot(LotId lotId);

    mapping(LotId lotId => Lot) private _lots;
    mapping(LotId lotId => address) public lienHolder;
    mapping(LotId lotId => bool) public isRetired;
    mapping(LotId lotId => uint64) public tenureOf;
    bytes2 private _country = "DE";

    function setLot(LotId lotId, Lot calldata lot_) external {
        _lots[lotId] = lot_;
    }

    function setRetired(LotId lotId) external {
        isRetired[lotId] = true;
    }

    function setCountry(bytes2 country_) external {
        _country = country_;
    }

    function takeLien(LotId lotId) external {
        lienHolder[lotId] = msg.sender;
    }

    function releaseLien(LotId lotId) external {
        delete lienHolder[lotId];
    }

    function passLien(LotId lotId, address to) external {
        lienHolder[lotId] = to;
    }

    function passLot(LotId lotId, address to) external {
        ++tenureOf[lotId];
        _lots[lotId].operator = to;
        delete lienHolder[lotId];
    }

    function lot(LotId lotId) external view returns (Lot memory) {
        require(_lots[lotId].operator != address(0), Registry_UnknownLot(lotId));
        return _lots[lotId];
    }

    function evidenceClass(LotId) external pure returns (uint8) {
        return 0;
    }

    function setbackCount(address) external pure returns (uint256) {
        return 0;
    }

    function valuedEvidenceClass(LotId) external pure returns (uint8) {
        return 0;
    }

    function isFrozen(LotId) external pure returns (bool) {
        return false;
    }

    function formerRootSec() external pure returns (uint64) {
        return 30 days;
    }

    function tenureAt(LotId lotId, uint256) external view returns (uint64, address) {
        return (tenureOf[lotId], _lots[lotId].operator);
    }

    function tenureAtFault(LotId) external pure returns (uint64) {
        return 0;
    }

    function tenureAtProof(LotId) external pure returns (uint64) {
        return 0;
    }

    function duplicateOf(LotId) external pure returns (Duplicate memory duplicate) {}

    function nodeCount() external pure returns (uint64) {
        return 0;
    }

    function isNodeKey(NodeId, bytes32, bytes32) external pure returns (bool) {
        return false;
    }

    function proveDuplicate(Identified calldata, Identified calldata, address) external pure returns (LotId) {
        revert Registry_UnknownLot(LotId.wrap(0));
    }

    function country(LotId) external view returns (bytes2) {
        return _country;
    }
}

/// @title A factory that created the accounts that a test names.
contract MockFactory {
    mapping(address account => bool) public isFacility;

    function add(address account) external {
        isFacility[account] = true;
    }
}
