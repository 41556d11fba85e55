apiVersion: v2
name: pharos
description: Deploys a cluster of Pharos, an etcd-compatible coordination service
type: application
version: 1.0.0-RC2
appVersion: 1.0.0-RC2
kubeVersion: ">=1.25.0-0"
