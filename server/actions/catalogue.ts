import type { Action } from "./action.ts";
import { BUYING_ACTIONS } from "./compute/buying.ts";
import { HOLDING_ACTIONS } from "./compute/holding.ts";
import { HOSTING_ACTIONS } from "./compute/hosting.ts";
import { PROVE } from "./compute/proving.ts";
import { RENTING_ACTIONS } from "./compute/renting.ts";
import { SELLING_ACTIONS } from "./compute/selling.ts";
import { revokeCredential } from "./credentials.ts";
import { FILL_ACTIONS } from "./trading/fills.ts";
import { MARKET_ACTIONS } from "./lending/verbs.ts";
import { ORDER_ACTIONS } from "./trading/orders.ts";
import { DELIVERING_ACTIONS } from "./power/delivering.ts";
import { PAYING_ACTIONS } from "./power/paying.ts";
import { recoverWallet } from "./shares/recovery.ts";
import { SHARE_ACTIONS } from "./shares/shares.ts";
import { withdrawStatement } from "./auditor/statements.ts";
import { payInvoice, prepayRent } from "./lessee/paying.ts";
import { renewLease } from "./lessee/renewal.ts";
import { keepBond, postBond, takeBondBack } from "./operator/bonds.ts";
import { drawOnLot, pledgeLot, releaseLot, START_ACTIONS, withdrawClaim } from "./operator/financing.ts";
import { takeLien } from "./operator/liens.ts";
import {
  agreeToCurtailment,
  agreeToMaintenance,
  announceMaintenance,
  collectRent,
  settleLease,
  terminateLease,
  defaultLease,
} from "./operator/leases.ts";
import { correctLot, retireLot } from "./operator/lots.ts";
import { revokeHost } from "./operator/hosts.ts";
import { moveLot } from "./operator/moving.ts";
import { passLot } from "./operator/passing.ts";
import { endPurchase, handLotOver } from "./operator/purchaseEnd.ts";
import { declareRelated } from "./operator/related.ts";
import { allowMove } from "./operator/refinancing.ts";
import { buyPledgedLot, purchaseLeasedLot } from "./operator/sales.ts";
import { registerSite } from "./operator/sites.ts";
import { setCurve } from "./staff/curve.ts";
import { giveRoles } from "./staff/facilityRoles.ts";
import { cancelProposal, executeProposal } from "./staff/proposals.ts";
import { rateLessee } from "./staff/rating.ts";
import { ruleOnDispute } from "./staff/ruling.ts";
import { accelerate } from "./workout/acceleration.ts";
import { releaseLost } from "./workout/lostLot.ts";
import { offerLot } from "./workout/offer.ts";
import { payOff } from "./workout/payoff.ts";
import { standstill } from "./workout/standstill.ts";

/** Every action. Each is a verb of its group's command, and has a form on the portal's page of actions. */
export const CATALOGUE: readonly Action[] = [
  // invest
  ...SHARE_ACTIONS,
  ...FILL_ACTIONS,
  ...ORDER_ACTIONS,
  ...MARKET_ACTIONS,
  recoverWallet,

  // compute
  ...RENTING_ACTIONS,
  PROVE,
  ...BUYING_ACTIONS,
  ...HOLDING_ACTIONS,
  ...SELLING_ACTIONS,
  ...HOSTING_ACTIONS,

  // operator
  registerSite,
  correctLot,
  retireLot,
  moveLot,
  passLot,
  revokeHost,
  postBond,
  takeBondBack,
  keepBond,
  pledgeLot,
  drawOnLot,
  ...START_ACTIONS,
  takeLien,
  releaseLot,
  allowMove,
  buyPledgedLot,
  withdrawClaim,
  collectRent,

  // lease
  settleLease,
  payInvoice,
  prepayRent,
  renewLease,
  terminateLease,
  defaultLease,
  purchaseLeasedLot,
  handLotOver,
  endPurchase,
  declareRelated,
  agreeToCurtailment,
  agreeToMaintenance,
  announceMaintenance,

  // power
  ...PAYING_ACTIONS,
  ...DELIVERING_ACTIONS,

  // auditor
  withdrawStatement,

  // credential
  revokeCredential,

  // staff
  rateLessee,
  setCurve,
  executeProposal,
  cancelProposal,
  ruleOnDispute,
  giveRoles,

  // workout
  standstill,
  payOff,
  offerLot,
  accelerate,
  releaseLost,
];
