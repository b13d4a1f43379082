// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.http.client.Client;
import com.rabbitmq.http.client.domain.DeleteQueueParameters;
import com.rabbitmq.http.client.domain.DetailsParameters;
import com.rabbitmq.http.client.domain.ExchangeInfo;
import com.rabbitmq.http.client.domain.OutboundMessage;
import com.rabbitmq.http.client.domain.PolicyInfo;
import com.rabbitmq.http.client.domain.QueryParameters;
import com.rabbitmq.http.client.domain.QueueInfo;
import com.rabbitmq.http.client.domain.TopicPermissions;
import com.rabbitmq.http.client.domain.UserPermissions;

import java.util.List;
import java.util.Map;

/**
 * Administers a broker that has one connection with one consumer. Public for {@link HopTest}'s
 * class loader.
 */
public final class HopRequests {
    private static final String HOST = "shop/eu";

    private HopRequests() {}

    /** Makes the requests that Hop 5.0 has. */
    public static void run(String url) throws Exception {
        var hop = new Client(url);
        monitor(hop);
        hop.createVhost(HOST);
        hop.createVhost(HOST, "orders", "a", "b");
        assertThat(hop.getVhost(HOST).getTags()).containsExactly("a", "b");
        assertThat(hop.getVhosts()).hasSize(2);
        users(hop);
        topology(hop);
        settings(hop);
        hop.deleteVhost(HOST);
        assertThat(hop.getVhost(HOST)).isNull();
    }

    /** Makes the requests that were added up to Hop 5.4. */
    public static void runAdditions(String url) throws Exception {
        var hop = new Client(url);
        hop.declareOperatorPolicy("/", "cap", policy());
        assertThat(hop.getOperatorPolicies()).hasSize(1);
        hop.deleteOperatorPolicy("/", "cap");
        assertThat(hop.getOperatorPolicies("/")).isEmpty();
        assertThat(hop.getConnectionsOfUser("guest")).hasSize(1);
        hop.closeAllConnectionsOfUser("nobody");
        assertThat(hop.getMqttPortToVhostMapping()).isNull();
    }

    @SuppressWarnings("deprecation") // Monitoring tools still call the aliveness test.
    private static void monitor(Client hop) {
        assertThat(hop.getNode(hop.getOverview().getNode()).isRunning()).isTrue();
        assertThat(hop.getNodes()).isNotEmpty();
        assertThat(hop.whoAmI().getTags()).contains("administrator");
        String connection = hop.getConnections().getFirst().getName();
        assertThat(hop.getConnection(connection).getChannels()).isEqualTo(1);
        assertThat(
                        hop.getChannel(hop.getChannels(connection).getFirst().getName())
                                .getConsumerCount())
                .isEqualTo(1);
        assertThat(hop.getConnections(page()).getItemsAsList()).hasSize(1);
        assertThat(hop.getChannels(page()).getItemsAsList()).hasSize(1);
        assertThat(hop.getConsumers("/")).hasSize(1);
        assertThat(hop.getQueue("/", hop.getQueues().getFirst().getName()).getConsumerDetails())
                .hasSize(1);
        assertThat(hop.alivenessTest("/")).isTrue();
        assertThat(hop.getExtensions()).isEmpty();
    }

    private static void users(Client hop) {
        hop.createUser("ann", "secret".toCharArray(), List.of("monitoring"));
        hop.updateUser("ann", null, List.of("management"));
        assertThat(hop.getUser("ann").getTags()).containsExactly("management");
        hop.createUserWithPasswordHash("bob", null, List.of());
        assertThat(hop.getUsers()).hasSize(3);
        hop.updatePermissions(HOST, "guest", UserPermissions.FULL);
        hop.updatePermissions(HOST, "ann", UserPermissions.FULL);
        assertThat(hop.getPermissions(HOST, "ann").getRead()).isEqualTo(".*");
        assertThat(hop.getPermissionsIn(HOST)).hasSize(2);
        hop.updateTopicPermissions(HOST, "ann", new TopicPermissions("amq.topic", "a", "b"));
        assertThat(hop.getTopicPermissions(HOST, "ann")).hasSize(1);
        assertThat(hop.getTopicPermissionsIn(HOST)).hasSize(1);
        assertThat(hop.getTopicPermissionsOf("ann")).hasSize(1);
        hop.clearTopicPermissions(HOST, "ann");
        assertThat(hop.getTopicPermissions()).isEmpty();
        hop.clearPermissions(HOST, "ann");
        assertThat(hop.getPermissionsOf("ann")).isEmpty();
        hop.deleteUser("ann");
        assertThat(hop.getUser("ann")).isNull();
    }

