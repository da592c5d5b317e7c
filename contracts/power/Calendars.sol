// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// The epochs for which a lot is committed. The bits answer for many hours at once.
struct Calendar {
    mapping(uint256 epoch => uint256) commitmentIds;
    mapping(uint256 wordIndex => uint256) takenBits;
    mapping(uint256 wordIndex => uint256) minedBits;
}

using Calendars for Calendar global;

/// @title Keeps the calendar of a lot.
library Calendars {
    uint256 private constant WORD_BIT_COUNT = 256;

    /// @dev Gives free epochs to a commitment, or takes them back from it if `commitmentId` is 0.
    function turn(
        Calendar storage calendar,
        uint256 fromEpoch,
        uint256 untilEpoch,
        uint256 commitmentId,
        bool isMining
    ) internal {
        for (uint256 epoch = fromEpoch; epoch < untilEpoch; ++epoch) {
            calendar.commitmentIds[epoch] = commitmentId;
            uint256 bit = 1 << (epoch % WORD_BIT_COUNT);
            calendar.takenBits[epoch / WORD_BIT_COUNT] ^= bit;
            if (isMining) calendar.minedBits[epoch / WORD_BIT_COUNT] ^= bit;
        }
    }

    /// @dev The bits of the 256 epochs from one on.
    function bitsFrom(Calendar storage calendar, uint256 epoch, bool isMiningOnly) internal view returns (uint256) {
        mapping(uint256 => uint256) storage words = isMiningOnly ? calendar.minedBits : calendar.takenBits;
        (uint256 wordIndex, uint256 place) = (epoch / WORD_BIT_COUNT, epoch % WORD_BIT_COUNT);
        return (words[wordIndex] >> place) | (words[wordIndex + 1] << (WORD_BIT_COUNT - place));
    }

    /// @dev The first taken epoch from `epoch` on; `untilEpoch` or a later one if none before it is taken.
    function firstTaken(
        Calendar storage calendar,
        uint256 epoch,
        uint256 untilEpoch,
        bool isMiningOnly
    ) internal view returns (uint256) {
        mapping(uint256 => uint256) storage words = isMiningOnly ? calendar.minedBits : calendar.takenBits;
        while (epoch < untilEpoch) {
            uint256 bits = words[epoch / WORD_BIT_COUNT] >> (epoch % WORD_BIT_COUNT);
            if (bits & 1 != 0) break;
            epoch += bits == 0 ? WORD_BIT_COUNT - (epoch % WORD_BIT_COUNT) : 1;
        }
        return epoch;
    }
}
