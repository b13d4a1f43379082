// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** {@code /openapi.json}: parses {@code openapi.yaml} for each request, without caching it. */
final class OpenApiDocument {
    private OpenApiDocument() {}

    static JsonNode read() throws IOException {
        try (InputStream yaml =
                Objects.requireNonNull(OpenApiDocument.class.getResourceAsStream("openapi.yaml"))) {
            return new YAMLMapper().readTree(yaml);
        }
    }
}
