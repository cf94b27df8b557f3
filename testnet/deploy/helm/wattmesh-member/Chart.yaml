apiVersion: v2
name: wattmesh-member
description: One member's node in a founded Wattmesh community
type: application
version: 0.14.0
