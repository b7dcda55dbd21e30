apiVersion: v2
name: banyan
description: Distributes files and container images between the machines of a cluster, over mutual TLS
type: application
version: 0.4.0
appVersion: "0.4.0"
kubeVersion: ">=1.25.0-0"
annotations:
  # The edge pods use the host's network and a host path. Label the namespace with this level.
  pod-security.kubernetes.io/enforce: privileged
