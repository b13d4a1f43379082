// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.RemoteClaims;

import org.jspecify.annotations.Nullable;

/**
 * The period after a start or a take-over in which the older objects of the store are kept, because
 * this broker may be a copy of one that still needs them.
 *
 * @param epoch the objects of lower epochs are kept; 0 if there is no such period
 * @param newerObject describes an object that is newer than this broker's data, or is null
 * @param savedRoots the key of the roots that this or an earlier start has saved, or null
 * @param savedMillis the time of the start that has saved them
 */
public record RemoteGrace(
        long epoch,
        long startMillis,
        @Nullable String newerObject,
        @Nullable String savedRoots,
        long savedMillis) {
    public static final RemoteGrace NONE = new RemoteGrace(0, 0, null, null, 0);

    private static final String NAME = "grace";

    public static RemoteGrace of(MetadataImage image) {
        return RemoteClaims.read(image, NAME, RemoteGrace.class, NONE);
    }

    public MetadataRecord toRecord() {
        return RemoteClaims.write(NAME, this);
    }

    public RemoteGrace restart(long firstEpoch, long nowMillis) {
        return new RemoteGrace(firstEpoch, nowMillis, newerObject, savedRoots, savedMillis);
    }

    public RemoteGrace withNewerObject(String description) {
        return new RemoteGrace(epoch, startMillis, description, savedRoots, savedMillis);
    }

    /** Returns this period with the saved roots of its start, or with none. */
    public RemoteGrace withSavedRoots(@Nullable String key) {
        return new RemoteGrace(epoch, startMillis, newerObject, key, startMillis);
    }
}
