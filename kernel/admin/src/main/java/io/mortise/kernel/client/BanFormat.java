// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.TenantId;

import java.io.UncheckedIOException;

/** Converts between bans and the definitions that store them in the metadata. */
final class BanFormat {
    /** The owner of the definitions. No plugin can have this id. */
    static final String OWNER = "/bans";

    private static final ObjectMapper JSON = new ObjectMapper();

    private BanFormat() {}

    static String name(Ban.Target target) {
        return JSON.createArrayNode()
                .add(target.tenant().name())
                .add(target.type().name())
                .add(target.value())
                .toString();
    }

    static String text(Ban ban) {
        return JSON.createObjectNode()
                .put("reason", ban.reason())
                .put("by", ban.by())
                .put("created", ban.createdMillis())
                .put("expires", ban.expiresMillis())
                .toString();
    }

    static Ban.Target target(String name) {
        JsonNode parts = parse(name);
        return new Ban.Target(
                new TenantId(parts.path(0).asText()),
                Ban.Type.valueOf(parts.path(1).asText()),
                parts.path(2).asText());
    }

    static Ban ban(Ban.Target target, String text) {
        JsonNode fields = parse(text);
        return new Ban(
                target,
                fields.path("reason").asText(),
                fields.path("by").asText(),
                fields.path("created").asLong(),
                fields.path("expires").asLong());
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("a stored ban is not valid JSON", e);
        }
    }
}
