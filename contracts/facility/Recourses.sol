// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {LotId} from "../units.sol";
import {Book, Books, Recourse} from "./FacilityBook.sol";
import {IFacility} from "./IFacility.sol";

/// @title Gives operators back the prices of their sold lots, once every class has its principal.
/// @notice A lot only secures the classes' claim. So money beyond that claim replaces the price, whether it came before
/// the sale or after it. The last sale is repaid first, because that money would have made it needless.
library Recourses {
    using Books for Book;

    /// @dev Records the recourse of a lot's operator. The lot must not have passed to its buyer yet.
    function open(Book storage book, LotId lotId, uint256 priceAssets) internal {
        address operator = book.registry.lot(lotId).operator;
        book.recourses.push(Recourse(operator, lotId, priceAssets));
        book.recourseAssets += priceAssets;
        emit IFacility.RecourseOpened(lotId, operator, priceAssets);
    }

    /// @dev Pays the recourses from money beyond all claims, and returns what is left as the residual class's income.
    function repay(Book storage book, uint256 leftAssets) internal returns (uint256) {
        while (leftAssets != 0 && book.recourses.length != 0) {
            Recourse storage last = book.recourses[book.recourses.length - 1];
            uint256 assets = Math.min(leftAssets, last.assets);
            leftAssets -= assets;
            last.assets -= assets;
            book.recourseAssets -= assets;
            book.credit(last.operator, assets);
            emit IFacility.OperatorPaid(last.lotId, last.operator, assets);
            if (last.assets == 0) book.recourses.pop();
        }
        return leftAssets;
    }

    /// @dev What the residual class would get of the money that fees and senior classes leave.
    function residualAssets(Book storage book, uint256 leftAssets) internal view returns (uint256) {
        uint256 beyondAssets = Math.saturatingSub(leftAssets, book.residual().outstandingAssets);
        return leftAssets - Math.min(beyondAssets, book.recourseAssets);
    }
}
