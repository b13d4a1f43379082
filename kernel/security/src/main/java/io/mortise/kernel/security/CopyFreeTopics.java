// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.TenantId;

/**
 * The topics of AMQP's exchanges and streams that have never received a copy from another topic,
 * and to which the {@link CopyRules} therefore do not apply. Thread-safe.
 *
 * <p>The AMQP plugin marks a topic as {@code none} when it creates it, and replaces the mark before
 * it stores the first copy. So the records that were read from a topic include no copy if the topic
 * still has that mark after the read.
 */
public final class CopyFreeTopics {
    /** The plugin that maintains the marks in its definitions. */
    public static final String OWNER = "protocol-amqp";

    private static final String PREFIX = "copies/";
    private static final String NONE = "none";

    private final Metadata metadata;

    public CopyFreeTopics(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns true if the topic of an address, or a topic with this name, has no copies. */
    public boolean contains(TenantId tenant, String address) {
        int slash = address.indexOf('/');
        String topic = slash < 0 ? address : address.substring(0, slash);
        return NONE.equals(metadata.image().definitions().find(key(tenant, topic)));
    }

    /** Returns true if a record changes a mark. */
    static boolean isChangedBy(MetadataRecord record) {
        return (record instanceof DefinitionPut put && isMark(put.plugin(), put.name()))
                || (record instanceof DefinitionRemoved it && isMark(it.plugin(), it.name()));
    }

    private static boolean isMark(String plugin, String name) {
        return plugin.equals(OWNER) && name.startsWith(PREFIX);
    }

    private static DefinitionKey key(TenantId tenant, String topic) {
        return new DefinitionKey(OWNER, PREFIX + tenant.name() + "/" + topic);
    }
}
