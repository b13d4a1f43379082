// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Address;

import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** URIs, routing keys and properties; no connection is made. */
class MappingTest {
    private static Settings uri(String uri) {
        return new Settings(Map.of(Endpoint.URI, uri));
    }

    private static SinkRecord record(List<Header> headers) {
        return new SinkRecord("t", "dead", 0, 0, -1, "a/1.5%".getBytes(UTF_8), null, headers);
    }

    @Test
    void aUriNamesSeveralNodes() throws Exception {
        var endpoint = new Endpoint(uri("amqps://shop:a+b%40@node_1,[::1]:7/"));
        assertThat(endpoint.nodes())
                .containsExactly(new Address("node_1", 5671), new Address("[::1]", 7));
        assertThat(endpoint.factory())
                .extracting("username", "password", "virtualHost")
                .containsExactly("shop", "a+b@", "/");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "amqp://",
                "amqp://u:p@ss@h",
                "amqp://u:1/x@h",
                "amqp://u:%zz@h",
                "amqp://h:70000",
                "amqp://h?verify=none"
            })
    void aMalformedUriIsRefused(String uri) {
        assertThat(Endpoint.faults(uri(uri)))
                .extracting(SettingFault::setting)
                .containsExactly(Endpoint.URI);
    }

    @Test
    void levelsAreWords() {
        SinkRecord record = record(List.of(new Header("h", "$1".getBytes(UTF_8))));
        assertThat(RoutingKeys.of("${address}.${header.h}", record)).isEqualTo("t.a.1%2E5%.$1");
        assertThat(RoutingKeys.recordKey(RoutingKeys.of("${key}", record))).isEqualTo(record.key());
    }

    @Test
    void headersOfEveryTypeHaveAValue() {
        Map<String, @Nullable Object> table = new HashMap<>();
        table.put("void", null);
        table.put("content-type", true);
        table.put("x-death", List.of(Map.of("count", 2L, "time", Date.from(Instant.EPOCH))));
        List<Header> headers =
                PropertyMapping.headers(new BasicProperties.Builder().headers(table).build());
        assertThat(headers)
                .extracting(it -> it.name() + "=" + new String(it.value(), UTF_8))
                .containsExactly(
                        "user.content-type=true",
                        "void=",
                        "x-death=[{\"count\":2,\"time\":\"1970-01-01T00:00:00Z\"}]");
        assertThat(PropertyMapping.properties(record(headers), 0).getHeaders())
                .containsOnlyKeys(table.keySet());
    }

    @Test
    void whatAPropertyCannotHoldStaysAHeader() {
        var headers =
                List.of(
                        new Header("correlation-id", new byte[] {-1}),
                        new Header("amqp.expiration", "-1".getBytes(UTF_8)),
                        new Header("reply-to", new byte[256]));
        assertThat(PropertyMapping.properties(record(headers), 0).getHeaders())
                .containsOnlyKeys("correlation-id", "amqp.expiration", "reply-to");
    }

    @Test
    void headersBeyondAFrameDoNotFit() {
        SinkRecord record = record(List.of(new Header("h", new byte[5_000])));
        assertThatThrownBy(() -> new Publication(record, new Destination("", "q"), 4_096, 0))
                .hasMessageContaining("frame_max");
    }

    @Test
    void aRoutingKeyReturnsAsItCameUnlessTheKeyHasChanged() {
        String original = "a/b+c#.d%2F";
        var headers = List.of(new Header("amqp.routing-key", original.getBytes(UTF_8)));
        var same =
                new SinkRecord("t", "t", 0, 0, -1, RoutingKeys.recordKey(original), null, headers);
        assertThat(RoutingKeys.of("${key} ${address}", same))
                .isEqualTo(original + " t." + original);
        assertThat(RoutingKeys.of("${key}", record(headers))).isEqualTo("a.1%2E5%");
    }

    @Test
    void aTimestampInNanosecondsIsNotPassedOnAsAnotherTime() {
        // The client multiplies the seconds of the wire by 1000.
        long overflowed =
                BigInteger.valueOf(1_766_000_000_000_000_000L)
                        .multiply(BigInteger.valueOf(1_000))
                        .longValue();
        var properties =
                new BasicProperties.Builder()
                        .timestamp(Date.from(Instant.ofEpochMilli(overflowed)))
                        .build();
        assertThatThrownBy(
                        () ->
                                PropertyMapping.removeDamaged(
                                        PropertyMapping.headers(properties),
                                        properties,
                                        UnsupportedHeaders.REJECT))
                .hasMessageContaining("amqp.timestamp");
    }

    @ParameterizedTest
    @CsvSource({"50%.off,50%/off", "a%25b,a%25b", "a+b,a%2Bb", "a%2Bb,a%252Bb", "v1%2E2.,v1.2/"})
    void routingKeysMapAsInTheBrokersListener(String routingKey, String key) {
        var record = new SinkRecord("t", "t", 0, 0, -1, key.getBytes(UTF_8), null, List.of());

        assertThat(RoutingKeys.recordKey(routingKey)).asString(UTF_8).isEqualTo(key);
        assertThat(RoutingKeys.of("${key}", record)).isEqualTo(routingKey);
    }
}
