// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Identifies the origin of a backup, for applications that were compiled against 0.4.0.
 *
 * @deprecated use {@link BackupOrigin}
 */
@Deprecated(since = "0.5.0")
public sealed class BackupAbout permits BackupOrigin {
    private final long createdMillis;
    private final int nodeId;
    private final String clusterId;
    private final String version;

    public BackupAbout(long createdMillis, int nodeId, String clusterId, String version) {
        this.createdMillis = createdMillis;
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.version = version;
    }

    /** Returns when the backup was started, in milliseconds since the Unix epoch. */
    public long createdMillis() {
        return createdMillis;
    }

    public int nodeId() {
        return nodeId;
    }

    public String clusterId() {
        return clusterId;
    }

    /** Returns the Mortise version that created the backup. */
    public String version() {
        return version;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof BackupAbout that
                && createdMillis == that.createdMillis
                && nodeId == that.nodeId
                && clusterId.equals(that.clusterId)
                && version.equals(that.version);
    }

    @Override
    public final int hashCode() {
        return Objects.hash(createdMillis, nodeId, clusterId, version);
    }

    @Override
    public String toString() {
        return "%s[createdMillis=%d, nodeId=%d, clusterId=%s, version=%s]"
                .formatted(getClass().getSimpleName(), createdMillis, nodeId, clusterId, version);
    }
}
