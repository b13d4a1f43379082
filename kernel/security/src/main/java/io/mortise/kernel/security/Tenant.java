// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.Map;

/**
 * The definition of an isolated tenant, which is stored as a JSON object.
 *
 * @param createdMillis the time of creation in epoch milliseconds
 * @param quotas the limits that are set
 */
public record Tenant(TenantId id, long createdMillis, Map<QuotaKey, Long> quotas) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public Tenant {
        quotas = Map.copyOf(quotas);
    }

    /** Creates a definition without quotas. */
    public Tenant(TenantId id, long createdMillis) {
        this(id, createdMillis, Map.of());
    }

    /** Returns this definition with changed quotas. A null value removes a quota. */
    public Tenant with(Map<QuotaKey, @Nullable Long> changes) {
        Map<QuotaKey, Long> changed = new EnumMap<>(QuotaKey.class);
        changed.putAll(quotas);
        changes.forEach((key, limit) -> changed.compute(key, (_, _) -> limit));
        return new Tenant(id, createdMillis, changed);
    }

    static Tenant parse(TenantId id, String text) {
        JsonNode json;
        try {
            json = JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(
                    "the definition of tenant '" + id + "' is not valid JSON", e);
        }
        Map<QuotaKey, Long> quotas = new EnumMap<>(QuotaKey.class);
        for (QuotaKey key : QuotaKey.values()) {
            JsonNode limit = json.path("quotas").path(key.text());
            if (limit.isNumber()) {
                quotas.put(key, limit.asLong());
            }
        }
        return new Tenant(id, json.path("created").asLong(), quotas);
    }

    String text() {
        ObjectNode json = JSON.createObjectNode().put("created", createdMillis);
        for (QuotaKey key : QuotaKey.values()) {
            if (quotas.containsKey(key)) {
                json.withObjectProperty("quotas").put(key.text(), quotas.get(key));
            }
        }
        return json.toString();
    }
}
