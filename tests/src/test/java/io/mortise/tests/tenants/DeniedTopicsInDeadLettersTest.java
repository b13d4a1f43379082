// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Dead letters and further routing keys that lead from or to a denied topic. */
@Tag("system")
class DeniedTopicsInDeadLettersTest extends DenialFixture {
    @Test
    void aDeniedUserDeadLettersOnlyWhatItMayRead() throws Exception {
        Account boss = tenant("mall");
        Account bob = new Account("bob@mall", "mall").create(broker, "administrator");
        String denial =
                asOwner(
                                broker,
                                200,
                                "POST /rules?tenant=mall",
                                "{'principal': 'User:bob@mall', 'effect': 'deny', 'operation':"
                                        + " 'read', 'pattern': 'payroll/may'}")
                        .findValue("id")
                        .asText();
        try (var log = new CapturedLog();
                Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = bob.mqtt(broker, "clerk").subscribe("open/#")) {
            Channel channel = reader.createChannel();
            channel.queueDeclare("own", true, false, false, relayTo("amq.topic", "open.letters"));
            channel.queueBind("own", "amq.topic", "payroll.*");

            // More letters than are forwarded at a time, so that they could block the next one.
            Channel others = owner.createChannel();
            for (int i = 0; i < 300; i++) {
                others.basicPublish("amq.topic", "payroll.may", null, "secret".getBytes(UTF_8));
            }
            publish(others, "amq.topic", "payroll.may", "last secret");
            publish(others, "amq.topic", "payroll.dates", "open");

            assertThat(device.receiveUntil("open")).containsExactly("open");
            assertThat(log.text())
                    .contains(
                            "Queue 'own' in vhost 'mall' keeps dead letters for exchange"
                                    + " 'amq.topic' with key 'open.letters', because user"
                                    + " 'bob@mall' is denied to read payroll/may");

            command(0, "acl delete " + denial);
            assertThat(device.receiveUntil("last secret")).hasSize(301);
        }
    }

    @Test
    void aDeniedUserCannotFeedTheDeadLetterRouteOfAnotherUser() throws Exception {
        Account boss = tenant("shop");
        Account bob = new Account("bob@shop", "shop").create(broker, "administrator");
        command(0, "acl add --deny --tenant shop --user boss@shop --operation read $SYS/#");
        command(0, "acl add --deny --tenant shop --user bob@shop --operation read payroll/may");
        Map<String, Object> relay = relayTo("amq.topic", "open.letters");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = bob.mqtt(broker, "clerk").subscribe("open/#")) {
            Channel others = owner.createChannel();
            others.queueDeclare("relay", true, false, false, relay);
            for (String key : List.of("payroll.*", "#", "*.may")) {
                assertThatThrownBy(
                                () -> reader.createChannel().queueBind("relay", "amq.topic", key))
                        .cause()
                        .hasMessageContaining("reply-code=403");
            }

            // What another user has set up is that user's grant, and can be declared again.
            others.queueBind("relay", "amq.topic", "payroll.*");
            Channel channel = reader.createChannel();
            channel.queueDeclare("relay", true, false, false, relay);
            channel.queueBind("relay", "amq.topic", "payroll.*");
            channel.queueBind("relay", "amq.topic", "news.#");
            publish(others, "amq.topic", "payroll.may", "granted");
            assertThat(device.receiveUntil("granted")).containsExactly("granted");
        }
    }

    @Test
    void aDeniedTopicIsNotWrittenThroughCopiesOrDeadLetters() throws Exception {
        Account boss = tenant("forge");
        Account eve = new Account("eve@forge", "forge").create(broker, "operator");
        command(0, "acl add --deny --tenant forge --user eve@forge --operation write secret");
        try (Connection owner = boss.amqp(broker);
                Connection writer = eve.amqp(broker)) {
            Channel channel = owner.createChannel();
            channel.queueDeclare("all", true, false, false, Map.of());
            channel.queueBind("all", "amq.topic", "#");
            channel.exchangeBind("amq.topic", "amq.fanout", "");
            for (String exchange : List.of("amq.topic", "amq.fanout")) {
                assertThatThrownBy(
                                () ->
                                        publish(
                                                writer.createChannel(),
                                                exchange,
                                                "secret.a",
                                                "denied"))
                        .hasMessageContaining("may not write to secret/a");
                publish(writer.createChannel(), exchange, "orders.a", "allowed");
            }
            Channel copying = writer.createChannel();
            copying.confirmSelect();
            channel.queueDeclare("secrets", true, false, false, Map.of());
            channel.queueBind("secrets", "amq.topic", "secret.#");
            copying.basicPublish(
                    "amq.topic",
                    "orders.a",
                    new AMQP.BasicProperties.Builder()
                            .headers(Map.of("CC", List.of("secret.b")))
                            .build(),
                    new byte[1]);
            assertThatThrownBy(() -> copying.waitForConfirmsOrDie(60_000))
                    .hasMessageContaining("may not write to secret/b");
            assertThatThrownBy(
                            () ->
                                    writer.createChannel()
                                            .queueDeclare(
                                                    "letters",
                                                    true,
                                                    false,
                                                    false,
                                                    relayTo("amq.topic", "secret.a")))
                    .hasStackTraceContaining("is denied to write secret/a");
            assertThat(drain(channel, "all")).containsExactly("allowed", "allowed");

            var received = new CopyOnWriteArrayList<String>();
            var _ = consume(owner, "all", true, received);
            Channel own = writer.createChannel();
            own.exchangeDeclare("inbox", "fanout");
            for (String exchange : List.of("amq.topic", "amq.fanout")) {
                Map<String, Object> relay =
                        Map.of("x-message-ttl", 0, "x-dead-letter-exchange", exchange);
                own.queueDeclare("to " + exchange, true, false, false, relay);
                own.queueBind("to " + exchange, "inbox", "");
            }
            publish(own, "inbox", "secret.a", "denied");
            publish(own, "inbox", "orders.a", "letter");
            Await.until("both dead letters", () -> received.size() >= 2);
            assertThat(received).containsExactly("letter", "letter");
        }
    }
}
