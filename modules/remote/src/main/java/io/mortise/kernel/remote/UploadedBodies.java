// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.BatchStub;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.ObjectName;
import io.mortise.spi.tiered.RemoteLog;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Finds the bodies of lost packs in the objects into which a later state of this broker has
 * rewritten them. A stub's checksum shows that a body is the right one. Not thread-safe; blocks.
 */
final class UploadedBodies {
    private static final int MAX_EPOCHS = 8;

    private final List<RemoteLog> versions = new ArrayList<>();

    /** Opens the last manifests of a partition's newest epochs. */
    UploadedBodies(RemoteAccess access, String folder) throws IOException {
        TreeMap<Long, Map.Entry<ObjectName, String>> byEpoch = new TreeMap<>();
        access.store()
                .list(
                        folder,
                        key -> {
                            ObjectName name = ObjectName.parse(key);
                            if (name != null && name.kind() == ObjectName.Kind.MANIFEST) {
                                byEpoch.merge(
                                        name.epoch(),
                                        Map.entry(name, key.substring(folder.length())),
                                        BinaryOperator.maxBy(
                                                Map.Entry.comparingByKey(ObjectName.BY_AGE)));
                            }
                        });
        for (var last : byEpoch.descendingMap().values().stream().limit(MAX_EPOCHS).toList()) {
            versions.add(access.tier().log(folder, new Manifest(last.getValue(), 0, -1, 0, 0, 0)));
        }
    }

    /** Returns the body of the stub with a base offset, or null. */
    byte @Nullable [] find(BatchStub stub, long offset) throws StoreUnavailableException {
        for (RemoteLog version : versions) {
            ByteBuffer batch = read(version, offset);
            if (batch.limit() >= BatchHeader.SIZE + stub.length()) {
                byte[] body = new byte[stub.length()];
                batch.get(BatchHeader.SIZE, body);
                if (stub.matches(body, 0)) {
                    return body;
                }
            }
        }
        return null;
    }

    private static ByteBuffer read(RemoteLog version, long offset)
            throws StoreUnavailableException {
        try {
            return version.read(offset, offset + 1, 1);
        } catch (StoreUnavailableException e) {
            throw e;
        } catch (IOException unreadable) {
            return ByteBuffer.allocate(0);
        }
    }
}
