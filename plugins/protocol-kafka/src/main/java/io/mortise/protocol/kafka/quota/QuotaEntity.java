// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Whom quotas are set for. Each of the two names is null where the entity does not speak of it, and
 * {@link #DEFAULT} for everyone without quotas of their own.
 */
public record QuotaEntity(TenantId tenant, @Nullable String user, @Nullable String clientId) {
    /** Kafka allows no entity an empty name. */
    public static final String DEFAULT = "";

    /** Longest name, in characters. */
    public static final int MAX_NAME_LENGTH = 255;

    private static final String PREFIX = "quota/";

    /** Those that may hold for a client, the most specific first (KIP-55). */
    static List<QuotaEntity> of(Principal principal, String clientId) {
        List<QuotaEntity> entities = new ArrayList<>();
        for (String user : new @Nullable String[] {principal.name(), DEFAULT, null}) {
            for (String client : new @Nullable String[] {clientId, DEFAULT, null}) {
                entities.add(new QuotaEntity(principal.tenant(), user, client));
            }
        }
        entities.removeLast(); // speaks of nobody
        return entities;
    }

    /** The name of its definition: {@code quota/TENANT/USER/CLIENT}. */
    String definition() {
        return PREFIX + encode(tenant.name()) + "/" + encode(user) + "/" + encode(clientId);
    }

    /** The entity of a definition; null if that is no quota. */
    static @Nullable QuotaEntity ofDefinition(String name) {
        if (!name.startsWith(PREFIX)) {
            return null;
        }
        String[] parts = name.split("/", -1);
        TenantId tenant = new TenantId(Objects.requireNonNull(decode(parts[1])));
        return new QuotaEntity(tenant, decode(parts[2]), decode(parts[3]));
    }

    private static String encode(@Nullable String name) {
        return name == null ? "" : "=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    private static @Nullable String decode(String part) {
        return part.isEmpty() ? null : URLDecoder.decode(part.substring(1), StandardCharsets.UTF_8);
    }
}
