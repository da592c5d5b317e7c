// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Base64} from "@openzeppelin/contracts/utils/Base64.sol";
import {Strings} from "@openzeppelin/contracts/utils/Strings.sol";
import {DAY_SEC, Date, dateOf} from "../calendar.sol";
import {EPOCH_SEC, LotId} from "../units.sol";
import {Book, Series} from "./ComputeBook.sol";
import {IComputeMarket} from "./IComputeMarket.sol";
import {Right, rightOf} from "./rights.sol";

// JSON has double quotes, so its pieces are in single ones.
// solhint-disable quotes

/// @title What the market asks the registry for the name of a model.
interface IModels {
    /// @notice The name and the design power of a model.
    function models(bytes32 modelId) external view returns (string memory name, uint32 tdpW);
}

/// @title Describes a right to wallets, in ERC-1155's JSON and without a server.
/// @notice The only texts that others chose are the model's name and the country. They lose every character that could
/// mean something in JSON or SVG. Runs as a linked library, on the market's own book.
library Metadata {
    using Strings for uint256;

    struct Texts {
        string model;
        string lot;
        string from;
        string until;
    }

    /// @notice See `ComputeMarket.uri`.
    function uri(Book storage book, uint256 rightId) external view returns (string memory) {
        (Series storage series, uint256 seriesId) = book.seriesOf(rightId);
        Right memory right = rightOf(rightId);
        require(
            right.fromIndex < right.untilIndex && right.untilIndex <= series.hourCount(),
            IComputeMarket.Compute_UnknownSeries(rightId)
        );
        Texts memory texts = _textsOf(book, series, right);
        string memory json = string.concat(
            _words(texts, right.untilIndex - right.fromIndex),
            ',"decimals":0,"image":"data:image/svg+xml;base64,',
            Base64.encode(bytes(_image(texts))),
            '","properties":',
            _properties(series, seriesId, right, texts),
            "}"
        );
        return string.concat("data:application/json;base64,", Base64.encode(bytes(json)));
    }

    function _textsOf(
        Book storage book,
        Series storage series,
        Right memory right
    ) private view returns (Texts memory t) {
        (string memory model, ) = IModels(address(book.registry)).models(series.terms.modelId);
        t.model = _plain(bytes(model));
        t.lot = uint256(LotId.unwrap(series.terms.lotId)).toString();
        (t.from, t.until) = (_hour(series.timeOf(right.fromIndex)), _hour(series.timeOf(right.untilIndex)));
    }

    function _properties(
        Series storage series,
        uint256 seriesId,
        Right memory right,
        Texts memory t
    ) private view returns (string memory json) {
        json = string.concat('{"seriesId":"', seriesId.toString(), '","lotId":"', t.lot, '","model":"', t.model);
        json = string.concat(json, '","country":"', _plain(bytes.concat(series.terms.country)));
        json = string.concat(json, '","fromAt":', series.timeOf(right.fromIndex).toString());
        json = string.concat(json, ',"untilAt":', series.timeOf(right.untilIndex).toString());
        json = string.concat(json, ',"sale":"', right.priceAssets == 0 ? "auction" : "spot");
        json = string.concat(json, '","priceAssets":"', series.paidAssets(right).toString());
        json = string.concat(json, '","asset":"', Strings.toHexString(abi.encodePacked(series.terms.asset)), '"}');
    }

    function _words(Texts memory t, uint256 hourCount) private pure returns (string memory json) {
        json = string.concat('{"name":"', t.model, " hours, ", t.from, " to ", t.until, ' UTC",');
        json = string.concat(json, '"description":"One unit is one GPU of lot ', t.lot, " for one hour. ");
        json = string.concat(
            json,
            "The right moves in multiples of ",
            hourCount.toString(),
            ', and lapses with its hours."'
        );
    }

    function _image(Texts memory t) private pure returns (string memory svg) {
        svg = "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 400 400' font-family='sans-serif' font-size='24'>";
        svg = string.concat(svg, "<rect width='400' height='400' fill='#14213d'/><g fill='#fff'>");
        svg = string.concat(svg, _line("70", string.concat("GPU-hours of lot ", t.lot)), _line("120", t.model));
        svg = string.concat(svg, _line("300", string.concat("from ", t.from, " UTC")));
        svg = string.concat(svg, _line("340", string.concat("until ", t.until, " UTC")), "</g></svg>");
    }

    function _line(string memory top, string memory text) private pure returns (string memory) {
        return string.concat("<text x='30' y='", top, "'>", text, "</text>");
    }

    /// @dev A whole hour as 2027-01-04 09:00.
    function _hour(uint256 timeAt) private pure returns (string memory) {
        Date memory date = dateOf(timeAt);
        string memory day = string.concat(date.year.toString(), "-", _twoDigits(date.month), "-", _twoDigits(date.day));
        return string.concat(day, " ", _twoDigits((timeAt % DAY_SEC) / EPOCH_SEC), ":00");
    }

    function _twoDigits(uint256 count) private pure returns (string memory) {
        return string.concat(count < 10 ? "0" : "", count.toString());
    }

    /// @dev Replaces all but letters, digits, spaces and ( ) * + , - . / with a question mark.
    function _plain(bytes memory text) private pure returns (string memory) {
        for (uint256 i; i < text.length; ++i) {
            bytes1 one = text[i];
            bool isLetter = (one >= "A" && one <= "Z") || (one >= "a" && one <= "z");
            if (!isLetter && one != " " && (one < "(" || one > "9")) text[i] = "?";
        }
        return string(text);
    }
}
