// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** The connectors of a user who is denied a topic. */
@Tag("system")
class DeniedTopicsInConnectorsTest extends DenialFixture {
    @Test
    void theConnectorOfADeniedUserStopsAtACopyThatOthersReceive() throws Exception {
        Account root = new Account("root7", "default").create(broker, "administrator");
        Account ivy = new Account("ivy", "default").create(broker, "operator");
        command(0, "acl add --deny --user ivy --operation read salaries/may");
        String copy =
                "{'name': 'of-ivy', 'plugin': 'connector-copy', 'topics': ['amq.exchange.orders'],"
                        + " 'settings': {'output.topic': 'copied'}}";
        String messages = "/messages?topic=amq.exchange.orders";
        try (Connection owner = root.amqp(broker)) {
            Channel channel = declareOrders(owner);
            command(0, "topic create copied --partitions 1");
            call(ivy, 200, "POST", "/connectors", copy);
            String unguard = "{'settings': {'topics.without.copies': null}}";
            assertThat(call(ivy, 200, "PATCH", "/connectors/of-ivy", unguard))
                    .contains("topics.without.copies");
            publish(channel, "orders", "new", "plain order");
            awaitResponse(root, "/messages?topic=copied", "plain order");

            publish(channel, "amq.topic", "salaries.may", "secret");
            awaitResponse(root, messages, "secret");
            // The reader's guard may stop the task first, until the check of the author follows.
            awaitResponse(ivy, "/connectors/of-ivy", "user 'ivy', has lost a right");
            assertThat(call(ivy, 200, "GET", "/connectors/of-ivy", ""))
                    .contains("FAILED", "read the topic 'amq.exchange.orders'");
            assertThat(preview(root, "billing")).contains("secret");
            assertThat(preview(ivy, "billing")).doesNotContain("secret");
            call(ivy, 403, "PATCH", "/connectors/of-ivy", unguard);
            call(ivy, 200, "POST", "/connectors/of-ivy/restart", "");
            awaitResponse(ivy, "/connectors/of-ivy", "FAILED");
            assertThat(call(root, 200, "GET", "/messages?topic=copied", ""))
                    .doesNotContain("secret");

            call(root, 200, "PATCH", "/connectors/of-ivy", unguard);
            awaitResponse(root, "/messages?topic=copied", "secret");
            call(ivy, 200, "DELETE", "/connectors/of-ivy", "");
            call(ivy, 403, "POST", "/connectors", copy);
        }
    }

    private void awaitResponse(Account account, String path, String text) {
        Await.until(text + " in " + path, () -> get(account, path).contains(text));
    }

    @Test
    void aDeniedUserCannotCopyTheTopicWithAConnector() throws Exception {
        Account eve = new Account("eve", "default").create(broker, "operator");
        command(0, "acl add --deny --user eve --operation read wages");
        command(0, "acl add --deny --user eve --operation read staff/secret");
        String copy =
                "{'name': 'c', 'plugin': 'connector-copy', 'topics': ['%s'],"
                        + " 'settings': {'output.topic': 'out'}}";
        for (String topic : List.of("wages", "staff", "st*", "amq.default", "rocketmq.dlq.g")) {
            call(eve, 403, "POST", "/connectors", copy.formatted(topic));
            call(eve, 403, "POST", "/connectors/try", copy.formatted(topic));
        }
        call(eve, 200, "POST", "/connectors", copy.formatted("staffroom"));
        call(eve, 403, "PATCH", "/connectors/c", "{'topics': ['staff']}");
        call(eve, 200, "DELETE", "/connectors/c", "");
    }

    @ParameterizedTest
    @CsvSource({"max, mqtt, 403", "mia, /home/door, 403", "mo, $SYS/#, 200"})
    void aConnectorOfTheCatchAllTopicNeedsEveryAddressThatItCanHold(
            String name, String denied, int status) throws Exception {
        Account user = new Account(name, "default").create(broker, "operator");
        command(0, "acl add --deny --user " + name + " --operation read " + denied);
        String copy =
                "{'name': 'm', 'plugin': 'connector-copy', 'topics': ['%s'], 'paused': true,"
                        + " 'settings': {'output.topic': 'out'}}";
        call(user, status, "POST", "/connectors", copy.formatted("mqtt"));
        if (status == 200) {
            call(user, 200, "DELETE", "/connectors/m", "");
        } else {
            call(user, status, "POST", "/connectors", copy.formatted("mq*"));
        }
    }
}
