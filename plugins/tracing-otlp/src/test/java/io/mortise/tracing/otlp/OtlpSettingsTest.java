// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tracing.otlp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.plugin.PluginConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;

final class OtlpSettingsTest {
    private static OtlpSettings with(String key, String value) {
        var values =
                new HashMap<>(
                        Map.of(
                                "endpoint", "http://127.0.0.1:4318",
                                "serviceName", "mortise",
                                "sampleRatio", "1",
                                "rootSampleRatio", "0",
                                "queueSpans", "8192",
                                "timeoutSeconds", "10"));
        values.put(key, value);
        return OtlpSettings.of(new PluginConfig(values));
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:4318, http://127.0.0.1:4318/v1/traces",
        "' HTTPS://[::1]/ ', https://[::1]/v1/traces",
        "http://localhost/otlp/v1/traces, http://localhost/otlp/v1/traces"
    })
    void anEndpointWithoutAPathGetsThatOfTraces(String given, String used) {
        assertThat(with("endpoint", given).endpoint()).hasToString(used);
    }

    @Test
    void headersAreReadAsTheSdksReadThem() {
        assertThat(with("headers", " a = Basic%20eA+/== ,b=x%2Cy z,").headers())
                .isEqualTo(Map.of("a", "Basic eA+/==", "b", "x,y z"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "endpoint|''|is missing",
                "endpoint|localhost:4318|needs http://",
                "endpoint|grpc://localhost:4317|needs http://",
                "endpoint|http://ann:hush@localhost|belong in 'headers'",
                "endpoint|http://ann:hush hush@localhost|is not a valid URL",
                "headers|Authorization: hush|name=value",
                "headers|a=hush%0D%0Ab: c|not allowed in an HTTP request",
                "headers|Content-Length=hush|not allowed in an HTTP request",
                "headers|a=hush%|percent sign",
                "sampleRatio|10%|from 0 to 1",
                "sampleRatio|NaN|from 0 to 1",
                "rootSampleRatio|1.5|from 0 to 1",
                "queueSpans|0|from 1 to 65536",
                "timeoutSeconds|301|from 1 to 300"
            })
    void whatIsWrongIsNamedWithoutSecrets(String key, String value, String said) {
        assertThatThrownBy(() -> with(key, value))
                .hasMessageContainingAll("plugins.tracing-otlp." + key, said)
                .hasMessageNotContaining("hush")
                .hasNoCause();
    }
}
