// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.BundleProtocol.Request;
import io.mortise.kernel.cluster.BundleProtocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The payloads are those of release 0.9.0, with which nodes talk during an upgrade. */
final class BundleProtocolTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    BundleRequest | {"hash":"h","position":-1,"stage":null}
                    FailureReport | {"hash":"h","failure":{"id":"p","version":"1","hash":"h","cause":"c"}}
                    JarsRequest   | {"jars":["a","b"]}
                    """)
    void requestsKeepTheirBytes(String type, String json) {
        Request request = BundleProtocol.CALL.request().decode(json.getBytes(UTF_8));

        assertThat(request.getClass().getSimpleName()).isEqualTo(type);
        assertThat(BundleProtocol.CALL.request().encode(request)).asString(UTF_8).isEqualTo(json);
        assertThat(
                        BundleProtocol.CALL
                                .request()
                                .decode(json.replaceFirst("[{]", "{\"later\":1,").getBytes(UTF_8)))
                .isEqualTo(request);
    }

    @Test
    void responsesKeepTheirBytes() {
        Response result = BundleProtocol.CALL.response().decode(new byte[] {0, 7});
        Response refusal = BundleProtocol.CALL.response().decode(new byte[] {1, 'n', 'o'});

        assertThat(result.result()).containsExactly(7);
        assertThatThrownBy(refusal::result).hasMessageContaining("no");
        assertThat(BundleProtocol.CALL.response().encode(result)).containsExactly(0, 7);
        assertThat(BundleProtocol.CALL.response().encode(refusal)).containsExactly(1, 'n', 'o');
    }
}
