import type { BaseContract } from "ethers";
import { keyOf, TIME } from "./chain/chain.ts";
import { placeOf } from "./chain/contracts.ts";
import type { Sheet } from "./chain/sheet.ts";
import { ALL_LOTS } from "./lots.ts";
import { GROUP, HOLDINGS, PEOPLE, type CoalitionStage, type Person } from "./stage.ts";
import type { Signed } from "./terms.ts";

// The figures that the books read from the chain: balances, claims and debts. None is a value or a price.

/** The first class's word in the result of `enforcementAssets`. The array's offset and length come before it. */
const FIRST_CLASS_WORD = 2;
/** More cash than any facility owes. */
export const PLENTY = 2n ** 100n;
const LENDERS: readonly Person[] = [...GROUP, "lender"];
const LESSEES: readonly Person[] = [...GROUP, "tenant", "buyer"];

const eventsOf = (...contracts: BaseContract[]) => contracts.map((contract) => keyOf(placeOf(contract)));

/** Adds the figures that every history needs to the sheet, and returns the cells. */
export function cellsOf(stage: CoalitionStage, sheet: Sheet) {
  const { asset, leases, registry, markets, bonds, disputes, people, tokens } = stage;
  const coin = placeOf(asset);
  const addressOf = (who: Person) => people[who].address;
  const cell = (...view: Parameters<Sheet["add"]>) => sheet.add(...view)();
  const balance = (token: BaseContract, owner: string) =>
    cell(token, "balanceOf", [owner], [keyOf(placeOf(token), owner)]);

  /** A holder's income changes with an event that names the holder, and when its facility pays the class. */
  const income = (place: number, owner: string) => {
    const token = tokens[place]!;
    const accrual = keyOf(placeOf(token), token.interface.getEvent("Accrued").topicHash);
    return cell(token, "claimableAssets", [owner], [keyOf(placeOf(token), owner), accrual]);
  };

  const deals = stage.deals.map(({ facility, tokens: own }) => {
    const address = placeOf(facility);
    const accruing = [...eventsOf(facility), TIME];
    const paidOut = sheet.add(facility, "enforcementAssets", [PLENTY], [...accruing, ...eventsOf(leases)]);
    return {
      address: BigInt(address),
      state: cell(facility, "state"),
      cash: cell(facility, "cashAssets", [], eventsOf(facility, leases)),
      escrow: cell(facility, "escrowAssets"),
      paidOut: own.map((_, i) => paidOut(FIRST_CLASS_WORD + i)),
      waiting: cell(leases, "collectableAssets", [address, coin]),
      owed: own.slice(0, -1).map((_, i) => cell(facility, "owedAssets", [i], accruing)),
      outstanding: cell(facility, "outstandingAssets", [own.length - 1]),
      recourse: cell(facility, "recourseAssets"),
      supplies: own.map((token) => cell(token, "totalSupply")),
    };
  });
  const lots = ALL_LOTS.map((lotId) => ({
    lotId,
    owner: sheet.add(registry, "lot", [lotId])(1),
    holder: cell(registry, "lienHolder", [lotId]),
  }));
  const accounts = PEOPLE.map((who) => {
    const address = addressOf(who);
    const places = HOLDINGS[who] ?? [];
    const payers: BaseContract[] = [bonds, disputes];
    if (who === "operator") payers.push(...stage.deals.map(({ facility }) => facility));
    const money = [balance(asset, address), ...payers.map((payer) => cell(payer, "claimableAssets", [address]))];
    for (const place of places) money.push(income(place, address));
    if (LESSEES.includes(who)) money.push(cell(leases, "collectableAssets", [address, coin]));
    return { who, money, shares: places.map((place) => ({ place, cell: balance(tokens[place]!, address) })) };
  });
  const places = stage.places.map(({ id, params }, i) => {
    const place = tokens.findIndex(({ target }) => target === params.collateralToken);
    const total = sheet.add(markets, "market", [id]);
    const keys = [keyOf(placeOf(markets), id)];
    const held = (who: Person) => sheet.add(markets, "position", [id, addressOf(who)], keys);
    const borrowers: readonly Person[] = i === 0 ? [...GROUP, "debtor"] : GROUP;
    return {
      place,
      supplied: total(0),
      supply: total(1),
      borrowed: total(2),
      debts: total(3),
      lenders: LENDERS.map((who) => ({
        who,
        supply: held(who)(0),
        collected: cell(markets, "collectedAssets", [id, addressOf(who)], keys),
      })),
      loans: borrowers.map((who) => ({
        who,
        debt: held(who)(1),
        collateral: held(who)(2),
        held: cell(markets, "heldLoan", [id, addressOf(who)], keys),
        income: cell(markets, "claimableIncome", [params, addressOf(who)], [...keys, ...eventsOf(tokens[place]!)]),
      })),
    };
  });
  return {
    deals,
    lots,
    accounts,
    places,
    held: cell(leases, "heldAssets", [addressOf("operator"), coin]),
    compute: balance(asset, placeOf(stage.compute)),
    power: balance(asset, placeOf(stage.power)),
    names: new Map(PEOPLE.map((who) => [BigInt(addressOf(who)), who])),
  };
}

/** Adds the status of a lease to the sheet, and returns the cells. */
export function leaseCellsOf({ leases }: CoalitionStage, sheet: Sheet, { leaseId }: Signed) {
  const keys = [keyOf(placeOf(leases), leaseId)];
  const status = sheet.add(leases, "lease", [leaseId], keys);
  return {
    payee: status(1),
    endCount: status(3),
    settledCount: status(4),
    prepaid: status(9),
    deposit: status(10),
    owed: status(11),
    purchaser: sheet.add(leases, "purchaserOf", [leaseId], keys)(),
    untilAt: sheet.add(leases, "unsettledUntilAt", [leaseId], keys)(),
  };
}
