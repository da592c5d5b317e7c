apiVersion: v2
name: rackbond
description: The oracles, the keeper and the API of a Rackbond deployment
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.29.0-0" # for volumes that only one pod can mount
