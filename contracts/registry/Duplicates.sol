// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

import {LotId} from "../units.sol";
import {Identity} from "./Identity.sol";
import {IRegistry} from "./IRegistry.sol";
import {NO_TENURE} from "./ITenures.sol";
import {Book, Former, Kept, LienEnd, RegistryBooks, Sale, Standing} from "./RegistryBook.sol";

/// @title Decides which lot is at fault for a device that is in two, and keeps the history that this needs.
///
/// - A device that is in two lots at once, of which one has level 1 in force, freezes the lot at fault. That is the lot
///   without level 2 in force if the other has it, then the lot without level 1 if the other has it, else the lot into
///   which the device came later. A frozen lot has no level in force, so it puts no other lot at fault. A level that an
///   auditor revokes still counts here for 7 days, so that another auditor can attest it again.
/// - A device came into a lot with the first root that has it. If the lot was swapped since and the decision depends on
///   that root, it has to be shown (`proveCopy`). In doubt no lot is frozen.
/// - A lot answers for its former root for 30 days after a swap or its retirement, with the levels at the root's end.
///   So an operator cannot escape by a swap while the proof is on its way.
/// - Devices that are swapped out of a lot under a lien stay bound until 30 days after the lien's end. Another lot that
///   takes them in is at fault.
/// - The buyer of a lot is not to blame for duplicates that began before the sale, nor the seller for those that began
///   after it.
library Duplicates {
    using RegistryBooks for Book;

    /// A device in a lot, for the proof of a duplicate: since when it is there, and how well that is attested.
    struct Side {
        LotId lotId;
        bytes32 root;
        uint256 rootIndex;
        uint256 endCount; // number of roots at the root's end; the maximum if it is in use
        uint256 boundCount; // number of roots when no lien bound the device any more
        uint256 atLeastIndex; // the device came into the lot with this root or a later one
        uint256 atMostIndex; // … and with this root or an earlier one
        uint256 firstIndex; // of the lot's youngest root that had level 1
        uint256 secondIndex;
        bool isFormer;
    }

    uint64 internal constant FORMER_ROOT_SEC = 30 days;
    // How long after a swap the lot's operator has time to show a device in the former root.
    uint64 private constant DOUBT_SEC = 3 days;
    // How long a revoked level still counts in the decision which of two lots is at fault.
    uint64 private constant REVOKED_SEC = 7 days;

    event DuplicateProven(
        LotId indexed lotId,
        LotId indexed injuredLotId,
        bytes32 indexed anchor,
        address bountyTo,
        address lienHolder
    );

    error Registry_BadProof(LotId lotId, uint32 deviceIndex, uint32 gpuCount);
    error Registry_OtherDevice(bytes32 anchor, bytes32 otherAnchor);
    error Registry_OneDevice(LotId lotId, uint32 deviceIndex);
    error Registry_Unattested(LotId lotId, LotId otherLotId);
    error Registry_NeverBeside(LotId lotId, LotId otherLotId);
    error Registry_InDoubt(LotId lotId, uint256 untilAt, uint256 nowAt);
    error Registry_Undecided(LotId lotId, bytes32 anchor);
    error Registry_BadStay(LotId lotId, uint256 leafIndex);

    /// @dev See `IRegistry.proveDuplicate`.
    function prove(
        Book storage book,
        IRegistry.Identified calldata a,
        IRegistry.Identified calldata b,
        address bountyTo
    ) internal returns (LotId) {
        _requireDoubled(a, b);
        return _freeze(book, _sideOf(book, a), _sideOf(book, b), a.anchor, bountyTo);
    }

    /// @dev See `ICopies.proveCopy`.
    function proveCopy(
        Book storage book,
        IRegistry.Identified[] calldata a,
        IRegistry.Identified[] calldata b,
        address bountyTo
    ) internal returns (LotId) {
        IRegistry.Identified calldata last = a[a.length - 1];
        _requireDoubled(last, b[b.length - 1]);
        return _freeze(book, _sideSince(book, a), _sideSince(book, b), last.anchor, bountyTo);
    }

    /// @dev Stores the evidence of a root that ends: its lot still answers for it, and devices that stay keep their
    /// levels. A frozen lot has no levels, and its root counts as proven at fault already.
    function endRoot(Book storage book, LotId lotId, bytes32 root) internal {
        Standing storage standing = book.standings[lotId];
        uint40 nowAt = uint40(block.timestamp);
        Former storage former = book.formers[lotId][root];
        (former.rootIndex, former.endCount, former.endedAt) = (standing.rootIndex, uint40(book.rootCount), nowAt);
        (former.firstIndex, former.secondIndex) = (
            uint40(_levelIndex(book, lotId, 1)),
            uint40(_levelIndex(book, lotId, 2))
        );
        former.lienIndex = book.liens[lotId].holder == address(0) ? 0 : standing.lienCount;
        former.isProven = standing.isFrozen;
        if (standing.isFrozen) {
            delete book.kept[lotId];
            return;
        }
        Kept storage kept = book.kept[lotId];
        if (book.isInForce(lotId, 1)) {
            (kept.firstIndex, kept.firstUntilAt) = (standing.rootIndex, book.attestations[lotId][1].expiresAt);
            kept.endedAt = nowAt;
        }
        if (book.isInForce(lotId, 2)) {
            (kept.secondIndex, kept.secondUntilAt) = (standing.rootIndex, book.attestations[lotId][2].expiresAt);
        }
    }

    /// @dev Lets a revoked level count in duplicates for a while longer. Otherwise one auditor could revoke a lot's
    /// attestation, attest a copy of the lot, and take the operator's bond before another auditor can act.
    function keepRevoked(Book storage book, LotId lotId, uint8 level) internal {
        Kept storage kept = book.kept[lotId];
        uint64 untilAt = uint64(block.timestamp) + REVOKED_SEC;
        bool isInForce = book.isInForce(lotId, level);
        uint64 expiresAt = book.attestations[lotId][level].expiresAt;
        if (level == 1) {
            if (isInForce) (kept.firstIndex, kept.firstUntilAt) = (book.standings[lotId].rootIndex, expiresAt);
            if (kept.firstUntilAt > untilAt) kept.firstUntilAt = untilAt;
        } else if (level == 2) {
            if (isInForce) (kept.secondIndex, kept.secondUntilAt) = (book.standings[lotId].rootIndex, expiresAt);
            if (kept.secondUntilAt > untilAt) kept.secondUntilAt = untilAt;
        }
    }

    // Internal

    function _requireDoubled(IRegistry.Identified calldata a, IRegistry.Identified calldata b) private pure {
        require(a.anchor == b.anchor, Registry_OtherDevice(a.anchor, b.anchor));
        require(a.lotId != b.lotId || a.deviceIndex != b.deviceIndex, Registry_OneDevice(a.lotId, a.deviceIndex));
    }

    /// @dev The side of a duplicate that a leaf shows: the root that the leaf is in, which is in use or ended not long
    /// ago, and the evidence for it.
    function _sideOf(Book storage book, IRegistry.Identified calldata device) private view returns (Side memory side) {
        LotId lotId = device.lotId;
        IRegistry.Lot storage entry = book.requireLot(lotId);
        uint32 gpuCount = entry.gpuCount;
        bytes32 root = Identity.rootOf(device, gpuCount);
        Standing storage standing = book.standings[lotId];
        (side.lotId, side.root, side.atLeastIndex) = (lotId, root, standing.firstRootIndex);
        if (root == entry.identityRoot && !standing.isRetired) {
            side.rootIndex = standing.rootIndex;
            side.endCount = side.boundCount = type(uint256).max;
            (side.firstIndex, side.secondIndex) = (_levelIndex(book, lotId, 1), _levelIndex(book, lotId, 2));
        } else {
            Former memory former = book.formers[lotId][root];
            LienEnd memory end = LienEnd(former.endedAt, former.endCount);
            if (former.lienIndex != 0) {
                end = book.lienEnds[lotId][former.lienIndex];
                if (end.endedAt == 0) end = LienEnd(uint64(block.timestamp), type(uint64).max); // still held
            }
            require(
                former.rootIndex != 0 && !former.isProven && end.endedAt + FORMER_ROOT_SEC > block.timestamp,
                Registry_BadProof(lotId, device.deviceIndex, gpuCount)
            );
            (side.rootIndex, side.isFormer) = (former.rootIndex, true);
            (side.endCount, side.boundCount) = (former.endCount, end.rootCount);
            (side.firstIndex, side.secondIndex) = (former.firstIndex, former.secondIndex);
        }
        side.atMostIndex = side.rootIndex;
    }

    /// @dev Like `_sideOf` for the last leaf. The leaves before it narrow down when the device came into the lot.
    function _sideSince(
        Book storage book,
        IRegistry.Identified[] calldata stay
    ) private view returns (Side memory side) {
        uint256 i = stay.length - 1;
        side = _sideOf(book, stay[i]);
        uint32 gpuCount = book.lots[side.lotId].gpuCount;
        uint256 nextIndex = side.rootIndex;
        while (i != 0) {
            IRegistry.Identified calldata next = stay[i--];
            IRegistry.Identified calldata leaf = stay[i];
            Former storage former = book.formers[side.lotId][Identity.rootOf(leaf, gpuCount)];
            uint256 index = former.rootIndex;
            require(leaf.lotId == side.lotId && index != 0 && index < nextIndex, Registry_BadStay(side.lotId, i));
            bool isNext = uint256(former.endCount) + 1 == nextIndex;
            if (leaf.anchor != next.anchor) {
                require(i == 0 && isNext && leaf.deviceIndex == next.deviceIndex, Registry_BadStay(side.lotId, i));
                side.atLeastIndex = nextIndex;
            } else if (isNext && side.atMostIndex == nextIndex) {
                side.atMostIndex = index;
            }
            nextIndex = index;
        }
    }

    /// @dev Freezes the lot at fault for a device that is in both. Reverts if that is in doubt.
    function _freeze(
        Book storage book,
        Side memory a,
        Side memory b,
        bytes32 anchor,
        address bountyTo
    ) private returns (LotId lotId) {
        (Side memory guilty, Side memory injured) = _isAtFault(book, a, b) ? (a, b) : (b, a);
        if (!_isAtFault(book, guilty, injured)) _refuse(book, a, b, anchor);
        lotId = guilty.lotId;
        Standing storage standing = book.standings[lotId];
        require(!standing.isFrozen, RegistryBooks.Registry_Frozen(lotId));
        book.tenureAtFault[lotId] = _tenureAtFault(book, guilty, injured, anchor);
        book.tenureAtProof[lotId] = uint64(book.sales[lotId].length);
        if (guilty.isFormer) book.formers[lotId][guilty.root].isProven = true;
        standing.isFrozen = true;
        address holder = book.liens[lotId].holder;
        uint64 index = uint64(guilty.rootIndex);
        book.duplicates[lotId] = IRegistry.Duplicate(
            injured.lotId,
            anchor,
            bountyTo,
            uint64(block.timestamp),
            holder,
            index
        );
        emit DuplicateProven(lotId, injured.lotId, anchor, bountyTo, holder);
    }

    /// @dev Whether `a` is certainly at fault for a device that is also in `b`. As long as it is not known when the
    /// device came into `a`, `a` has the benefit of the doubt.
    function _isAtFault(Book storage book, Side memory a, Side memory b) private view returns (bool) {
        if (a.lotId == b.lotId) return a.rootIndex == b.rootIndex && a.firstIndex == a.rootIndex;
        if (a.atMostIndex > b.endCount || b.atMostIndex > a.endCount) return _isTaken(a, b);
        (bool hasFirst, bool hasOtherFirst) = (_mayHave(book, a, 1, a.firstIndex), b.firstIndex >= b.atMostIndex);
        if (!hasFirst && !hasOtherFirst) return false;
        bool hasSecond = _mayHave(book, a, 2, a.secondIndex);
        if (hasSecond != (b.secondIndex >= b.atMostIndex)) return !hasSecond;
        if (hasFirst != hasOtherFirst) return !hasFirst;
        return a.atLeastIndex > b.atMostIndex;
    }

    /// @dev Whether `a` took the device in after it had left `b`, while a lien still bound it. `b` must have had level
    /// 1.
    function _isTaken(Side memory a, Side memory b) private pure returns (bool) {
        bool wasHeld = a.atLeastIndex > b.endCount && a.atMostIndex <= b.boundCount;
        return wasHeld && b.firstIndex >= b.atMostIndex;
    }

    /// @dev Whether a level may have been in force for the device. For a former root, levels that were attested since
    /// count too.
    function _mayHave(
        Book storage book,
        Side memory side,
        uint8 level,
        uint256 levelIndex
    ) private view returns (bool) {
        return
            levelIndex >= side.atLeastIndex || (side.isFormer && _levelIndex(book, side.lotId, level) > side.rootIndex);
    }

    /// @dev Reverts with the reason why no lot is at fault, or names the lot of which more has to be shown.
    function _refuse(Book storage book, Side memory a, Side memory b, bytes32 anchor) private view {
        bool canBeBeside =
            a.lotId == b.lotId
                ? a.rootIndex == b.rootIndex
                : a.atLeastIndex <= b.boundCount && b.atLeastIndex <= a.boundCount;
        require(canBeBeside, Registry_NeverBeside(a.lotId, b.lotId));
        bool isAttested = _mayHave(book, a, 1, a.firstIndex) || _mayHave(book, b, 1, b.firstIndex);
        require(isAttested && a.lotId != b.lotId, Registry_Unattested(a.lotId, b.lotId));
        _refuseUnshown(book, a.atLeastIndex != a.atMostIndex ? a : b, anchor);
    }

    function _refuseUnshown(Book storage book, Side memory side, bytes32 anchor) private view {
        uint256 untilAt = uint256(book.kept[side.lotId].endedAt) + DOUBT_SEC;
        require(block.timestamp >= untilAt, Registry_InDoubt(side.lotId, untilAt, block.timestamp));
        revert Registry_Undecided(side.lotId, anchor);
    }

    /// @dev The tenure in which a duplicate began: when a root brought the device into the second of the two lots. If
    /// that was before a sale, the seller answers only for a device that it took in from a lot that was attested before
    /// the sale. Otherwise the buyer could make the seller guilty by having another lot attested afterwards.
    function _tenureAtFault(
        Book storage book,
        Side memory guilty,
        Side memory injured,
        bytes32 anchor
    ) private view returns (uint64) {
        Sale[] storage sales = book.sales[guilty.lotId];
        if (sales.length == 0) return 0;
        uint256 index = RegistryBooks.tenureBy(sales, Math.max(guilty.atMostIndex, injured.atMostIndex), false);
        if (index != RegistryBooks.tenureBy(sales, Math.max(guilty.atLeastIndex, injured.atLeastIndex), false))
            _refuseUnshown(book, guilty.atLeastIndex != guilty.atMostIndex ? guilty : injured, anchor);
        if (index == sales.length || guilty.lotId == injured.lotId) return uint64(index);
        bool isLater = guilty.atLeastIndex > injured.atMostIndex;
        if (!isLater && guilty.atMostIndex > injured.atLeastIndex) _refuseUnshown(book, guilty, anchor);
        uint256 evidencedAt = book.standings[injured.lotId].evidencedAt; // 0: neither was attested
        bool wasEvidenced = evidencedAt != 0 && evidencedAt < sales[index].soldAt;
        return isLater && wasEvidenced ? uint64(index) : NO_TENURE;
    }

    /// @dev The index of the lot's youngest root for which level 1 or 2 is in force, or would be if there had been no
    /// swap; else 0.
    function _levelIndex(Book storage book, LotId lotId, uint8 level) private view returns (uint256) {
        Standing storage standing = book.standings[lotId];
        if (book.isInForce(lotId, level)) return standing.rootIndex;
        if (standing.isFrozen || standing.isRetired) return 0;
        Kept memory kept = book.kept[lotId];
        (uint40 index, uint64 untilAt) = level == 1
            ? (kept.firstIndex, kept.firstUntilAt)
            : (kept.secondIndex, kept.secondUntilAt);
        return untilAt > block.timestamp ? index : 0;
    }
}
