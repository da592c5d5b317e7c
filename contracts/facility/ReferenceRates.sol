// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AccessManaged} from "@openzeppelin/contracts/access/manager/AccessManaged.sol";
import {Checkpoints} from "@openzeppelin/contracts/utils/structs/Checkpoints.sol";

/// @title The published interest rates that floating coupons follow, such as SOFR.
/// @notice A rate counts from the second after its publication until the next one. So the rate of a past time never
/// changes, no period needs a transaction to be fixed, and a missing publication blocks nothing.
/// Roles. The access manager's publisher is trusted with each floating coupon between its floor and its cap.
contract ReferenceRates is AccessManaged {
    using Checkpoints for Checkpoints.Trace208;

    int32 private constant WHOLE_E7 = 1e7;

    /// Each value has the time of its publication above the 32 bits of the rate.
    mapping(bytes32 indexId => Checkpoints.Trace208) private _rates;

    /// `rateE7` is for a year; 10,000,000 is 100 %.
    event RatePublished(bytes32 indexed indexId, int32 rateE7);

    /// The index has no name, or the rate is not between −100 % and 100 %.
    error Rates_BadRate(bytes32 indexId, int32 rateE7);

    constructor(address authority_) AccessManaged(authority_) {}

    /// @notice Publishes the rate of an index for all interest periods that start later.
    function publish(bytes32 indexId, int32 rateE7) external restricted {
        require(indexId != 0 && rateE7 > -WHOLE_E7 && rateE7 < WHOLE_E7, Rates_BadRate(indexId, rateE7));
        _rates[indexId].push(uint48(block.timestamp), (uint208(block.timestamp) << 32) | uint32(rateE7));
        emit RatePublished(indexId, rateE7);
    }

    /// @notice The last rate that was published before a time, however old. Both results are 0 if there is none.
    function rateBefore(bytes32 indexId, uint48 timeAt) external view returns (int32 rateE7, uint64 publishedAt) {
        if (timeAt == 0) return (0, 0);
        uint208 word = _rates[indexId].upperLookupRecent(timeAt - 1);
        return (int32(uint32(word)), uint64(word >> 32));
    }
}
