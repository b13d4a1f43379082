// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.spi.broker.Address;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

/**
 * The cached partition and key of one address, with the client that was last authorized to publish
 * to it.
 */
public final class Placement {
    public final Address address;
    public final TopicRoute route;
    public final PartitionWriter writer;
    public final int keyFrom;

    /** The key length, or -1 for a null key. */
    public final int keyLength;

    private @Nullable Principal allowed;
    private String host = "";
    private long rulesVersion;

    /** The authorized client id, or null if the decision does not depend on the client id. */
    private @Nullable String id;

    public Placement(
            Address address, TopicRoute route, PartitionWriter writer, int keyFrom, int keyLength) {
        this.address = address;
        this.route = route;
        this.writer = writer;
        this.keyFrom = keyFrom;
        this.keyLength = keyLength;
    }

    /**
     * Returns true if the cached authorization applies to the client, or its protocol has
     * authorized it.
     *
     * @param version the current version of the access rules
     */
    public boolean allowed(PublishingClient who, long version) {
        return rulesVersion == version
                        && who.principal().equals(allowed)
                        && host.equals(who.host())
                        && (id == null || id.equals(who.id()))
                || who.authorized();
    }

    /**
     * Caches that the client may publish to the address.
     *
     * @param version the version of the access rules, read before they were checked
     * @param byId true if the decision may differ for other client ids of the same user
     */
    public void allow(PublishingClient who, long version, boolean byId) {
        if (who.authorized()) {
            return; // authorization by the protocol does not extend to the next publish
        }
        allowed = who.principal();
        host = who.host();
        id = byId ? who.id() : null;
        rulesVersion = version;
    }
}
