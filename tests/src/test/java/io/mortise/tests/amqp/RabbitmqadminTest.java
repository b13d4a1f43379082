// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** RabbitMQ's own command line of the management API. */
@Tag("system")
class RabbitmqadminTest {
    private static final Path SCRIPT = Path.of("/usr/bin/rabbitmqadmin");

    private static AmqpBroker broker;
    private static Path folder;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        TestTools.file(SCRIPT);
        folder = directory;
        broker = AmqpBroker.startWithUsers(directory.resolve("data"));
    }

    @AfterAll
    static void stop() {
        if (broker != null) {
            broker.close();
        }
    }

    private static String run(String... arguments) throws Exception {
        List<String> line =
                new ArrayList<>(List.of("python3", SCRIPT.toString(), "-H", "127.0.0.1"));
        line.addAll(List.of("-P", Integer.toString(broker.broker().port("amqp-management"))));
        line.addAll(List.of(arguments));
        Path output = Files.createTempFile(folder, "output", ".txt");
        Process process =
                new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        process.getOutputStream().close();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        String said = Files.readString(output);
        assertThat(process.exitValue()).as("%s: %s", line, said).isZero();
        return said;
    }

    @Test
    void declaresPublishesImportsAndExports() throws Exception {
        run("declare", "exchange", "name=news", "type=fanout");
        run("declare", "queue", "name=inbox", "queue_type=quorum");
        run("declare", "binding", "source=news", "destination=inbox", "routing_key=a b/c");
        assertThat(run("list", "bindings")).contains("a b/c");
        assertThat(run("publish", "exchange=news", "routing_key=x", "payload=hello"))
                .contains("Message published")
                .doesNotContain("NOT routed");
        assertThat(run("list", "queues", "name", "messages", "type")).contains("inbox", "quorum");
        assertThat(run("get", "queue=inbox", "ackmode=ack_requeue_true")).contains("hello", "news");
        run("purge", "queue", "name=inbox");
        assertThat(run("get", "queue=inbox")).contains("No items");
        Connection closed = broker.connect();
        String name = run("-f", "tsv", "-q", "list", "connections", "name").strip();
        run("close", "connection", "name=" + name);
        assertThat(closed.isOpen()).isFalse();
        for (String list :
                List.of(
                        "exchanges",
                        "queues",
                        "vhosts",
                        "users",
                        "permissions",
                        "nodes",
                        "channels",
                        "consumers",
                        "parameters",
                        "policies",
                        "operator_policies",
                        "vhost_limits")) {
            run("list", list);
        }
        assertThat(run("show", "overview")).contains("cluster_name");

        Path definitions = folder.resolve("definitions.json");
        run("export", definitions.toString());
        run(
                "delete",
                "binding",
                "source=news",
                "destination_type=queue",
                "destination=inbox",
                "properties_key=a+b%2Fc");
        run("delete", "queue", "name=inbox");
        run("delete", "exchange", "name=news");
        assertThat(run("list", "queues")).doesNotContain("inbox");
        run("import", definitions.toString());
        assertThat(run("list", "bindings")).contains("a b/c");

        run("declare", "vhost", "name=lab");
        run("declare", "user", "name=boss", "password=b", "tags=administrator");
        String[] boss = {"-u", "boss", "-p", "b"};
        run(
                with(
                        boss,
                        "declare",
                        "permission",
                        "vhost=lab",
                        "user=boss",
                        "configure=.*",
                        "write=.*",
                        "read=.*"));
        assertThat(run(with(boss, "list", "permissions"))).contains("lab", "boss", ".*");
        ConnectionFactory factory = broker.factory("boss", "b");
        factory.setVirtualHost("lab");
        try (Connection connection = factory.newConnection()) {
            assertThat(connection.isOpen()).isTrue();
        }
        run(with(boss, "delete", "user", "name=boss"));
    }

    private static String[] with(String[] first, String... rest) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(List.of(rest));
        return all.toArray(String[]::new);
    }
}
