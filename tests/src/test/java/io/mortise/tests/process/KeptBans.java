// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

/** Permanent bans of a client id, a user and a network. Since 0.6.0. */
final class KeptBans implements KeptFeature {

    private final BrokerProcess broker;

    KeptBans(BrokerProcess broker) {
        this.broker = broker;
    }

    @Override
    public void fill() throws Exception {
        broker.command("ban", "add", "client", "pump7", "--reason", "firmware loop");
    }

    @Override
    public void fillMore() throws Exception {
        broker.command("ban", "add", "user", "contractor");
        broker.command("ban", "add", "address", "203.0.113.0/24");
    }

    @Override
    public void check() throws Exception {
        assertThat(broker.command("ban", "list"))
                .contains("pump7", "firmware loop", "contractor", "203.0.113.0/24");
        assertThat(Tool.run(broker, "! mosquitto_sub -V mqttv5 -i pump7 -t factory/x -E"))
                .anyMatch(it -> it.contains("Banned"));
    }

    @Override
    public void checkAgain() throws Exception {
        check();
    }
}
