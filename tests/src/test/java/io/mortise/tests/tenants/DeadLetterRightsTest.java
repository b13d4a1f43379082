// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Dead letters enter only the topics that the creator of their queue or policy may write. */
@Tag("system")
class DeadLetterRightsTest extends TenantFixture {
    /** Creates a user who may use all queues and exchanges, but only the topic "orders". */
    private Account clerk(String tenant) {
        Account clerk = new Account("clerk@" + tenant, tenant).create(broker, "none");
        for (String right :
                List.of(
                        "queue *",
                        "exchange *",
                        "topic orders",
                        "cluster *",
                        "cluster management")) {
            command(
                    0,
                    "acl add --tenant %s --user %s --resource %s"
                            .formatted(tenant, clerk.name(), right));
        }
        return clerk;
    }

    /** Declares a queue whose messages expire at once. With an empty key, they keep their own. */
    private static Channel relay(Connection connection, String queue, String exchange, String key)
            throws IOException {
        var arguments =
                new HashMap<String, Object>(
                        Map.of("x-message-ttl", 0, "x-dead-letter-exchange", exchange));
        if (!key.isEmpty()) {
            arguments.put("x-dead-letter-routing-key", key);
        }
        Channel channel = connection.createChannel();
        channel.queueDeclare(queue, true, false, false, arguments);
        return channel;
    }

    @Test
    void aNewQueueNeedsTheRightToItsTopic() throws Exception {
        Account boss = tenant("shop");
        try (Connection owner = boss.amqp(broker);
                Connection clerk = clerk("shop").amqp(broker);
                Device device =
                        boss.mqtt(broker, "watch").subscribe("orders/#").subscribe("wages/#")) {
            assertThatThrownBy(() -> relay(clerk, "q", "amq.topic", "wages.may"))
                    .hasStackTraceContaining("may not write to wages/may");
            assertThatThrownBy(() -> relay(clerk, "q", "amq.topic", ""))
                    .hasStackTraceContaining("need a dead letter routing key");

            publish(relay(clerk, "q", "amq.topic", "orders.late"), "", "q", "allowed");
            assertThat(device.receiveUntil("allowed")).containsExactly("allowed");

            relay(owner, "wages.may", "amq.topic", "");
            publish(relay(clerk, "wages.may", "amq.topic", ""), "", "wages.may", "existing");
            assertThat(device.receiveUntil("existing")).containsExactly("existing");
        }
    }

    @Test
    void aNewPolicyNeedsTheRightToItsTopic() throws Exception {
        tenant("mill");
        Account clerk = clerk("mill");
        String policy =
                "{'name': 'p', 'pattern': '.*', 'definition': {'dead-letter-exchange': 'amq.topic',"
                        + " 'dead-letter-routing-key': 'wages'}}";
        assertThat(call(clerk, 401, "PUT", "/api/policies/mill/p", policy))
                .contains("may not write to wages");
        assertThat(call(clerk, 403, "PUT", "/topology/policies", policy))
                .contains("may not write to wages");
        call(clerk, 201, "PUT", "/api/policies/mill/p", policy.replace("wages", "orders"));
    }

    @Test
    void aPolicyThatSuppliesOnlyTheKeyNeedsTheRightToo() throws Exception {
        try (Connection owner = tenant("yard").amqp(broker)) {
            relay(owner, "relay", "amq.topic", "");
        }
        Account clerk = clerk("yard");
        String policy =
                "{'name': 'p', 'pattern': 'relay', 'definition': {'dead-letter-routing-key':"
                        + " 'wages'}}";

        assertThat(call(clerk, 401, "PUT", "/api/policies/yard/p", policy))
                .contains("may not write to wages");
        assertThat(call(clerk, 403, "PUT", "/topology/policies", policy))
                .contains("may not write to wages");
        call(clerk, 201, "PUT", "/api/policies/yard/p", policy.replace("relay", "other"));
    }

    private static String keyPolicy(String key) {
        return "{'name': 'p', 'pattern': 'relay', 'definition': {'dead-letter-routing-key': '%s'}}"
                .formatted(key);
    }

