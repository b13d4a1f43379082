// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.ProcessorConnectorTck;
import io.mortise.spi.testing.connector.ProcessorHarness;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The processor {@code offload}, against MinIO. */
@Tag("system")
class OffloadTest extends ProcessorConnectorTck {
    private static final String HASH_OF_ABC =
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static MinioServer minio;

    @BeforeAll
    static void start() throws Exception {
        minio = new MinioServer();
    }

    @AfterAll
    static void end() throws Exception {
        minio.close();
    }

    @Override
    protected ProcessorConnector connector() {
        return new OffloadProcessor();
    }

    @Override
    protected Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(minio.settings());
        settings.put("output.topic", "out");
        return settings;
    }

    /** Each outage restarts MinIO, which takes seconds. */
    @Override
    protected boolean hasExternalSystem() {
        return DEEP;
    }

    @Override
    protected void away() throws Exception {
        if (DEEP) {
            minio.stop();
        }
    }

    @Override
    protected void back() throws Exception {
        if (DEEP) {
            minio.startAgain();
        }
    }

    private static SinkRecord typed(long offset, byte[] value, String type) {
        return new SinkRecord(
                "in",
                "in",
                0,
                offset,
                1,
                null,
                value,
                List.of(new Header("Content-Type", type.getBytes(UTF_8))));
    }

    @Test
    void storesALargeValueWithItsContentType() throws Exception {
        byte[] image = new byte[DEEP ? 16 << 20 : 300_000];
        new Random(1).nextBytes(image);
        Map<String, String> settings = settings();
        settings.putAll(Map.of("object.prefix", "large/", "errors.tolerance", "all"));
        try (var harness = new ProcessorHarness(connector(), "c", settings, "in")) {
            harness.start();
            harness.put(List.of(typed(0, image, "image/png"), typed(1, new byte[1], "a/b\nc")));
            harness.commit(true);

            assertThat(harness.rejected()).map(it -> it.source().offset()).containsExactly(1L);
            assertThat(harness.emitted().getFirst().headers()).isEmpty();
            URI url =
                    URI.create(
                            new ObjectMapper()
                                    .readTree(harness.values().getFirst())
                                    .get("url")
                                    .asText());
            var object =
                    minio.client()
                            .getObjectAsBytes(
                                    it -> it.bucket(url.getHost()).key(url.getPath().substring(1)));
            assertThat(Arrays.mismatch(object.asByteArray(), image)).isEqualTo(-1);
            assertThat(object.response().contentType()).isEqualTo("image/png");
        }
    }

    @Test
    void equalValuesShareAnObjectAndATrialRunUploadsNothing(@TempDir Path data) throws Exception {
        Map<String, String> settings = settings();
        settings.putAll(
                Map.of(
                        "type",
                        "offload",
                        "object.prefix",
                        "cam/",
                        "min.bytes",
                        "3",
                        "content.type",
                        "image/jpeg"));
        String reference =
                "{'url':'s3://records/cam/%s','size':3,'sha256':'%1$s','contentType':'image/jpeg'}"
                        .formatted(HASH_OF_ABC)
                        .replace('\'', '"');
        try (var broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.topic("in", 1);
            broker.topic("out", 1);
            broker.connector(
                    "c", "connector-s3", "in", new ObjectMapper().writeValueAsString(settings));
            broker.publish("in/a", "abc");
            broker.publish("in/b", "ab");
            broker.publish("in/c", "abc");
            broker.produce("in", "d", null);

            assertThat(broker.read("out", 4))
                    .map(it -> it.key() + " " + it.value())
                    .containsExactly("a " + reference, "b ab", "c " + reference, "d null");
            assertThat(
                            broker.request(
                                            "POST",
                                            "/connectors/c/try",
                                            "{\"sample\": {\"value\": \"other\"}}")
                                    .toString())
                    .contains("s3://records/cam/");
            assertThat(minio.objects("cam/")).isEqualTo(Map.of("cam/" + HASH_OF_ABC, "abc"));
        }
    }
}
