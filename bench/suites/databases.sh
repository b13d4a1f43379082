# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Database servers for the benchmarks of connectors. They share a core with the load. Sourced by connectors.sh and versions.sh.
servers=${MORTISE_TEST_SERVERS:-$HOME/.cache/mortise-test-servers}
connect_plugins=$root/bench/target/peers/connect
database_port=31306

# Each of the two starts its server and sets url and the settings of both sinks, ours and theirs.
start_mongodb() {
    taskset -c $loader_cpu "$servers/mongodb/bin/mongod" --port $database_port --bind_ip 127.0.0.1 --dbpath "$work/database" --replSet rs \
        --wiredTigerCacheSizeGB 4 > "$work/database.log" 2>&1 &
    database=$!
    await_line "$work/database.log" 'Waiting for connections'
    url="mongodb://127.0.0.1:$database_port/?directConnection=true"
    ours=(plugin=connector-mongodb "connection.uri=$url" database=bench)
    theirs=(connector.class=com.mongodb.kafka.connect.MongoSinkConnector "connection.uri=$url" database=bench
        writemodel.strategy=com.mongodb.kafka.connect.sink.writemodel.strategy.InsertOneDefaultStrategy
        value.converter=org.apache.kafka.connect.storage.StringConverter)
}
start_mysql() { # [OPTION OF THE BINARY LOG]
    local mysqld=("$servers/mysql-server/bin/mysqld" --no-defaults "--user=$(id -un)" "--datadir=$work/database")
    "${mysqld[@]}" --initialize-insecure > "$work/database.log" 2>&1
    taskset -c $loader_cpu "${mysqld[@]}" --port=$database_port --bind-address=127.0.0.1 --socket=socket --mysqlx=OFF "${1:---skip-log-bin}" \
        --innodb-buffer-pool-size=4G --innodb-redo-log-capacity=1G > "$work/database.log" 2>&1 &
    database=$!
    await_line "$work/database.log" 'ready for connections'
    url="jdbc:mysql://127.0.0.1:$database_port/bench?createDatabaseIfNotExist=true&sslMode=DISABLED"
    ours=(plugin=connector-jdbc "connection.url=$url" connection.user=root pk.mode=record_value pk.fields=id)
    theirs=(connector.class=io.debezium.connector.jdbc.JdbcSinkConnector "connection.url=$url&rewriteBatchedStatements=true" connection.username=root
        connection.password= insert.mode=upsert primary.key.mode=record_value primary.key.fields=id batch.size=5000)
}

start_database() { # mongodb | mysql [OPTION]: starts an empty server; sets database to its process id
    rm -rf "$work/database" "$work/database.log"
    mkdir "$work/database"
    "start_$1" "${@:2}"
    pids+=("$database")
}

install_databases() { # sets driver to the jar of MySQL's driver
    bash .ci/servers mongodb mysql-server >&2
    bash .ci/connectors >&2
    mkdir -p "$connect_plugins"/{mongodb,mysql}
    cp "$servers"/kafka-connect/mongo-kafka-connect-*.jar "$connect_plugins/mongodb"
    tar -xzf "$servers"/kafka-connect/debezium-connector-jdbc-*.tar.gz -C "$connect_plugins/mysql"
    driver=$(find "$connect_plugins/mysql" -name 'mysql-connector-j-*.jar')
    class_path+=:$driver
}

create_connector() { # SETTING...
    install -D -t "$dir/data/connector-jdbc/drivers" "$driver"
    printf '%s\n' "$@" > "$dir/connector.properties"
    MORTISE_DATA=$dir/data "$home/bin/mortise" connector create --config "$dir/connector.properties" >&2
}
