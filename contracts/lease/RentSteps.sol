// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {SlotDerivation} from "@openzeppelin/contracts/utils/SlotDerivation.sol";
import {StorageSlot} from "@openzeppelin/contracts/utils/StorageSlot.sol";
import {BPS} from "../units.sol";
import {ILeases} from "./ILeases.sol";
import {STEP_BITS, stepAt} from "./stepBits.sol";

/// @title The steps of a lease's rent as one word, so that an appraisal reads them at the price of one slot.
/// @notice Each step has 24 bits, the first step the lowest: its first period plus one, above 16 bits of its rent. A
/// lease without steps has the word 0.
library RentSteps {
    uint256 private constant MAX_STEP_COUNT = 10;
    uint256 private constant MAX_FREE_COUNT = 6;
    uint256 private constant MONTH_CHANGE_BPS = 250;

    /// @dev The place of a lease's word. The terms have no field for it, because lessees sign them in a fixed form.
    function slotOf(ILeases.Terms storage terms) internal pure returns (StorageSlot.Uint256Slot storage) {
        bytes32 termsSlot;
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            termsSlot := terms.slot
        }
        return StorageSlot.getUint256Slot(SlotDerivation.deriveArray(termsSlot));
    }

    /// @dev The word of steps; reverts unless they are valid for a lease of so many periods. Values and covenants take
    /// a month's rent as a sign of those to come, so rent may be free only at the start, and changes only slowly.
    function pack(ILeases.RentStep[] memory steps, uint256 periodCount) internal pure returns (uint256 stepBits) {
        uint256 count = steps.length;
        require(count != 0 && count <= MAX_STEP_COUNT, ILeases.Lease_BadSteps(count));
        (uint256 paidBps, uint256 beforeIndex) = (BPS, 0);
        for (uint256 i = 0; i < count; ++i) {
            (uint256 index, uint256 rentBps) = (steps[i].fromPeriodIndex, steps[i].rentBps);
            require((i == 0 || index > beforeIndex) && index < periodCount, ILeases.Lease_BadSteps(count));
            if (rentBps == 0) {
                bool isShort = count > 1 && steps[1].fromPeriodIndex <= MAX_FREE_COUNT;
                require(index == 0 && isShort, ILeases.Lease_BadSteps(count));
            } else {
                uint256 changeBps = rentBps > paidBps ? rentBps - paidBps : paidBps - rentBps;
                require(
                    changeBps * BPS <= paidBps * MONTH_CHANGE_BPS * (index - beforeIndex),
                    ILeases.Lease_BadSteps(count)
                );
                paidBps = rentBps;
            }
            beforeIndex = index;
            stepBits |= (((index + 1) << 16) | rentBps) << (i * STEP_BITS);
        }
    }

    /// @dev The base rent of a period by its step, rounded down.
    function rentAt(ILeases.Terms storage terms, uint256 periodIndex) internal view returns (uint256) {
        (uint256 rentBps, ) = stepAt(slotOf(terms).value, periodIndex);
        return (terms.baseRentAssets * rentBps) / BPS;
    }
}
