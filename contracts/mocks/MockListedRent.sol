// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {addMonths} from "../calendar.sol";
import {ILeases} from "../lease/ILeases.sol";
import {LeaseId, LotId} from "../units.sol";
import {MockRent} from "./MockFacilityWorld.sol";

/// @title Adds firm take-or-pay leases that a facility can list, and that a sale can end.
contract MockListedRent is MockRent {
    struct Term {
        uint64 startAt;
        uint32 endCount;
        uint32 settledCount;
        uint128 rentAssets;
    }

    address private immutable _factory;
    address private immutable _asset;
    mapping(LeaseId leaseId => Term) private _terms;

    constructor(address factory_, address asset) {
        (_factory, _asset) = (factory_, asset);
    }

    function setTerm(LeaseId leaseId, Term calldata term) external {
        _terms[leaseId] = term;
    }

    function takeRent(LeaseId leaseId) external {
        payeeOf[leaseId] = msg.sender;
    }

    function assign(LeaseId leaseId, address payee) external {
        payeeOf[leaseId] = payee;
    }

    // solhint-disable no-empty-blocks
    function foreclose(LotId) external pure {}

    function endSubordinate(LeaseId) external pure {}
    // solhint-enable no-empty-blocks

    function factory() external view override returns (address) {
        return _factory;
    }

    function isIntact(LotId lotId, LeaseId leaseId) external view returns (bool) {
        return leaseOf[lotId] == leaseId;
    }

    function arrearsAssets(LeaseId) external pure returns (uint256) {
        return 0;
    }

    function lease(LeaseId leaseId) external view returns (ILeases.Terms memory terms, ILeases.Status memory status) {
        Term storage term = _terms[leaseId];
        (terms.asset, terms.startAt, terms.exit.minPeriodCount) = (_asset, term.startAt, term.endCount);
        (status.endCount, status.settledCount) = (term.endCount, term.settledCount);
    }

    function standing(LeaseId leaseId) external view returns (ILeases.Standing memory answer) {
        (answer.endCount, answer.settledCount) = (_terms[leaseId].endCount, _terms[leaseId].settledCount);
    }

    function periodAt(LeaseId leaseId, uint32 periodIndex) external view returns (uint256 fromAt, uint256 untilAt) {
        uint256 startAt = _terms[leaseId].startAt;
        return (addMonths(startAt, periodIndex), addMonths(startAt, periodIndex + 1));
    }

    function rentAt(LeaseId leaseId, uint32) external view returns (uint256) {
        return _terms[leaseId].rentAssets;
    }

    function unsettledUntilAt(LeaseId leaseId) external view override returns (uint256) {
        Term storage term = _terms[leaseId];
        return term.settledCount < term.endCount ? addMonths(term.startAt, term.endCount) : 0;
    }
}
