// What a subscriber must know about the time until a raise ends (contracts/facility/Raise.sol).

export const RAISE_WORDS = {
  waiting: (deadline: string | undefined) => ({
    en: `Your money earns nothing and cannot be withdrawn until the raise ends: when all tranches are full, or else after ${deadline ?? "its deadline"}.`,
    ja: `募集が終了するまで、申込金に利息や分配金は付かず、引き出すこともできません。募集は、全トランシェが満額になるか、${deadline ?? "申込期限"}を過ぎた後に終了します。`,
  }),
  refund: {
    en: "You can take it back in full, without interest, if a tranche misses its minimum, the raise is cancelled, or the GPUs are not pledged in time.",
    ja: "いずれかのトランシェが最低額に届かない場合、募集が中止された場合、期限までにGPUが担保に入らない場合は、全額の返金を受けられます（無利息）。",
  },
};
