// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    /** Runs the guide's commands, and publishes a backlog as the guide's shovel does. */
    @Test
    void theMigrationGuideMovesARetryQueueWithItsRoutingKeys() throws Exception {
        String guide =
                Files.readString(
                        Path.of(
                                System.getProperty("mortise.root"),
                                "docs/migrating-from-rabbitmq.md"));
        JsonNode shovel =
                new JsonMapper()
                        .readTree(
                                guide.substring(
                                        guide.indexOf("{\"src-protocol"), guide.indexOf("}'") + 1));
        String[] login = URI.create(shovel.path("dest-uri").asText()).getUserInfo().split(":", 2);
        try (Connection application = broker.connect()) {
            Channel channel = application.createChannel();
            channel.exchangeDeclare("work", "topic", true);
            channel.queueDeclare("jobs", true, false, false, null);
            channel.queueBind("jobs", "work", "job.*");
            channel.queueDeclare(
                    "invoices", true, false, false, Map.of("x-dead-letter-exchange", "work"));

            runFromGuide(guide, "declare");
            try (Connection mover = broker.factory(login[0], login[1]).newConnection()) {
                Channel target = mover.createChannel();
                target.confirmSelect();
                target.basicPublish(
                        shovel.path("dest-exchange").asText(""),
                        shovel.path("dest-queue").asText("job.mail"),
                        new AMQP.BasicProperties.Builder().deliveryMode(2).userId("till").build(),
                        new byte[] {1});
                target.waitForConfirmsOrDie(30_000);
            }
            runFromGuide(guide, "delete");

            GetResponse waiting = channel.basicGet("invoices", false);
            assertThat(waiting.getEnvelope().getRoutingKey()).isEqualTo("job.mail");
            assertThat(waiting.getProps().getUserId()).isEqualTo("till");
            channel.basicReject(waiting.getEnvelope().getDeliveryTag(), false);
            ManagementClient.await("the job is retried", () -> channel.messageCount("jobs") == 1);
            channel.queueDelete("invoices");
            channel.queueDelete("jobs");
            channel.exchangeDelete("work");
        }
    }

    private static void runFromGuide(String guide, String verb) throws Exception {
        String program = "rabbitmqadmin -P 15673 ";
        for (String line : guide.lines().filter(it -> it.startsWith(program + verb)).toList()) {
            run(line.substring(program.length()).replace(" &&", "").split(" ", -1));
        }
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
