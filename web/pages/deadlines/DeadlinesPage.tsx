import { Checkbox, Group, NativeSelect } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import { useState } from "react";
import { DEADLINE_ROLES, type RoleFilter } from "../../../server/schemas/deadlines.ts";
import { ROLE_WORDS } from "../../../server/wording/deadlineWords.ts";
import { useWholeList } from "../../api/api.tsx";
import { Deadlines } from "../../components/Deadlines.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { deadlineWords } from "../../words/deadlines.ts";

export default function DeadlinesPage() {
  const words = useWords(deadlineWords);
  const { language } = useLanguage();
  const { account } = useWallet();
  const facilities = useWholeList("/v1/facilities", "after").data ?? [];
  const [role, setRole] = useState<RoleFilter | "">("");
  const [facility, setFacility] = useInputState("");
  const [isOwn, setOwn] = useInputState(true);
  const all = { value: "", label: words.all };
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Group align="flex-end" mb="lg">
        <NativeSelect
          label={words.role}
          value={role}
          onChange={({ target }) => setRole(target.value as typeof role)}
          data={[
            all,
            ...DEADLINE_ROLES.map((value) => ({ value, label: ROLE_WORDS[value][language] })),
            { value: "staff", label: words.staff },
          ]}
        />
        <NativeSelect
          label={words.facility}
          maw="100%"
          value={facility}
          onChange={setFacility}
          data={[all, ...facilities.map(({ address, name }) => ({ value: address, label: name }))]}
        />
        {account !== undefined && <Checkbox mb={8} label={words.onlyMine} checked={isOwn} onChange={setOwn} />}
      </Group>
      <Deadlines
        title={words.upcoming}
        limit={50}
        account={isOwn ? account : undefined}
        role={role || undefined}
        facility={facility || undefined}
      />
    </>
  );
}
