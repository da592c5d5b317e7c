import type { ReactNode } from "react";
import { Link } from "wouter";
import { useApiQuery } from "../api/api.tsx";
import { useIsOlderSystem } from "../api/olderSystem.ts";
import { Glyph } from "../components/Glyph.tsx";
import { useDemo } from "../demo/useDemo.ts";
import { inBoth, useWords } from "../language.tsx";
import type { PortalRole } from "./entries.ts";
import { useOwnViewer } from "../wallet/ownViewer.ts";

const stepWords = inBoth({
  en: {
    next: "Next: ",
    invest: "Choose a facility",
    claim: "Claim your payments",
    hold: "Follow your holdings",
    register: "Register your hardware",
    finish: "Finish the set-up",
    lease: "Lease out your GPUs",
    leaseMore: "Lease out another lot",
    finance: "Get financing",
    watch: "Watch your fleet",
    attest: "Check a lot's inventory",
    queue: "Work through the queue",
    apply: "Propose a deal",
    follow: "Follow your deal",
    sign: "Read your offer",
    pay: "Pay your invoice",
    leased: "Follow your lease",
    rent: "Find GPUs to rent",
    use: "Use what you bought",
    connect: "Open your rental",
  },
  ja: {
    next: "次へ：",
    invest: "案件を選ぶ",
    claim: "分配金を受け取る",
    hold: "保有状況を見る",
    register: "GPUを登録する",
    finish: "設定を完了する",
    lease: "GPUをリースする",
    leaseMore: "別のロットをリースする",
    finance: "資金を調達する",
    watch: "設備の状況を見る",
    attest: "棚卸表を照合する",
    queue: "対応一覧を処理する",
    apply: "案件を申請する",
    follow: "案件の進捗を見る",
    sign: "提案を確認する",
    pay: "請求書を支払う",
    leased: "リースの状況を見る",
    rent: "借りるGPUを探す",
    use: "購入した時間を使う",
    connect: "借りたホストを見る",
  },
});

type StepName = keyof (typeof stepWords)["en"];

/** The steps that lead to new business. */
const OPENING: readonly StepName[] = [
  "invest",
  "register",
  "finish",
  "lease",
  "leaseMore",
  "finance",
  "apply",
  "sign",
  "rent",
];

interface Own {
  address: string;
}

const STEPS = {
  investor: Investor,
  operator: Operator,
  auditor: Auditor,
  sponsor: Sponsor,
  buyer: Buyer,
  lessee: Lessee,
  staff: () => <Step name="queue" href="/staff" />,
};

/** What the account does next in a role. It follows from the account's state, so it is the same in every browser. */
export default function NextStep({ role }: { role: PortalRole }): ReactNode {
  const viewer = useOwnViewer();
  const OfRole = STEPS[role];
  return viewer && <OfRole address={viewer.address} />;
}

function Step({ name, href }: { name: StepName; href: string }) {
  const words = useWords(stepWords);
  if (useIsOlderSystem() && OPENING.includes(name)) return null;
  return (
    <Link href={href} className="link" data-testid="next-step">
      <span>{words.next + words[name]}</span>
      <Glyph name="arrow" />
    </Link>
  );
}

function Investor({ address }: Own) {
  const portfolio = useApiQuery("/v1/accounts/:address/portfolio", { params: { address } }).data;
  if (portfolio === undefined) return null;
  if (portfolio.wealth.length === 0) return <Step name="invest" href="/" />;
  const hasClaim = portfolio.wealth.some(({ claimableAssets }) => claimableAssets !== "0");
  return <Step name={hasClaim ? "claim" : "hold"} href="/portfolio" />;
}

/** The lot that has come furthest decides. Once one is financed, a lot without a lease is next. */
function Operator({ address }: Own) {
  const lots = useApiQuery("/v1/lots", { query: { operator: address, isRetired: "false", isCounted: "true" } }).data
    ?.items;
  if (lots === undefined) return null;
  const free = lots.find(({ evidenceClass, leaseId }) => evidenceClass > 0 && leaseId === null);
  if (lots.some(({ lienHolder }) => lienHolder !== null))
    return free ? (
      <Step name="leaseMore" href={`/operator/leases?lot=${free.lotId}`} />
    ) : (
      <Step name="watch" href="/operator" />
    );
  if (lots.some(({ leaseId }) => leaseId !== null)) return <Step name="finance" href="/operator/financing" />;
  if (lots.some(({ evidenceClass }) => evidenceClass > 0)) return <Step name="lease" href="/operator/leases" />;
  return <Step name={lots.length === 0 ? "register" : "finish"} href="/operator/register" />;
}

function Auditor() {
  const lotId = useDemo()?.waitingLotId;
  return <Step name="attest" href={lotId ? `/audit/attest?lot=${lotId}` : "/audit/attest"} />;
}

function Sponsor({ address }: Own) {
  const applications = useApiQuery("/v1/applications").data?.items;
  const facilities = useApiQuery("/v1/facilities").data?.items;
  if (applications === undefined || facilities === undefined) return null;
  const open = applications.find(({ sponsor, closing }) => sponsor === address && closing === null);
  if (open) return <Step name="follow" href={`/sponsor/${open.applicationId}`} />;
  const own = facilities.find(({ sponsor, nextPaymentAt }) => sponsor === address && nextPaymentAt !== null);
  return own ? (
    <Step name="follow" href={`/sponsor/facilities/${own.address}`} />
  ) : (
    <Step name="apply" href="/sponsor" />
  );
}

function Lessee({ address }: Own) {
  const leases = useApiQuery("/v1/leases", { query: { lessee: address, limit: 200 } }).data?.items;
  if (leases === undefined) return null;
  const isOwing = leases.some(({ owedAssets }) => owedAssets !== "0");
  return <Step name={isOwing ? "pay" : leases.length === 0 ? "sign" : "leased"} href="/lessee" />;
}

function Buyer({ address }: Own) {
  const allocations = useApiQuery("/v1/compute/accounts/:address/allocations", { params: { address } }).data?.items;
  const rights = useApiQuery("/v1/compute/accounts/:address/rights", { params: { address } }).data?.items;
  if (allocations === undefined || rights === undefined) return null;
  const running = allocations.findLast(({ state, stop }) => stop === null && (state === "Ahead" || state === "Begun"));
  if (running) return <Step name="connect" href={`/compute/allocations/${running.allocationId}`} />;
  const hasHours = rights.some(({ state }) => state === "Ahead" || state === "Begun");
  return hasHours ? <Step name="use" href="/compute/hours" /> : <Step name="rent" href="/compute" />;
}
