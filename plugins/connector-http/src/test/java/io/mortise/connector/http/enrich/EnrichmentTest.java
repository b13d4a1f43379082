// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.enrich;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class EnrichmentTest {
    private static List<String> headersOfResult(String field) {
        var settings =
                new Settings(
                        Map.of(
                                "request.template",
                                "${value}",
                                "output.topic",
                                "out",
                                "response.path",
                                "",
                                "response.field",
                                field));
        List<Header> headers =
                List.of(
                        new Header("content-type", "text/plain".getBytes(UTF_8)),
                        new Header(FieldTypes.HEADER, "a=bytes&b=date".getBytes(UTF_8)),
                        new Header("trace", "7".getBytes(UTF_8)));
        var record = new SinkRecord("in", "in", 0, 0, 0, null, "{}".getBytes(UTF_8), headers);
        return new Enrichment(settings)
                .result(record, "1".getBytes(UTF_8)).headers().stream()
                        .map(it -> new String(it.value(), UTF_8))
                        .toList();
    }

    @Test
    void noHeaderDescribesWhatTheResultReplaced() {
        assertThat(headersOfResult("")).containsExactly("7");
        assertThat(headersOfResult("a")).containsExactly("text/plain", "b=date", "7");
    }
}
