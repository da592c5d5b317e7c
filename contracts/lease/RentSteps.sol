// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SlotDerivation} from "@openzeppelin/contracts/utils/SlotDerivation.sol";
import {StorageSlot} from "@openzeppelin/contracts/utils/StorageSlot.sol";
import {BPS} from "../units.sol";
import {ILeases} from "./ILeases.sol";

/// @title The steps of a lease's rent as one word, so that an appraisal reads them at the price of one slot.
/// @notice Each step has 24 bits, the first step the lowest: its first period plus one, above 16 bits of its rent. A
/// lease without steps has the word 0.
library RentSteps {
    uint256 private constant MAX_STEP_COUNT = 10;
    uint256 private constant STEP_BITS = 24;

    /// @dev The place of a lease's word. The terms have no field for it, because lessees sign them in a fixed form.
    function slotOf(ILeases.Terms storage terms) internal pure returns (StorageSlot.Uint256Slot storage) {
        bytes32 termsSlot;
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            termsSlot := terms.slot
        }
        return StorageSlot.getUint256Slot(SlotDerivation.deriveArray(termsSlot));
    }

    /// @dev The word of steps; reverts unless they are valid for a lease of so many periods.
    function pack(ILeases.RentStep[] memory steps, uint256 periodCount) internal pure returns (uint256 stepBits) {
        uint256 count = steps.length;
        require(count != 0 && count <= MAX_STEP_COUNT && steps[count - 1].rentBps != 0, ILeases.Lease_BadSteps(count));
        uint256 nextIndex = periodCount;
        for (uint256 i = count; i != 0; --i) {
            ILeases.RentStep memory step = steps[i - 1];
            require(step.fromPeriodIndex < nextIndex, ILeases.Lease_BadSteps(count));
            nextIndex = step.fromPeriodIndex;
            stepBits = (stepBits << STEP_BITS) | ((nextIndex + 1) << 16) | step.rentBps;
        }
    }

    /// @dev A period's part of the base rent, and the period in which the next step begins: the greatest number if
    /// none does.
    function stepAt(uint256 stepBits, uint256 periodIndex) internal pure returns (uint256 rentBps, uint256 nextIndex) {
        for (rentBps = BPS; stepBits != 0; stepBits >>= STEP_BITS) {
            unchecked {
                nextIndex = uint8(stepBits >> 16) - 1;
            }
            if (nextIndex > periodIndex) return (rentBps, nextIndex);
            rentBps = uint16(stepBits);
        }
        nextIndex = type(uint256).max;
    }

    /// @dev Like `stepAt`, with the lowest part of this period and all later ones.
    function lowestFrom(
        uint256 stepBits,
        uint256 periodIndex
    ) internal pure returns (uint256 rentBps, uint256 nextIndex) {
        (rentBps, nextIndex) = stepAt(stepBits, periodIndex);
        for (; stepBits != 0; stepBits >>= STEP_BITS) {
            if (uint8(stepBits >> 16) > nextIndex && uint16(stepBits) < rentBps) rentBps = uint16(stepBits);
        }
    }

    /// @dev The mean part of the base rent over a term, rounded down.
    function meanBps(uint256 stepBits, uint256 periodCount) internal pure returns (uint256) {
        if (stepBits == 0) return BPS;
        uint256 sumBps;
        for (uint256 i = 0; i < periodCount;) {
            (uint256 rentBps, uint256 nextIndex) = stepAt(stepBits, i);
            sumBps += rentBps * (Math.min(nextIndex, periodCount) - i);
            i = nextIndex;
        }
        return sumBps / periodCount;
    }

    /// @dev The base rent of a period by its step, rounded down.
    function rentAt(ILeases.Terms storage terms, uint256 periodIndex) internal view returns (uint256) {
        (uint256 rentBps, ) = stepAt(slotOf(terms).value, periodIndex);
        return (terms.baseRentAssets * rentBps) / BPS;
    }
}
