import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

import { parseAllDocuments } from "yaml";

// The containers of the compose file and of the chart, as their own tools render them.

export const HOSTING = "packages/hosting";
export const RECIPE = readFileSync(`${HOSTING}/Containerfile`, "utf8");
export const PUBLIC_URL = "https://portal.example";
const VALUES = `image=rackbond,api.publicUrl=${PUBLIC_URL},prove.enabled=false,notify.enabled=false`;
export const CHART = [`${HOSTING}/chart`, "--set", VALUES];
const IMAGE_ENV = Object.fromEntries(
  [...RECIPE.matchAll(/^ENV (\w+)=(.+)$/gm)].map(([, name, value]) => [name!, value!]),
);

export interface Container {
  /** The name by which others reach it. */
  readonly name: string;
  readonly args: readonly string[];
  /** With the variables of the image. */
  readonly env: Readonly<Record<string, string>>;
  /** By path. A kept volume is there after everything was taken down. */
  readonly mounts: ReadonlyMap<
    string,
    { readonly source: string; readonly isKept: boolean; readonly isReadOnly: boolean }
  >;
}

interface Compose {
  services: Record<
    string,
    {
      image: string;
      command: string[];
      deploy?: { replicas?: number };
      environment: Record<string, string>;
      volumes: { source: string; target: string; read_only?: boolean }[];
    }
  >;
  volumes: Record<string, { external?: boolean }>;
}

export function composeContainers(rpcUrl: string, variables: Record<string, string> = {}): Container[] {
  const names = ["ORACLE_0", "ORACLE_1", "ORACLE_2", "ORACLE_3", "KEEPER", "API"];
  const env = {
    PATH: process.env["PATH"],
    PUBLIC_URL,
    PROVE: "off",
    NOTIFY: "off",
    ...variables,
    ...Object.fromEntries(names.map((name) => [`${name}_RPC_URL`, rpcUrl])),
  };
  const text = execFileSync("docker-compose", ["config", "--format", "json"], {
    cwd: HOSTING,
    env,
    encoding: "utf8",
    stdio: "pipe",
  });
  const { services, volumes } = JSON.parse(text) as Compose;
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
  return Object.entries(services)
    .filter(([, { image, deploy }]) => image === `rackbond:${version}` && deploy?.replicas !== 0)
    .map(([name, service]) => ({
      name,
      args: service.command,
      env: { ...IMAGE_ENV, ...service.environment },
      mounts: new Map(
        service.volumes.map(({ source, target, read_only: isReadOnly = false }) => [
          target,
          { source, isKept: volumes[source]?.external === true, isReadOnly },
        ]),
      ),
    }));
}

interface Pod {
  enableServiceLinks?: boolean;
  containers: [
    {
      args: string[];
      livenessProbe?: { httpGet: { port: string } };
      env?: { name: string; value?: string; valueFrom?: { secretKeyRef: { key: string } } }[];
      volumeMounts: { name: string; mountPath: string; readOnly?: boolean }[];
    },
  ];
  volumes: {
    name: string;
    persistentVolumeClaim?: { claimName: string };
    secret?: { secretName: string; items?: { key: string }[] };
  }[];
}

interface Manifest {
  kind: string;
  metadata: { name: string; annotations?: Record<string, string> };
  spec: {
    replicas?: number;
    maxUnavailable?: number;
    selector?: object;
    strategy?: { type: string };
    accessModes?: string[];
    template: { spec: Pod };
  };
}

export function manifestsOf(...args: string[]): Manifest[] {
  const text = execFileSync("helm", ["template", ...CHART, ...args], { encoding: "utf8", stdio: "pipe" });
  return parseAllDocuments(text).map((document) => document.toJS() as Manifest);
}

export function chartContainers(rpcUrl: string, ...args: string[]): Container[] {
  const manifests = manifestsOf(...args);
  const kept = manifests.filter(({ metadata }) => metadata.annotations?.["helm.sh/resource-policy"] === "keep");
  const secret: Record<string, string> = { "rpc-url": rpcUrl, "database-url": "postgres://rackbond@database/own" };
  return manifests
    .filter(({ kind }) => kind === "Deployment")
    .map(({ metadata, spec }) => {
      const { containers, volumes, enableServiceLinks = true } = spec.template.spec;
      const [container] = containers;
      const env = { ...IMAGE_ENV };
      if (enableServiceLinks) env["RACKBOND_API_SERVICE_PORT"] = "3000";
      for (const { name, value, valueFrom } of container.env ?? [])
        env[name] = value ?? secret[valueFrom!.secretKeyRef.key]!;
      const mounts = container.volumeMounts.map(({ name, mountPath, readOnly: isReadOnly = false }) => {
        const volume = volumes.find((one) => one.name === name)!;
        const source =
          volume.persistentVolumeClaim?.claimName ??
          volume.secret?.items?.map(({ key }) => key).join() ??
          volume.secret?.secretName ??
          `${metadata.name}/${name}`;
        return [
          mountPath,
          { source, isKept: kept.some((claim) => claim.metadata.name === source), isReadOnly },
        ] as const;
      });
      return { name: metadata.name, args: container.args, env, mounts: new Map(mounts) };
    });
}
