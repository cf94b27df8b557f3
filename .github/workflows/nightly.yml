name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    uses: ./.github/workflows/stages.yml
    with:
      stages: '["advisories", "all-figures", "chaos", "mutants", "fuzz", "hundred"]'
      timeout-minutes: 180
