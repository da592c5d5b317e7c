import { inBoth } from "../language.tsx";
import { ENGLISH_FAULTS } from "./walletFaults.ts";

/** What a visitor can do when a request to the wallet fails. */
export const walletWords = inBoth({
  en: {
    faults: ENGLISH_FAULTS,
    chainId: (id: string) => `Chain ID: ${id}`,
    toPermission: "How to get a credential",
    needsChain: (name: string, id: string) => `You can read everything. To act, switch it to ${name} (ID ${id}).`,
  },
  ja: {
    faults: {
      Wallet_Declined:
        "ウォレットで拒否されました。何も送信されていません。続けるには、もう一度実行して承認してください。",
      Wallet_Busy:
        "ウォレットに未回答のリクエストが残っています。ウォレットを開いて回答してから、もう一度お試しください。",
      Wallet_Locked:
        "ウォレットがロックされているか、このページにアカウントの使用が許可されていません。ロックを解除して、もう一度接続してください。",
      Wallet_Unable:
        "お使いのウォレットはこの操作に対応していません。ウォレットを更新するか、別のウォレットをお使いください。",
      Wallet_UnknownChain:
        "ウォレットにこのチェーンが登録されていません。ウォレットの設定で追加してから、もう一度お試しください。",
      Wallet_OtherChain:
        "ウォレットが別のチェーンに接続しています。ウォレットでチェーンを切り替えてから、もう一度お試しください。",
      Wallet_Offline:
        "ウォレットがチェーンに接続できていません。ウォレットのネットワーク設定を確認してから、もう一度お試しください。",
      Wallet_NoGas:
        "このアカウントにはガス代を支払う残高が足りません。チェーンの通貨を送金してから、もう一度お試しください。",
      Wallet_Unconfirmed:
        "トランザクションの送信中にウォレットがエラーを返しました。トランザクションは今後実行される可能性があります。繰り返す前に、ブロックエクスプローラーでアカウントの履歴を確認してください。",
      Wallet_NarrowSearch:
        "ウォレットのノードは、一度に検索できるブロック数が少なすぎます。ウォレットのネットワーク設定で別のノードを選んでください。",
    },
    chainId: (id: string) => `チェーンID：${id}`,
    toPermission: "保有資格の取得方法",
    needsChain: (name, id) => `閲覧はそのままできます。操作するには${name}（ID ${id}）に切り替えてください。`,
  },
});
