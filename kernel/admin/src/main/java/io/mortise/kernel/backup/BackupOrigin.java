// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import java.nio.ByteBuffer;

/**
 * Identifies the origin of a backup.
 *
 * @param createdMillis when the backup was started, in milliseconds since the Unix epoch
 * @param version the Mortise version that created the backup
 */
public record BackupOrigin(long createdMillis, int nodeId, String clusterId, String version) {
    ByteBuffer encode() {
        byte[] cluster = BackupFormat.bytes(clusterId());
        byte[] made = BackupFormat.bytes(version());
        ByteBuffer target = ByteBuffer.allocate(16 + cluster.length + made.length);
        target.putLong(createdMillis()).putInt(nodeId());
        BackupFormat.put(target, cluster);
        BackupFormat.put(target, made);
        return target.flip();
    }

    static BackupOrigin decode(ByteBuffer source) {
        return new BackupOrigin(
                source.getLong(),
                source.getInt(),
                BackupFormat.text(source),
                BackupFormat.text(source));
    }
}
