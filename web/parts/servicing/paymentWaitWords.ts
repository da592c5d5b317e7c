import { inBoth } from "../../language.tsx";

/**
 * Texts that say why the next payment date has not run yet. A cause may name an hour, and the time until which it may
 * last.
 */
export const paymentWaitWords = inBoth({
  en: {
    waits: (cause: string) => `waiting: ${cause}`,
    ofRent: (leaseId: string, period: number, cause: string) => `lease ${leaseId}, period ${period}: ${cause}`,
    HourNotReported: (hour: string, _until: string) => `the report for ${hour} is not on the chain yet`,
    HourNotFinal: (hour: string, until: string) => `the report for ${hour} can be challenged until ${until}`,
    TelemetryHalted: (hour: string, _until: string) => `telemetry is halted from ${hour} on`,
    IndexNotFixed: (_hour: string, until: string) =>
      `the compute rate is not set yet; without one, the lease's lowest rate applies from ${until}`,
    NotSettled: (_hour: string, _until: string) => "the invoice has not been made yet",
    NotPaid: (_hour: string, until: string) => `the lessee has not paid yet; the payment date waits until ${until}`,
    HoursNotSettled: (_hour: string, until: string) =>
      `GPU-hours that were sold are not settled yet; the payment date waits until ${until}`,
    Refused: (_hour: string, _until: string) => "a contract refuses the invoice",
  },
  ja: {
    waits: (cause: string) => `待機中：${cause}`,
    ofRent: (leaseId: string, period: number, cause: string) => `リース${leaseId}・第${period}期：${cause}`,
    HourNotReported: (hour: string) => `${hour}の報告がまだチェーンに記録されていません`,
    HourNotFinal: (hour: string, until: string) => `${hour}の報告は${until}まで異議申立てが可能です`,
    TelemetryHalted: (hour: string) => `${hour}以降のテレメトリが停止しています`,
    IndexNotFixed: (_hour: string, until: string) =>
      `計算資源の料率が未確定です。確定しない場合、${until}からリースの下限料率を適用します`,
    NotSettled: () => "請求書がまだ発行されていません",
    NotPaid: (_hour: string, until: string) => `リース先の支払いを${until}まで待っています`,
    HoursNotSettled: (_hour: string, until: string) => `販売済みのGPU時間の精算を${until}まで待っています`,
    Refused: () => "コントラクトが請求を拒否しています",
  },
});
