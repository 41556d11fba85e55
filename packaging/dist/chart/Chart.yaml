apiVersion: v2
name: pharos
description: Deploys a cluster of Pharos, an etcd-compatible coordination service
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
