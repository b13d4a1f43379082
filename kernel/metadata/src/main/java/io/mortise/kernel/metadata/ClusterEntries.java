// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;

import java.util.ArrayList;
import java.util.List;

/**
 * The owners of the definitions that describe a cluster. They are not valid plugin ids, so no
 * plugin sees these definitions.
 */
public final class ClusterEntries {
    /** Owns the roster, the leases of broker nodes and the section {@code topics}. */
    public static final String CLUSTER = "$cluster";

    /** Owns what each member last reported about itself. */
    public static final String NODES = "$nodes";

    private ClusterEntries() {}

    /** Returns the records that detach restored or recovered data from its earlier cluster. */
    public static List<MetadataRecord> removal(MetadataImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        image.definitions()
                .forEach(
                        (key, _) -> {
                            if (key.plugin().equals(CLUSTER) || key.plugin().equals(NODES)) {
                                records.add(new DefinitionRemoved(key.plugin(), key.name()));
                            }
                        });
        return records;
    }
}
