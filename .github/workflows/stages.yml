name: Stages

# Runs stages of .ci/run as parallel jobs. Each has a machine of its own, so no two share ports or the fixtures' keys.
on:
  workflow_call:
    inputs:
      kind:
        description: The argument of `.ci/run --list`; without it, the gate and every shard
        type: string
        default: ''
      timeout-minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # Every job runs `tools` and `install` itself.
      - id: list
        shell: bash
        run: |
          stages=$(.ci/run --list ${KIND:+"$KIND"} | jq -Rnc '[inputs] - ["tools", "install"]')
          echo "stages=$stages" >>"$GITHUB_OUTPUT"
        env:
          KIND: ${{ inputs.kind }}

  stage:
    needs: list
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.timeout-minutes }}
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.list.outputs.stages) }}
    # As root on Debian, .ci/run installs the programs that its tests use. --init reaps the nodes that tests orphan.
    # These stages create network namespaces.
    container:
      image: node:26-bookworm
      options: --init ${{ contains(fromJSON('["real-time", "p2p", "chaos", "home-assistant"]'), matrix.stage) && '--privileged' || '' }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # The stage `upgrade` builds the last release's commit.
          fetch-depth: ${{ matrix.stage == 'upgrade' && '0' || '1' }}
      # The checkout belongs to the runner's user, and git runs as root.
      - run: git config --global --add safe.directory '*'
      # With micromamba, `tools` installs Helm, Prometheus, Ruff and mypy.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          post-cleanup: none
      # The verifier and the Python example need a newer Python than Debian's.
      # actions/setup-python has no builds for Debian.
      - run: |
          micromamba create --yes --quiet --prefix /opt/python --override-channels --channel conda-forge python=3.15
          ln -s /opt/python/bin/python3 /usr/local/bin/python3
      # The stage `home-assistant` installs the few programs that it needs by itself.
      - run: .ci/run ${{ matrix.stage != 'home-assistant' && 'tools' || '' }} install "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}
          WATTMESH_CI_STRICT: '1'
      - if: ${{ matrix.stage == 'manual' }}
        uses: actions/upload-artifact@v7
        with:
          name: site
          path: dist/site
          retention-days: 14
          overwrite: true
      - if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: failed-${{ matrix.stage }}
          path: ${{ matrix.stage == 'fuzz' && 'scripts/fuzz/corpus/*/found-*' || 'test-logs' }}
          if-no-files-found: ignore
          retention-days: 14
          overwrite: true
