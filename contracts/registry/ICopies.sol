// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId} from "../units.sol";
import {IRegistry} from "./IRegistry.sol";

/// @title Proves duplicates of devices in lots whose devices were swapped since.
interface ICopies {
    /// @notice Like `IRegistry.proveDuplicate`, for lots that were swapped since the device came into them. The leaves
    /// show with which root it came.
    /// @param a The device's leaves in the roots of one lot, the oldest first. As long as no root is left out, they
    /// show that the device was in the lot all the time. The first leaf may be that of another device, at the same
    /// index of an earlier root: it shows that the device came in after that root.
    /// @param b The same device in another lot.
    function proveCopy(
        IRegistry.Identified[] calldata a,
        IRegistry.Identified[] calldata b,
        address bountyTo
    ) external returns (LotId faultLotId);
}
