// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId, NodeId, SiteId} from "../units.sol";

/// @title The interface of the hardware registry for other contracts.
interface IRegistry {
    struct Lot {
        SiteId siteId;
        address operator;
        uint32 gpuCount;
        uint32 tdpW; // of one GPU of the lot's model
        bytes32 modelId;
        uint256 costAssets; // acquisition cost of the whole lot, in units of the dollar token
        uint64 commissionedAt;
        bytes32 identityRoot; // Merkle tree of (index, identity anchor, node key hash)
    }

    /// A leaf of a lot's identity tree, with its Merkle proof.
    struct Identified {
        LotId lotId;
        uint32 deviceIndex;
        bytes32 anchor;
        bytes32 nodeKeyHash;
        bytes32[] proof;
    }

    /// The reason why a lot was frozen: one device is in this lot and in another live lot, or twice in this lot.
    struct Duplicate {
        LotId injuredLotId;
        bytes32 anchor;
        address bountyTo;
        uint64 provenAt; // 0 if no duplicate was ever proven
        address lienHolder; // of the lot at fault when it was proven
        uint64 rootIndex; // of the root, of the lot at fault, that the device is in
    }

    /// @notice A registered lot; reverts with `Registry_UnknownLot` otherwise.
    function lot(LotId lotId) external view returns (Lot memory);

    /// @notice The evidence class in force now: the highest k for which all levels 1 … k are in force. 4 is the best. 0
    /// for a lot that was never attested, or is frozen or retired.
    function evidenceClass(LotId lotId) external view returns (uint8);

    /// @notice The evidence class that values use. It is `evidenceClass`, except that a level counts for 14 days after
    /// a swap or a move voided it, at most until it would have expired. A revocation, a freeze and a retirement act at
    /// once.
    function valuedEvidenceClass(LotId lotId) external view returns (uint8);

    /// @notice How often a lot was frozen, or a level of its evidence revoked, while `holder` had its lien.
    function setbackCount(address holder) external view returns (uint256);

    /// @notice The holder of the lot's single lien, or zero.
    function lienHolder(LotId lotId) external view returns (address);

    /// @notice ISO 3166-1 alpha-2 code of the lot's site.
    function country(LotId lotId) external view returns (bytes2);

    /// @notice Whether the lot is frozen: a device of it was proven to be somewhere else too, and the freeze was not
    /// ended.
    function isFrozen(LotId lotId) external view returns (bool);

    /// @notice Whether the lot's operator has retired it. That is permanent.
    function isRetired(LotId lotId) external view returns (bool);

    /// @notice The last duplicate for which the lot was found at fault; `provenAt` is 0 if there was none.
    function duplicateOf(LotId lotId) external view returns (Duplicate memory);

    /// @notice The number of nodes ever registered. A node exists if its id is from 1 to this number.
    function nodeCount() external view returns (uint64);

    /// @notice Whether the point is the public key that the node was registered with, revoked or not.
    function isNodeKey(NodeId nodeId, bytes32 publicX, bytes32 publicY) external view returns (bool);

    /// @notice How long a lot still answers for its former devices after a swap or its retirement.
    function formerRootSec() external view returns (uint64);

    /// @notice Shows that one device is in two lots at once, or at two indices of one lot, and freezes the lot at
    /// fault. At least one lot must have level 1 in force, or a lien must bind the device. A root that was replaced, or
    /// retired with its lot, counts for `formerRootSec` longer, with the levels that were in force at its end.
    /// @param bountyTo Receives the bounty; stored for the contract that slashes the operator's bond.
    function proveDuplicate(
        Identified calldata a,
        Identified calldata b,
        address bountyTo
    ) external returns (LotId faultLotId);

    /// @notice Takes the lien that the lot's operator offered to the caller.
    function takeLien(LotId lotId) external;

    /// @notice Releases the caller's lien.
    function releaseLien(LotId lotId) external;

    /// @notice Releases the caller's lien and offers it to `to`. `to` has it only once it takes it, so nobody becomes a
    /// lien holder without consent.
    function passLien(LotId lotId, address to) external;

    /// @notice Sells a lot: `to` becomes its operator, and the lien ends. The caller must hold the lot's lien, or
    /// operate a lot whose lien is neither held nor offered.
    function passLot(LotId lotId, address to) external;
}
