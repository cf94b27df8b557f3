name: Stages

# Runs stages of .ci/run as parallel jobs. Each has a machine of its own, so no two share ports or the fixtures' keys.
on:
  workflow_call:
    inputs:
      stages:
        description: The stages, as a JSON array
        type: string
        required: true
      timeout-minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.timeout-minutes }}
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(inputs.stages) }}
    # As root on Debian, .ci/run installs the programs that its tests use. --init reaps the nodes that tests orphan.
    # These stages create network namespaces.
    container:
      image: node:20-bookworm
      options: --init ${{ contains(fromJSON('["routers", "lines", "chaos"]'), matrix.stage) && '--privileged' || '' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The checkout belongs to the runner's user, and git runs as root.
      - run: git config --global --add safe.directory '*'
      # With micromamba, `tools` installs Node 24, Helm, Prometheus, Ruff and mypy.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          post-cleanup: none
      # `tarball` completes dist/ and installs the package, as in a full run.
      - run: .ci/run tools install tarball "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}
          WATTMESH_CI_STRICT: '1'
      - if: ${{ matrix.stage == 'site' }}
        uses: actions/upload-artifact@v4
        with:
          name: site
          path: dist/site
          retention-days: 14
          overwrite: true
      - if: ${{ failure() }}
        uses: actions/upload-artifact@v4
        with:
          name: failed-${{ matrix.stage }}
          path: ${{ matrix.stage == 'fuzz' && 'scripts/fuzz/corpus/*/found-*' || 'test-logs' }}
          if-no-files-found: ignore
          retention-days: 14
          overwrite: true
