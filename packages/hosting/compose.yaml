# Four oracles, the keeper, the API and their PostgreSQL on one machine (docs/guide/running/hosting.md).
# The database is reached only through the containers' own network, so its addresses turn TLS off.
# All four archives lie on this machine's disk, or in the one store of ARCHIVE_URL. Keep a backup elsewhere.
name: rackbond

x-program: &program
  image: rackbond:0.10.0
  pull_policy: never
  init: true
  restart: unless-stopped
  stop_grace_period: 60s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-server: &server
  <<: *program
  depends_on:
    databases: { condition: service_completed_successfully }

x-oracle-settings: &oracle-settings # The peer ports are not published, so only the containers reach them.
  RACKBOND_PEER_PORT: "3001"
  RACKBOND_PEERS: http://oracle-0:3001,http://oracle-1:3001,http://oracle-2:3001,http://oracle-3:3001
  RACKBOND_REPORT_KEY: keystore:/dev/shm/rackbond/report.json
  RACKBOND_GAS_KEY: keystore:/dev/shm/rackbond/gas.json
  RACKBOND_ARCHIVE_REGION: ${ARCHIVE_REGION:-us-east-1}
  RACKBOND_ARCHIVE_KEY_FILE: /dev/shm/rackbond/archive
  RACKBOND_PROXIES: ${PROXIES:-1}
  BACKUP_EVERY_SEC: ${BACKUP_EVERY_SEC:-3600}

x-needed-secrets: &needed-secrets # Without this folder, `up` fails instead of making an empty one.
  type: bind
  target: /run/secrets/rackbond
  read_only: true
  bind: { create_host_path: false }

x-replica: &replica
  <<: *server
  profiles: [replicas]
  deploy: { replicas: 2 }
  tmpfs: [/tmp, "/var/lib/rackbond/data:uid=1000"]

x-intake-settings: &intake-settings
  RACKBOND_PEERS: http://oracle-0:3000,http://oracle-1:3000,http://oracle-2:3000,http://oracle-3:3000
  RACKBOND_FILES: /var/lib/rackbond/data/files
  RACKBOND_PROXIES: ${PROXIES:-1}

