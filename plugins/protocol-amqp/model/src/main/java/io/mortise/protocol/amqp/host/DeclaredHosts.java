// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The virtual hosts that somebody declared, beside {@code /}, which is always there. They are
 * definitions {@code vhost/<tenant>/} with {@link HostMetadata#text} of each. Any thread.
 */
final class DeclaredHosts implements AutoCloseable {
    private static final String PREFIX = "vhost/";

    private final Definitions definitions;
    private final Map<TenantId, HostMetadata> all = new ConcurrentHashMap<>();
    private final Registration changes;

    DeclaredHosts(Definitions definitions) {
        this.definitions = definitions;
        this.changes = definitions.onChange(this::changed);
    }

    private void changed(String name, @Nullable String text) {
        if (!name.startsWith(PREFIX)) {
            return;
        }
        TenantId tenant = new TenantId(name.substring(PREFIX.length(), name.length() - 1));
        if (text == null) {
            all.remove(tenant);
        } else {
            all.put(tenant, HostMetadata.of(text));
        }
    }

    /** What is said of each. */
    Map<TenantId, HostMetadata> all() {
        return Map.copyOf(all);
    }

    /** What is said of a tenant's. */
    HostMetadata of(TenantId tenant) {
        return all.getOrDefault(tenant, HostMetadata.NONE);
    }

    /** Declares one, or with null forgets it; false if somebody else changed it meanwhile. */
    CompletionStage<Boolean> replace(TenantId tenant, @Nullable HostMetadata metadata) {
        HostMetadata before = all.get(tenant);
        return definitions.replace(
                PREFIX + tenant.name() + "/",
                before == null ? null : before.text(),
                metadata == null ? null : metadata.text());
    }

    @Override
    public void close() {
        changes.close();
    }
}
