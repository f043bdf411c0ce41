name: servers
description: Installs the servers of bench/published into /opt/clew-servers
runs:
  using: composite
  steps:
    - uses: ./.github/actions/micromamba
    # The runner's image has Go and Maven. Its MySQL conflicts with MariaDB.
    - name: Install the servers
      run: |
        sudo apt-get update
        sudo apt-get purge -y 'mysql-server*' 'mysql-client*'
        sudo rm -rf /var/lib/mysql /etc/mysql
        sudo env "PATH=$PATH" bench/published/install.sh /opt/clew-servers
      shell: bash
