name: servers
description: Installs the servers of bench/published into /opt/clew-servers
runs:
  using: composite
  steps:
    # The runner's image has Go and Maven. Its MySQL conflicts with MariaDB.
    - name: Install the servers
      run: |
        sudo apt-get update
        sudo apt-get purge -y 'mysql-server*' 'mysql-client*'
        sudo rm -rf /var/lib/mysql /etc/mysql
        curl --fail --location https://conda.anaconda.org/conda-forge/linux-64/micromamba-2.9.0-0.tar.bz2 |
          sudo tar -xj -C /usr/local bin/micromamba
        sudo env "PATH=$PATH" bench/published/install.sh /opt/clew-servers
      shell: bash
