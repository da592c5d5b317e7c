import { readFileSync } from "node:fs";

import { expect } from "chai";
import { parseAllDocuments } from "yaml";

import { AGENT_SETTINGS } from "../../server/protocol/agentSettings.ts";
import { VERSION } from "../../server/base/version.ts";

interface Container {
  readonly name: string;
  readonly image: string;
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string }[];
  readonly envFrom?: readonly { readonly configMapRef: { readonly name: string } }[];
  readonly ports?: readonly { readonly containerPort: number }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}
interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}
interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly data: Readonly<Record<string, string>>;
  readonly spec: {
    readonly ports: readonly { readonly port: number }[];
    readonly template: {
      readonly spec: {
        readonly securityContext: { readonly runAsUser: number; readonly runAsGroup: number };
        readonly nodeSelector?: unknown;
        readonly affinity: {
          readonly nodeAffinity: {
            readonly requiredDuringSchedulingIgnoredDuringExecution: {
              readonly nodeSelectorTerms: readonly { readonly matchExpressions: readonly Requirement[] }[];
            };
          };
        };
        readonly initContainers: readonly Container[];
        readonly containers: readonly [Container];
      };
    };
  };
}

const shipped = (file: string) => readFileSync(`packages/agent/${file}`, "utf8");

describe("the agent's manifest for Kubernetes", () => {
  const documents = parseAllDocuments(shipped("kubernetes.yaml"));
  const manifests = documents.map((document) => document.toJS() as Manifest);
  const only = (kind: string) => {
    const found = manifests.filter((one) => one.kind === kind);
    expect(found, kind).to.have.length(1);
    return found[0]!;
  };
  const pod = only("DaemonSet").spec.template.spec;
  const [agent] = pod.containers;
  const containers = [...pod.initContainers, agent];
  const settings = only("ConfigMap");
  const recipe = shipped("Containerfile");
  const inRecipe = (pattern: RegExp) => pattern.exec(recipe)?.[1];
  const { bin } = JSON.parse(shipped("package.json")) as { bin: string };

  it("is valid YAML", () => expect(documents.flatMap(({ errors, warnings }) => [...errors, ...warnings])).to.be.empty);

  it("sets only settings that the agent knows, and all that it needs", () => {
    const known = new Map(Object.values(AGENT_SETTINGS).map((setting) => [setting.env as string, setting]));
    const given = (container: Container) => [
      ...(container.env ?? []).map(({ name }) => name),
      ...(container.envFrom?.some(({ configMapRef }) => configMapRef.name === settings.metadata.name) === true
        ? Object.keys(settings.data)
        : []),
    ];
    expect(containers.flatMap(given).filter((name) => !known.has(name))).to.deep.equal([]);
    const needed = [...known.values()].filter((setting) => !("default" in setting)).map(({ env }) => env);
    expect(given(agent)).to.include.members(needed);
  });

  it("runs the image of the container recipe as its user, with its folder and port", () => {
    for (const { image } of containers) expect(image).to.match(new RegExp(`/rackbond-agent:${VERSION}$`));
    expect(recipe).to.contain(`rackbond-agent:${VERSION} `);
    expect(recipe).to.contain(`COPY ${bin} /usr/local/bin/rackbond-agent\n`);
    expect(inRecipe(/^ENTRYPOINT \["(.+)"\]$/m)).to.equal("rackbond-agent");
    const { runAsUser, runAsGroup } = pod.securityContext;
    expect(inRecipe(/^USER (.+)$/m)).to.equal(`${runAsUser}:${runAsGroup}`);
    expect(inRecipe(/^EXPOSE (.+)$/m)).to.equal(String(agent.ports?.[0]?.containerPort));
    expect(AGENT_SETTINGS.metricsPort.default).to.equal(inRecipe(/^EXPOSE (.+)$/m));
    const data = inRecipe(/RACKBOND_AGENT_DATA=(\S+)/)!;
    for (const { volumeMounts } of containers)
      expect(volumeMounts.find(({ name }) => name === "data")?.mountPath).to.equal(data);
    expect(settings.data["RACKBOND_AGENT_KEY"]).to.match(new RegExp(`^pem:${data}/`));
    const lot = agent.volumeMounts.find(({ name }) => name === "lot")?.mountPath;
    expect(settings.data["RACKBOND_AGENT_DEVICES"]).to.equal(`${lot}/identities.ndjson`);
  });

  it("reads the exporter at the address of its Service", () => {
    const { metadata, spec } = only("Service");
    const address = `http://${metadata.name}.${metadata.namespace}.svc:${spec.ports[0]!.port}/metrics`;
    expect(settings.data["RACKBOND_AGENT_EXPORTER"]).to.equal(address);
  });

  it("runs where the exporter does, with DRA or without, and stays during an upgrade of the driver", () => {
    const { nodeSelectorTerms } = pod.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    const isChosen = (label: string, value: string) =>
      nodeSelectorTerms.some(({ matchExpressions }) =>
        matchExpressions.every(({ key, operator, values = [] }) => {
          expect(operator).to.be.oneOf(["Exists", "NotIn"]);
          return operator === "Exists" ? key === label : key !== label || !values.includes(value);
        }),
      );
    expect(pod.nodeSelector).to.equal(undefined);
    for (const label of ["nvidia.com/gpu.deploy.dcgm-exporter", "nvidia.com/gpu.deploy.dcgm-exporter-dra"]) {
      const chosen = ["true", "paused-for-driver-upgrade", "false"].map((value) => isChosen(label, value));
      expect(chosen, label).to.deep.equal([true, true, false]);
    }
    expect(isChosen("kubernetes.io/os", "linux")).to.equal(false);
  });

  it("serves its metrics to the pods' network, while the image alone keeps them on loopback", () => {
    expect(settings.data[AGENT_SETTINGS.metricsHost.env]).to.equal("0.0.0.0");
    expect(recipe).to.not.contain(AGENT_SETTINGS.metricsHost.env);
    expect(AGENT_SETTINGS.metricsHost.default).to.equal("127.0.0.1");
  });

  it("names only settings that exist, and so does the page with the steps", () => {
    const known = Object.values(AGENT_SETTINGS).map(({ env }) => env as string);
    const named = ["README.md", "Containerfile", "rackbond-agent.service"].flatMap((file) => [
      ...shipped(file).matchAll(/RACKBOND_AGENT_\w+/g),
    ]);
    for (const [name] of named) expect(known).to.include(name);
  });
});
