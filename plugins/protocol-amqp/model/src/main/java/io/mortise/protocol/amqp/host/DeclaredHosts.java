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
 * The declared virtual hosts, in addition to {@code /}, which always exists. Each is stored as the
 * definition {@code vhost/<tenant>/} with its {@link HostMetadata#text}. Thread-safe.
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

    /** Returns the metadata of all declared virtual hosts. */
    Map<TenantId, HostMetadata> all() {
        return Map.copyOf(all);
    }

    /** Returns the metadata of a tenant's virtual host. */
    HostMetadata of(TenantId tenant) {
        return all.getOrDefault(tenant, HostMetadata.NONE);
    }

    /**
     * Declares a virtual host, or removes it if the metadata is null. Completes with false after a
     * concurrent change.
     */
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
