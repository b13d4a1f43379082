// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.MySqlServer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Change capture, a keyed query and a JDBC sink run on three nodes that fail in turn. The sink
 * inserts into a table without a key, so a repeated or lost record shows.
 */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
class ConnectorNodeFaultsTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final List<String> CONNECTORS = List.of("capture", "query", "sink");
    private static final int NODES = 6;
    private static final int DEVICES = 7;

    private enum Fault {
        KILL,
        SUSPEND,
        CUT
    }

    @TempDir private Path folder;
    private ClusterNetwork network;
    private ClusterProcesses cluster;
    private PooledConnectors pool;
    private volatile boolean inserting = true;

    @Test
    void everyRowArrivesOnce() throws Exception {
        try (var mysql = MySqlServer.mysql();
                Connection source = DriverManager.getConnection(mysql.url(""), "root", "");
                Connection target = DriverManager.getConnection(mysql.url(""), "root", "");
                Statement database = target.createStatement();
                var _ = network = new ClusterNetwork(folder, NODES);
                var _ =
                        cluster =
                                ClusterProcesses.inNetwork(
                                        folder,
                                        network,
                                        new FaultyDisks(folder, NODES),
                                        3,
                                        0,
                                        0,
                                        "")) {
            database.execute("CREATE DATABASE plant");
            database.execute("CREATE TABLE plant.events (id INT PRIMARY KEY, device INT)");
            database.execute("CREATE TABLE plant.pairs (id INT, previous INT)");
            network.forwardFromNodes(mysql.port());
            network.start();
            start(mysql);
            var inserts = new FutureTask<>(() -> insert(source));
            Thread.ofVirtual().start(inserts);

            for (Fault fault : Fault.values()) {
                for (String name : DEEP ? CONNECTORS : List.of(CONNECTORS.get(fault.ordinal()))) {
                    awaitProgress(database);
                    inflict(fault, name);
                }
            }
            awaitProgress(database);
            int active = cluster.awaitInSync();
            cluster.kill(active);
            awaitProgress(database);

            inserting = false;
            int rows = inserts.get();
            cluster.await("all rows", () -> pairs(database).size() >= rows);
            assertThat(pairs(database))
                    .isEqualTo(
                            IntStream.range(0, rows)
                                    .mapToObj(id -> id + " " + (id < DEVICES ? null : id - DEVICES))
                                    .toList());
        } finally {
            inserting = false;
        }
    }

    private void start(MySqlServer mysql) throws Exception {
        pool = new PooledConnectors(cluster);
        for (int index : cluster.brokerNodes()) {
            pool.dedicate(index);
        }
        cluster.start().awaitInSync();
        String jars = ConnectorArchive.catalogJars().toString();
        pool.run("connector", "install", "mysql-driver", "--from", jars);
        pool.run("topic", "create", "capture.plant.events", "--partitions", "1");
        pool.create(
                "capture",
                "connector-debezium",
                "",
                "type=mysql",
                "database.hostname=127.0.0.1",
                "database.port=" + mysql.port(),
                "database.user=root",
                "database.server.id=5401",
                "table.include.list=plant.events",
                "unwrap=true");
        pool.create(
                "query",
                "connector-sql",
                "capture.plant.events",
                "output.topic=pairs",
                "sql=SELECT payload.id, lag(payload.id) OVER (PARTITION BY payload.device)"
                        + " AS previous FROM input");
        pool.create(
                "sink",
                "connector-jdbc",
                "pairs",
                "connection.user=root",
                "connection.url=" + mysql.url("plant"),
                "insert.mode=insert");
    }

    private int insert(Connection source) throws SQLException, InterruptedException {
        int id = 0;
        try (Statement statement = source.createStatement()) {
            for (; inserting; id++) {
                statement.execute(
                        "INSERT INTO plant.events VALUES (%d, %d)".formatted(id, id % DEVICES));
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
        return id;
    }

    /** Waits until each connector runs on a node of its own, and new rows arrive. */
    private void awaitProgress(Statement database) throws InterruptedException {
        cluster.await(
                "three nodes with one connector each",
                () -> {
                    Set<Integer> nodes = new HashSet<>();
                    for (String name : CONNECTORS) {
                        nodes.addAll(pool.nodes(name));
                    }
                    return nodes.size() == CONNECTORS.size() && !nodes.contains(-1);
                });
        int before = pairs(database).size();
        cluster.await("new rows", () -> pairs(database).size() > before);
    }

    private void inflict(Fault fault, String connector) throws Exception {
        int id = pool.nodes(connector).getFirst();
        int index =
                cluster.brokerNodes().stream()
                        .filter(it -> pool.idOf(it) == id)
                        .findFirst()
                        .orElseThrow();
        switch (fault) {
            case KILL -> cluster.kill(index);
            case SUSPEND -> cluster.suspend(index);
            case CUT ->
                    network.cut(
                            IntStream.range(0, cluster.size())
                                    .mapToObj(member -> new ClusterNetwork.Link(index, member))
                                    .toList());
        }
        cluster.await(
                connector + " on another node",
                () -> pool.nodes(connector).stream().anyMatch(it -> it != id));
        switch (fault) {
            case KILL -> cluster.restart(index);
            case SUSPEND -> cluster.resume(index);
            case CUT -> network.heal();
        }
    }

    private static List<String> pairs(Statement database) {
        try (var rows = database.executeQuery("SELECT id, previous FROM plant.pairs ORDER BY id")) {
            List<String> pairs = new ArrayList<>();
            while (rows.next()) {
                pairs.add(rows.getString(1) + " " + rows.getString(2));
            }
            return pairs;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
