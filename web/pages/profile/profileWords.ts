import { inBoth } from "../../language.tsx";

export const profileWords = inBoth({
  en: {
    title: "Your name",
    lead: "Sponsors, operators and lessees can show a name beside their address. Nobody checks it, so it is marked as self-declared.",
    connect: "Connect a wallet to give its account a name",
    tooOld: "This deployment has no names: version 0.1.0 made it",
    shown: "Others see you as",
    name: "Name",
    website: "Website",
    websiteHint: "optional; begins with https://",
    save: "Publish the name",
    remove: "Remove the name",
  },
  ja: {
    title: "表示名",
    lead: "スポンサー、GPU事業者、リース先は、アドレスの横に名前を表示できます。誰も確認しないため、自己申告と表示されます。",
    connect: "名前を付けるにはウォレットを接続してください",
    tooOld: "このデプロイはバージョン0.1.0のため、表示名に対応していません",
    shown: "他の人への表示",
    name: "名前",
    website: "ウェブサイト",
    websiteHint: "任意。https:// で始まるアドレス",
    save: "名前を公開",
    remove: "名前を削除",
  },
});
