// The names of the scenarios' losses. A default says "today", because the credit report's is that of the worst month.

/** The scenario Downturn, as a clause. It names the fall in prices, because with one lessee nothing else sets it apart. */
export const DOWNTURN = { en: "all default, and GPU prices halve", ja: "全社が不履行となり、GPU価格が半減" };

export const LOSS_WORDS = {
  Default: { en: "Loss if the largest lessee defaults today", ja: "最大リース先が本日債務不履行の場合の損失率" },
  Downturn: { en: `Loss if ${DOWNTURN.en}`, ja: `${DOWNTURN.ja}した場合の損失率` },
  Leaving: { en: "Loss if the largest lessee leaves early", ja: "最大リース先が中途解約した場合の損失率" },
  leavingOfOwed: {
    en: "Loss of what is owed when the largest lessee leaves",
    ja: "最大リース先の中途解約時の債権額に対する損失率",
  },
};
