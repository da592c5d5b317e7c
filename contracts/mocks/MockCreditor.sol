// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {ICreditor, LOSS_OPEN} from "../registry/ICreditor.sol";
import {IRegistry} from "../registry/IRegistry.sol";
import {LotId} from "../units.sol";

/// @title A lien holder whose seniors' loss a test sets.
contract MockCreditor is ICreditor {
    address public asset;
    uint256 public exposureAssets = type(uint256).max;
    uint256 public seniorLossAssets = LOSS_OPEN;

    function takeLien(IRegistry registry, LotId lotId) external {
        registry.takeLien(lotId);
    }

    function setSeniorLoss(uint256 assets) external {
        seniorLossAssets = assets;
    }
}
