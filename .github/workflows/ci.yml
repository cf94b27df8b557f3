name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Every job runs the first three stages itself.
      - id: list
        shell: bash
        run: |
          stages=$(.ci/run --list | jq -Rnc '[inputs] - ["tools", "install", "tarball"]')
          echo "stages=$stages" >>"$GITHUB_OUTPUT"

  ci:
    needs: list
    uses: ./.github/workflows/stages.yml
    with:
      stages: ${{ needs.list.outputs.stages }}
      timeout-minutes: 45
