name: micromamba
description: Installs micromamba, which fetches programs from conda-forge
runs:
  using: composite
  steps:
    - run: |
        curl --fail --location https://conda.anaconda.org/conda-forge/linux-64/micromamba-2.9.0-0.tar.bz2 |
          sudo tar -xj -C /usr/local bin/micromamba
      shell: bash
