apiVersion: v2
name: lockstep
description: A strongly consistent coordination service with keys, locks, leases and elections
type: application
# `make release` writes the version of the release into these two lines.
version: 0.0.0
appVersion: 0.0.0
kubeVersion: ">=1.27.0-0"
keywords: [coordination, locks, raft, etcd]
