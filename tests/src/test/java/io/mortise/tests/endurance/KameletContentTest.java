// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static io.mortise.tests.endurance.KameletExamplesTest.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.Await;

import jakarta.jms.JMSContext;
import jakarta.jms.Message;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsMessageFacade;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Kamelets carry unusual files, messages and values unchanged, or refuse them. */
@Tag("deep")
@Tag("no-rerun")
class KameletContentTest {
    private static final String HOST = "connector-kafka-connect";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void ftpFilesAreStoredOrRefused() throws Exception {
        Route route = route("ftp_source");
        try (var broker = new PackagedBroker(directory, List.of(route));
                var ftp = FileServerSystem.ftp(directory)) {
            broker.install(HOST);
            assertFilesAreStoredOrRefused(broker, ftp, route);

            ftp.sinkSettings().put("files.delete", "true");
            for (var user : Map.of("readonly", "renamed", "nodelete", "deleted").entrySet()) {
                ftp.sinkSettings().put("username", user.getKey());
                var source = new Pipeline(broker, route, user.getKey(), ftp, ftp.port());
                ftp.write(source.name(), List.of("kept"));
                assertFails(source, "cannot be " + user.getValue());
                assertThat(ftp.read(source.name())).containsExactly("kept");
                assertThat(broker.consume(source.name())).hasSizeLessThan(2);
            }
        }
    }

    @Test
    void onlyTheSelectedFilesAreTaken() throws Exception {
        Route route = route("ftp_source");
        try (var broker = new PackagedBroker(directory, List.of(route));
                var ftp = FileServerSystem.ftp(directory)) {
            broker.install(HOST);
            ftp.sinkSettings()
                    .putAll(Map.of("files.include", "day*.csv*, z", "files.settle.ms", "0"));
            var source = new Pipeline(broker, route, "selected", ftp, ftp.port());
            Path folder = ftp.folder.resolve(source.name());
            for (String name : List.of("day1.csv.part", "day.txt", "a.csv", "day2.csv", "z")) {
                upload(folder, name, name);
            }

            assertThat(records(broker, source, 2))
                    .extracting(it -> it.key())
                    .containsExactlyInAnyOrder("day2.csv", "z");
            Files.move(folder.resolve("day1.csv.part"), folder.resolve("day1.csv"));
            assertThat(records(broker, source, 3))
                    .extracting(it -> it.key())
                    .containsExactlyInAnyOrder("day2.csv", "z", "day1.csv");
            assertThat(ftp.read(source.name())).contains("day.txt", "a.csv");
        }
    }

    /** {@link KameletExamplesTest} runs this for SFTP. */
    static void assertFilesAreStoredOrRefused(
            PackagedBroker broker, FileServerSystem server, Route route) throws Exception {
        var source = new Pipeline(broker, route, "names", server, server.port());
        Path folder = server.folder.resolve(source.name());
        Path outside = Files.writeString(server.folder.resolve("outside"), "private");
        Files.createDirectory(folder.resolve("x"));
        for (String name : List.of("x\\..\\..\\outside", "r*", "r?")) {
            upload(folder, name.replace("\\", "\\\\"), "refused");
            assertFails(source, "the file " + name + " has a name");
            Files.delete(folder.resolve(name));
            restart(broker, source);
        }
        assertThat(outside).hasContent("private");

        // A second file of the same name arrives between reading and moving the first.
        String first = "1".repeat(1_000);
        broker.command("topic", "config", source.name(), "--set", "max.message.bytes=500");
        upload(folder, "gr\\303\\266\\303\\237e", first);
        source.awaitState("FAILED", deadline());
        upload(folder, "gr\\303\\266\\303\\237e", "2");
        broker.command("topic", "config", source.name(), "--reset", "max.message.bytes");
        restart(broker, source);
        assertThat(records(broker, source, 2))
                .extracting(it -> it.key() + "=" + it.value())
                .containsExactly("größe=" + first, "größe=2");
        Await.until("the moves", () -> folder.resolve(".done").toFile().list().length == 2);
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder(".done", "x");

        // An upload under the file's final name pauses for several polls.
        try (var upload = Files.newOutputStream(folder.resolve("slow"))) {
            upload.write('a');
            Thread.sleep(2_000);
            upload.write('b');
        }
        assertThat(records(broker, source, 3).getLast().value()).isEqualTo("ab");
        source.delete();
    }

