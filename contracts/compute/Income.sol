// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {DAY_SEC} from "../calendar.sol";
import {Category, ILotIncome} from "../lease/ILotIncome.sol";
import {EPOCH_SEC, LotId, mulDivDown} from "../units.sol";
import {Book, DAY_HOUR_COUNT, INCOME_DUE_SEC, Series} from "./ComputeBook.sol";
import {DayResult, IComputeMarket} from "./IComputeMarket.sol";

/// @title Passes a day's income to the lot's payee, and says how much of it is rent.
/// @notice A sponsor can pay itself any price. So income is rent only up to twice last week's index for the time that
/// was delivered, the auction's first. Fees are never rent.
library Income {
    using SafeERC20 for IERC20;

    uint256 private constant CREDIBLE_INDEX_COUNT = 2;

    /// @dev Takes the result of the day that has this hour out of escrow.
    function payDay(
        Book storage book,
        uint256 seriesId,
        uint256 hourIndex,
        DayResult memory result,
        uint256 deliveredGpuSec
    ) internal {
        Series storage series = book.known(seriesId);
        uint256 dayAt = series.timeOf(hourIndex - (hourIndex % DAY_HOUR_COUNT));
        uint256 incomeAssets = result.spotAssets + result.forwardAssets;
        series.funds.escrowAssets -= uint128(incomeAssets + result.refundAssets);
        series.funds.refundAssets += uint128(result.refundAssets);
        emit IComputeMarket.DaySettled(seriesId, dayAt, result, series.gpuHourWh);
        if (incomeAssets == 0) return;
        uint256 rentAssets = rentLimitAssets(book, series.terms.modelId, deliveredGpuSec, dayAt);
        book.asset.forceApprove(address(book.leases), incomeAssets);
        _remit(book, series.terms.lotId, result, rentAssets, dayAt + DAY_SEC + INCOME_DUE_SEC);
    }

    /// @dev Passes a fee on at once, so that it goes to whoever has lost the sale.
    function payFee(Book storage book, uint256 seriesId, uint256 assets, bool isFromEscrow) internal {
        if (assets == 0) return;
        emit IComputeMarket.FeeRemitted(seriesId, assets, isFromEscrow);
        book.asset.forceApprove(address(book.leases), assets);
        _remit(book, book.known(seriesId).terms.lotId, DayResult(0, assets, 0, 0), 0, block.timestamp);
    }

    /// @dev The most that GPU time of a model at a time earns as rent; any sum if last week has no index.
    function rentLimitAssets(
        Book storage book,
        bytes32 modelId,
        uint256 gpuSec,
        uint256 timeAt
    ) internal view returns (uint256) {
        uint256 indexAssets = book.weekIndexAssets(modelId, timeAt);
        if (indexAssets == 0) return type(uint256).max;
        return mulDivDown(CREDIBLE_INDEX_COUNT * indexAssets, gpuSec, EPOCH_SEC);
    }

    function _remit(
        Book storage book,
        LotId lotId,
        DayResult memory result,
        uint256 rentAssets,
        uint256 dueAt
    ) private {
        (ILotIncome leases, address asset) = (ILotIncome(address(book.leases)), address(book.asset));
        if (result.spotAssets != 0) {
            uint256 leftAssets = Math.saturatingSub(rentAssets, result.forwardAssets);
            leases.remitCapped(lotId, asset, Category.Spot, result.spotAssets, leftAssets, dueAt);
        }
        if (result.forwardAssets != 0) {
            leases.remitCapped(lotId, asset, Category.Forward, result.forwardAssets, rentAssets, dueAt);
        }
    }
}
