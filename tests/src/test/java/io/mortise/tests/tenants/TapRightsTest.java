// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keys of amq.topic that name the topics of queues, streams and other exchanges. */
@Tag("system")
class TapRightsTest extends TenantFixture {
    private static final Map<String, String> TAPS =
            Map.of(
                    "amq%2Edefault.payroll", "to the queue",
                    "amq%2Eexchange%2Ehr.#", "to the exchange",
                    "amq%2Equeue%2Elog", "to the stream",
                    "amq%2Etransient.chat.*", "to the transient exchange",
                    "amq%2Edirect.raise", "to amq.direct");

    /** Creates a user who may only subscribe to amq.topic with queues of its own. */
    private Account subscriber(String tenant) {
        Account bob = new Account("bob@" + tenant, tenant).create(broker, "none");
        rule(bob, "--resource exchange --operation read amq.topic");
        rule(bob, "--resource queue --type prefix own");
        return bob;
    }

    private void rule(Account user, String rule) {
        command(0, "acl add --tenant %s --user %s %s".formatted(user.tenant(), user.name(), rule));
    }

    private static Channel declareSources(Connection owner) throws IOException {
        Channel channel = owner.createChannel();
        channel.queueDeclare("own", true, false, false, Map.of());
        channel.queueDeclare("payroll", true, false, false, Map.of());
        channel.queueDeclare("staff", true, false, false, Map.of());
        channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
        channel.exchangeDeclare("hr", "topic", true);
        channel.exchangeDeclare("chat", "direct", false);
        for (String exchange : List.of("hr", "chat", "amq.direct")) {
            channel.queueBind("staff", exchange, "raise");
        }
        return channel;
    }

    private static void publishToSources(Channel channel) throws Exception {
        publish(channel, "", "payroll", "to the queue");
        publish(channel, "hr", "raise", "to the exchange");
        publish(channel, "", "log", "to the stream");
        publish(channel, "chat", "raise", "to the transient exchange");
        publish(channel, "amq.direct", "raise", "to amq.direct");
    }

    private static List<String> drain(Connection connection, String queue) throws Exception {
        List<String> texts = new ArrayList<>();
        try (Channel channel = connection.createChannel()) {
            for (GetResponse it; (it = channel.basicGet(queue, true)) != null; ) {
                texts.add(new String(it.getBody(), UTF_8));
            }
        }
        return texts;
    }

    private static void bind(Connection connection, String key) throws IOException {
        connection.createChannel().queueBind("own", "amq.topic", key);
    }

    private static void assertRefused(Connection connection, String key) {
        assertThatThrownBy(() -> bind(connection, key), "binding %s", key)
                .cause()
                .hasMessageContaining("reply-code=403");
    }

    @Test
    void aTapNeedsTheRightToItsSource() throws Exception {
        try (Connection owner = tenant("mill").amqp(broker)) {
            Channel channel = declareSources(owner);
            Account bob = subscriber("mill");
            try (Connection reader = bob.amqp(broker)) {
                TAPS.keySet().forEach(key -> assertRefused(reader, key));
                for (String key :
                        List.of(
                                "amq%2Edefault.#",
                                "amq%2Edefault.*",
                                "amq%2Etransient.*.raise",
                                "amq%2Eexchange%2Elater.#")) {
                    assertRefused(reader, key);
                }
                String binding =
                        "{'source': 'amq.topic', 'destination': 'own', 'routingKey':"
                                + " 'amq%2Edefault.#'}";
                assertThat(call(bob, 403, "PUT", "/topology/bindings", binding))
                        .contains("amq%2Edefault");

                for (String queue : List.of("payroll", "log")) {
                    rule(bob, "--resource queue --operation read " + queue);
                }
                for (String exchange : List.of("hr", "chat")) {
                    rule(bob, "--resource exchange --operation read " + exchange);
                }
                rule(bob, "--operation read amq.direct");
                for (String key : TAPS.keySet()) {
                    bind(reader, key);
                }
                assertRefused(reader, "amq%2Edefault.#");
                publishToSources(channel);
                assertThat(drain(reader, "own")).containsExactlyInAnyOrderElementsOf(TAPS.values());
            }
        }
    }

