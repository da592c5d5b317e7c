# What PROVE and NOTIFY in .env choose for their service of compose.yaml.
services:
  "on": { deploy: { replicas: 1 } }
  "off": { deploy: { replicas: 0 } }
