// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IAccessManaged} from "@openzeppelin/contracts/access/manager/IAccessManaged.sol";
import {IAccessManager} from "@openzeppelin/contracts/access/manager/IAccessManager.sol";

import {IReports} from "../telemetry/IReports.sol";
import {EPOCH_SEC} from "../units.sol";
import {Faults} from "./Faults.sol";

/// @title Takes the place of a deployment's older Faults, and does not punish again what that one has punished.
///
/// Assumptions
/// - The older contract loses both of its roles in the transaction in which this one gets them.
///
/// Halts
/// - The older contract shows whom it slashed, but not which faults halted. Each halt slashed more than f signers, and
///   was for an epoch that had begun before the roles moved. A fault that meets both conditions does not halt here.
/// - So a report of such an epoch does not halt if its signers were slashed before they submitted it. It needs a
///   dispute.
contract NextFaults is Faults {
    /// @notice The contract whose place this one takes.
    Faults public immutable replaced;

    constructor(Faults replaced_) Faults(replaced_.telemetry(), replaced_.registry(), replaced_.bonds()) {
        replaced = replaced_;
    }

    /// @notice Whether the signer was slashed for this fault, here or by the replaced contract.
    function isProven(bytes32 faultId) public view override returns (bool) {
        return super.isProven(faultId) || replaced.isProven(faultId);
    }

    function _mayHalt(
        Kind kind,
        Config calldata config,
        IReports.Report calldata report
    ) internal view override returns (bool) {
        if (uint256(report.epoch) * EPOCH_SEC > _tookOverAt()) return true;
        uint256 slashedCount;
        for (uint256 i; i < config.oracles.length; ++i) {
            if (replaced.isProven(faultIdOf(kind, report.configDigest, report.epoch, config.oracles[i])))
                ++slashedCount;
        }
        return slashedCount <= config.faultyCount;
    }

    /// @dev When this contract got the role that halts.
    function _tookOverAt() private view returns (uint48 sinceAt) {
        IAccessManager authority = IAccessManager(IAccessManaged(address(telemetry)).authority());
        uint64 roleId = authority.getTargetFunctionRole(address(telemetry), IReports.halt.selector);
        (sinceAt, , , ) = authority.getAccess(roleId, address(this));
    }
}
