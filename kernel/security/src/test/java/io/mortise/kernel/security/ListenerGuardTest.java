// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which listeners may be reached from other machines. */
final class ListenerGuardTest {

    @Test
    void guardsListenersBeyondLoopback() throws Exception {
        assertThat(guard("bind: [127.0.0.1, '::1', localhost]", true, false)).isNull();
        assertThat(guard("bind: 0.0.0.0", true, true))
                .isEqualTo(
                        "mortise.yaml line 4: listeners.mqtt.bind: listener 'mqtt' on 0.0.0.0 can"
                            + " be reached from other machines, while clients without credentials"
                            + " are let in: set 'security.anonymous: false' (mortise.yaml line 2:"
                            + " security.anonymous), or bind to 127.0.0.1 and ::1");
        assertThat(guard("bind: [127.0.0.1, '::']", false, false))
                .contains("while there is no user");
        assertThat(guard("bind: 0.0.0.0", false, true)).isNull();
    }

    private static @Nullable String guard(String bind, boolean anonymous, boolean hasUsers)
            throws Exception {
        BrokerConfig config =
                BrokerConfigReader.read(
                        "mortise.yaml",
                        "security:\n  anonymous: "
                                + anonymous
                                + "\nlisteners:\n  mqtt: {"
                                + bind
                                + "}\n");
        Refusal refusal = ListenerGuard.check(config, config.listener("mqtt"), hasUsers);
        return refusal == null ? null : refusal.message();
    }
}
