apiVersion: v2
name: wattmesh
description: A community of Wattmesh nodes for play and study. Its keys follow from the seed and are no secret.
type: application
version: 0.14.0
appVersion: "0.14.0"
# Ordinals of a StatefulSet may start above 0.
kubeVersion: ">=1.31.0-0"
