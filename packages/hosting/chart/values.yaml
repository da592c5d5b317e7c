# docs/guide/running/hosting.md has the steps, and says what each Secret holds.

# The image of the container recipe, in your registry. Required.
image: ""
imagePullSecrets: []
# The ConfigMap with deployment.json, methodology.json and oracles.json, as `rackbond deploy` writes them.
deploymentConfigMap: rackbond-deployment
# A class of a CSI driver; empty for the cluster's default.
storageClass: ""
# The addresses that your proxies append to X-Forwarded-For: 1 for most, 2 for Google's load balancer.
proxies: 1

# All oracles, in the order of the signers on-chain. One with a `secret` runs here, and its volumes are named after that
# Secret. It may have `settings` of its own. Somebody else's has the `url` of its public port and the `peerUrl` of its
# peer port. While one lacks a `peerUrl`, as version 0.3.0 does, RACKBOND_PEER_RELAY is on.
oracles:
  - secret: oracle-0
  - secret: oracle-1
  - secret: oracle-2
  - secret: oracle-3

# `settings` are those of docs/reference/settings.md.
oracle:
  # No two oracles run where this label of the nodes has the same value.
  apartBy: kubernetes.io/hostname
  dataSize: 2Gi
  filesSize: 20Gi
  resources: { requests: { cpu: 250m, memory: 768Mi } }
  settings:
    RACKBOND_REPORT_KEY: keystore:/dev/shm/rackbond/report.json
    RACKBOND_GAS_KEY: keystore:/dev/shm/rackbond/gas.json

# Processes that take readings, for each oracle that runs here. They get its database, and none of its keys.
intake:
  replicas: 0
  resources: { requests: { cpu: 500m, memory: 512Mi } }
  settings:
    RACKBOND_FILES: /var/lib/rackbond/data/files

# An S3 store. With https://s3.example/rackbond, the bucket of oracle-0 is rackbond-oracle-0. Empty: the volume of files.
archive:
  url: ""
  region: us-east-1

# An S3 store in the cluster, instead of archive.url: one SeaweedFS, whose Secret holds s3.json. It keeps the archives
# of all oracles on one volume, so they are one copy and are lost together. That suits a testnet only.
objects:
  enabled: false
  image: docker.io/chrislusf/seaweedfs:4.18
  secret: objects
  dataSize: 100Gi
  resources: { requests: { cpu: 100m, memory: 256Mi } }

keeper:
  enabled: true
  secret: keeper
  # It holds the kept search of the chain's events, without which each start searches the whole history.
  dataSize: 1Gi
  resources: { requests: { cpu: 50m, memory: 256Mi } }
  settings:
    RACKBOND_GAS_KEY: keystore:/dev/shm/rackbond/gas.json

# Searches the reports for faults, and sends the proofs with a gas key of its own.
prove:
  # true or false. Required.
  enabled:
  secret: prove
  everySec: 14400
  # Addresses that serve the published files. Empty: api.publicUrl, and the `url` of each of the oracles.
  files: []
  # Its kept search and a temporary file hold every report. By estimate, that is up to 11 MB a year for each lot.
  dataSize: 1Gi
  resources: { requests: { cpu: 50m, memory: 256Mi } }
  settings:
    RACKBOND_GAS_KEY: keystore:/dev/shm/rackbond/gas.json

# Its Secret holds notify.json, and the files that this names.
notify:
  # true or false. Required.
  enabled:
  secret: notify
  dataSize: 1Gi
  resources: { requests: { cpu: 50m, memory: 128Mi } }
  settings: {}

# Each oracle and the API keep a backup up to date on a volume of their own. `everySec: 0` turns that off.
backup:
  everySec: 3600
  size: 20Gi
  # Choose a class that does not share its disks with the other volumes. Empty: the same class.
  storageClass: ""

api:
  enabled: true
  secret: api
  replicas: 1
  # The address at which browsers reach it. Required.
  publicUrl: ""
  resources: { requests: { cpu: 250m, memory: 512Mi } }
  settings:
    RACKBOND_SESSION_KEY_FILE: /dev/shm/rackbond/session