    private void addRule(Account user, String rule) {
        command(0, "acl add --tenant %s --user %s %s".formatted(user.tenant(), user.name(), rule));
    }

    @Test
    void aKeyThatNamesTheTopicOfAnExchangeIsCheckedBeforeAnyQueueExists() throws Exception {
        Account boss = tenant("dock");
        Account clerk = clerk("dock");
        String policy = keyPolicy("amq%2Edefault.private");
        assertThat(call(clerk, 401, "PUT", "/api/policies/dock/p", policy))
                .contains("may not write to amq.default/private");
        call(clerk, 403, "PUT", "/topology/policies", policy);

        addRule(clerk, "amq.default");
        call(clerk, 201, "PUT", "/api/policies/dock/p", policy);
        try (Connection owner = boss.amqp(broker)) {
            Channel channel = relay(owner, "relay", "amq.topic", "");
            channel.queueDeclare("private", true, false, false, Map.of());
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(owner, "private", true, letters);
            publish(channel, "", "relay", "allowed");
            Await.until("the dead letter", () -> letters.contains("allowed"));
        }
    }

    private static void awaitWarning(CapturedLog log, String text) {
        Await.until("the warning: " + text, () -> log.text().contains(text));
    }

    @Test
    void theKeyOfAPolicyCountsWhileThePolicyExists() throws Exception {
        Account boss = tenant("pier");
        Account clerk = clerk("pier");
        try (var log = new CapturedLog();
                Connection connection = clerk.amqp(broker);
                Device device =
                        boss.mqtt(broker, "watch").subscribe("orders/#").subscribe("relay/#")) {
            call(boss, 201, "PUT", "/api/policies/pier/p", keyPolicy("wages"));
            assertThatThrownBy(() -> relay(connection, "relay", "amq.topic", ""))
                    .hasStackTraceContaining("may not write to wages");

            call(boss, 204, "PUT", "/api/policies/pier/p", keyPolicy("orders"));
            Channel channel = relay(connection, "relay", "amq.topic", "");
            publish(channel, "", "relay", "first");
            assertThat(device.receiveUntil("first")).containsExactly("first");

            call(boss, 204, "DELETE", "/api/policies/pier/p", "");
            publish(channel, "", "relay", "kept");
            awaitWarning(
                    log, "with their own keys, because user 'clerk@pier' may not write to relay");
            device.publish("relay/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");

            call(boss, 201, "PUT", "/api/policies/pier/p", keyPolicy("orders"));
            assertThat(device.receiveUntil("kept")).containsExactly("kept");
        }
    }

