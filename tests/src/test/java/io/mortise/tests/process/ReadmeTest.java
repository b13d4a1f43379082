// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Runs the commands of the README and the tour in order, on free ports and in a temporary folder.
 * The comment after a client's command is its expected output. {@code .ci/fresh-machine} covers the
 * build and {@code ./mortise test}.
 */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
class ReadmeTest {
    private static final String JDBC_PAGE = "docs/connectors/jdbc.md";
    private static final Pattern CLUSTER_PORT = Pattern.compile(":19(\\d{3})\\b");
    private static final int CLUSTER_PORTS = 600;

    @TempDir private Path folder;
    private final int firstClusterPort = FreePorts.range(CLUSTER_PORTS);
    private @Nullable ChildProcess subscriber;
    private String activePid = "PID";
    private int checkedOutputs;

    @Test
    void theCommandsWorkInOrder() throws Exception {
        TestTools.require("kcat", "mosquitto_pub", "mosquitto_sub", "amqp-publish");
        try (var mysql = MySqlServer.mysql();
                Connection connection = DriverManager.getConnection(mysql.url(""), "root", "");
                Statement database = connection.createStatement();
                var broker = new BrokerProcess(folder);
                var terminal = new Terminal(folder)) {
            for (String line : Terminal.blocks(JDBC_PAGE, "sql").getFirst().lines().toList()) {
                database.execute(line);
            }
            Files.writeString(
                    folder.resolve("orders.json"),
                    Terminal.blocks(JDBC_PAGE, "json")
                            .getFirst()
                            .replace(":3306", ":" + mysql.port()));

            for (String line : commands()) {
                String[] parts = line.split(" +# ", 2);
                type(
                        terminal,
                        broker,
                        localize(parts[0], broker),
                        parts.length == 2 ? parts[1] : "");
            }

            assertThat(checkedOutputs).isGreaterThanOrEqualTo(6);
            try (var rows = database.executeQuery("SELECT item FROM shop.orders WHERE id = 1")) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getString(1)).isEqualTo("tea");
            }
        }
    }

    private String localize(String command, BrokerProcess broker) {
        return CLUSTER_PORT
                .matcher(command)
                .replaceAll(it -> ":" + (firstClusterPort + Integer.parseInt(it.group(1))))
                .replace("cluster local", "cluster local --port " + firstClusterPort)
                .replace("localhost:9092", broker.bootstrap())
                .replace("amqp://localhost", "amqp://localhost:" + broker.amqpPort())
                .replaceAll("mosquitto_[ps]ub", "$0 -p " + broker.mqttPort())
                .replaceAll("^./mortise user put .*", "echo typed-password | $0 --password-stdin")
                .replace("PID", activePid)
                .replace("/tmp/", folder + "/")
                .replace("../edge", "edge");
    }

    private void type(Terminal terminal, BrokerProcess broker, String command, String comment)
            throws Exception {
        if (command.endsWith("./mortise start")) {
            terminal.stopAll();
            terminal.start(
                    "exec env MORTISE_MAVEN_REPOSITORY="
                            + ConnectorArchive.catalogJars()
                            + " "
                            + command);
            terminal.run("./mortise status --wait 180");
            assertThat(broker.ready()).isTrue();
        } else if (command.equals("edge/bin/mortise start")) {
            terminal.stopAll();
            // The training of an AOT cache would outlive the test, and write into its folder.
            terminal.start(
                    "exec env MORTISE_AOT=off MORTISE_CONF=$PWD/edge/conf"
                            + " MORTISE_DATA=$PWD/edge/data"
                            + " MORTISE_LISTENERS__MQTT__PORT=%d %s"
                                    .formatted(broker.mqttPort(), command));
            terminal.run("./mortise status --wait 180 --data edge/data");
        } else if (command.startsWith("./mortise cluster local")) {
            terminal.stopAll();
            activePid = terminal.start("exec " + command).await("kill -9 (\\d+)\n").group(1);
        } else if (command.endsWith("&")) {
            subscriber = terminal.start("exec stdbuf -oL " + command.replace("&", "-d"));
            subscriber.await("received SUBACK");
        } else if (!command.equals("./mortise test")) {
            String output = terminal.run(command);
            if (command.startsWith("./mortise connector create")) {
                // A connector is STARTING while it connects, and RETRYING without its topic.
                terminal.run("until ./mortise connector list | grep RUNNING; do sleep 1; done");
            }
            if (!comment.isEmpty() && command.matches(".*(kcat|amqp-publish) .*")) {
                checkOutput(command, output, comment);
            }
        }
    }

    private void checkOutput(String command, String output, String expected)
            throws InterruptedException {
        if (command.contains(" -C ")) {
            assertThat(output.lines()).as(command).containsOnlyOnce(expected);
        } else {
            Objects.requireNonNull(subscriber).await(Pattern.quote(expected));
        }
        checkedOutputs++;
    }

    private static List<String> commands() throws IOException {
        List<String> blocks = new ArrayList<>(Terminal.blocks("README.md", ""));
        blocks.addAll(Terminal.blocks("docs/tour.md", ""));
        return String.join("", blocks).lines().toList();
    }
}
