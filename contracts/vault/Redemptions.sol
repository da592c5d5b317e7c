// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";

import {mulDivDown, mulDivUp, RAY} from "../units.sol";

/// @title The queue of redemptions. Requests wait in batches, which are filled one after the other. All requests in a
/// batch are filled in equal parts.
///
/// - The id of a batch is the request id; the first is 1. Only the newest batch takes requests.
/// - A batch is filled an hour after its last request at the earliest, so that no request is filled at once. The oldest
///   batch closes an hour after its first request, so that nobody can put its fill off by more requests.
/// - A step counts for every batch that waits, and closes it. So no request finds steps that were taken before it was
///   made, and none waits for the steps of another. No batch keeps more steps than the present values need.
/// - A batch stores two figures per requested share, which only grow: the part of the share that was filled, and the
///   assets that it was filled with. A request gets its shares times these figures. A cancelled request keeps what it
///   has got, and changes neither figure.
/// - The waiting shares of a request are rounded down, its filled shares are the rest, and its assets are rounded down.
///   So all requests together take no more shares or assets than the batch holds. Shares that are left by rounding are
///   burnt with the last fill.
/// - An account may have unclaimed requests in at most 8 batches. Only the account itself and those it approved can
///   make requests for it, so that nobody else uses up this limit.
library Redemptions {
    using SafeCast for uint256;

    struct Batch {
        uint128 requestedShares; // of requests that were not cancelled
        uint128 heldShares; // the part of them that waits
        uint128 filledRay; // the part of each requested share that was filled
        uint64 openedAt; // time of its first request
        uint256 perShareRay; // assets of each requested share
    }

    /// The request of one account in one batch.
    struct Request {
        uint128 shares; // requested and not cancelled
        uint128 cancelledShares; // not yet taken back
        uint128 takenShares; // filled and claimed
        uint128 takenAssets;
        uint128 owedShares; // filled before the rest was cancelled, and not claimed yet
        uint128 owedAssets;
    }

    /// What a batch's waiting is measured from.
    struct Wait {
        uint64 lastRequestAt;
        uint64 earlierStepCount; // the queue's steps before the batch's first request
    }

    struct Queue {
        uint256 oldestId; // the last batch that has ended
        uint256 pendingShares; // waiting in all batches
        mapping(uint256 requestId => Batch) batches;
        mapping(uint256 requestId => mapping(address controller => Request)) requests;
        mapping(address controller => uint256[]) requestIds; // not fully claimed, in ascending order
        mapping(uint256 requestId => Wait) waits;
        uint64 newestId;
        uint64 stepCount; // all steps since the start; each lowers the least value at which a batch is filled
        uint64 voidStepCount; // so many of the first steps count for no batch
        uint64 steppedAt;
    }

    uint256 private constant MAX_REQUESTS = 8;
    // How long a batch takes requests, and how long each of them waits at least.
    uint256 private constant OPEN_SEC = 1 hours;
    // How long redeemers have to cancel between two steps.
    uint256 private constant STEP_SEC = 1 days;

    error Vault_TooManyRequests(address controller, uint256 requestCount);
    error Vault_NothingPending(uint256 requestId, address controller);
    error Vault_NothingCancelled(uint256 requestId, address controller);
    error Vault_NotEnoughShares(address controller, uint256 missingShares);
    error Vault_NotEnoughAssets(address controller, uint256 missingAssets);
    error Vault_NothingRequested(uint256 requestId);
    error Vault_BatchOpen(uint256 requestId, uint256 fillableAt);
    error Vault_NotEnoughCash(uint256 requestId, uint256 cashAssets);
    error Vault_ExitTooLow(uint256 requestId, uint256 exitAssets, uint256 leastAssets, uint256 nextStepAt);

    // Verbs

    function request(Queue storage queue, address controller, uint256 shares) internal returns (uint256 requestId) {
        requestId = openId(queue);
        Batch storage batch = queue.batches[requestId];
        if (batch.requestedShares == 0) batch.openedAt = uint64(block.timestamp);
        queue.waits[requestId] = Wait(uint64(block.timestamp), queue.stepCount);
        queue.newestId = uint64(requestId);
        batch.requestedShares += shares.toUint128();
        batch.heldShares += shares.toUint128();
        queue.pendingShares += shares;

        queue.requests[requestId][controller].shares += shares.toUint128();
        uint256[] storage requestIds = queue.requestIds[controller];
        uint256 count = requestIds.length;
        if (count > 0 && requestIds[count - 1] == requestId) return requestId;
        require(count < MAX_REQUESTS, Vault_TooManyRequests(controller, count));
        requestIds.push(requestId);
    }

    /// @dev Removes the waiting part of a request from its batch. `dustShares` belong to nobody any more.
    function cancel(Queue storage queue, uint256 requestId, address controller) internal returns (uint256 dustShares) {
        Batch storage batch = queue.batches[requestId];
        Request storage own = queue.requests[requestId][controller];
        uint256 shares = pendingOf(queue, requestId, controller);
        require(shares > 0, Vault_NothingPending(requestId, controller));
        (uint256 owedShares, uint256 owedAssets) = claimableOf(queue, requestId, controller);
        batch.requestedShares -= own.shares;
        batch.heldShares -= uint128(shares);
        queue.pendingShares -= shares;
        own.cancelledShares += uint128(shares);
        (own.owedShares, own.owedAssets) = (uint128(owedShares), uint128(owedAssets));
        (own.shares, own.takenShares, own.takenAssets) = (0, 0, 0);
        if (batch.requestedShares > 0 || requestId != queue.oldestId + 1) return 0;
        // An empty batch takes requests again, unless it was filled in part or others wait behind it.
        if (batch.filledRay > 0 || requestId < queue.newestId) dustShares = _end(queue, batch);
    }

    /// @dev Returns the shares of a cancelled request, and books them as taken.
    function takeCancelled(
        Queue storage queue,
        uint256 requestId,
        address controller
    ) internal returns (uint256 shares) {
        Request storage own = queue.requests[requestId][controller];
        shares = own.cancelledShares;
        require(shares > 0, Vault_NothingCancelled(requestId, controller));
        own.cancelledShares = 0;
        _forget(queue, controller);
    }

    /// @dev Takes the day's step if a batch has fewer than `neededCount`, and voids the steps that a batch has beyond.
    function review(Queue storage queue, uint256 neededCount) internal returns (bool hasChanged) {
        hasChanged = block.timestamp >= nextStepAt(queue) && _stepsSince(queue, queue.newestId) < neededCount;
        if (hasChanged) (queue.stepCount, queue.steppedAt) = (queue.stepCount + 1, uint64(block.timestamp));
        if (oldestStepCount(queue) <= neededCount) return hasChanged;
        queue.voidStepCount = queue.stepCount - uint64(neededCount);
        return true;
    }

    /// @dev Fills the oldest batch, as far as the cash goes, at `priceAssets` for `priceShares`.
    /// @param maySkip whether to return zeros if the cash fills nothing, in place of reverting
    /// @return burntShares that were filled
    /// @return assets their value, rounded down
    function fill(
        Queue storage queue,
        uint256 cashAssets,
        uint256 priceAssets,
        uint256 priceShares,
        bool maySkip
    ) internal returns (uint256 burntShares, uint256 assets) {
        uint256 requestId = queue.oldestId + 1;
        Batch storage batch = queue.batches[requestId];
        uint256 requestedShares = batch.requestedShares;

        uint256 filledRay = RAY - batch.filledRay;
        assets = mulDivDown(batch.heldShares, priceAssets, priceShares);
        if (assets > cashAssets) {
            uint256 shares = mulDivDown(cashAssets, priceShares, priceAssets);
            filledRay = Math.min(filledRay, mulDivDown(shares, RAY, requestedShares));
            burntShares = mulDivDown(requestedShares, filledRay, RAY);
            assets = mulDivDown(burntShares, priceAssets, priceShares);
            bool isDust = mulDivDown(assets, RAY, requestedShares) == 0;
            require(!isDust || maySkip, Vault_NotEnoughCash(requestId, cashAssets));
            if (isDust) return (0, 0);
        }
        uint256 perShareRay = mulDivDown(assets, RAY, requestedShares);
        assets = mulDivUp(requestedShares, perShareRay, RAY);
        batch.filledRay += uint128(filledRay);
        batch.perShareRay += perShareRay;
        if (batch.filledRay == RAY) {
            burntShares = _end(queue, batch);
        } else {
            batch.heldShares -= uint128(burntShares);
            queue.pendingShares -= burntShares;
        }
    }

    /// @dev Claims filled shares, the oldest first, and returns the assets that they were filled with.
    function takeShares(Queue storage queue, address controller, uint256 shares) internal returns (uint256 assets) {
        uint256[] storage requestIds = queue.requestIds[controller];
        uint256 leftShares = shares;
        for (uint256 i = 0; i < requestIds.length && leftShares > 0; ++i) {
            (uint256 hasShares, uint256 hasAssets) = claimableOf(queue, requestIds[i], controller);
            if (hasShares == 0) continue;
            uint256 tookShares = Math.min(leftShares, hasShares);
            uint256 tookAssets = mulDivDown(hasAssets, tookShares, hasShares);
            _take(queue.requests[requestIds[i]][controller], tookShares, tookAssets);
            leftShares -= tookShares;
            assets += tookAssets;
        }
        require(leftShares == 0, Vault_NotEnoughShares(controller, leftShares));
        _forget(queue, controller);
    }

    /// @dev Claims assets of filled shares, the oldest first, and returns the shares.
    function takeAssets(Queue storage queue, address controller, uint256 assets) internal returns (uint256 shares) {
        uint256[] storage requestIds = queue.requestIds[controller];
        uint256 leftAssets = assets;
        for (uint256 i = 0; i < requestIds.length && leftAssets > 0; ++i) {
            (uint256 hasShares, uint256 hasAssets) = claimableOf(queue, requestIds[i], controller);
            if (hasAssets == 0) continue;
            uint256 tookAssets = Math.min(leftAssets, hasAssets);
            uint256 tookShares = mulDivUp(hasShares, tookAssets, hasAssets);
            _take(queue.requests[requestIds[i]][controller], tookShares, tookAssets);
            leftAssets -= tookAssets;
            shares += tookShares;
        }
        require(leftAssets == 0, Vault_NotEnoughAssets(controller, leftAssets));
        _forget(queue, controller);
    }

    // Views

    /// @dev The batch that takes new requests.
    function openId(Queue storage queue) internal view returns (uint256) {
        uint256 requestId = Math.max(queue.newestId, queue.oldestId + 1);
        Batch storage batch = queue.batches[requestId];
        if (batch.requestedShares == 0) return requestId;
        bool isClosed =
            queue.waits[requestId].earlierStepCount < queue.stepCount ||
                (requestId == queue.oldestId + 1 && block.timestamp >= batch.openedAt + OPEN_SEC);
        return isClosed ? requestId + 1 : requestId;
    }

    /// @dev The oldest batch. Reverts unless it has requests, the last of which is an hour old.
    function dueId(Queue storage queue) internal view returns (uint256 requestId) {
        requestId = queue.oldestId + 1;
        require(queue.batches[requestId].requestedShares > 0, Vault_NothingRequested(requestId));
        uint256 dueAt = fillableAt(queue, requestId);
        require(block.timestamp >= dueAt, Vault_BatchOpen(requestId, dueAt));
    }

    function fillableAt(Queue storage queue, uint256 requestId) internal view returns (uint256) {
        return queue.waits[requestId].lastRequestAt + OPEN_SEC;
    }

    function nextStepAt(Queue storage queue) internal view returns (uint256) {
        return queue.steppedAt + STEP_SEC;
    }

    /// @dev The steps that count for a batch; 0 if nothing waits in it.
    function stepCountOf(Queue storage queue, uint256 requestId) internal view returns (uint256) {
        return queue.batches[requestId].heldShares == 0 ? 0 : _stepsSince(queue, requestId);
    }

    function oldestStepCount(Queue storage queue) internal view returns (uint256) {
        return stepCountOf(queue, queue.oldestId + 1);
    }

    /// @dev Shares of a request that wait.
    function pendingOf(Queue storage queue, uint256 requestId, address controller) internal view returns (uint256) {
        uint256 shares = queue.requests[requestId][controller].shares;
        return mulDivDown(shares, RAY - queue.batches[requestId].filledRay, RAY);
    }

    /// @dev The filled shares of a request, and their assets, that were not claimed yet.
    function claimableOf(
        Queue storage queue,
        uint256 requestId,
        address controller
    ) internal view returns (uint256 shares, uint256 assets) {
        Request storage own = queue.requests[requestId][controller];
        uint256 filledShares = own.shares - pendingOf(queue, requestId, controller);
        shares = own.owedShares + filledShares - own.takenShares;
        assets = own.owedAssets + mulDivDown(own.shares, queue.batches[requestId].perShareRay, RAY) - own.takenAssets;
    }

    /// @dev The same over all requests of an account.
    function claimable(Queue storage queue, address controller) internal view returns (uint256 shares, uint256 assets) {
        uint256[] storage requestIds = queue.requestIds[controller];
        for (uint256 i = 0; i < requestIds.length; ++i) {
            (uint256 hasShares, uint256 hasAssets) = claimableOf(queue, requestIds[i], controller);
            shares += hasShares;
            assets += hasAssets;
        }
    }

    // Internal

    function _stepsSince(Queue storage queue, uint256 requestId) private view returns (uint256) {
        return queue.stepCount - Math.max(queue.waits[requestId].earlierStepCount, queue.voidStepCount);
    }

    /// @dev Ends the oldest batch, of which nothing waits any more. `dustShares` are left by rounding and belong to
    /// nobody.
    function _end(Queue storage queue, Batch storage batch) private returns (uint256 dustShares) {
        dustShares = batch.heldShares;
        batch.heldShares = 0;
        queue.pendingShares -= dustShares;
        uint256 requestId = queue.oldestId + 1;
        // Later batches whose requests were all cancelled end with it. At most one a day was opened.
        while (requestId + 1 < queue.newestId && queue.batches[requestId + 1].requestedShares == 0) ++requestId;
        queue.oldestId = requestId;
    }

    /// @dev Books a claim. It first uses up what was owed from before a cancellation.
    function _take(Request storage own, uint256 shares, uint256 assets) private {
        uint256 owedShares = Math.min(shares, own.owedShares);
        uint256 owedAssets = Math.min(assets, own.owedAssets);
        own.owedShares -= uint128(owedShares);
        own.owedAssets -= uint128(owedAssets);
        own.takenShares += uint128(shares - owedShares);
        own.takenAssets += uint128(assets - owedAssets);
    }

    /// @dev Removes fully claimed requests from the account's list.
    function _forget(Queue storage queue, address controller) private {
        uint256[] storage requestIds = queue.requestIds[controller];
        uint256 kept;
        for (uint256 i = 0; i < requestIds.length; ++i) {
            uint256 requestId = requestIds[i];
            (uint256 shares, uint256 assets) = claimableOf(queue, requestId, controller);
            uint256 left = shares + assets + pendingOf(queue, requestId, controller);
            if (left + queue.requests[requestId][controller].cancelledShares == 0) continue;
            requestIds[kept++] = requestId;
        }
        while (requestIds.length > kept) requestIds.pop();
    }
}
