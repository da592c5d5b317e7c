// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId} from "../units.sol";

/// @title What a creditor asks the bonds before it lends on a lot.
interface IBonded {
    /// @notice Whether the bond of the lot's current operator holds the required sum, without money that is unbonding.
    /// A lien keeps that sum in the bond. False while a proven duplicate of the lot is not slashed, because that slash
    /// would pay an earlier creditor.
    function isBonded(LotId lotId) external view returns (bool);
}
