apiVersion: v2
name: pharos
description: A cluster of Pharos, the coordination service that speaks etcd's API
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
