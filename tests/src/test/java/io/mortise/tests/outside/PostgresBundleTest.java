// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.cli.Main;
import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.storage.StorageEngineProvider;
import io.mortise.testing.bundle.BundleTck;
import io.mortise.tests.outside.postgres.PostgresStorageProvider;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.Driver;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * The guide's engine as a bundle with its driver, in a broker, with the faults that the kit cannot
 * inject.
 */
@Tag("system")
@Tag("no-rerun")
@Timeout(300)
class PostgresBundleTest extends BundleTck {
    private static final String ID = "storage-postgres";
    private static final String SETTINGS =
            """
            {"url": {"type": "string", "doc": "The JDBC URL of the database."},
             "user": {"type": "string", "doc": "The user name."},
             "password": {"type": "string", "secret": true, "doc": "The password."}}
            """;

    @TempDir private static Path built;
    private static PostgresServer postgres;

    @TempDir private Path data;

    @BeforeAll
    static void startPostgres() throws Exception {
        postgres = new PostgresServer();
    }

    @AfterAll
    static void stopPostgres() throws Exception {
        postgres.close();
    }

    @BeforeAll
    static void buildBundle() throws Exception {
        Path driver =
                Path.of(Driver.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        TestBundle bundle =
                TestBundle.of(ID)
                        .kind("storage", StorageEngineProvider.class.getName())
                        .spiRange("[1.0,2)")
                        .upgrade("restart")
                        .imports("io.mortise.spi.record")
                        .config(SETTINGS)
                        .provider(PostgresStorageProvider.class.getName())
                        .file("lib/postgresql.jar", Files.readAllBytes(driver))
                        .header("Bundle-ClassPath", ".,lib/postgresql.jar");
        Path classes =
                Path.of(
                        PostgresStorageProvider.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        try (var files =
                Files.newDirectoryStream(
                        classes.resolve(
                                PostgresStorageProvider.class.getPackageName().replace('.', '/')),
                        "[A-Z]*.class")) {
            for (Path file : files) {
                bundle.file(classes.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        Files.write(built.resolve(ID + ".jar"), bundle.bytes());
    }

    @Override
    protected Path bundle() {
        return built.resolve(ID + ".jar");
    }

    @Override
    protected String config() {
        return config(postgres.url());
    }

    private static String config(String url) {
        return "plugins: {%s: {url: '%s', user: %s}}".formatted(ID, url, postgres.user());
    }

    @Test
    void acknowledgedRecordsSurviveACrashOfTheDatabaseAndARestart() throws Exception {
        List<String> sent = IntStream.range(0, 600).mapToObj(i -> "record " + i).toList();
        try (EmbeddedBroker broker = startWithTopic();
                var producer = producer(broker)) {
            List<Future<?>> acknowledgements = new ArrayList<>();
            for (String value : sent) {
                acknowledgements.add(producer.send(new ProducerRecord<>("orders", value)));
                if (acknowledgements.size() == 200) {
                    acknowledgements.get(100).get();
                    postgres.stop();
                } else if (acknowledgements.size() == 400) {
                    postgres.start();
                }
            }
            for (Future<?> acknowledgement : acknowledgements) {
                acknowledgement.get();
            }
        }
        try (EmbeddedBroker broker = start(config())) {
            assertThat(KafkaRead.all(bootstrap(broker), "orders"))
                    .extracting(it -> it.value())
                    .isEqualTo(sent);
        }
    }

    @Test
    void theCheckFindsAChangedRowAndAnotherDatabaseIsRefused() throws Exception {
        try (EmbeddedBroker broker = startWithTopic();
                var producer = producer(broker)) {
            producer.send(new ProducerRecord<>("orders", "first")).get();
            assertThat(command("storage check")).doesNotContain("checksum");
            postgres.execute(
                    "UPDATE mortise_batches SET bytes = set_byte(bytes, 15, 99) WHERE log = (SELECT"
                            + " max(log) FROM mortise_batches)");
            assertThat(command("storage check")).contains("does not match its checksum");
        }
        postgres.execute("CREATE DATABASE other");
        try (EmbeddedBroker broker =
                start(config(postgres.url().replaceFirst("postgres$", "other")))) {
            assertThat(broker.plugins().status(ID).reason())
                    .contains("the database lacks the store");
        }
    }

    private EmbeddedBroker startWithTopic() throws Exception {
        EmbeddedBroker broker = start(config());
        assertThat(command("plugin install " + bundle())).contains("is active");
        command("topic create orders --partitions 1 --config storage.engine=postgres");
        return broker;
    }

    private EmbeddedBroker start(String config) throws Exception {
        return EmbeddedBroker.builder(data)
                .plugins("storage-segment", "protocol-kafka")
                .config(config)
                .start();
    }

    private String command(String line) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        var _ = Main.run(out, out, (line + " --data=" + data).split(" "));
        return printed.toString();
    }

    private static KafkaProducer<String, String> producer(EmbeddedBroker broker) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap(broker), "batch.size", 200),
                new StringSerializer(),
                new StringSerializer());
    }

    private static String bootstrap(EmbeddedBroker broker) {
        return "127.0.0.1:" + broker.port("kafka");
    }
}