    @Test
    void aDeniedQueueOrExchangeWinsOverTheRightToItsTopic() throws Exception {
        try (Connection owner = tenant("bank").amqp(broker)) {
            declareSources(owner);
            Account eve = new Account("eve@bank", "bank").create(broker, "operator");
            rule(eve, "--deny --resource queue payroll");
            rule(eve, "--deny --resource exchange hr");
            try (Connection reader = eve.amqp(broker)) {
                for (String key :
                        List.of(
                                "amq%2Edefault.payroll",
                                "amq%2Edefault.#", "amq%2Eexchange%2Ehr.#")) {
                    assertRefused(reader, key);
                }
                bind(reader, "amq%2Edefault.staff");
                bind(owner, "amq%2Edefault.#");
            }
        }
    }

    @Test
    void aDeniedExchangeClosesOnlyItsOwnAddressesInTheTopicOfTransientExchanges() throws Exception {
        try (Connection owner = tenant("club").amqp(broker)) {
            Channel channel = declareSources(owner);
            Account bob = subscriber("club");
            rule(bob, "--deny --resource exchange --operation read hr");
            String key = "amq%2Etransient.chat.#";
            try (Connection reader = bob.amqp(broker)) {
                rule(bob, "--operation read --type filter amq.transient/chat");
                assertRefused(reader, key);

                rule(bob, "--operation read *");
                assertRefused(reader, "amq%2Etransient.#");
                assertRefused(reader, "amq%2Etransient.hr.#");
                bind(reader, key);
                publishToSources(channel);
                assertThat(drain(reader, "own")).containsExactly("to the transient exchange");

                rule(bob, "--deny --resource exchange --operation read chat");
                assertRefused(reader, "amq%2Etransient.chat.*");
            }
        }
    }

    @Test
    void aTapObeysTheTopicPermissionOfItsExchange() throws Exception {
        Account root = new Account("root", "default").create(broker, "administrator");
        Account ann = new Account("ann", "default").create(broker, "none");
        call(root, 201, "PUT", "/api/vhosts/post", "");
        call(
                root,
                201,
                "PUT",
                "/api/permissions/post/ann",
                "{'configure': '.*', 'write': '.*', 'read': '.*'}");
        call(
                root,
                201,
                "PUT",
                "/api/topic-permissions/post/ann",
                "{'exchange': 'hr', 'write': '.*', 'read': '^news'}");
        try (Connection reader = ann.amqp(broker, "post")) {
            Channel channel = reader.createChannel();
            channel.queueDeclare("own", true, false, false, Map.of());
            channel.exchangeDeclare("hr", "topic", true);
            assertRefused(reader, "amq%2Eexchange%2Ehr.#");
            bind(reader, "amq%2Eexchange%2Ehr.news.#");
            bind(reader, "amq%2Edefault.#");
        }
    }

    @Test
    void keysThatTapNothingNeedNoFurtherRight() throws Exception {
        try (Connection owner = tenant("yard").amqp(broker)) {
            Channel channel = declareSources(owner);
            Account bob = subscriber("yard");
            rule(bob, "--resource exchange own");
            try (Connection reader = bob.amqp(broker)) {
                for (String key :
                        List.of(
                                "#",
                                "*.payroll",
                                "amq.default.#",
                                "amq%2edefault.#",
                                "amq%252Edefault.#",
                                "%61mq%2Edefault.#",
                                "amq%2Edefault/payroll",
                                "amq%2Edefault.#.payroll",
                                "amq%2Enews.#")) {
                    bind(reader, key);
                }
                Channel own = reader.createChannel();
                own.exchangeDeclare("own", "fanout");
                own.queueBind("own", "own", "");
                own.exchangeBind("own", "amq.topic", "amq%2Edefault.#");
                own.queueDeclare("own-log", true, false, false, Map.of("x-queue-type", "stream"));
                own.queueBind("own-log", "amq.topic", "amq%2Edefault.#");

                publishToSources(channel);
                publish(channel, "amq.topic", "news.today", "open");
                assertThat(drain(reader, "own")).containsExactly("open");
                publish(channel, "", "own-log", "last");
                var streamed = new CopyOnWriteArrayList<String>();
                own.basicQos(10);
                own.basicConsume(
                        "own-log",
                        false,
                        Map.of("x-stream-offset", "first"),
                        (_, it) -> streamed.add(new String(it.getBody(), UTF_8)),
                        _ -> {});
                Await.until("the last message", () -> streamed.contains("last"));
                assertThat(streamed).containsExactly("last");
            }
        }
    }

