#!/bin/sh
# Installs the servers of the published results and of products.ts on Debian 12 or Ubuntu 24.04: packages, and the rest into the folder $1.
# Needs root, Go and micromamba. Afterwards, add $1/bin to PATH, and set KAFKA_HOME to $1/kafka and CASSANDRA_HOME to $1/cassandra.
set -eu
script=$(realpath "$0")
cassandra=$(dirname "$script")/../../examples/cassandra/pom.xml
mkdir -p "$1/bin" "$1/kafka" "$1/cassandra"
cd "$1"

"$(dirname "$script")/../../.ci/apt-install" \
  mariadb-server galera-4 rsync lsof rabbitmq-server etcd-server postgresql default-jre-headless nftables \
  haproxy maven python3-venv openjdk-17-jre-headless

# The folder is complete if this version of the script has finished in it.
if cmp -s "$script" installed-by.sh && cmp -s "$cassandra" cassandra/pom.xml; then exit; fi
rm -f installed-by.sh

micromamba create -y -p "$PWD/mongodb" -c conda-forge mongodb=8.3.7
micromamba create -y -p "$PWD/valkey" -c conda-forge valkey-server=9.1.0
ln -sf "$PWD/mongodb/bin/mongod" "$PWD/valkey/bin/valkey-server" bin/

micromamba create -y -p "$PWD/consul" -c conda-forge consul=1.7.3
micromamba create -y -p "$PWD/garage" -c conda-forge garage=2.2.0
/usr/bin/python3 -m venv patroni
patroni/bin/pip install 'patroni[etcd3,psycopg2-binary]==4.1.6'
ln -sf "$PWD/consul/bin/consul" "$PWD/garage/bin/garage" "$PWD/mongodb/bin/mongos" "$PWD/patroni/bin/patroni" bin/

GOBIN="$PWD/bin" CGO_ENABLED=0 go install github.com/nats-io/nats-server/v2@v2.12.1

cat > kafka/pom.xml << 'END'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>clew</groupId><artifactId>kafka</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.0.1</version></dependency>
  </dependencies>
</project>
END
mvn -q -B -f kafka/pom.xml dependency:copy-dependencies -DoutputDirectory=libs

cp "$cassandra" cassandra/pom.xml
mvn -q -B -f cassandra/pom.xml dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=lib

cp "$script" installed-by.sh
