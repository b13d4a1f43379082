// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.http.client.AddressGuard;
import io.mortise.connector.http.client.Signature;

import org.junit.jupiter.api.Test;

/** Where webhooks may go, and how they are signed. */
class WebhookRulesTest {
    /** The example of the specification Standard Webhooks. */
    @Test
    void signsAsTheSpecificationSays() {
        assertThat(
                        new Signature("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
                                .of(
                                        "msg_p5jXN8AQM9LWM0D4loKWxJek",
                                        1_614_265_330,
                                        "{\"test\": 2432232314}".getBytes(UTF_8)))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }

    @Test
    void reachesNoNetworkThatIsDenied() throws Exception {
        var guard = new AddressGuard("127.0.0.2/31, ::1");
        guard.check("127.0.0.1");
        guard.check("127.0.0.4");
        for (String host : new String[] {"127.0.0.2", "127.0.0.3", "::1", "::ffff:127.0.0.2"}) {
            assertThatThrownBy(() -> guard.check(host))
                    .as(host)
                    .hasMessageContaining("not allowed to reach", "deniedAddresses");
        }
        assertThatThrownBy(() -> new AddressGuard("10.0.0.0/33"))
                .hasMessageContaining("'10.0.0.0/33' is not a network");
    }
}