    /** Bindings are stored without an author, so these equal the ones of an earlier release. */
    @Test
    void anExistingTapDeliversOnlyToConsumersWithTheRight() throws Exception {
        try (Connection owner = tenant("fund").amqp(broker)) {
            Channel channel = declareSources(owner);
            for (String key : TAPS.keySet()) {
                bind(owner, key);
            }
            channel.queueBind("own", "hr", "party");
            publishToSources(channel);
            publish(channel, "hr", "party", "by an ordinary binding");
            publish(channel, "", "own", "to the queue itself");

            Account bob = subscriber("fund");
            try (Connection reader = bob.amqp(broker)) {
                assertThat(call(bob, 200, "GET", "/queues/own/messages", ""))
                        .contains("by an ordinary binding", "to the queue itself")
                        .doesNotContain("to the exchange", "to the stream", "to amq.direct");
                assertThat(drain(reader, "own"))
                        .containsExactlyInAnyOrder("by an ordinary binding", "to the queue itself");
                assertThatThrownBy(
                                () ->
                                        reader.createChannel()
                                                .queueUnbind(
                                                        "own",
                                                        "amq.topic",
                                                        "amq%2Edefault.payroll"))
                        .cause()
                        .hasMessageContaining("reply-code=403");
            }
            assertThat(drain(owner, "own")).containsExactlyInAnyOrderElementsOf(TAPS.values());
        }
    }

    @Test
    void theDeadLettersOfAnExistingTapAreWithheld() throws Exception {
        try (Connection owner = tenant("dock").amqp(broker)) {
            Channel channel = declareSources(owner);
            channel.queueDeclare(
                    "own-relay",
                    true,
                    false,
                    false,
                    Map.of(
                            "x-message-ttl",
                            0,
                            "x-dead-letter-exchange",
                            "",
                            "x-dead-letter-routing-key",
                            "own"));
            channel.queueBind("own-relay", "amq.topic", "amq%2Edefault.payroll");
            publish(channel, "", "payroll", "secret");
            Await.until("the dead letter", () -> count(channel, "own") == 1);

            try (Connection reader = subscriber("dock").amqp(broker)) {
                assertThat(drain(reader, "own")).isEmpty();

                channel.queueUnbind("own-relay", "amq.topic", "amq%2Edefault.payroll");
                publish(channel, "", "own-relay", "open");
                Await.until("the second dead letter", () -> count(channel, "own") == 2);
                assertThat(drain(reader, "own")).containsExactly("open");

                channel.queueDelete("own-relay");
                assertThat(drain(reader, "own")).isEmpty();
            }
            assertThat(drain(owner, "own")).containsExactly("secret");
        }
    }

    @Test
    void aRemovedTapReleasesNeitherItsMessagesNorTheirDeadLetters() throws Exception {
        try (Connection owner = tenant("pier").amqp(broker)) {
            Channel channel = declareSources(owner);
            Map<String, Object> relay =
                    Map.of(
                            "x-message-ttl", 0,
                            "x-dead-letter-exchange", "",
                            "x-dead-letter-routing-key", "own");
            channel.queueDeclare("own-relay", true, false, false, relay);
            channel.queueBind("own", "hr", "party");
            for (String key : TAPS.keySet()) {
                bind(owner, key);
                channel.queueBind("own-relay", "amq.topic", key);
            }
            publishToSources(channel);
            Await.until("the dead letters", () -> count(channel, "own") == 2L * TAPS.size());
            for (String key : TAPS.keySet()) {
                channel.queueUnbind("own", "amq.topic", key);
            }
            channel.queueDelete("own-relay");
            publish(channel, "hr", "party", "by an ordinary binding");
            publish(channel, "", "own", "to the queue itself");

            try (Connection reader = subscriber("pier").amqp(broker)) {
                assertThat(drain(reader, "own"))
                        .containsExactlyInAnyOrder("by an ordinary binding", "to the queue itself");
            }
        }
        command(0, "plugin stop protocol-amqp");
        command(0, "plugin start protocol-amqp");
        try (Connection reader = new Account("bob@pier", "pier").amqp(broker)) {
            assertThat(drain(reader, "own")).isEmpty();
            command(0, "user role bob@pier operator --tenant pier");
            assertThat(drain(reader, "own")).hasSize(2 * TAPS.size()).containsAll(TAPS.values());
        }
    }

    private static long count(Channel channel, String queue) {
        try {
            return channel.messageCount(queue);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
