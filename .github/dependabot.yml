version: 2

updates:
  - package-ecosystem: npm
    directories: [/, /scripts/clients, /scripts/site]
    schedule:
      interval: weekly
    # Leaves time for a compromised release to be withdrawn. Security updates do not wait.
    cooldown:
      default-days: 7
    # A package joins the first group that matches it.
    groups:
      # These decide which blocks are valid. Read their changes: even a stricter decoder can change consensus.
      consensus:
        patterns:
          - '@chainsafe/as-sha256'
          - '@chainsafe/hashtree'
          - '@chainsafe/persistent-merkle-tree'
          - '@chainsafe/ssz'
          - sodium-native
      libp2p:
        patterns: ['*libp2p*', '@multiformats/*']
      others:
        update-types: [minor, patch]
    # The types follow the oldest supported Node.js.
    ignore:
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly

  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
