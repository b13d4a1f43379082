// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Copies of messages whose addresses differ only after the 255 bytes of a routing key. */
@Tag("system")
class DeniedLongAddressesTest extends DenialFixture {
    private static final String PREFIX = "payroll/" + "é".repeat(150);

    private Account deniedUser(String tenant) throws Exception {
        Account bob = new Account("bob@" + tenant, tenant).create(broker, "operator");
        command(
                0,
                "acl add --deny --tenant %s --user bob@%s --operation read %s/may"
                        .formatted(tenant, tenant, PREFIX));
        return bob;
    }

    private void publishBoth(Account account) throws Exception {
        try (Device device = account.mqtt(broker, "clock")) {
            device.publish(PREFIX + "/may", "secret");
            device.publish(PREFIX + "/june", "open");
        }
    }

    private void assertOnlyTheOwnerGetsTheSecret(Account owner, Account denied, String queue)
            throws Exception {
        Await.until("the copy", () -> preview(owner, queue).contains("open"));
        try (Connection reader = denied.amqp(broker);
                Connection other = owner.amqp(broker)) {
            assertThat(drain(reader.createChannel(), queue)).containsExactly("open");
            assertThat(drain(other.createChannel(), queue)).containsExactly("secret");
        }
    }

    private static void declare(Channel channel, String queue, Map<String, Object> arguments)
            throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    @Test
    void aMovedMessageStaysDeniedAndIsRoutedByItsWholeKey() throws Exception {
        Account boss = tenant("mill");
        Account bob = deniedUser("mill");
        try (Connection connection = boss.amqp(broker)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("months", "topic", true);
            declare(channel, "first", Map.of());
            declare(channel, "second", Map.of());
            declare(channel, "third", Map.of("x-dead-letter-exchange", "months"));
            declare(channel, "may", Map.of());
            channel.queueBind("first", "amq.topic", "payroll.#");
            channel.queueBind("may", "months", "payroll.*.may");
            publishBoth(boss);

            command(0, "queue move first --to second --tenant mill");
            command(0, "queue move second --to third --tenant mill");

            try (Connection reader = bob.amqp(broker)) {
                assertThat(drain(reader.createChannel(), "third")).containsExactly("open");
            }
            channel.basicReject(
                    channel.basicGet("third", false).getEnvelope().getDeliveryTag(), false);
            Await.until("the dead letter", () -> preview(boss, "may").contains("secret"));
        }
    }

    /**
     * A moved message with the first bytes of a key is stored as 0.9.0 has stored the whole one.
     */
    @Test
    void aCopyWithATruncatedKeyStaysDenied() throws Exception {
        Account boss = tenant("yard");
        Account bob = deniedUser("yard");
        String truncated = "payroll." + "é".repeat(123);
        try (Connection connection = boss.amqp(broker)) {
            Channel channel = connection.createChannel();
            for (String queue : List.of("direct", "first", "moved")) {
                declare(channel, queue, Map.of());
            }
            channel.queueBind("direct", "amq.topic", "payroll.#");
            channel.queueBind("first", "amq.topic", "payroll.#");
            channel.confirmSelect();
            channel.basicPublish("amq.topic", truncated, null, "secret".getBytes(UTF_8));
            channel.basicPublish(
                    "amq.topic", truncated.replace('é', 'è'), null, "open".getBytes(UTF_8));
            channel.waitForConfirmsOrDie();
        }
        command(0, "queue move first --to moved --tenant yard");

        assertOnlyTheOwnerGetsTheSecret(boss, bob, "moved");
        try (Connection reader = bob.amqp(broker)) {
            assertThat(drain(reader.createChannel(), "direct"))
                    .containsExactlyInAnyOrder("secret", "open");
        }
    }

    @Test
    void aReplayedHistoryStaysDenied() throws Exception {
        Account boss = tenant("mint");
        Account bob = deniedUser("mint");
        try (Connection connection = boss.amqp(broker)) {
            Channel channel = declareHistory(connection);
            channel.exchangeBind("history", "amq.topic", "payroll.#");
            publishBoth(boss);
            bindLate(boss, channel);
        }
        assertOnlyTheOwnerGetsTheSecret(boss, bob, "late");
    }

    @Test
    void aDeadLetterInAReplayedHistoryStaysDenied() throws Exception {
        Account boss = tenant("fund");
        Account bob = deniedUser("fund");
        try (Connection connection = boss.amqp(broker)) {
            Channel channel = declareHistory(connection);
            declare(channel, "expiring", relayTo("history", "letter"));
            channel.queueBind("expiring", "amq.topic", "payroll.#");
            publishBoth(boss);
            bindLate(boss, channel);
        }
        assertOnlyTheOwnerGetsTheSecret(boss, bob, "late");
    }

    private static Channel declareHistory(Connection connection) throws Exception {
        Channel channel = connection.createChannel();
        channel.exchangeDeclare("history", "x-recent-history", true);
        declare(channel, "early", Map.of());
        channel.queueBind("early", "history", "");
        return channel;
    }

    private void bindLate(Account owner, Channel channel) throws Exception {
        Await.until("the history", () -> preview(owner, "early").contains("open"));
        declare(channel, "late", Map.of());
        channel.queueBind("late", "history", "");
    }
}
