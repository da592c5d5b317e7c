import { Alert, Group, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Link } from "wouter";
import { setCurve } from "../../../server/actions/staff/curve.ts";
import { queueOf } from "../../../server/actions/staff/queue.ts";
import type { QueueItem } from "../../../server/actions/staff/queueItem.ts";
import { rateLessee } from "../../../server/actions/staff/rating.ts";
import { accelerate } from "../../../server/actions/workout/acceleration.ts";
import { releaseLost } from "../../../server/actions/workout/lostLot.ts";
import { offerLot } from "../../../server/actions/workout/offer.ts";
import { standstill } from "../../../server/actions/workout/standstill.ts";
import { GRADE_MEANINGS, gradeText } from "../../../server/wording/ratingScale.ts";
import { useChainReader } from "../../wallet/useChain.ts";
import { contextOf } from "../../action/planned.tsx";
import { API_KEY } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { READS_CHAIN, pacedInterval } from "../../api/pace.ts";
import { Fold } from "../../components/Fold.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { SignInButton } from "../../components/SignInButton.tsx";
import { Empty, Loading } from "../../components/States.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { bracketed } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useOwnViewer } from "../../wallet/ownViewer.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { ActionLink } from "../../action/ActionLink.tsx";
import { QueueCard } from "./QueueCard.tsx";
import { staffWords } from "./staffWords.ts";

/** Requests and applications arrive without a block. */
const ASK_MS = 15_000;

export default function StaffPage() {
  const words = useWords(staffWords);
  const { language } = useLanguage();
  const isOlder = useIsOlderSystem();
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Queue />
      <Fold title={words.unprompted} lead={words.unpromptedLead} isSection>
        <Group gap="xs">
          {[rateLessee, setCurve, standstill, ...(isOlder ? [] : [offerLot, accelerate, releaseLost])].map(
            ({ group, name, title }) => (
              <ActionLink key={name} action={`${group} ${name}`} fields={{}}>
                {title[language]}
              </ActionLink>
            ),
          )}
        </Group>
      </Fold>
      <Fold title={words.scale} lead={words.scaleLead} isSection>
        {GRADE_MEANINGS.map((meaning, bucket) => (
          <Text key={bucket} size="sm" py={2}>
            <b>{gradeText(bucket)[language]}:</b> {meaning[language]}
          </Text>
        ))}
      </Fold>
    </>
  );
}

function Queue() {
  const { language } = useLanguage();
  const words = useWords(staffWords);
  const account = useWallet().account?.toLowerCase();
  const viewer = useOwnViewer()?.address;
  const readChain = useChainReader();
  const { data, error } = useQuery({
    queryKey: [API_KEY, "queue", viewer],
    meta: READS_CHAIN,
    enabled: readChain !== undefined,
    refetchInterval: pacedInterval(ASK_MS),
    retry: false,
    queryFn: () => readChain!(async (chain) => queueOf(await contextOf(chain), location.origin, viewer)),
  });
  if (readChain === undefined)
    return (
      <div className="section card">
        <Empty title={words.connect}>
          <Link href="/deadlines">{words.public}</Link>
        </Empty>
      </div>
    );
  if (data === undefined) return error === null ? <Loading /> : <WalletFailure error={error} />;
  const isOwn = ({ accounts }: QueueItem) => accounts.some((one) => one.toLowerCase() === account);
  const placeOf = (item: QueueItem) => (item.state === "later" ? "later" : isOwn(item) ? "own" : "others");
  return (
    <>
      {error !== null && (
        <Alert color="yellow" mb="md">
          <WalletFailure error={error} />
          {words.stale}
        </Alert>
      )}
      {viewer === undefined && (
        <Alert color="yellow" mb="md">
          {words.signIn}
          <SignInButton />
        </Alert>
      )}
      {(["own", "others", "later"] as const).map((place) => {
        const items = data.filter((item) => placeOf(item) === place);
        const cards = items.map((item) => <QueueCard key={item.itemId} item={item} isOwn={isOwn(item)} />);
        if (place === "own")
          return (
            <Section key={place} title={words.own}>
              {items.length === 0 ? <Empty title={words.nothing} /> : cards}
            </Section>
          );
        return (
          items.length > 0 && (
            <Fold key={place} title={words[place] + bracketed(String(items.length), language)} isSection>
              {cards}
            </Fold>
          )
        );
      })}
    </>
  );
}
