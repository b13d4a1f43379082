// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** The topics that store the messages of a denied queue or exchange. */
@Tag("system")
class DeniedQueuesAndExchangesTest extends DenialFixture {
    @Test
    void aDeniedQueueOrExchangeIsNotReadThroughItsTopic() throws Exception {
        Account boss = tenant("vault");
        Account bob = new Account("bob@vault", "vault").create(broker, "reader");
        String deny = "acl add --deny --tenant vault --user bob@vault --operation read --resource ";
        for (String denied : List.of("queue pay%roll", "queue pay_log", "exchange orders")) {
            command(0, deny + denied);
        }
        try (Connection owner = boss.amqp(broker);
                Device device = bob.mqtt(broker, "clerk").subscribe("#")) {
            Channel channel = declareOrders(owner);
            for (String queue : List.of("pay%roll", "staff")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
            for (String stream : List.of("pay_log", "log")) {
                channel.queueDeclare(stream, true, false, false, Map.of("x-queue-type", "stream"));
            }
            for (String queue : List.of("pay%roll", "pay_log", "log", "staff")) {
                publish(channel, "", queue, "to " + queue);
            }

            assertThat(device.receiveUntil("to staff")).containsExactly("to log", "to staff");
        }
        for (String topic : List.of("amq.default", "amq.queue.pay_5Flog", "amq.exchange.orders")) {
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
        }
        call(bob, 403, "GET", "/queues/pay%25roll/messages", "");
        assertThat(call(bob, 200, "GET", "/messages?topic=amq.default/%2B", ""))
                .contains("to staff")
                .doesNotContain("to pay");
        assertThat(fetchFirst(bob, "amq.queue.log")).isEqualTo("to log");
    }

    @ParameterizedTest
    @CsvSource({
        "wes, queue wages, amq.default, wages, amq.default/staff",
        "wil, queue wage_log, amq.queue.wage_5Flog, key, amq.queue.log",
        "wim, exchange amq.default, amq.default, staff, amq.exchange.sales/new",
        "win, exchange amq.default, amq.queue.log, key, amq.direct/new",
        "wit, exchange sales, amq.exchange.sales, new, amq.default/wages",
        "wix, exchange brief, amq.transient, brief, amq.transient/other",
        "wiz, exchange amq.direct, amq.direct, new, amq.fanout/new"
    })
    void aDeniedQueueOrExchangeIsNotWrittenThroughItsTopic(
            String name, String denied, String topic, String key, String open) throws Exception {
        Account user = new Account(name, "default").create(broker, "operator");
        command(0, "acl add --deny --user " + name + " --operation write --resource " + denied);
        String address = topic + "/" + key;
        String message = "{'topic': '%s', 'value': 'text'}";
        call(user, 403, "POST", "/messages", message.formatted(address));
        call(user, 200, "POST", "/messages", message.formatted(open));
        assertThat(
                        call(
                                user,
                                200,
                                "GET",
                                "/rules/check?user="
                                        + name
                                        + "&operation=write&resource=topic&name="
                                        + address,
                                ""))
                .contains("can reach a denied queue or exchange");

        String copy =
                "{'name': 'w', 'plugin': 'connector-copy', 'topics': ['in'],"
                        + " 'settings': {'output.topic': '%s'}}";
        for (String whole : List.of(topic, "mqtt")) {
            call(user, 403, "POST", "/connectors/validate", copy.formatted(whole));
        }
        call(user, 200, "POST", "/connectors/validate", copy.formatted("out"));

        try (Connection writer = user.amqp(broker)) {
            Map<String, Object> toDenied = relayTo("amq.topic", sharedKey(address));
            assertThatThrownBy(
                            () ->
                                    writer.createChannel()
                                            .queueDeclare("", false, true, true, toDenied))
                    .hasStackTraceContaining("is denied to write the queue or exchange");
            writer.createChannel()
                    .queueDeclare("", false, true, true, relayTo("amq.topic", sharedKey(open)));
        }
    }

    private static String sharedKey(String address) {
        return address.replace(".", "%2E").replace('/', '.');
    }

    @Test
    void aDeniedQueueIsNotCopiedWithAConnector() throws Exception {
        Account una = new Account("una", "default").create(broker, "operator");
        command(0, "acl add --deny --user una --resource queue --operation read wages");
        String copy =
                "{'name': 'q', 'plugin': 'connector-copy', 'topics': ['%s'],"
                        + " 'settings': {'output.topic': 'out'}}";
        for (String topic : List.of("amq.default", "amq.queue.wages", "amq.d*", "a*", "*")) {
            call(una, 403, "POST", "/connectors", copy.formatted(topic));
        }
        call(una, 200, "POST", "/connectors/validate", copy.formatted("amq.exchange.*"));
    }
}
