// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;

/** The carrier {@code local}, which keeps the metadata on this node's disk. */
public final class LocalCarrier {
    /** The folder of the data directory in which the carrier {@code ratis} keeps its group. */
    public static final String GROUP_FOLDER = "metadata-group";

    private static final String FOLDER = "metadata";
    private static final long SNAPSHOT_BYTES = 4 << 20;

    private LocalCarrier() {}

    /** Returns the metadata log, not yet started. */
    public static LocalMetadataLog open(DiskFileLayer data) {
        return new LocalMetadataLog(data, FOLDER, SNAPSHOT_BYTES);
    }

    /** Returns true if a data directory has local metadata. */
    public static boolean hasData(DiskFileLayer data) throws IOException {
        return !data.list(FOLDER).isEmpty();
    }

    /** Returns true if a data directory was used with the carrier {@code ratis}. */
    public static boolean hasGroup(DiskFileLayer data) throws IOException {
        return !data.list(GROUP_FOLDER).isEmpty();
    }

    /** Refuses a data directory whose local metadata was superseded by that of a group. */
    public static void requireNoGroup(DiskFileLayer data) throws IOException {
        if (hasGroup(data)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "metadata.carrier is 'local', but %s holds the metadata of a group (%s); set 'metadata.carrier: ratis' again"
                            .formatted(data.root(), GROUP_FOLDER));
        }
    }
}