    @Test
    void ftpUsesAbsoluteFoldersAndReportsMissingOnes() throws Exception {
        try (var broker = new PackagedBroker(directory, List.of(route("ftp_source")));
                var ftp = FileServerSystem.ftp(directory)) {
            broker.install(HOST);
            assertAbsoluteFolderIsUsed(broker, ftp, "ftp", "/absolute");
        }
    }

    /** The path is the server's name for its folder {@code absolute}, which must not exist. */
    static void assertAbsoluteFolderIsUsed(
            PackagedBroker broker, FileServerSystem server, String protocol, String path)
            throws Exception {
        Map<String, String> sink = new HashMap<>(server.sinkSettings());
        sink.putAll(Map.of("connectionHost", "127.0.0.1", "connectionPort", "" + server.port()));
        sink.putAll(
                Map.of(
                        "type",
                        protocol + "-sink",
                        "directoryName",
                        path,
                        "errors.retry.delay.max.ms",
                        "500"));
        Map<String, String> source = new HashMap<>(sink);
        source.putAll(
                Map.of("type", protocol + "-source", "topic", "back", "files.delete", "true"));
        broker.request("POST", "/topics", Map.of("name", "back", "partitions", 1));
        broker.request(
                "POST", "/connectors", Map.of("name", "t", "plugin", HOST, "settings", source));
        awaitMissingFolder(broker, path);
        assertThat(server.folder.resolve("absolute")).doesNotExist();

        broker.request("POST", "/topics", Map.of("name", "out", "partitions", 1));
        broker.produce("out", List.of("invoice"));
        broker.request(
                "POST",
                "/connectors",
                Map.of("name", "out", "plugin", HOST, "topics", List.of("out"), "settings", sink));
        awaitStatus(broker, "the file", it -> it.path("written").asInt() > 0);
        assertThat(broker.consume("back")).containsExactly("invoice");
        Await.until(
                "the deletion",
                () -> server.folder.resolve("absolute").toFile().list().length == 0);

        Files.delete(server.folder.resolve("absolute"));
        awaitMissingFolder(broker, path);
    }

    private static void awaitMissingFolder(PackagedBroker broker, String path) {
        String error = "cannot open the folder " + path;
        awaitStatus(broker, error, it -> it.path("lastError").asText().contains(error));
    }

    private static void awaitStatus(PackagedBroker broker, String what, Predicate<JsonNode> test) {
        try {
            Await.until(what, Duration.ofMillis(100), () -> test.test(status(broker)));
        } catch (AssertionError timeout) {
            throw new AssertionError(status(broker).toString(), timeout);
        }
    }

    /** The name has the escapes of printf, so that the JVM's locale does not matter. */
    private static void upload(Path folder, String name, String content) throws Exception {
        Files.writeString(folder.resolve(".new"), content);
        var rename = new ProcessBuilder("sh", "-c", "mv .new \"$(printf \"$0\")\"", name);
        assertThat(rename.directory(folder.toFile()).start().waitFor()).isZero();
    }