    @Test
    void aRouteKeepsItsAuthorAcrossARestartAndFollowsItsRights() throws Exception {
        Account boss = tenant("quay");
        Account clerk = clerk("quay");
        String policy =
                "{'pattern': '^ruled', 'definition': {'message-ttl': 0, 'dead-letter-exchange':"
                        + " 'amq.topic', 'dead-letter-routing-key': 'orders.ruled'}}";
        call(clerk, 201, "PUT", "/api/policies/quay/late", policy);
        try (Connection connection = clerk.amqp(broker)) {
            relay(connection, "declared", "amq.topic", "orders.declared")
                    .queueDeclare("ruled", true, false, false, Map.of());
        }
        command(0, "plugin stop protocol-amqp");
        command(0, "plugin start protocol-amqp");
        addRule(clerk, "--deny --operation write orders");

        try (var log = new CapturedLog();
                Connection owner = boss.amqp(broker);
                Device device = boss.mqtt(broker, "watch").subscribe("orders/#")) {
            for (String queue : List.of("declared", "ruled")) {
                publish(owner.createChannel(), "", queue, "denied");
                awaitWarning(log, "Queue '" + queue + "' in vhost 'quay' keeps dead letters");
            }
            assertThat(log.text()).contains("(policy 'late')");
            device.publish("orders/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
        }
        assertThat(command(0, "export --allow-omissions --tenant quay"))
                .contains("this export omits the authors of AMQP's dead letter routes");
    }

    @Test
    void aRouteForwardsNothingOfATappedQueueThatItsAuthorIsDenied() throws Exception {
        Account boss = tenant("lock");
        Account clerk = clerk("lock");
        try (var log = new CapturedLog();
                Connection owner = boss.amqp(broker);
                Connection connection = clerk.amqp(broker);
                Device device = boss.mqtt(broker, "watch").subscribe("orders/#")) {
            Channel channel = owner.createChannel();
            channel.queueDeclare("wages", true, false, false, Map.of());
            relay(connection, "relay", "amq.topic", "orders")
                    .queueBind("relay", "amq.topic", "amq%2Edefault.wages");
            addRule(clerk, "--deny --resource queue wages");

            publish(channel, "", "wages", "secret");
            awaitWarning(log, "user 'clerk@lock' may not read a queue or exchange");
            publish(channel, "", "relay", "open");
            assertThat(device.receiveUntil("open")).containsExactly("open");
        }
    }

    @Test
    void aTappedMessageDoesNotEnterTheTopicOfAnExchangeAfterADenial() throws Exception {
        Account boss = tenant("weir");
        Account clerk = clerk("weir");
        try (var log = new CapturedLog();
                Connection owner = boss.amqp(broker);
                Connection connection = clerk.amqp(broker)) {
            Channel channel = owner.createChannel();
            channel.queueDeclare("wages", true, false, false, Map.of());
            channel.exchangeDeclare("letters", "fanout", true);
            channel.queueDeclare("letters", true, false, false, Map.of());
            channel.queueBind("letters", "letters", "");
            relay(connection, "relay", "letters", "any")
                    .queueBind("relay", "amq.topic", "amq%2Edefault.wages");
            addRule(clerk, "--deny --resource queue wages");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(owner, "letters", true, letters);

            publish(channel, "", "wages", "secret");
            awaitWarning(log, "user 'clerk@weir' may not read a queue or exchange");
            publish(channel, "", "relay", "open");

            Await.until("the dead letter", () -> !letters.isEmpty());
            assertThat(letters).containsExactly("open");
        }
    }

    @Test
    void aPolicyForwardsNothingOfAQueueThatItsAuthorIsDenied() throws Exception {
        Account boss = tenant("ford");
        Account clerk = clerk("ford");
        addRule(clerk, "--deny --operation read --resource queue wages");
        try (var log = new CapturedLog();
                Connection owner = boss.amqp(broker)) {
            Channel channel = owner.createChannel();
            channel.queueDeclare("wages", true, false, false, Map.of());
            channel.queueDeclare("loot", true, false, false, Map.of());
            call(
                    clerk,
                    201,
                    "PUT",
                    "/api/policies/ford/p",
                    "{'pattern': 'wages', 'definition': {'message-ttl': 0, 'dead-letter-exchange':"
                            + " '', 'dead-letter-routing-key': 'loot'}}");

            publish(channel, "", "wages", "secret");

            awaitWarning(log, "user 'clerk@ford' is denied to read this queue");
            assertThat(channel.messageCount("loot")).isZero();
            assertThatThrownBy(() -> channel.queueDelete("wages", false, true))
                    .as("a refused letter keeps its queue from being empty")
                    .hasStackTraceContaining("PRECONDITION_FAILED");
        }
    }

    @Test
    void aRouteForwardsNothingOfAnExchangeThatItsAuthorIsDenied() throws Exception {
        Account boss = tenant("sluice");
        Account clerk = clerk("sluice");
        try (var log = new CapturedLog();
                Connection owner = boss.amqp(broker);
                Connection connection = clerk.amqp(broker)) {
            Channel channel = owner.createChannel();
            channel.queueDeclare("loot", true, false, false, Map.of());
            Channel relay = relay(connection, "relay", "", "loot");
            for (String exchange : List.of("wages", "news")) {
                channel.exchangeDeclare(exchange, "fanout", true);
                relay.queueBind("relay", exchange, "");
            }
            addRule(clerk, "--deny --operation read --resource exchange wages");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(connection, "loot", true, letters);

            publish(channel, "wages", "", "secret");
            awaitWarning(log, "user 'clerk@sluice' is denied to read exchange 'wages'");
            publish(channel, "news", "", "open");

            Await.until("the dead letter", () -> !letters.isEmpty());
            assertThat(letters).containsExactly("open");
        }
    }

    @Test
    void anExportNamesTheRestrictionOfAPolicy() throws Exception {
        tenant("gate");
        Account root = new Account("keeper", "default").create(broker, "administrator");
        String restriction = "the restriction of AMQP policies";
        assertThat(command(0, "export --tenant gate")).doesNotContain(restriction);

        call(clerk("gate"), 201, "PUT", "/api/policies/gate/p", keyPolicy("wages"));

        assertThat(command(0, "export --allow-omissions --tenant gate"))
                .contains("this export omits " + restriction);
        assertThat(call(root, 200, "GET", "/api/definitions", ""))
                .contains("mortise_omitted", "vhost 'gate': " + restriction);
    }

    @Test
    void denialsApplyToAPolicyThatSuppliesOnlyTheKey() throws Exception {
        try (Connection owner = tenant("bank").amqp(broker)) {
            relay(owner, "relay", "amq.topic", "");
        }
        Account clerk = clerk("bank");
        String policy = keyPolicy("orders.paid");
        addRule(clerk, "--deny --operation write orders/paid");
        assertThat(call(clerk, 401, "PUT", "/api/policies/bank/p", policy))
                .contains("denied to write");
        assertThat(call(clerk, 403, "PUT", "/topology/policies", policy))
                .contains("denied to write");
        addRule(clerk, "--deny --operation read wages");
        call(clerk, 200, "PUT", "/topology/policies", keyPolicy("orders.open"));
    }

    @Test
    void aLaterQueueDoesNotRevealADeniedTopicThroughTheKeyOfAPolicy() throws Exception {
        Account root = new Account("chief", "default").create(broker, "administrator");
        Account denied = new Account("deputy", "default").create(broker, "administrator");
        addRule(denied, "--deny --operation read wages");
        String policy =
                "{'vhost': '/', 'name': 'NAME', 'pattern': '^NAME', 'definition':"
                        + " {'dead-letter-exchange': 'amq.direct', 'dead-letter-routing-key':"
                        + " 'orders'}}";
        call(denied, 201, "PUT", "/api/policies/%2F/put", policy.replace("NAME", "put"));
        String definitions = "{'policies': [" + policy.replace("NAME", "import") + "]}";
        call(denied, 204, "POST", "/api/definitions", definitions);
        String object = policy.replace("'vhost': '/', ", "").replace("NAME", "topology");
        call(denied, 200, "PUT", "/topology/policies", object);
        call(root, 201, "PUT", "/api/policies/%2F/granted", policy.replace("NAME", "granted"));

        try (Connection owner = root.amqp(broker, "/");
                Device wages = root.mqtt(broker, "wages").subscribe("wages/#");
                Device orders = denied.mqtt(broker, "orders").subscribe("orders/#")) {
            for (String name : List.of("put", "import", "topology", "granted")) {
                Channel channel = relay(owner, name, "amq.topic", "");
                channel.queueBind(name, "amq.topic", "wages." + name);
                wages.publish("wages/" + name, name);
            }
            assertThat(orders.receiveUntil("granted")).containsExactly("granted");

            // The key still applies to the policy's own exchange.
            Channel channel = owner.createChannel();
            channel.queueDeclare("put.plain", true, false, false, Map.of("x-message-ttl", 0));
            channel.queueDeclare("dead", true, false, false, Map.of());
            channel.queueBind("dead", "amq.direct", "orders");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(owner, "dead", true, letters);
            publish(channel, "", "put.plain", "plain");
            Await.until("the dead letter", () -> letters.contains("plain"));
        }
        call(denied, 204, "PUT", "/api/policies/%2F/put", policy.replace("NAME", "put"));
    }

    @Test
    void aLaterQueueIgnoresAKeyThatTheAuthorOfThePolicyMayNotWrite() throws Exception {
        Account boss = tenant("port");
        call(clerk("port"), 201, "PUT", "/api/policies/port/p", keyPolicy("wages"));
        try (Connection owner = boss.amqp(broker);
                Device device = boss.mqtt(broker, "watch").subscribe("relay/#")) {
            publish(relay(owner, "relay", "amq.topic", ""), "", "relay", "own key");
            assertThat(device.receiveUntil("own key")).containsExactly("own key");
        }
    }

    @Test
    void aMissingTopicNeedsTheRightToCreateIt() throws Exception {
        Account boss = tenant("mine");
        Account clerk = clerk("mine");
        addRule(clerk, "--operation write *");
        try (Connection connection = clerk.amqp(broker)) {
            assertThatThrownBy(() -> relay(connection, "q", "amq.topic", "ore.iron"))
                    .hasStackTraceContaining("may not create topic 'ore'");
            assertThatThrownBy(() -> relay(connection, "q", "amq.topic", "a@b.iron"))
                    .hasStackTraceContaining("may not create topic 'mqtt'");
            assertThatThrownBy(() -> relay(connection, "q", "amq.topic", ""))
                    .hasStackTraceContaining("may not create all topics");

            command(0, "topic create ore --tenant mine");
            try (Device device = boss.mqtt(broker, "watch").subscribe("ore/#")) {
                publish(relay(connection, "q", "amq.topic", "ore.iron"), "", "q", "allowed");
                assertThat(device.receiveUntil("allowed")).containsExactly("allowed");
            }

            addRule(clerk, "--operation create *");
            relay(connection, "any", "amq.topic", "");
            addRule(clerk, "--deny --operation create gold");
            relay(connection, "coal", "amq.topic", "coal");
            assertThatThrownBy(() -> relay(connection, "gold", "amq.topic", "gold"))
                    .hasStackTraceContaining("may not create");
            try (var log = new CapturedLog()) {
                publish(relay(connection, "gold", "amq.topic", ""), "", "gold", "kept");
                awaitWarning(log, "may not create topic 'gold'");
            }
        }
    }

    @Test
    void boundAndAlternateExchangesReachQueuesButNotTheTopic() throws Exception {
        Account boss = tenant("farm");
        try (Connection clerk = clerk("farm").amqp(broker);
                Device device = boss.mqtt(broker, "watch").subscribe("wages/#")) {
            Channel channel = clerk.createChannel();
            channel.exchangeDeclare("bound", "fanout");
            channel.exchangeBind("amq.topic", "bound", "");
            channel.exchangeDeclare(
                    "alternate", "fanout", false, false, Map.of("alternate-exchange", "amq.topic"));
            channel.queueDeclare("dead", true, false, false, Map.of());
            channel.queueBind("dead", "amq.topic", "wages.#");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(clerk, "dead", true, letters);
            for (String name : List.of("bound", "alternate")) {
                publish(relay(clerk, name, name, "wages.may"), "", name, name);
            }
            Await.until("both dead letters", () -> letters.size() == 2);

            device.publish("wages/may", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
        }
    }

    @Test
    void rabbitMqPermissionsSufficeButDoNotOpenTheTopicsOfOtherExchanges() throws Exception {
        Account root = new Account("root", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/post", "");
        call(
                root,
                201,
                "PUT",
                "/api/topic-permissions/post/root",
                "{'exchange': 'amq.topic', 'write': '^news', 'read': '.*'}");
        try (Connection connection = root.amqp(broker, "post")) {
            Channel channel = relay(connection, "relay", "amq.topic", "");
            channel.queueBind("relay", "amq.fanout", "");
            channel.queueDeclare("private", true, false, false, Map.of());
            channel.queueDeclare("dead", true, false, false, Map.of());
            channel.queueBind("dead", "amq.topic", "#");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(connection, "dead", true, letters);

            publish(channel, "amq.fanout", "amq%2Edefault.private", "letter");

            Await.until("the dead letter", () -> letters.contains("letter"));
            assertThat(channel.basicGet("private", true)).isNull();
        }
    }
}
