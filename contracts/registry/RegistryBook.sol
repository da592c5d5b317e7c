// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Checkpoints} from "@openzeppelin/contracts/utils/structs/Checkpoints.sol";

import {LotId} from "../units.sol";
import {IRegistry} from "./IRegistry.sol";

/// One level of a lot's evidence: 1 serials inventoried · 2 attested by the vendor · 3 an independent power meter ·
/// 4 an on-site audit.
struct Attestation {
    address auditor;
    uint64 expiresAt;
    bytes32 evidenceHash;
}

// Root indexes number all roots of all lots by age, from 1.
struct Standing {
    uint40 rootIndex; // of the lot's root
    uint40 firstRootIndex; // of the root at its registration, or of the one after the youngest that was struck
    uint40 evidencedAt; // when level 1 or 2 was first attested
    uint40 lienCount; // number of liens ever taken on it
    uint40 changeCount; // swaps, moves, and node revocations at former sites
    uint40 revokedCount; // node revocations of the site's operator when the lot came there
    bool isFrozen;
    bool isRetired;
}

/// A former identity root: one that was replaced by a swap, or that of a retired lot. All fields are as of the
/// root's latest end.
struct Former {
    uint40 rootIndex;
    uint40 endCount; // number of roots at its end: no younger root was ever in use beside it
    uint40 endedAt;
    uint40 firstIndex; // of the lot's youngest root that had level 1
    uint40 secondIndex; // of the lot's youngest root that had level 2
    bool isProven; // it, or its lot, was proven at fault: it cannot be at fault again
}

/// The hold of a lien on the devices of a root. Nothing that the operator does changes it while the lien lasts.
struct Binding {
    uint40 lienIndex; // 0: none
    uint40 rootIndex; // the root's first under this lien, if it was swapped out and in again
    uint40 fromCount; // number of roots when the binding began
}

/// The evidence of devices that stay in a lot over swaps: the youngest former root that had each level, and until
/// when the level counts.
struct Kept {
    uint40 endedAt; // end of the latest root that had level 1
    uint40 firstIndex;
    uint40 secondIndex;
    uint64 firstUntilAt;
    uint64 secondUntilAt;
}

/// The end of a lien, and the number of roots at that time.
struct LienEnd {
    uint64 endedAt;
    uint64 rootCount;
}

struct Sale {
    uint48 soldAt;
    uint48 rootCount;
    address seller; // the operator until then
}

struct Lien {
    address offeredTo;
    address holder;
    uint40 fromCount; // number of roots when it began to bind the root in use; 0: it does not
}

/// The registry's record of lots, which the proofs of duplicates share.
struct Book {
    mapping(LotId => IRegistry.Lot) lots;
    mapping(LotId => mapping(uint8 level => Attestation)) attestations;
    mapping(LotId => Standing) standings;
    mapping(LotId => mapping(bytes32 identityRoot => Former)) formers;
    mapping(LotId => mapping(bytes32 identityRoot => Binding)) bindings; // stored when a root ends
    // These two histories only grow. An entry has a root's index as its key, and in its value above a second number.
    mapping(LotId => mapping(bytes32 identityRoot => Checkpoints.Trace160)) ended; // each use of a root; its `endCount`
    mapping(LotId => Checkpoints.Trace160) attested; // each root that had level 1 or 2; when it first had
    mapping(LotId => Kept) kept;
    mapping(LotId => IRegistry.Duplicate) duplicates;
    mapping(LotId => uint64) tenureAtFault;
    mapping(LotId => uint64) tenureAtProof;
    mapping(LotId => Lien) liens;
    mapping(LotId => mapping(uint256 lienIndex => LienEnd)) lienEnds;
    mapping(LotId => Sale[]) sales;
    uint64 rootCount;
}

/// @title Reads the registry's book, for the registry and the proofs of duplicates.
library RegistryBooks {
    error Registry_UnknownLot(LotId lotId);
    error Registry_Frozen(LotId lotId);

    function requireLot(Book storage book, LotId lotId) internal view returns (IRegistry.Lot storage entry) {
        entry = book.lots[lotId];
        require(entry.gpuCount != 0, Registry_UnknownLot(lotId));
    }

    function isInForce(Book storage book, LotId lotId, uint8 level) internal view returns (bool) {
        Standing storage standing = book.standings[lotId];
        return !standing.isFrozen && !standing.isRetired && book.attestations[lotId][level].expiresAt > block.timestamp;
    }

    /// @dev The number of sales up to a time, or before a root, given by its index. A binary search, because anyone can
    /// make many sales.
    function tenureBy(Sale[] storage sales, uint256 key, bool isTime) internal view returns (uint256 index) {
        uint256 end = sales.length;
        while (index < end) {
            uint256 middle = (index + end) / 2;
            Sale storage sale = sales[middle];
            if (isTime ? sale.soldAt <= key : sale.rootCount < key) index = middle + 1;
            else end = middle;
        }
    }
}