    @Test
    void messagesOfArtemisAreStoredOrRefused() throws Exception {
        List<Route> routes = List.of(route("artemis_source"), route("amqp10_source"));
        try (var broker = new PackagedBroker(directory, routes);
                var server = JmsSystem.artemis(directory);
                var jms = server.connect(JMSContext.AUTO_ACKNOWLEDGE)) {
            broker.install(HOST);
            for (Route route : routes) {
                assertMessagesAreStoredOrRefused(broker, server, jms, route);
                var number = jms.createObjectMessage();
                number.setBooleanProperty("JMS_AMQP_TYPED_ENCODING", true);
                setBody(number, new AmqpValue(42));
                assertRefused(broker, server, jms, route, "number", number);
            }
            var latin1 = jms.createTextMessage();
            setBody(latin1, new Data(new Binary(new byte[] {'c', 'a', 'f', (byte) 0xe9})));
            assertRefused(broker, server, jms, routes.getLast(), "latin1", latin1);
        }
    }

    /** Qpid has no public way to send a body that JMS does not define. */
    private static void setBody(Message message, Section body) throws Exception {
        var setBody = AmqpJmsMessageFacade.class.getDeclaredMethod("setBody", Section.class);
        setBody.setAccessible(true);
        setBody.invoke(((JmsMessage) message).getFacade(), body);
    }

    @Test
    void messagesOfActiveMqAreStoredOrRefused() throws Exception {
        Route route = route("activemq_source");
        try (var broker = new PackagedBroker(directory, List.of(route));
                var server = JmsSystem.activeMq(directory);
                var jms = server.connect(JMSContext.AUTO_ACKNOWLEDGE)) {
            broker.install(HOST);
            assertMessagesAreStoredOrRefused(broker, server, jms, route);
        }
    }

    private static void assertMessagesAreStoredOrRefused(
            PackagedBroker broker, JmsSystem server, JMSContext jms, Route route) throws Exception {
        var source = new Pipeline(broker, route, "headers", server, server.port());
        Map<String, String> properties =
                Map.of("id", "1", "ID", "2", "a_DOT_b", "3", "x-y", "4", "camelCase", "5");
        Message text = jms.createTextMessage("数据");
        for (var property : properties.entrySet()) {
            text.setStringProperty(property.getKey(), property.getValue());
        }
        var queue = jms.createQueue(source.name());
        jms.createProducer()
                .send(queue, text)
                .send(queue, "\0Sw!".getBytes(UTF_8))
                .send(queue, jms.createBytesMessage())
                .send(queue, jms.createTextMessage(null));
        var records = records(broker, source, 4);
        assertThat(records).extracting(it -> it.value()).containsExactly("数据", "\0Sw!", "", null);
        Map<String, String> headers = new HashMap<>();
        records.getFirst()
                .headers()
                .forEach(it -> headers.put(it.key(), new String(it.value(), UTF_8)));
        assertThat(headers).containsAllEntriesOf(properties).containsKey("JMSMessageID");
        source.delete();

        var stream = jms.createStreamMessage();
        stream.writeString("text");
        assertRefused(broker, server, jms, route, "stream", stream);
        // Each of the two failures may use up one of the message's delivery attempts.
        try (var consumer = jms.createConsumer(jms.createQueue(route.name() + "_stream"))) {
            assertThat(consumer.receive(20_000).getIntProperty("JMSXDeliveryCount")).isLessThan(4);
        }
    }

    private static void assertRefused(
            PackagedBroker broker,
            JmsSystem server,
            JMSContext jms,
            Route route,
            String suffix,
            Message message)
            throws Exception {
        var source = new Pipeline(broker, route, suffix, server, server.port());
        var queue = jms.createQueue(source.name());
        jms.createProducer().send(queue, message).setProperty("kind", "good").send(queue, "next");
        assertFails(source, "cannot be stored");
        try (var consumer = jms.createConsumer(queue, "kind = 'good'")) {
            assertThat(consumer.receiveBody(String.class, 20_000)).isEqualTo("next");
        }
        // Only the refused message can fail the source again, so it is still on the server.
        // The restart clears the earlier failure before it returns.
        broker.command("connector", "restart", source.name());
        assertFails(source, "cannot be stored");
        source.delete();
        assertThat(broker.consume(source.name())).isEmpty();
    }

    @Test
    void rowsAreWrittenOrRejected() throws Exception {
        try (var broker = new PackagedBroker(directory, List.of(route("questdb_sink")));
                var server = new QuestDbSystem(directory);
                var connection = server.connect();
                var sql = connection.createStatement()) {
            broker.install(HOST);
            sql.execute("CREATE TABLE t (id LONG, d DECIMAL(30, 2), f DOUBLE, s VARCHAR)");
            broker.request("POST", "/topics", Map.of("name", "t", "partitions", 1));
            String row = "{\"id\": %s, \"d\": 12345678901234567.89, \"f\": 0.1}";
            broker.produce(
                    "t",
                    List.of(
                            row.formatted(1) + "\n" + row.formatted(2),
                            "{\"id\": 3}",
                            row.formatted(4),
                            row.formatted(1.5),
                            "{\"id\": 6, \"d\": 1.255, \"f\": 1}",
                            "{\"id\": 5, \"d\": 1e3, \"f\": 1.5e-9}",
                            row.formatted("\"refused by the server\"")));
            assertThatThrownBy(() -> createSink(broker, server, "':@id'"))
                    .hasMessageContaining("query");
            createSink(broker, server, "'a@b.c'");
            awaitStatus(broker, "five attempts", it -> it.path("attempts").asInt() >= 5);
            assertThat(status(broker).path("rejected").asInt()).isEqualTo(4);

            // A later row shows that the server refuses only the last one.
            broker.produce("t", List.of(row.formatted(7)));
            awaitStatus(broker, "three rows", it -> it.path("written").asInt() == 3);
            List<String> rows = new ArrayList<>();
            try (var found =
                    sql.executeQuery("SELECT concat(id, ' ', d::string, ' ', f, ' ', s) FROM t")) {
                while (found.next()) {
                    rows.add(found.getString(1));
                }
            }
            assertThat(rows)
                    .as("%s", status(broker))
                    .containsExactlyInAnyOrder(
                            "4 12345678901234567.89 0.1 a@b.c",
                            "5 1000.00 1.5E-9 a@b.c",
                            "7 12345678901234567.89 0.1 a@b.c");
            assertThat(status(broker).path("rejected").asInt()).isEqualTo(5);
        }
    }

    private static JsonNode status(PackagedBroker broker) {
        return assertDoesNotThrow(() -> broker.request("GET", "/connectors/t", null))
                .path("status");
    }

    private static void createSink(PackagedBroker broker, QuestDbSystem server, String literal)
            throws Exception {
        Map<String, String> settings = new HashMap<>(route("questdb_sink").settings());
        settings.put("serverPort", "" + server.port());
        settings.put("query", "INSERT INTO t VALUES (:@id, :@d, :@f, " + literal + ")");
        settings.putAll(Map.of("errors.tolerance", "all", "errors.retry.delay.max.ms", "200"));
        broker.request(
                "POST",
                "/connectors",
                Map.of("name", "t", "plugin", HOST, "topics", List.of("t"), "settings", settings));
    }

    private static void assertFails(Pipeline source, String error) throws Exception {
        source.awaitState("FAILED", deadline());
        assertThat(source.status().path("lastError").asText()).contains(error);
    }

    private static void restart(PackagedBroker broker, Pipeline source) throws Exception {
        broker.command("connector", "restart", source.name());
        source.awaitState("RUNNING", deadline());
    }

    private static List<ConsumerRecord<String, String>> records(
            PackagedBroker broker, Pipeline source, int count) throws Exception {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.bootstrap(),
                                "auto.offset.reset",
                                "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(source.name(), 0)));
            for (Instant deadline = deadline(); records.size() < count; ) {
                assertThat(Instant.now()).as("%s", source.status()).isBefore(deadline);
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }

    private static Instant deadline() {
        return Instant.now().plusSeconds(45);
    }
}
