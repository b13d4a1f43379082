// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.TenantId;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The markers of deleted tenants in the metadata. An external system may still assign users to such
 * a tenant. Their logins are refused, because the next tenant of that name would inherit their
 * sessions. A tenant that was never created has no marker, so its users can log in.
 *
 * <p>The text of a marker is its {@link Kind}, a space, and a number that orders the deletions.
 */
final class DeletedTenants {
    private static final int MAX_MARKERS = 10_000;

    /** The owner of the definitions. No plugin can have this id. */
    static final String OWNER = "$deleted-tenants";

    /** The kind of the deleted tenant. The names are stored. */
    enum Kind {
        ISOLATED,
        /**
         * The kernel is not notified when a virtual host is declared again. Its marker therefore
         * applies until the tenant has a rule, without which it is unusable anyway.
         */
        VIRTUAL_HOST
    }

    private DeletedTenants() {}

    /** Returns the records that add a marker, and remove the oldest one if there are too many. */
    static List<MetadataRecord> mark(MetadataImage image, TenantId tenant, Kind kind) {
        var others = new TreeMap<Long, String>();
        image.definitions()
                .forEach(
                        (key, text) -> {
                            if (key.plugin().equals(OWNER) && !key.name().equals(tenant.name())) {
                                others.put(
                                        Long.parseLong(text.substring(text.indexOf(' ') + 1)),
                                        key.name());
                            }
                        });
        long number = others.isEmpty() ? 0 : others.lastKey() + 1;
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new DefinitionPut(OWNER, tenant.name(), kind.name() + " " + number));
        if (others.size() >= MAX_MARKERS) {
            records.add(new DefinitionRemoved(OWNER, others.firstEntry().getValue()));
        }
        return records;
    }

    /**
     * Returns true if a tenant was deleted, is not isolated again, and has no rule or topic. The
     * topics of a virtual host do not count, because they are deleted after it is marked.
     */
    static boolean isDeleted(MetadataImage image, RuleBook rules, TenantId tenant) {
        String marker = image.definitions().find(new DefinitionKey(OWNER, tenant.name()));
        if (marker == null) {
            return false;
        }
        return image.definitions().find(new DefinitionKey(Tenants.OWNER, tenant.name())) == null
                && !rules.hasRules(tenant)
                && (isOfVirtualHost(marker) || !hasTopics(image, tenant));
    }

    private static boolean isOfVirtualHost(String marker) {
        return marker.startsWith(Kind.VIRTUAL_HOST.name());
    }

    private static boolean hasTopics(MetadataImage image, TenantId tenant) {
        return image.names(tenant).ids().stream()
                .map(image::topic)
                .anyMatch(it -> it != null && !it.internal());
    }
}
