// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IMarkets} from "../../contracts/credit/IMarkets.sol";
import {KinkedRate} from "../../contracts/credit/KinkedRate.sol";
import {Id, Market, MarketParams} from "../../contracts/credit/Market.sol";
import {MockPrice} from "../../contracts/mocks/MockPrice.sol";
import {MockShare} from "../../contracts/mocks/MockShare.sol";
import {MockToken} from "../../contracts/mocks/MockToken.sol";
import {deployMarkets, vm} from "./Vm.sol";

/// @title The limits of a market, exact to one unit. All calls are in the same second, so that no interest accrues.
contract MarketEdgesTest {
    uint256 private constant SUPPLIED = 1e13;
    uint256 private constant POSTED = 1e9;

    IMarkets private _markets;
    MockToken private _loan;
    MockShare private _share;
    MockPrice private _oracle;
    MarketParams private _params;

    function setUp() external {
        vm.warp(1_900_000_000);
        _markets = deployMarkets(address(this));
        KinkedRate model = new KinkedRate(0.01e18, 0.2e18, 10e18, 0.8e18);
        _loan = new MockToken(6);
        _share = new MockShare(_loan, 6);
        _oracle = new MockPrice();
        _oracle.set(1e36, true);
        _markets.enableIrm(address(model));
        _markets.enableLltv(0.5e18);
        _params = MarketParams(address(_loan), address(_share), address(_oracle), address(model), 0.5e18);
        _markets.createMarket(_params);
        _loan.mint(address(this), 2 * SUPPLIED);
        _share.mint(address(this), 2 * POSTED);
        _loan.approve(address(_markets), type(uint256).max);
        _share.approve(address(_markets), type(uint256).max);
        _markets.supply(_params, SUPPLIED, 0, address(this), "");
        _markets.supplyCollateral(_params, POSTED, address(this), "");
    }

    /// @dev A loan is made at the lowest price of which it is half, and paid at the lowest of which it is 60 %.
    function testFuzz_aLoanIsMadeAndPaidAtItsLimitsAndNotOneUnitOfPriceBelow(uint32 owed) external {
        uint256 owedAssets = 1 + uint256(owed);
        _oracle.setAlive(block.timestamp);
        _expectBound(
            2 * owedAssets,
            abi.encodeCall(_markets.borrow, (_params, owedAssets, 0, address(this), address(this)))
        );
        _expectBound((owedAssets * 10 + 5) / 6, abi.encodeCall(_markets.settleLoan, (_params, address(this))));
    }

    /// @dev A thousand round trips of each kind in one transaction.
    function test_aThousandDustRoundTripsInOneTransactionPayNothing() external {
        Id id = Id.wrap(keccak256(abi.encode(_params)));
        _markets.borrow(_params, 333333333, 0, address(this), address(this));
        (uint256 suppliedShares, uint256 owedShares, uint256 postedShares) = _markets.position(id, address(this));
        uint256 hadAssets = _loan.balanceOf(address(this));
        for (uint256 i; i < 1000; ++i) {
            uint256 assets = 1 + (i % 7);
            (, uint256 shares) = _markets.supply(_params, assets, 0, address(this), "");
            _markets.withdraw(_params, 0, shares, address(this), address(this));
            (, shares) = _markets.borrow(_params, assets, 0, address(this), address(this));
            _markets.repay(_params, 0, shares, address(this), "");
        }
        (uint256 heldAssets, ) = _markets.heldLoan(id, address(this));
        assert(_loan.balanceOf(address(this)) + heldAssets <= hadAssets + 333333333);
        (uint256 suppliedAfter, uint256 owedAfter, uint256 postedAfter) = _markets.position(id, address(this));
        assert(suppliedAfter == suppliedShares && owedAfter == owedShares && postedAfter == postedShares);
    }

    /// @dev Prices from 2^96 to 2^192 are large, but valid. They allow no larger loan than what was supplied.
    function test_aLargePriceLendsNoMoreThanThereIs() external {
        for (uint256 bits = 96; bits <= 192; bits += 32) {
            _oracle.set(2 ** bits, true);
            _expectRefused(abi.encodeCall(_markets.borrow, (_params, SUPPLIED + 1, 0, address(this), address(this))));
        }
        _oracle.set(2 ** 192, true);
        _markets.borrow(_params, SUPPLIED, 0, address(this), address(this));
        Market memory totals = _markets.market(Id.wrap(keccak256(abi.encode(_params))));
        assert(totals.totalBorrowAssets == totals.totalSupplyAssets);
    }

    /// @dev The call needs the lowest price at which the posted shares are worth `valueAssets`.
    function _expectBound(uint256 valueAssets, bytes memory data) private {
        uint256 price = (valueAssets * 1e36) / POSTED;
        _oracle.set(price - 1, true);
        _expectRefused(data);
        _oracle.set(price, true);
        // solhint-disable-next-line avoid-low-level-calls
        (bool passed, ) = address(_markets).call(data);
        assert(passed);
    }

    function _expectRefused(bytes memory data) private {
        // solhint-disable-next-line avoid-low-level-calls
        (bool passed, ) = address(_markets).call(data);
        assert(!passed);
    }
}
