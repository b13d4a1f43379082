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
 * The user and client id to which quotas apply. Each name is null if the entity does not include
 * it, or {@link #DEFAULT} to match all that have no quota of their own.
 */
public record QuotaEntity(TenantId tenant, @Nullable String user, @Nullable String clientId) {
    /**
     * The name of the default entity. It is unambiguous because Kafka forbids empty entity names.
     */
    public static final String DEFAULT = "";

    /** The maximum length of a name, in characters. */
    public static final int MAX_NAME_LENGTH = 255;

    private static final String PREFIX = "quota/";

    /** Returns the entities that can apply to a client, most specific first (KIP-55). */
    static List<QuotaEntity> of(Principal principal, String clientId) {
        List<QuotaEntity> entities = new ArrayList<>();
        for (String user : new @Nullable String[] {principal.name(), DEFAULT, null}) {
            for (String client : new @Nullable String[] {clientId, DEFAULT, null}) {
                entities.add(new QuotaEntity(principal.tenant(), user, client));
            }
        }
        entities.removeLast(); // has neither a user nor a client id
        return entities;
    }

    /** Returns the name of the entity's definition: {@code quota/TENANT/USER/CLIENT}. */
    String definition() {
        return PREFIX + encode(tenant.name()) + "/" + encode(user) + "/" + encode(clientId);
    }

    /** Parses a definition name, or returns null if it does not name a quota. */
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
