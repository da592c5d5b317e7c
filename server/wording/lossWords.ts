// The names of the scenarios' losses. They say "today", because the credit report's loss is that of the worst month.

export const LOSS_WORDS = {
  Default: { en: "Loss if the largest lessee defaults today", ja: "最大リース先が本日債務不履行の場合の損失率" },
  Downturn: { en: "Loss if all lessees default today", ja: "全リース先が本日債務不履行の場合の損失率" },
  Leaving: { en: "Loss if the largest lessee leaves early", ja: "最大リース先が中途解約した場合の損失率" },
  leavingOfOwed: {
    en: "Loss of what is owed when the largest lessee leaves",
    ja: "最大リース先の中途解約時の債権額に対する損失率",
  },
};
