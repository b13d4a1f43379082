// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.listener.ListenerSettings.WebSocket;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

final class OriginPolicyTest {
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # anonymous, named, Origin, Host, allowed
                    true, , , a.test, true
                    true, , http://localhost:3000, localhost:8080, true
                    true, , http://app.localhost, localhost:8080, true
                    true, , https://127.0.0.1:8080, 127.0.0.1:8080, true
                    true, , http://[::1], localhost:8080, true
                    true, , http://a.test:8080, a.test:8080, false
                    true, , http://127.0.0.1.a.test, localhost:8080, false
                    true, , http://notlocalhost, localhost:8080, false
                    true, , null, localhost:8080, false
                    true, , '', localhost:8080, false
                    true, *, null, localhost:8080, true
                    true, https://a.test:443, https://A.test, localhost, true
                    true, https://a.test, https://a.test:8443, localhost, false
                    true, https://a.test, http://localhost:3000, localhost:8080, false
                    true, https://a.test, http://localhost:8080, localhost:8080, true
                    true, https://a.test, http://b.test:8080, b.test:8080, false
                    false, , https://b.test, c.test, true
                    false, https://a.test, https://b.test, c.test, false
                    false, https://a.test, https://c.test, c.test:443, true
                    false, https://a.test, , c.test, true
                    """)
    void judgesAPage(
            boolean anonymous,
            @Nullable String named,
            @Nullable String origin,
            String host,
            boolean allowed) {
        List<String> origins = named == null ? null : List.of(named);
        var settings = new WebSocket(WebSocket.Mode.ONLY, null, origins, anonymous);
        assertThat(OriginPolicy.allow(settings, origin, host)).isEqualTo(allowed);
    }
}
