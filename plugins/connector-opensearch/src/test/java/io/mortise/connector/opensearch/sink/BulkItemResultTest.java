// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.sink;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;

class BulkItemResultTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"", "7", "{}", "{\"index\": {}}", "{\"index\": {\"status\": \"fine\"}}"})
    void aDocumentWithoutAStatusIsSentAgain(String item) throws IOException {
        assertThat(BulkItemResult.of(new ObjectMapper().readTree(item)).kind())
                .isEqualTo(BulkItemResult.Kind.BUSY);
    }

    @ParameterizedTest
    @CsvSource({"update,BUSY", "index,DONE", "create,DONE"})
    void aConflictIsARepeatUnlessItIsOfAnUpdate(String action, BulkItemResult.Kind kind)
            throws IOException {
        String item = "{\"" + action + "\": {\"status\": 409}}";
        assertThat(BulkItemResult.of(new ObjectMapper().readTree(item)).kind()).isEqualTo(kind);
    }

    @ParameterizedTest
    @CsvSource({
        "index_closed_exception,closed,BUSY",
        "validation_exception,too many shards,BUSY",
        "unknown_exception,unknown,UNKNOWN",
        "illegal_argument_exception,no write index is defined for alias,BUSY",
        "illegal_argument_exception,Document contains an immense term,INVALID",
        "document_parsing_exception,failed to parse,INVALID"
    })
    void onlyErrorsOfTheDocumentRejectIt(String type, String reason, BulkItemResult.Kind kind) {
        var item = new ObjectMapper().createObjectNode();
        item.putObject("index")
                .put("status", 400)
                .putObject("error")
                .put("type", type)
                .put("reason", reason);
        assertThat(BulkItemResult.of(item).kind()).isEqualTo(kind);
    }
}
