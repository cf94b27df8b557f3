{{/* Made by `node scripts/compose.mjs` from the table of options. Do not edit. */}}
{{- define "wattmesh.options" -}}
values:
  preset:
    key: preset
    type: string
    isStored: true
  prosumers:
    key: prosumers
    type: integer
    isStored: true
  date:
    key: date
    type: string
    isStored: true
  warm-up-days:
    key: warmUpDays
    type: integer
    isStored: true
  start-hour:
    key: startHour
    type: integer
    isStored: true
  steps:
    key: steps
    type: integer
    isStored: false
  policy:
    key: policy
    type: string
    isStored: true
  protect-members:
    key: protectMembers
    type: boolean
    isStored: true
  controller-member:
    key: controllerMember
    type: list
    isStored: true
  agents:
    key: agents
    type: boolean
    isStored: true
files:
  - key: config
    flag: config
    file: config.json
  - key: file
    flag: community
    file: community.json5
  - key: policyFile
    flag: policy
    file: policy.mjs
  - key: controller
    flag: controller
    file: controller.mjs
  - key: prices
    flag: prices
    file: prices.csv
presets:
  demo:
    homes: 12
    isLight: false
  turin-100:
    homes: 100
    isLight: true
  polito-2025:
    homes: 100
    isLight: true
  pilot-15min:
    homes: 20
    isLight: false
{{- end }}
