// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** An installed driver reaches every node, and a pipeline that needs it survives a failover. */
@Tag("system")
@Tag("cluster")
class ConnectorInstallTest {
    private static final String LIST = "connector-jdbc/drivers/mysql-driver.installed";

    @TempDir private Path folder;

    @Test
    void pipelineContinuesOnANodeThatMissedTheInstallation() throws Exception {
        try (var mysql = MySqlServer.mysql();
                Connection connection = DriverManager.getConnection(mysql.url(""), "root", "");
                Statement database = connection.createStatement();
                var cluster = new ClusterProcesses(folder, 3).start()) {
            database.execute("CREATE DATABASE shop");
            database.execute("CREATE TABLE shop.orders (id INT PRIMARY KEY)");
            int active = cluster.awaitInSync();
            int passive = (active + 1) % 3;
            int away = (active + 2) % 3;
            BrokerProcess node = cluster.node(passive);
            run(node, "topic create orders");
            run(
                    node,
                    "connector create orders --plugin connector-jdbc --topics orders"
                            + " --set connection.user=root --set pk.mode=record_value"
                            + " --set pk.fields=id --set connection.url="
                            + mysql.url("shop"));
            awaitMissingDriver(cluster, node);
            cluster.kill(away);

            assertThat(run(node, installCommand()))
                    .containsSubsequence("GNU General Public License", "is installed");
            assertThat(jar(node.data())).isNotEmptyFile();
            run(node, "connector restart orders");
            assertCopiesRow(cluster, node, database, 1);

            // The passive node misses a record, so only the other can win the election.
            cluster.restart(away);
            node = cluster.node(away);
            assertThat(cluster.awaitInSync()).isEqualTo(active);
            cluster.kill(passive);
            assertCopiesRow(cluster, node, database, 2);
            cluster.kill(active);
            cluster.restart(passive);
            assertThat(cluster.awaitActive()).isEqualTo(away);
            assertCopiesRow(cluster, node, database, 3);

            // An appended byte leaves the jar loadable, so only its checksum can refuse it.
            Files.write(jar(node.data()), new byte[1], StandardOpenOption.APPEND);
            run(node, "connector restart orders");
            awaitMissingDriver(cluster, node);
            run(node, installCommand());
            run(node, "connector restart orders");
            assertCopiesRow(cluster, node, database, 4);
        }
    }

    @Test
    void newAndDamagedNodesFetchTheJarsAndAllDeleteThem() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.awaitInSync();
            int passive = cluster.passive();
            assertThat(cluster.command(passive, installCommand())).contains("is installed");
            Path original = Files.copy(jar(cluster.data(passive)), folder.resolve("original.jar"));

            cluster.stop(passive);
            Files.writeString(jar(cluster.data(passive)), "damaged");
            cluster.start(passive);
            cluster.awaitVoters(passive);
            Path repaired = jar(cluster.data(passive));
            Await.until(
                    "the repair", () -> repaired.toFile().length() == original.toFile().length());
            assertThat(repaired).hasSameBinaryContentAs(original);

            try (var _ = cluster.startBrokerNode(10, "")) {
                Await.until(
                        "the new node's list", () -> Files.exists(cluster.data(10).resolve(LIST)));
                assertThat(jar(cluster.data(10))).hasSameBinaryContentAs(original);
                assertThat(cluster.command(10, "connector catalog"))
                        .containsPattern("mysql-driver +installed")
                        .containsPattern("mariadb-driver +available");

                assertThat(cluster.command(10, "connector uninstall mysql-driver"))
                        .contains("is uninstalled");
                for (int id : List.of(0, 1, 2, 10)) {
                    Path jars = cluster.data(id).resolve("libraries");
                    Await.until(
                            "the deletion on node " + id, () -> jars.toFile().list().length == 0);
                    assertThat(cluster.data(id).resolve(LIST)).doesNotExist();
                }
            }
        }
    }

    @Test
    void memberThatCannotStoreTheJarsFailsTheCommand() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.awaitInSync();
            int passive = cluster.passive();
            Files.createFile(cluster.data(passive).resolve("libraries"));

            assertThat(cluster.command(cluster.awaitActive(), installCommand()))
                    .contains("nothing was changed", "node " + passive + " refuses 'mysql-driver'");
            assertThat(cluster.command(passive, "connector catalog"))
                    .containsPattern("mysql-driver +available");
        }
    }

    private static String installCommand() {
        return "connector install mysql-driver --from " + ConnectorArchive.catalogJars();
    }

    private static String run(BrokerProcess node, String command) {
        try {
            return node.command(command.split(" ", -1));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void awaitMissingDriver(ClusterProcesses cluster, BrokerProcess node)
            throws InterruptedException {
        cluster.await(
                "the error about the driver",
                () ->
                        run(node, "connector status orders")
                                .contains("run 'mortise connector install mysql-driver'"));
    }

    private static void assertCopiesRow(
            ClusterProcesses cluster, BrokerProcess node, Statement database, int id)
            throws InterruptedException {
        run(node, "publish orders {\"id\":" + id + "}");
        cluster.await("row " + id, () -> rows(database) == id);
    }

    private static Path jar(Path data) throws IOException {
        Path list = data.resolve(LIST);
        return list.resolveSibling(Files.readString(list).strip().split(" +", -1)[1]).normalize();
    }

    private static int rows(Statement database) {
        try (var rows = database.executeQuery("SELECT COUNT(*) FROM shop.orders")) {
            return rows.next() ? rows.getInt(1) : 0;
        } catch (SQLException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
