import { Group, Stack, Text, TextInput } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { profilePlan } from "../../../server/actions/profile.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { PROFILE_KEY } from "../../api/profiles.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { profileWords } from "./profileWords.ts";

/** The name that the connected account gives itself. */
export default function ProfilePage() {
  const words = useWords(profileWords);
  const { account } = useWallet();
  const deployment = useApiQuery("/v1/deployment");
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Answered of={deployment}>
        {({ addresses }) => {
          if (addresses.profiles === undefined) return <Empty title={words.tooOld} />;
          return account === undefined ? (
            <Empty title={words.connect} />
          ) : (
            <ProfileForm key={account} account={account} />
          );
        }}
      </Answered>
    </>
  );
}

function ProfileForm({ account }: { account: string }) {
  const words = useWords(profileWords);
  const [typed, setTyped] = useState<{ name?: string; website?: string }>({});
  const profiles = useApiQuery("/v1/profiles", { query: { accounts: account } });
  const { data } = profiles;
  const now = data?.items[0];
  // This answer follows the blocks, so the name beside the address changes with it.
  const client = useQueryClient();
  useEffect(() => {
    if (data !== undefined) client.setQueryData([PROFILE_KEY, account.toLowerCase()], data.items[0] ?? null);
  }, [client, account, data]);
  const present = { name: now?.name ?? "", website: now?.website ?? "" };
  const { name, website } = { ...present, ...typed };
  const setting = (title: string, givenName: string) =>
    planned(title, (context) => profilePlan(context, { name: givenName, website }, present));
  // The action replaces the whole profile, so the form waits for the present one.
  if (data === undefined) return <Answered of={profiles}>{() => null}</Answered>;
  return (
    <Stack className="card" maw={600}>
      <Text component="div">
        <small>{words.shown}</small>
        <AddressText value={account} />
      </Text>
      <TextInput
        label={words.name}
        value={name}
        onChange={(event) => setTyped({ ...typed, name: event.currentTarget.value })}
      />
      <TextInput
        label={words.website}
        description={words.websiteHint}
        type="url"
        value={website}
        onChange={(event) => setTyped({ ...typed, website: event.currentTarget.value })}
      />
      <Group>
        <ActionButton action={setting(words.save, name)} disabled={name.trim() === ""} />
        <ActionButton
          action={{ ...setting(words.remove, ""), onDone: () => setTyped({}) }}
          variant="default"
          disabled={now === undefined}
        />
      </Group>
    </Stack>
  );
}
