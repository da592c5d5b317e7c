// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Checkpoints} from "@openzeppelin/contracts/utils/structs/Checkpoints.sol";

import {LotId} from "../units.sol";
import {Identity} from "./Identity.sol";
import {IRegistry} from "./IRegistry.sol";
import {NO_TENURE} from "./ITenures.sol";
import {Binding, Book, Former, Kept, Lien, LienEnd, RegistryBooks, Sale, Standing} from "./RegistryBook.sol";

/// @title Decides which lot is at fault for a device that is in two, and keeps the history that this needs.
///
/// Who is at fault
/// - A lien binds every root that has level 1 at any time while it is held. Another lot that takes in a bound device is
///   at fault, whatever the levels. No swap, expiry, revocation or freeze ends a binding.
/// - Otherwise a device must be in two lots at once, of which one has level 1 in force or both are bound. At fault
///   is the lot without level 2 in force if the other has it, then the lot without level 1 if the other has it, else
///   the lot into which the device came later. A frozen lot has no level in force. A level that an auditor revokes
///   still counts here for 7 days, so that another auditor can attest it again.
/// - A lot answers for its former root for 30 days after a swap or its retirement, with the levels at the root's end,
///   and for a bound root until 30 days after the lien's end. So an operator cannot escape by a swap.
///
/// Doubt
/// - A device came into a lot with the first root that has it. If the lot was swapped since and the decision depends on
///   that root, it has to be shown (`proveCopy`). In doubt no lot is frozen, however long it lasts: otherwise a prover
///   could freeze an honest lot by leaving out its leaves.
/// - A root that was never attested raises no doubt against a lot that had the device attested first, because an
///   operator can register a root without leaves. Nor does a root that the authority has struck.
///
/// Whose bond pays
/// - The buyer of a lot is not to blame for duplicates that began before the sale, nor the seller for those that began
///   after it. If the proof leaves that open, neither is to blame, and the lot is frozen all the same.
library Duplicates {
    using Checkpoints for Checkpoints.Trace160;
    using RegistryBooks for Book;

    /// A device in a lot, for the proof of a duplicate: since when it is there, and how well that is attested.
    struct Side {
        LotId lotId;
        bytes32 root;
        uint256 rootIndex;
        uint256 endCount; // number of roots at the root's end; the maximum if it is in use
        uint256 boundFromCount; // number of roots when a lien began to bind it
        uint256 boundToCount; // … and when that lien ended; the maximum if it is held, 0 if none binds it
        uint256 atLeastIndex; // the device came into the lot with this root or a later one
        uint256 atMostIndex; // … and with this root or an earlier one
        uint256 firstIndex; // of the lot's youngest root that had level 1
        uint256 secondIndex;
        bool isFormer;
        bool isProven;
    }

    uint64 internal constant FORMER_ROOT_SEC = 30 days;
    // How long after a swap the lot's operator has time to show a device in the former root.
    uint64 private constant DOUBT_SEC = 3 days;
    // How long a revoked level still counts in the decision which of two lots is at fault.
    uint64 private constant REVOKED_SEC = 7 days;
    // The position of the root's index in an entry of a history.
    uint8 private constant INDEX_SHIFT = 40;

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
    error Registry_ProvenBefore(LotId lotId, bytes32 identityRoot);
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

    /// @dev Records that the lot's root was attested at level 1 or 2.
    function noteAttested(Book storage book, LotId lotId) internal {
        Standing storage standing = book.standings[lotId];
        if (standing.evidencedAt == 0) standing.evidencedAt = uint40(block.timestamp);
        (uint256 index, ) = _attestedFrom(book, lotId, standing.rootIndex);
        if (index != standing.rootIndex) _append(book.attested[lotId], standing.rootIndex, uint40(block.timestamp));
        bind(book, lotId);
    }

    /// @dev Lets the lot's lien bind its root, if one is held and level 1 is in force.
    function bind(Book storage book, LotId lotId) internal {
        Lien storage lien = book.liens[lotId];
        if (lien.holder == address(0) || lien.fromCount != 0 || !book.isInForce(lotId, 1)) return;
        lien.fromCount = uint40(book.rootCount);
    }

    /// @dev See `Registry.strikeRoot`. Returns whether the lot has ever had the root.
    function strike(Book storage book, LotId lotId, bytes32 root) internal returns (bool isKnown) {
        bool isInUse = root == book.requireLot(lotId).identityRoot;
        if (isInUse) book.liens[lotId].fromCount = 0;
        delete book.bindings[lotId][root];
        uint40 endCount = book.formers[lotId][root].endCount;
        Standing storage standing = book.standings[lotId];
        if (endCount >= standing.firstRootIndex) standing.firstRootIndex = endCount + 1;
        return isInUse || endCount != 0;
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
        _append(book.ended[lotId][root], standing.rootIndex, former.endCount);
        book.bindings[lotId][root] = _bindingOf(book, lotId, root);
        book.liens[lotId].fromCount = 0;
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

    function _append(Checkpoints.Trace160 storage history, uint40 rootIndex, uint40 number) private {
        history.push(rootIndex, (uint160(rootIndex) << INDEX_SHIFT) | number);
    }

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
        (side.lotId, side.root) = (lotId, root);
        Binding memory binding = _bindingOf(book, lotId, root);
        if (binding.lienIndex != 0) {
            LienEnd memory end = book.lienEnds[lotId][binding.lienIndex];
            side.boundFromCount = binding.fromCount;
            if (end.endedAt == 0) side.boundToCount = type(uint256).max;
            else if (end.endedAt + FORMER_ROOT_SEC > block.timestamp) side.boundToCount = end.rootCount;
        }
        if (root == entry.identityRoot && !standing.isRetired) {
            (side.rootIndex, side.endCount) = (standing.rootIndex, type(uint256).max);
            (side.firstIndex, side.secondIndex) = (_levelIndex(book, lotId, 1), _levelIndex(book, lotId, 2));
        } else {
            Former memory former = book.formers[lotId][root];
            bool isRecent = former.rootIndex != 0 && former.endedAt + FORMER_ROOT_SEC > block.timestamp;
            require(
                side.boundToCount != 0 || (isRecent && !former.isProven),
                Registry_BadProof(lotId, device.deviceIndex, gpuCount)
            );
            (side.rootIndex, side.endCount) = (former.rootIndex, former.endCount);
            (side.firstIndex, side.secondIndex) = (former.firstIndex, former.secondIndex);
            (side.isFormer, side.isProven) = (true, former.isProven);
        }
        // A root that came back under the lien that binds it has never left.
        side.atMostIndex = side.rootIndex <= side.boundToCount ? binding.rootIndex : side.rootIndex;
        side.atLeastIndex = standing.firstRootIndex;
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
            uint160 entry = book.ended[side.lotId][Identity.rootOf(leaf, gpuCount)].upperLookup(uint96(nextIndex - 1));
            require(leaf.lotId == side.lotId && entry != 0, Registry_BadStay(side.lotId, i));
            (uint256 index, uint256 followingIndex) = (entry >> INDEX_SHIFT, uint256(uint40(entry)) + 1);
            if (leaf.anchor != next.anchor) {
                require(i == 0 && leaf.deviceIndex == next.deviceIndex, Registry_BadStay(side.lotId, i));
                side.atLeastIndex = Math.max(side.atLeastIndex, followingIndex);
            } else if (followingIndex == side.atMostIndex) {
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
        _weigh(book, a, b);
        _weigh(book, b, a);
        (Side memory guilty, Side memory injured) = _isAtFault(book, a, b) ? (a, b) : (b, a);
        if (!_isAtFault(book, guilty, injured)) _refuse(book, a, b, anchor);
        lotId = guilty.lotId;
        Standing storage standing = book.standings[lotId];
        require(!standing.isFrozen, RegistryBooks.Registry_Frozen(lotId));
        book.tenureAtFault[lotId] = _tenureAtFault(book, guilty, injured);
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

    /// @dev Settles what the leaves leave open about `a`, as far as `b` allows it.
    function _weigh(Book storage book, Side memory a, Side memory b) private view {
        // If `b` had the device attested first, `a` cannot plead that an unattested root might have had it.
        (uint256 index, uint256 attestedAt) = _attestedFrom(book, a.lotId, Math.min(a.atLeastIndex, a.atMostIndex));
        (uint256 otherIndex, uint256 otherAt) = _attestedFrom(book, b.lotId, b.atMostIndex);
        bool isSecond = otherIndex <= b.rootIndex && otherAt < attestedAt;
        a.atLeastIndex = Math.min(isSecond ? index : a.atLeastIndex, a.atMostIndex);
        // A bound device counts as still in its lot. So the lot's later levels match the other's, but do not beat them.
        if (a.boundToCount == 0) return;
        if (b.firstIndex >= b.atMostIndex && _isRenewed(book, a, 1)) a.firstIndex = a.rootIndex;
        if (b.secondIndex >= b.atMostIndex && _isRenewed(book, a, 2)) a.secondIndex = a.rootIndex;
    }

    /// @dev Whether `a` is certainly at fault for a device that is also in `b`. As long as it is not known when the
    /// device came into `a`, `a` has the benefit of the doubt.
    function _isAtFault(Book storage book, Side memory a, Side memory b) private view returns (bool) {
        if (a.isProven) return false;
        if (a.lotId == b.lotId) return a.rootIndex == b.rootIndex && a.firstIndex == a.rootIndex;
        if (_isTaken(a, b)) return true;
        if (_isTaken(b, a) || b.isProven || a.atMostIndex > b.endCount || b.atMostIndex > a.endCount) return false;
        (bool hasFirst, bool hasOtherFirst) = (_mayHave(book, a, 1, a.firstIndex), b.firstIndex >= b.atMostIndex);
        if (!hasFirst && !hasOtherFirst && (a.boundToCount == 0 || b.boundToCount == 0)) return false;
        bool hasSecond = _mayHave(book, a, 2, a.secondIndex);
        if (hasSecond != (b.secondIndex >= b.atMostIndex)) return !hasSecond;
        if (hasFirst != hasOtherFirst) return !hasFirst;
        return a.atLeastIndex > b.atMostIndex;
    }

    /// @dev Whether `a` took the device in while a lien on `b` bound it.
    function _isTaken(Side memory a, Side memory b) private pure returns (bool) {
        return a.atLeastIndex > b.boundFromCount && a.atMostIndex <= b.boundToCount;
    }

    /// @dev Whether a level may have been in force for the device. For a former root that no lien binds, levels that
    /// were attested since count too.
    function _mayHave(
        Book storage book,
        Side memory side,
        uint8 level,
        uint256 levelIndex
    ) private view returns (bool) {
        return levelIndex >= side.atLeastIndex || (side.boundToCount == 0 && _isRenewed(book, side, level));
    }

    /// @dev Whether the side's root is a former one, and a later root of its lot has the level.
    function _isRenewed(Book storage book, Side memory side, uint8 level) private view returns (bool) {
        return side.isFormer && _levelIndex(book, side.lotId, level) > side.rootIndex;
    }

    /// @dev Reverts with the reason why no lot is at fault, or names the lot of which more has to be shown.
    function _refuse(Book storage book, Side memory a, Side memory b, bytes32 anchor) private view {
        require(!a.isProven, Registry_ProvenBefore(a.lotId, a.root));
        require(!b.isProven, Registry_ProvenBefore(b.lotId, b.root));
        bool canBeBeside =
            a.lotId == b.lotId
                ? a.rootIndex == b.rootIndex
                : a.atLeastIndex <= Math.max(b.endCount, b.boundToCount) &&
                    b.atLeastIndex <= Math.max(a.endCount, a.boundToCount);
        require(canBeBeside, Registry_NeverBeside(a.lotId, b.lotId));
        bool isAttested = _mayHave(book, a, 1, a.firstIndex) || _mayHave(book, b, 1, b.firstIndex);
        require(isAttested && a.lotId != b.lotId, Registry_Unattested(a.lotId, b.lotId));
        LotId lotId = a.atLeastIndex != a.atMostIndex ? a.lotId : b.lotId;
        uint256 untilAt = uint256(book.kept[lotId].endedAt) + DOUBT_SEC;
        require(block.timestamp >= untilAt, Registry_InDoubt(lotId, untilAt, block.timestamp));
        revert Registry_Undecided(lotId, anchor);
    }

    /// @dev The tenure in which a duplicate began: when a root brought the device into the second of the two lots. If
    /// that was before a sale, the seller answers only for a device that it took in from a lot that was attested before
    /// the sale. Otherwise the buyer could make the seller guilty by having another lot attested afterwards.
    function _tenureAtFault(Book storage book, Side memory guilty, Side memory injured) private view returns (uint64) {
        Sale[] storage sales = book.sales[guilty.lotId];
        if (sales.length == 0) return 0;
        uint256 index = RegistryBooks.tenureBy(sales, Math.max(guilty.atMostIndex, injured.atMostIndex), false);
        if (index != RegistryBooks.tenureBy(sales, Math.max(guilty.atLeastIndex, injured.atLeastIndex), false))
            return NO_TENURE;
        if (index == sales.length || guilty.lotId == injured.lotId) return uint64(index);
        bool isLater = guilty.atLeastIndex > injured.atMostIndex;
        uint256 evidencedAt = book.standings[injured.lotId].evidencedAt; // 0: neither was attested
        bool wasEvidenced = evidencedAt != 0 && evidencedAt < sales[index].soldAt;
        return isLater && wasEvidenced ? uint64(index) : NO_TENURE;
    }

    /// @dev The binding of a root: the stored one, unless the root is in use and a later lien binds it.
    function _bindingOf(Book storage book, LotId lotId, bytes32 root) private view returns (Binding memory binding) {
        binding = book.bindings[lotId][root];
        Standing storage standing = book.standings[lotId];
        uint40 fromCount = book.liens[lotId].fromCount;
        if (fromCount != 0 && root == book.lots[lotId].identityRoot && binding.lienIndex != standing.lienCount) {
            binding = Binding(standing.lienCount, standing.rootIndex, fromCount);
        }
    }

    /// @dev The lot's oldest root from `fromIndex` on that was ever attested, and when; the maximum twice if none was.
    function _attestedFrom(
        Book storage book,
        LotId lotId,
        uint256 fromIndex
    ) private view returns (uint256 index, uint256 attestedAt) {
        uint160 entry = book.attested[lotId].lowerLookup(uint96(fromIndex));
        if (entry == 0) return (type(uint256).max, type(uint256).max);
        return (entry >> INDEX_SHIFT, uint40(entry));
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
