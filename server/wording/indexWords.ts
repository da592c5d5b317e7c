// What it means that a value or a rent follows the GPU price index, or does not.

export const CURVE_LINK_WORDS = {
  follows: {
    en: "The value follows the GPU price index. It becomes stale five days after the last day that was fixed.",
    ja: "価値はGPU価格指数に連動します。最後に確定した日から5日が過ぎると、評価は期限切れになります。",
  },
  fixed: {
    en: "The value does not follow the GPU price index. A fall in market prices shows only when the risk manager sets a new curve.",
    ja: "価値はGPU価格指数に連動しません。市場価格の下落は、リスク担当が新しいカーブを設定して初めて反映されます。",
  },
};

/** For an index-linked lease whose model has no live index. */
export const NO_LIVE_INDEX = {
  en: "The price index of this GPU model is not being published. A month whose first day has no rate is invoiced ten days late, at the floor.",
  ja: "このGPUモデルの価格指数は現在公表されていません。初日の指数がない月は、10日遅れて下限単価で請求されます。",
};
