// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;

/** An isolated tenant with quotas, a topic, and a user with a group's rule. Since 0.7.0. */
final class KeptTenant implements KeptFeature {
    private static final String LOGIN = " -V mqttv5 -u eve@acme -P acme1word -q 1 -t plant/";

    private final BrokerProcess broker;

    KeptTenant(BrokerProcess broker) {
        this.broker = broker;
    }

    @Override
    public void fill() throws Exception {
        run("tenant create acme --set partitions=2 --set publish.bytes.per.second=1000000");
        run("topic create plant --tenant acme --partitions 2 --config retention.ms=-1");
    }

    /**
     * The first user ends the access of anonymous clients, unless {@link KeptData} has added rules.
     */
    @Override
    public void fillMore() throws Exception {
        Tool.run(
                broker,
                "echo acme1word | JAVA_HOME='%s' MORTISE_DATA='%s' '%s/bin/mortise' %s"
                        .formatted(
                                System.getProperty("java.home"),
                                broker.data(),
                                broker.home(),
                                "user put eve@acme --tenant acme --password-stdin"));
        run("user groups eve@acme sensors --tenant acme");
        run("acl add --tenant acme --user-group sensors plant/{user}");
        run("tenant config acme --set connections=7 --set stored.bytes=5000000000");
        Tool.run(broker, "mosquitto_pub -r -m kept" + LOGIN + "eve@acme");
    }

    @Override
    public void check() throws Exception {
        JsonNode tenant = new AdminClient(broker).call("GET", "/tenants/acme");
        assertThat(tenant.path("isolated").asBoolean()).isTrue();
        assertThat(List.of("partitions", "publish.bytes.per.second", "connections", "stored.bytes"))
                .map(it -> tenant.path("quotas").path(it).path("limit").asLong())
                .containsExactly(2L, 1_000_000L, 7L, 5_000_000_000L);
        assertThatThrownBy(() -> run("topic create more --tenant acme --partitions 1"))
                .hasMessageContaining("quota");
        assertThat(Tool.run(broker, "mosquitto_sub -C 1" + LOGIN + "eve@acme"))
                .containsExactly("kept");
        assertThat(Tool.run(broker, "mosquitto_pub -m no" + LOGIN + "other"))
                .anyMatch(it -> it.contains("Not authorized"));
    }

    @Override
    public void checkAgain() throws Exception {
        check();
    }

    private void run(String command) throws Exception {
        broker.command(command.split(" ", -1));
    }
}
