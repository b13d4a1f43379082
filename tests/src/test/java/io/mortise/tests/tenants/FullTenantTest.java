// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A tenant whose active segments alone exceed {@code stored.bytes} gets its space back. */
@Timeout(180)
@Tag("system")
@Tag("no-rerun")
class FullTenantTest {
    private static final String STORED = "stored.bytes";
    private static final int MESSAGES = 20;
    private static final int MESSAGE_BYTES = 100_000;
    private static final int QUOTA = 10 * MESSAGE_BYTES;

    private static EmbeddedBroker start(Path data) throws Exception {
        return EmbeddedBroker.builder(data)
                .plugins("storage-segment", "auth-builtin", "protocol-mqtt", "protocol-amqp")
                .config(
                        "topics: {defaults: {partitions: 1}}\nlogs: {retentionCheckSeconds: 1}\n"
                                + QuickPasswords.CONFIG)
                .start();
    }

    private static String text(int number) {
        return "%02d".formatted(number).repeat(MESSAGE_BYTES / 2);
    }

    /** Waits until the quota is no longer reached, and lets the broker measure that at once. */
    private static void awaitRoom(EmbeddedBroker broker, LimitedTenant tenant) {
        Await.until("room within the quota", () -> tenant.used(broker, STORED) < QUOTA);
        tenant.limit(broker, STORED, QUOTA);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, MESSAGES / 2, MESSAGES - 1})
    void oneUnacknowledgedMessageDoesNotKeepItsSegment(int unacknowledged, @TempDir Path data)
            throws Exception {
        LimitedTenant tenant;
        try (EmbeddedBroker broker = start(data)) {
            tenant = LimitedTenant.create(broker, "queues");
            try (Connection connection = tenant.account().amqp(broker)) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("work", true, false, false, Map.of());
                for (int i = 0; i < MESSAGES; i++) {
                    TenantFixture.publish(channel, "", "work", text(i));
                }
                tenant.limit(broker, STORED, QUOTA);
                for (int i = 0; i < MESSAGES; i++) {
                    assertThat(channel.basicGet("work", i != unacknowledged).getBody())
                            .isEqualTo(text(i).getBytes(UTF_8));
                }

                awaitRoom(broker, tenant);
                TenantFixture.publish(channel, "", "work", "next");
            }
        }
        try (EmbeddedBroker broker = start(data);
                Connection connection = tenant.account().amqp(broker)) {
            Channel channel = connection.createChannel();
            for (String text : List.of(text(unacknowledged), "next")) {
                assertThat(channel.basicGet("work", true).getBody())
                        .isEqualTo(text.getBytes(UTF_8));
            }
            assertThat(channel.basicGet("work", true)).isNull();
        }
    }

    @Test
    void retentionBytesAppliesToTheActiveSegment(@TempDir Path data) throws Exception {
        try (EmbeddedBroker broker = start(data)) {
            var tenant = LimitedTenant.create(broker, "logs", "t");
            try (Device device = tenant.account().mqtt(broker, "sensor")) {
                for (int i = 0; i < MESSAGES; i++) {
                    device.publish("t/a", text(i));
                }
                tenant.limit(broker, STORED, QUOTA);
                assertThatThrownBy(() -> device.publish("t/a", "refused"))
                        .isInstanceOf(Mqtt5PubAckException.class);

                asOwner(
                        broker,
                        200,
                        "PATCH /topics/t?tenant=logs",
                        "{'configs': {'retention.bytes': '250000'}, 'force': true}");
                awaitRoom(broker, tenant);
                device.publish("t/a", text(MESSAGES));
            }
        }
        try (EmbeddedBroker broker = start(data)) {
            String messages =
                    asOwner(broker, 200, "GET /messages?tenant=logs&topic=t", "").toString();
            assertThat(
                            IntStream.rangeClosed(0, MESSAGES)
                                    .filter(
                                            i ->
                                                    messages.contains(
                                                            "\"" + text(i).substring(0, 20))))
                    .as("the fewest messages that have 250 000 bytes, and the next one")
                    .containsExactly(17, 18, 19, 20);
        }
    }
}