services:
  oracle-0:
    <<: *server
    command: [oracle]
    ports: ["127.0.0.1:3010:3000"]
    environment:
      <<: *oracle-settings
      RACKBOND_RPC_URL: ${ORACLE_0_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_0@postgres/oracle_0?sslmode=disable
      RACKBOND_ARCHIVE: ${ARCHIVE_URL:-/var/lib/rackbond/files/archive}${ARCHIVE_URL:+-oracle-0}
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-0:/run/secrets/rackbond:ro
      - ./backup/oracle-0:/backup
      - mark-0:/var/lib/rackbond/data
      - files-0:/var/lib/rackbond/files

  oracle-1:
    <<: *server
    command: [oracle]
    ports: ["127.0.0.1:3011:3000"]
    environment:
      <<: *oracle-settings
      RACKBOND_RPC_URL: ${ORACLE_1_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_1@postgres/oracle_1?sslmode=disable
      RACKBOND_ARCHIVE: ${ARCHIVE_URL:-/var/lib/rackbond/files/archive}${ARCHIVE_URL:+-oracle-1}
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-1:/run/secrets/rackbond:ro
      - ./backup/oracle-1:/backup
      - mark-1:/var/lib/rackbond/data
      - files-1:/var/lib/rackbond/files

  oracle-2:
    <<: *server
    command: [oracle]
    ports: ["127.0.0.1:3012:3000"]
    environment:
      <<: *oracle-settings
      RACKBOND_RPC_URL: ${ORACLE_2_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_2@postgres/oracle_2?sslmode=disable
      RACKBOND_ARCHIVE: ${ARCHIVE_URL:-/var/lib/rackbond/files/archive}${ARCHIVE_URL:+-oracle-2}
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-2:/run/secrets/rackbond:ro
      - ./backup/oracle-2:/backup
      - mark-2:/var/lib/rackbond/data
      - files-2:/var/lib/rackbond/files

  oracle-3:
    <<: *server
    command: [oracle]
    ports: ["127.0.0.1:3013:3000"]
    environment:
      <<: *oracle-settings
      RACKBOND_RPC_URL: ${ORACLE_3_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_3@postgres/oracle_3?sslmode=disable
      RACKBOND_ARCHIVE: ${ARCHIVE_URL:-/var/lib/rackbond/files/archive}${ARCHIVE_URL:+-oracle-3}
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-3:/run/secrets/rackbond:ro
      - ./backup/oracle-3:/backup
      - mark-3:/var/lib/rackbond/data
      - files-3:/var/lib/rackbond/files

  keeper:
    <<: *program
    command: [keeper]
    environment:
      RACKBOND_RPC_URL: ${KEEPER_RPC_URL:?set it in .env}
      RACKBOND_GAS_KEY: keystore:/dev/shm/rackbond/gas.json
      RACKBOND_KEEPER_PORT: "3002"
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:3002/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 60s
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/keeper:/run/secrets/rackbond:ro
      - keeper:/var/lib/rackbond/data # with the kept search of the chain's events

  api:
    <<: *server
    command: [api]
    ports: ["127.0.0.1:3000:3000"]
    environment: &api-settings
      BACKUP_EVERY_SEC: ${BACKUP_EVERY_SEC:-3600}
      RACKBOND_KEEPER_URL: http://keeper:3002
      RACKBOND_RPC_URL: ${API_RPC_URL:?set it in .env}
      RACKBOND_PUBLIC_URL: ${PUBLIC_URL:?set it in .env}
      RACKBOND_SESSION_KEY_FILE: /dev/shm/rackbond/session
      RACKBOND_PROXIES: ${PROXIES:-1}
      DATABASE_URL: postgres://api@postgres/api?sslmode=disable
      RACKBOND_ARCHIVE: ${ARCHIVE_URL:-/var/lib/rackbond/files/archive}${ARCHIVE_URL:+-oracle-0}
      RACKBOND_ARCHIVE_REGION: ${ARCHIVE_REGION:-us-east-1}
      RACKBOND_ARCHIVE_KEY_FILE: /dev/shm/rackbond/archive
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/api:/run/secrets/rackbond:ro
      - ./backup/api:/backup
      - api:/var/lib/rackbond/data
      - files-0:/var/lib/rackbond/files:ro

  # It reads the first oracle's folder, and asks the portal for hours that have moved to a bucket.
  prove:
    <<: *program
    extends:
      file: switch.yaml
      service: ${PROVE:?set it to on or off in .env. Unless somebody runs prove, a false report becomes final}
    command: >-
      every ${PROVE_EVERY_SEC:-14400} prove --state /var/lib/rackbond/data/prove.json
      --allow-private --files /var/lib/rackbond/files ${PUBLIC_URL}
    environment:
      RACKBOND_RPC_URL: ${PROVE_RPC_URL:-${API_RPC_URL}}
      RACKBOND_GAS_KEY: keystore:/dev/shm/rackbond/gas.json
    healthcheck:
      test: [CMD, test, "!", -e, /var/lib/rackbond/data/failed]
    volumes:
      - ./deployment:/etc/rackbond:ro
      - { <<: *needed-secrets, source: ./secrets/prove }
      - prove:/var/lib/rackbond/data
      - files-0:/var/lib/rackbond/files:ro

  notify:
    <<: *program
    extends:
      file: switch.yaml
      service: ${NOTIFY:?set it to on or off in .env. Without notify, nobody hears of a fault}
    command: notify --config /dev/shm/rackbond/notify.json --state /var/lib/rackbond/data/notify.json
    volumes:
      - { <<: *needed-secrets, source: ./secrets/notify }
      - notify:/var/lib/rackbond/data

  intake-0:
    <<: *replica
    command: [intake]
    environment:
      <<: *intake-settings
      RACKBOND_RPC_URL: ${ORACLE_0_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_0@postgres/oracle_0?sslmode=disable
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-0/pgpass:/run/secrets/rackbond/pgpass:ro

  intake-1:
    <<: *replica
    command: [intake]
    environment:
      <<: *intake-settings
      RACKBOND_RPC_URL: ${ORACLE_1_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_1@postgres/oracle_1?sslmode=disable
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-1/pgpass:/run/secrets/rackbond/pgpass:ro

  intake-2:
    <<: *replica
    command: [intake]
    environment:
      <<: *intake-settings
      RACKBOND_RPC_URL: ${ORACLE_2_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_2@postgres/oracle_2?sslmode=disable
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-2/pgpass:/run/secrets/rackbond/pgpass:ro

  intake-3:
    <<: *replica
    command: [intake]
    environment:
      <<: *intake-settings
      RACKBOND_RPC_URL: ${ORACLE_3_RPC_URL:?set it in .env}
      DATABASE_URL: postgres://oracle_3@postgres/oracle_3?sslmode=disable
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/oracle-3/pgpass:/run/secrets/rackbond/pgpass:ro

  api-replica:
    <<: *replica
    command: [api]
    environment: { <<: *api-settings, BACKUP_EVERY_SEC: "off" }
    volumes:
      - ./deployment:/etc/rackbond:ro
      - ./secrets/api:/run/secrets/rackbond:ro
      - files-0:/var/lib/rackbond/files:ro

  balancer:
    image: docker.io/library/haproxy:lts
    profiles: [replicas]
    restart: unless-stopped
    ports: ["127.0.0.1:3020:3020", "127.0.0.1:3030-3033:3030-3033"]
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]

  # Its one volume holds the archives of all four oracles, so they are lost together.
  # Only its S3 server is open to the other containers.
  # Each bucket takes seven volumes at once, and by default SeaweedFS has eight in all.
  objects:
    image: docker.io/chrislusf/seaweedfs:4.18
    profiles: [objects]
    restart: unless-stopped
    command: >-
      server -dir=/data -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false
      -volume.max=10000 -master.volumeSizeLimitMB=1024 -master.volumePreallocate=false
      -s3 -s3.ip.bind=0.0.0.0 -s3.port.iceberg=0 -s3.config=/etc/s3.json
    volumes: ["objects:/data", "./secrets/s3.json:/etc/s3.json:ro"]

  postgres:
    image: docker.io/library/postgres:18
    restart: unless-stopped
    shm_size: 256mb
    command: [postgres, -c, max_connections=450]
    environment:
      POSTGRES_USER: rackbond
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres
    secrets: [postgres]
    volumes: ["postgres:/var/lib/postgresql"]
    healthcheck:
      test: [CMD, pg_isready, --host=127.0.0.1, --username=rackbond]
      interval: 5s
      retries: 30

  # Runs once at each `up`. Only this container and the server have the superuser's password.
  databases:
    image: docker.io/library/postgres:18
    depends_on:
      postgres: { condition: service_healthy }
    entrypoint: [sh, -c, 'PGPASSWORD="$$(cat /run/secrets/postgres)" exec sh /databases.sh /programs']
    environment: { PGHOST: postgres, PGUSER: rackbond }
    secrets: [postgres]
    volumes:
      - ./databases.sh:/databases.sh:ro
      - ./secrets/oracle-0/pgpass:/programs/oracle-0/pgpass:ro
      - ./secrets/oracle-1/pgpass:/programs/oracle-1/pgpass:ro
      - ./secrets/oracle-2/pgpass:/programs/oracle-2/pgpass:ro
      - ./secrets/oracle-3/pgpass:/programs/oracle-3/pgpass:ro
      - ./secrets/api/pgpass:/programs/api/pgpass:ro

secrets:
  postgres: { file: ./secrets/postgres }

volumes:
  # External, so that `down --volumes` keeps the high-water marks, and a second project finds them locked.
  mark-0: { external: true, name: rackbond-mark-0 }
  mark-1: { external: true, name: rackbond-mark-1 }
  mark-2: { external: true, name: rackbond-mark-2 }
  mark-3: { external: true, name: rackbond-mark-3 }
  files-0:
  files-1:
  files-2:
  files-3:
  objects:
  keeper:
  prove:
  notify:
  api:
  postgres:
