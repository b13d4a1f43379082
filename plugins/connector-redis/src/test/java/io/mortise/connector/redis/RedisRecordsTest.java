// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.redis.sink.RedisSink;
import io.mortise.connector.redis.source.RedisChannels;
import io.mortise.connector.redis.source.RedisStreams;
import io.mortise.connector.testing.AwkwardValues;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import redis.clients.jedis.Protocol.Command;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What records become in Redis, and what comes back. */
@Tag("system")
class RedisRecordsTest {
    private static int made;
    private static RedisServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new RedisServer();
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    private String topic;

    @BeforeEach
    void freshTopic() {
        topic = "t" + made++;
    }

    /** Key and value in turns; answers what was rejected. */
    private List<String> carry(Map<String, String> more, @Nullable String... keysAndValues)
            throws Exception {
        var settings = new HashMap<>(more);
        settings.put("connection.uri", server.uri());
        settings.putIfAbsent("errors.tolerance", "all");
        try (var harness = new SinkHarness(new RedisSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            for (int i = 0; i < keysAndValues.length; i += 2) {
                String value = keysAndValues[i + 1];
                harness.append(
                        0, i / 2, keysAndValues[i], value == null ? null : value.getBytes(UTF_8));
            }
            run.finish();
            return run.rejected().stream()
                    .map(it -> it.source().offset() + ": " + it.why())
                    .toList();
        }
    }

    @Test
    void aStreamTakesWhateverThereIs() throws Exception {
        assertThat(carry(Map.of(), null, "{\"a\":1.50,\"b\":{\"c\":[1]}}", "k", "21.5", "k", "{}"))
                .isEmpty();
        assertThat(server.ask(Command.XRANGE, topic, "-", "+").toString())
                .contains("[a, 1.50, b, {\"c\":[1]}]", "[value, 21.5]", "[value, {}]");
    }

    @Test
    void aStreamForgetsTheOldest() throws Exception {
        String[] records = new String[1_000];
        for (int i = 1; i < records.length; i += 2) {
            records[i] = "" + i;
        }
        assertThat(carry(Map.of("redis.stream.maxlen", "100"), records)).isEmpty();
        assertThat((Long) server.ask(Command.XLEN, topic)).isBetween(100L, 250L);
    }

    @Test
    void aHashHasTheNewestOfEachField() throws Exception {
        assertThat(
                        carry(
                                Map.of("redis.type", "hash", "redis.expire.seconds", "100"),
                                "x",
                                "{\"a\":1,\"b\":\"two\",\"c\":true}",
                                "x",
                                "{\"a\":3,\"b\":null}",
                                "y",
                                "{\"a\":1}",
                                "y",
                                null,
                                "z",
                                "[1]",
                                null,
                                "{\"a\":1}"))
                .containsExactly(
                        "4: its value is not a JSON object",
                        "5: it has no key, which redis.key refers to");
        assertThat(server.ask(Command.HGETALL, topic + ":x").toString())
                .isEqualTo("[a, 3, c, true]");
        assertThat((Long) server.ask(Command.TTL, topic + ":x")).isBetween(50L, 100L);
        assertThat(server.ask(Command.EXISTS, topic + ":y")).isEqualTo(0L);
    }

    @Test
    void stringsListsAndSetsKeepBytes() throws Exception {
        String key = "of:${value.id}:${topic}";
        assertThat(carry(Map.of("redis.type", "string", "redis.key", key), "k", "{\"id\":\"a b\"}"))
                .isEmpty();
        assertThat(server.ask(Command.GET, "of:a b:" + topic)).isEqualTo("{\"id\":\"a b\"}");
        topic += "l";
        assertThat(carry(Map.of("redis.type", "list"), "k", "a", "k", "a", "k", null))
                .containsExactly("2: it has no value, which a list requires");
        assertThat(server.ask(Command.LRANGE, topic, "0", "-1")).isEqualTo(List.of("a", "a"));
        topic += "s";
        assertThat(carry(Map.of("redis.type", "set"), "k", "a", "k", "a")).isEmpty();
        assertThat(server.ask(Command.SMEMBERS, topic)).isEqualTo(List.of("a"));
    }

    @Test
    void aKeyOfAnotherTypeTakesNoNeighboursAlong() throws Exception {
        server.ask(Command.SET, "of" + topic + "b", "text");
        Map<String, String> settings = Map.of("redis.key", "of${topic}${key}");
        assertThat(carry(settings, "a", "1", "b", "2", "c", "3"))
                .containsExactly("1: key 'of" + topic + "b' is a string, not a stream");
        assertThat(server.ask(Command.XLEN, "of" + topic + "c")).isEqualTo(1L);
        topic += "x";
        server.ask(Command.SET, "of" + topic + "b", "text");
        var strict = new HashMap<>(settings);
        strict.put("errors.tolerance", "none");
        assertThatThrownBy(() -> carry(strict, "a", "1", "b", "2", "c", "3"))
                .hasMessageContaining("key 'of" + topic + "b' is a string")
                .isInstanceOfSatisfying(
                        RejectedRecordException.class,
                        it -> assertThat(it.rejected().source().offset()).isEqualTo(1));
        assertThat(server.ask(Command.XLEN, "of" + topic + "a")).isEqualTo(1L);
        assertThat(server.ask(Command.XLEN, "of" + topic + "c")).isEqualTo(0L);
    }

    @Test
    void messagesGoThroughChannels() throws Exception {
        var settings =
                Map.of(
                        "connection.uri",
                        server.uri(),
                        "redis.channels",
                        "other," + topic + "*",
                        "topic",
                        "from-${name}");
        try (var harness = new SourceHarness(new RedisChannels(), topic, settings);
                SourceRun run = harness.task()) {
            run.start();
            assertThat(run.poll()).isEmpty();
            carry(
                    Map.of("redis.type", "channel", "redis.key", "${topic}/${key}"),
                    "a",
                    "1",
                    "b",
                    "2");
            run.bring(records -> records.size() == 2);
            assertThat(harness.records())
                    .extracting(SourceRecord::topic)
                    .containsExactly("from-" + topic + "_a", "from-" + topic + "_b");
            assertThat(new String(harness.records().get(1).value(), UTF_8)).isEqualTo("2");
        }
    }

    @Test
    void aGroupIsToldWhatIsSafe() throws Exception {
        carry(Map.of(), null, "1", null, "2");
        var settings =
                Map.of(
                        "connection.uri",
                        server.uri(),
                        "redis.streams",
                        topic,
                        "redis.group",
                        "readers");
        try (var harness = new SourceHarness(new RedisStreams(), topic, settings);
                SourceRun run = harness.task()) {
            run.bring(records -> records.size() == 2);
            assertThat(new String(harness.records().get(0).value(), UTF_8)).isEqualTo("1");
        }
        assertThat(server.ask(Command.XPENDING, topic, "readers").toString()).startsWith("[0,");
    }

    @Test
    void wrongSettingsAreNamed() {
        var settings =
                new Settings(
                        Map.of(
                                "connection.uri", "http://:secret@x",
                                "redis.type", "stream",
                                "redis.key", "${id}"));
        assertThat(new RedisSink().validate(settings))
                .extracting(SettingFault::setting)
                .containsExactly("connection.uri", "redis.key");
        assertThat(new RedisSink().validate(settings).toString()).doesNotContain("secret");
    }

    @Test
    void anUnpairedSurrogateIsRejected() throws Exception {
        assertThat(
                        carry(
                                Map.of("redis.type", "hash"),
                                "k",
                                "{\"a\":\"\\ud83d\"}",
                                "k",
                                "{\"\\ud83d\":1}",
                                "k",
                                "{\"a\":\"\\ud83d\\ude00\"}"))
                .hasSize(2)
                .allMatch(it -> it.contains("surrogate"));
    }

    @Test
    void evictedPositionsDoNotRepeatJobs() throws Exception {
        var settings = Map.of("connection.uri", server.uri(), "redis.type", "list");
        String key = "mortise:offsets:" + topic;
        server.ask(Command.CONFIG, "SET", "maxmemory-policy", "allkeys-lru");
        try (var harness = new SinkHarness(new RedisSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(0, 0, null, new byte[1]);
            run.finish();
            evictAll();
            ConnectorBroker.await(
                    () -> {
                        run.flush();
                        return server.ask(Command.EXISTS, key).equals(1L);
                    },
                    () -> "a running task does not restore its positions");
            run.stop();
            run.finish();
            run.stop();
            evictAll();
            assertThatThrownBy(run::finish).hasMessageContaining("maxmemory-policy");
            assertThat(server.ask(Command.LLEN, topic)).isEqualTo(0L);
        } finally {
            server.ask(Command.CONFIG, "SET", "maxmemory-policy", "noeviction");
            server.ask(Command.CONFIG, "RESETSTAT");
        }
    }

    private static void evictAll() {
        server.ask(Command.CONFIG, "SET", "maxmemory", "1");
        ConnectorBroker.await(() -> server.ask(Command.DBSIZE).equals(0L), () -> "keys remain");
        server.ask(Command.CONFIG, "SET", "maxmemory", "0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "channel"})
    void awkwardValuesArriveExactly(String type) throws Exception {
        var out = Map.of("connection.uri", server.uri(), "redis.type", type, "redis.key", "${key}");
        var in =
                Map.of(
                        "connection.uri",
                        server.uri(),
                        "redis." + type + "s",
                        AwkwardValues.TEXT,
                        "topic",
                        topic);
        try (var sink = new SinkHarness(new RedisSink(), topic, out, topic);
                var source =
                        new SourceHarness(
                                type.equals("stream") ? new RedisStreams() : new RedisChannels(),
                                topic,
                                in)) {
            AwkwardValues.assertRoundTrip(sink, source, topic, AwkwardValues.bodies(5 << 20));
        }
    }

    @Test
    void aBinaryFieldIsMarkedAsBase64() throws Exception {
        server.ask(
                Command.EVAL,
                "redis.call('XADD', KEYS[1], '*', 'a', '\\255', 'b', '/w==')",
                "1",
                topic);
        try (var source =
                        new SourceHarness(
                                new RedisStreams(),
                                topic,
                                Map.of("connection.uri", server.uri(), "redis.streams", topic));
                var run = source.task()) {
            run.bring(records -> !records.isEmpty());
            SourceRecord record = source.records().getFirst();
            assertThat(record.value()).asString(UTF_8).isEqualTo("{\"a\":\"/w==\",\"b\":\"/w==\"}");
            assertThat(record.headers())
                    .extracting(it -> it.name() + "=" + new String(it.value(), UTF_8))
                    .containsExactly("redis.base64.value=a");
        }
    }

    @Tag("deep")
    @Test
    void entriesThatExceedOneReplyAreReadInSmallerGroups() throws Exception {
        String value = "x".repeat((int) (Runtime.getRuntime().maxMemory() / 16 / 280));
        server.askAll(
                Command.XADD, Collections.nCopies(300, new String[] {topic, "*", "value", value}));
        try (var source =
                        new SourceHarness(
                                new RedisStreams(),
                                topic,
                                Map.of("connection.uri", server.uri(), "redis.streams", topic));
                var run = source.task()) {
            run.bring(records -> records.size() >= 300);
            assertThat(source.records()).hasSize(300);
        }
    }

    @Test
    void tlsVerifiesTheCertificateAndTheHostName() throws Exception {
        try (var tls = new TlsCheck(URI.create(server.uri()).getPort())) {
            tls.verify(new RedisSink(), address -> Map.of("connection.uri", "rediss://" + address));
        }
    }

    @Test
    void numbersKeepTheirTextAndNoFieldIsLost() throws Exception {
        assertThat(
                        carry(
                                Map.of("redis.type", "hash"),
                                "x",
                                "{\"a\":0.00000000,\"b\":[-0.0]}",
                                "x",
                                "{\"a\":1,\"a\":2}"))
                .singleElement()
                .asString()
                .contains("Duplicate field 'a'");
        assertThat(server.ask(Command.HMGET, topic + ":x", "a", "b"))
                .isEqualTo(List.of("0.00000000", "[-0.0]"));
    }

    @Test
    void aFieldThatTheSourceRemovedLeavesTheHash() throws Exception {
        server.ask(Command.HSET, topic + ":x", "a", "1", "b", "2");
        var settings = Map.of("connection.uri", server.uri(), "redis.type", "hash");
        try (var harness = new SinkHarness(new RedisSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(
                    new SinkRecord(
                            topic,
                            topic,
                            0,
                            0,
                            -1,
                            "x".getBytes(UTF_8),
                            "{\"a\":3}".getBytes(UTF_8),
                            List.of(new Header(FieldTypes.HEADER, "b=removed".getBytes(UTF_8)))));
            run.finish();
        }
        assertThat(server.ask(Command.HGETALL, topic + ":x")).isEqualTo(List.of("a", "3"));
    }

    @Test
    void anOlderRecordDoesNotReplaceANewerOne(@TempDir Path data) throws Exception {
        server.ask(Command.SET, topic + ":1", "another type");
        try (var broker = ConnectorBroker.start(data, "connector-redis");
                var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                                new StringSerializer(),
                                new StringSerializer())) {
            broker.topic(topic, 2);
            long start = System.currentTimeMillis() - 10_000;
            producer.send(new ProducerRecord<>(topic, 1, start, "k", "{\"id\":1,\"s\":\"old\"}"))
                    .get();
            producer.send(new ProducerRecord<>(topic, 1, start, "k", "{\"id\":2,\"s\":\"old\"}"))
                    .get();
            producer.send(
                            new ProducerRecord<>(
                                    topic, 0, start + 1, "k", "{\"id\":2,\"s\":\"new\"}"))
                    .get();
            broker.connector(
                    "hashes",
                    "connector-redis",
                    topic,
                    """
                    {"connection.uri": "%s", "redis.type": "hash", "redis.key": "${topic}:${value.id}",
                     "tasks.max": 2, "errors.tolerance": "all", "errors.deadletterqueue.topic.name": "dead"}
                    """
                            .formatted(server.uri()));
            awaitWritten(broker, 2);
            assertThat(server.ask(Command.HGET, topic + ":2", "s")).isEqualTo("new");

            server.ask(Command.DEL, topic + ":1");
            broker.produce(topic, "k", "{\"id\":1,\"s\":\"new\"}");
            awaitWritten(broker, 3);
            broker.request("POST", "/connectors/hashes/replay", null);
            assertThat(broker.read("dead", 2)).hasSize(2);
            assertThat(server.ask(Command.HGET, topic + ":1", "s")).isEqualTo("new");
        }
    }

    private static void awaitWritten(ConnectorBroker broker, int count) {
        ConnectorBroker.await(
                () -> broker.status("hashes").path("written").asInt() == count,
                () -> "written is not " + count);
    }

    @Test
    void aTrialRunShowsTheCommands(@TempDir Path data) throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-redis")) {
            broker.topic(topic, 1);
            broker.publish(topic + "/x", "{\"a\": \"1\\n\", \"b\": null}");
            broker.publish(topic + "/x", "21.5");
            var trial =
                    broker.request(
                            "POST",
                            "/connectors/try",
                            """
                            {"name": "c", "plugin": "connector-redis", "topics": ["%s"],
                             "settings": {"connection.uri": "%s", "redis.type": "hash", "redis.key": "tried"}}
                            """
                                    .formatted(topic, server.uri()));
            assertThat(trial.findValuesAsText("action")).containsExactly("write", "reject");
            assertThat(trial.at("/records/0/content").asText())
                    .isEqualTo("HDEL \"tried\" \"b\"\nHSET \"tried\" \"a\" \"1\\x0a\"");
            assertThat(server.ask(Command.EXISTS, "tried")).isEqualTo(0L);
        }
    }

    @Test
    void theConsumerOfAGroupIsNamedAfterItsBroker(@TempDir Path data) throws Exception {
        server.ask(Command.XADD, topic, "*", "a", "1");
        try (var broker = ConnectorBroker.start(data, "connector-redis")) {
            broker.connector(
                    "in",
                    "connector-redis",
                    "",
                    """
                    {"type": "streams", "connection.uri": "%s", "redis.streams": "%s", "redis.group": "g"}
                    """
                            .formatted(server.uri(), topic));
            broker.read(topic, 1);
            assertThat(server.ask(Command.XINFO, "CONSUMERS", topic, "g").toString())
                    .containsPattern("mortise-in@[0-9a-f]{16}");
        }
    }

    @Test
    void overlongUtf8IsRejected() throws Exception {
        var settings = Map.of("connection.uri", server.uri(), "redis.type", "hash");
        try (var harness = new SinkHarness(new RedisSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(0, 0, "k", AwkwardValues.overlongJson());
            assertThatThrownBy(run::finish).hasMessageContaining("Invalid UTF-8");
        }
    }

    @Test
    void aSecondBrokerWithTheSameNamesSkipsNoRecord(@TempDir Path data) throws Exception {
        for (String site : List.of("first", "second")) {
            try (var broker = ConnectorBroker.start(data.resolve(site), "connector-redis")) {
                broker.topic(topic, 1);
                broker.produce(topic, null, site);
                broker.connector(
                        "sites",
                        "connector-redis",
                        topic,
                        """
                        {"connection.uri": "%s", "redis.type": "list", "redis.key": "%s"}
                        """
                                .formatted(server.uri(), topic));
                ConnectorBroker.await(
                        () -> broker.status("sites").path("written").asInt() == 1,
                        () -> "the " + site + " broker has not written its record");
            }
        }
        assertThat(server.ask(Command.LRANGE, topic, "0", "-1")).hasToString("[first, second]");
    }

    @ParameterizedTest
    @CsvSource({"auto,'[a, 3]'", "keep,'[a, 3, b, 2]'"})
    void aReplacedDocumentReplacesItsHash(String missingFields, String expected) throws Exception {
        var settings =
                Map.of(
                        "connection.uri",
                        server.uri(),
                        "redis.type",
                        "hash",
                        "missing.fields",
                        missingFields);
        try (var harness = new SinkHarness(new RedisSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(0, 0, "x", "{\"a\":1,\"b\":2}".getBytes(UTF_8));
            harness.append(
                    new SinkRecord(
                            topic,
                            topic,
                            0,
                            1,
                            0,
                            "x".getBytes(UTF_8),
                            "{\"a\":3}".getBytes(UTF_8),
                            List.of(new FieldTypes(Map.of(), true).toHeader())));
            run.finish();
        }
        assertThat(server.ask(Command.HGETALL, topic + ":x")).hasToString(expected);
    }
}
