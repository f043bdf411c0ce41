name: setup
description: Installs Node and the dependencies, and lets any user make namespaces
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
        cache: npm
    - run: npm ci
      shell: bash
    # Containers run as root, and have no sudo.
    - run: echo 0 | $(command -v sudo) tee /proc/sys/kernel/apparmor_restrict_unprivileged_userns
      shell: bash
