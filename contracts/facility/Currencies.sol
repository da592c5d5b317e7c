// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AccessManaged} from "@openzeppelin/contracts/access/manager/AccessManaged.sol";
import {IERC20Metadata} from "@openzeppelin/contracts/token/ERC20/extensions/IERC20Metadata.sol";
import {Checkpoints} from "@openzeppelin/contracts/utils/structs/Checkpoints.sol";
import {DAY_SEC} from "../calendar.sol";
import {IRateIndex} from "../lease/IRateIndex.sol";
import {BPS, RAY, WAD} from "../units.sol";
import {ConvertedIndex, IFixings} from "./ConvertedIndex.sol";
import {ExchangeRate, parRate} from "./exchangeRate.sol";

/// @title The part of Chainlink's AggregatorV3 that a currency needs.
interface IFeed {
    /// @notice Decimals of the answers.
    function decimals() external view returns (uint8);

    /// @notice The newest answer.
    function latestRoundData()
        external
        view
        returns (uint80 roundId, int256 answerUnits, uint256 startedAt, uint256 updatedAt, uint80 answerRoundId);
}

/// @title The tokens that facilities may use, and what a dollar of a lot's cost is worth in each.
/// @notice A foreign token's price is its feed's newest answer. While the feed gives none, the last daily fixing stands
/// in as a stale price. So a broken feed makes values stale, and never blocks a sale.
/// Roles. The access manager lists tokens and can change a feed. It and the feeds can make values wrong, but cannot
/// move money. A token keeps its currency for good.
contract Currencies is IFixings, AccessManaged {
    using Checkpoints for Checkpoints.Trace208;

    struct Currency {
        bytes3 code; // ISO 4217; 0: the token is not listed
        uint8 decimalCount;
        IFeed feed; // dollars for one whole token; this and the next fields are 0 for a dollar token
        uint32 maxAgeSec; // of the feed's answer
        uint16 baseRateBps; // a year
        uint8 feedDecimalCount;
    }

    bytes3 private constant DOLLAR = "USD";
    uint256 private constant MAX_AGE_SEC = 7 days;
    // A whole token is worth between a millionth of a dollar and a million.
    uint256 private constant PRICE_RANGE = 1e6;
    uint256 private constant FEED_GAS_UNITS = 100_000;

    /// @notice The decimals of the lots' costs: those of the first listed token. 0 until there is one.
    uint8 public costDecimalCount;
    /// @notice How a token is listed.
    mapping(address token => Currency) public currencyOf;
    /// @notice A dollar index in a foreign token; 0 until `convertIndex` has created it.
    mapping(IRateIndex source => mapping(address token => ConvertedIndex)) public convertedIndexOf;
    /// The prices by midnight.
    mapping(address token => Checkpoints.Trace208) private _fixings;

    event CurrencyListed(
        address indexed token,
        bytes3 code,
        uint8 decimalCount,
        IFeed feed,
        uint32 maxAgeSec,
        uint16 baseRateBps
    );
    /// `priceWad` is in dollars for one whole token.
    event RateFixed(address indexed token, uint64 indexed dayAt, uint256 priceWad);
    event IndexConverted(IRateIndex indexed source, address indexed token, ConvertedIndex index);

    /// The token does not have 6 to 18 decimals or is listed with another code, or the first token is no dollar.
    error Currencies_BadToken(address token, bytes3 code);
    /// A dollar token has no feed, age or base rate. Any other needs a feed of at most 18 decimals, an age of at most
    /// a week, and a base rate of at most 100 %.
    error Currencies_BadFeed(IFeed feed, uint32 maxAgeSec, uint16 baseRateBps);
    error Currencies_NotListed(address token);
    /// The token has no feed with a fresh answer, or today's price is fixed already.
    error Currencies_NotFixable(address token);
    /// The feed failed, and with more gas it might have answered.
    error Currencies_NoAnswer(IFeed feed);

    constructor(address authority_) AccessManaged(authority_) {}

    /// @notice Lists a token, or changes its feed, age and base rate. A feed must have a fresh answer, which becomes
    /// today's fixing.
    function list(address token, bytes3 code, IFeed feed, uint32 maxAgeSec, uint16 baseRateBps) external restricted {
        uint8 decimalCount = IERC20Metadata(token).decimals();
        if (costDecimalCount == 0 && code == DOLLAR) costDecimalCount = decimalCount;
        bytes3 listedCode = currencyOf[token].code;
        bool isCoded = code != 0 && (listedCode == 0 || listedCode == code);
        require(
            isCoded && costDecimalCount != 0 && decimalCount >= 6 && decimalCount <= 18,
            Currencies_BadToken(token, code)
        );
        bool hasFeed = address(feed) != address(0);
        uint8 feedDecimalCount = hasFeed ? feed.decimals() : 0;
        bool isSound =
            code == DOLLAR
                ? !hasFeed && maxAgeSec == 0 && baseRateBps == 0
                : hasFeed && feedDecimalCount <= 18 && maxAgeSec <= MAX_AGE_SEC && baseRateBps <= BPS;
        require(isSound, Currencies_BadFeed(feed, maxAgeSec, baseRateBps));
        currencyOf[token] = Currency(code, decimalCount, feed, maxAgeSec, baseRateBps, feedDecimalCount);
        emit CurrencyListed(token, code, decimalCount, feed, maxAgeSec, baseRateBps);
        if (hasFeed) _fix(token);
    }

    /// @notice Records the feed's answer as today's price of a token. Anyone may call, once a day.
    function fix(address token) external {
        require(isFixable(token), Currencies_NotFixable(token));
        _fix(token);
    }

    /// @notice Returns a dollar index in a foreign token, and creates it if there is none. Anyone may call.
    function convertIndex(IRateIndex source, address token) external returns (ConvertedIndex index) {
        require(address(currencyOf[token].feed) != address(0), Currencies_NotListed(token));
        index = convertedIndexOf[source][token];
        if (address(index) != address(0)) return index;
        convertedIndexOf[source][token] = index = new ConvertedIndex(source, token);
        emit IndexConverted(source, token, index);
    }

    /// @notice The rate of a listed token, however old. It is rounded down.
    function rateOf(address token) external view returns (ExchangeRate memory rate) {
        Currency memory currency = currencyOf[token];
        require(currency.code != 0, Currencies_NotListed(token));
        rate = parRate();
        uint256 priceWad = WAD;
        if (currency.code != DOLLAR) {
            uint256 pricedAt;
            (priceWad, pricedAt) = _ask(currency);
            rate = ExchangeRate(0, uint64(pricedAt + currency.maxAgeSec), currency.baseRateBps, true);
            if (priceWad == 0) (priceWad, rate.freshUntilAt) = (_fixings[token].latest(), 0);
        }
        rate.rateRay = (RAY * WAD * 10 ** currency.decimalCount) / (priceWad * 10 ** costDecimalCount);
    }

    /// @inheritdoc IFixings
    function fixedPriceWad(address token, uint64 dayAt) external view returns (uint256) {
        return dayAt < _todayAt() ? _fixings[token].upperLookupRecent(uint48(dayAt)) : 0;
    }

    /// @notice Whether `fix` would succeed now.
    function isFixable(address token) public view returns (bool) {
        (bool isForeign, uint48 dayAt, ) = _fixings[token].latestCheckpoint();
        if (!isForeign || dayAt == _todayAt()) return false;
        (, uint256 pricedAt) = _ask(currencyOf[token]);
        return block.timestamp <= pricedAt + currencyOf[token].maxAgeSec;
    }

    function _fix(address token) private {
        (uint256 priceWad, uint256 pricedAt) = _ask(currencyOf[token]);
        require(block.timestamp <= pricedAt + currencyOf[token].maxAgeSec, Currencies_NotFixable(token));
        _fixings[token].push(_todayAt(), uint208(priceWad));
        emit RateFixed(token, _todayAt(), priceWad);
    }

    /// @dev The feed's price and its date. Both are 0 if the feed fails, or answers what cannot be a price.
    function _ask(Currency memory currency) private view returns (uint256 priceWad, uint256 pricedAt) {
        bool hasGas = gasleft() >= 2 * FEED_GAS_UNITS;
        (bool isDone, bytes memory answer) = address(currency.feed).staticcall{gas: FEED_GAS_UNITS}(
            abi.encodeCall(IFeed.latestRoundData, ())
        );
        // Otherwise a caller could choose the fixing over the feed by the gas that it gives.
        require(isDone || hasGas, Currencies_NoAnswer(currency.feed));
        if (!isDone || answer.length < 160) return (0, 0);
        uint256[5] memory round = abi.decode(answer, (uint256[5])); // a negative answer reads as a huge one
        uint256 oneUnits = 10 ** currency.feedDecimalCount;
        if (round[1] > PRICE_RANGE * oneUnits || round[1] * PRICE_RANGE < oneUnits) return (0, 0);
        if (round[3] > block.timestamp) return (0, 0);
        return (round[1] * 10 ** (18 - currency.feedDecimalCount), round[3]);
    }

    function _todayAt() private view returns (uint48) {
        return uint48(block.timestamp - (block.timestamp % DAY_SEC));
    }
}
