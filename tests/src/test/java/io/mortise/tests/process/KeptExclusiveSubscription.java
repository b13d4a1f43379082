// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** Filters that offline MQTT sessions have claimed, one in each run. Since 0.6.0. */
final class KeptExclusiveSubscription implements KeptFeature {
    private static final String GRANTED = "Subscribed (mid: 1): 1";
    private static final String CLAIMED = "Subscribed (mid: 1): 151";

    private final BrokerProcess broker;

    KeptExclusiveSubscription(BrokerProcess broker) {
        this.broker = broker;
    }

    @Override
    public void fill() throws Exception {
        assertThat(claim("first-owner", "valves/1")).contains(GRANTED);
    }

    @Override
    public void fillMore() throws Exception {
        assertThat(claim("second-owner", "valves/2")).contains(GRANTED);
    }

    @Override
    public void check() throws Exception {
        assertThat(claim("rival", "valves/1")).contains(CLAIMED);
        assertThat(claim("rival", "valves/2")).contains(CLAIMED);
        assertThat(claim("rival", "valves/3")).contains(GRANTED);
    }

    @Override
    public void checkAgain() throws Exception {
        check();
    }

    private List<String> claim(String clientId, String filter) throws Exception {
        return Tool.run(
                broker,
                "mosquitto_sub -V mqttv5 -c -x 4294967295 -q 1 -d -E -i %s -t '$exclusive/%s'"
                        .formatted(clientId, filter));
    }
}
