import type { POWER_REFUSALS } from "../../server/wording/refusals/power.ts";
import type { Sentences } from "../../server/wording/refusals/telling.ts";

/** The refusals of the power programmes in Japanese. */
export const JAPANESE_POWER_REFUSALS: Sentences<keyof typeof POWER_REFUSALS> = {
  Power_NotAllowed: (f) => `実行できるのは${f.text("allowed")}だけです。そのアカウントを使ってください。`,
  Power_UnknownSite: (f) => `拠点${f.text("siteId")}は存在しません。拠点の番号をGPU事業者に確認してください。`,
  Power_BadTerms: (f) => `上限単価は0より大きく、MWhあたり${f.amount("maxAssetsPerMWh", "down")}以下にしてください。`,
  Power_NameTooLong: (f) =>
    `名称が${f.text("byteCount")}バイトあります。${f.text("maxCount")}バイト以内にしてください。`,
  Power_NotJoined: (f) => `拠点はプログラム${f.text("programmeId")}に参加していません。先にGPU事業者の参加が必要です。`,
  Power_Joined: (f) => `拠点はすでにプログラム${f.text("programmeId")}に参加しています。対応は不要です。`,
  Power_BadHours: (f) =>
    `イベントは正時から始まる1〜24時間とし、開始を現在から${f.time("latestAt")}までの間にしてください。別の時間を選んでください。`,
  Power_BadPrice: (f) => `単価は0より大きく、MWhあたり${f.amount("capAssetsPerMWh", "down")}以下にしてください。`,
  Power_BadEnergy: (f) =>
    f.text("maxWh") === "0"
      ? "このイベントの募集は終了しました。次のイベントをお待ちください。"
      : `電力量は0より大きく、${f.text("maxWh")} Wh以下にしてください。`,
  Power_OtherSite: (f) =>
    `ロット${f.text("lotId")}は拠点${f.text("siteId")}にありません。対象はその拠点のロットだけです。その中から選んでください。`,
  Power_EvidenceLow: (f) =>
    `ロット${f.text("lotId")}の検証レベルは${f.text("evidenceClass")}ですが、${f.text("minEvidenceClass")}が必要です。監査人に証明を依頼してください。`,
  Power_HoursNotAllowed: (f) =>
    `イベントは${f.text("hourCount")}時間ですが、リース${f.text("leaseId")}のリース先の許可は${f.text("allowedCount")}時間です。リース先に追加の許可を依頼してください。`,
  Power_HourTaken: (f) =>
    `ロット${f.text("lotId")}は${f.time("hourAt")}に電力イベントへ応募しています。別の時間帯かロットを選んでください。`,
  Power_NothingIdle: (f) =>
    `ロット${f.text("lotId")}はリース中か完売のため、供出できる電力がありません。別のロットを選んでください。`,
  Power_TooEarly: (f) => `計測の対象時間は${f.time("earliestAt")}に終わります。確定した後にお試しください。`,
  Power_TooLate: (f) => `実行できたのは${f.time("latestAt")}より前までです。開始前のイベントを選んでください。`,
  Power_NotOpen: (f) => `応募${f.text("commitmentId")}は精算済みか、取り消されています。対応は不要です。`,
  Power_SettleFirst: (f) =>
    `応募${f.text("commitmentId")}の支払対象量がベースラインに含まれます。先にその応募を精算してください。`,
  Power_NothingLeft: (f) =>
    `イベント${f.text("eventId")}に取り戻せる資金はありません。応募済みの分は精算を待っています。未精算のものがあれば、先に精算してください。`,
};