    private static void topology(Client hop) {
        hop.declareExchange(HOST, "x", new ExchangeInfo("topic", true, false));
        hop.declareQueue(HOST, "q", new QueueInfo(true, false, false));
        hop.bindQueue(HOST, "q", "x", "a.#");
        hop.bindExchange(HOST, "amq.fanout", "x", "b.*");
        assertThat(hop.getQueueBindings(HOST, "q")).hasSize(2);
        assertThat(hop.getQueueBindingsBetween(HOST, "x", "q")).hasSize(1);
        assertThat(hop.getExchangeBindingsBetween(HOST, "x", "amq.fanout")).hasSize(1);
        assertThat(hop.getExchangeBindingsByDestination(HOST, "amq.fanout")).hasSize(1);
        assertThat(hop.publish(HOST, "x", "a.b", new OutboundMessage().payload("one"))).isTrue();
        assertThat(hop.getExchange(HOST, "x").getType()).isEqualTo("topic");
        assertThat(
                        hop.getQueue(HOST, "q", new DetailsParameters().lengths(60, 5))
                                .getTotalMessages())
                .isEqualTo(1);
        assertThat(hop.get(HOST, "q").getPayload()).isEqualTo("one");
        assertThat(hop.getQueues(HOST, page()).getItemsAsList()).hasSize(1);
        assertThat(hop.getExchanges(HOST, page()).getItemsAsList()).hasSize(2);
        assertThat(hop.getDefinitions().getBindings()).hasSize(2);
        hop.unbindQueue(HOST, "q", "x", "a.#");
        hop.unbindExchange(HOST, "amq.fanout", "x", "b.*");
        assertThat(hop.getBindingsBySource(HOST, "x")).isEmpty();
        hop.purgeQueue(HOST, "q");
        hop.deleteQueue(HOST, "q", new DeleteQueueParameters(true, true));
        hop.deleteExchange(HOST, "x");
        assertThat(hop.getQueues(HOST)).isEmpty();
        assertThat(hop.getExchange(HOST, "x")).isNull();
    }

    private static void settings(Client hop) {
        hop.declarePolicy(HOST, "cap", policy());
        assertThat(hop.getPolicies()).hasSize(1);
        hop.deletePolicy(HOST, "cap");
        assertThat(hop.getPolicies(HOST)).isEmpty();
        hop.limitMaxNumberOfQueues(HOST, 7);
        hop.limitMaxNumberOfConnections(HOST, 8);
        assertThat(hop.getVhostLimits(HOST).getMaxQueues()).isEqualTo(7);
        assertThat(hop.getVhostLimits()).hasSize(1);
        hop.clearMaxQueuesLimit(HOST);
        hop.clearMaxConnectionsLimit(HOST);
        assertThat(hop.getVhostLimits(HOST).getMaxConnections()).isEqualTo(-1);
        hop.setClusterName("east");
        assertThat(hop.getClusterName().getName()).isEqualTo("east");
        assertThat(hop.getShovels()).isEmpty();
        assertThat(hop.getShovels(HOST)).isEmpty();
        assertThat(hop.getShovelsStatus()).isEmpty();
        assertThat(hop.getUpstreams()).isEmpty();
        assertThat(hop.getUpstreamSets()).isEmpty();
    }

    private static PolicyInfo policy() {
        return new PolicyInfo("^q$", 1, "queues", Map.of("max-length", 5));
    }

    private static QueryParameters page() {
        return new QueryParameters().pagination().pageSize(2).query();
    }
}
