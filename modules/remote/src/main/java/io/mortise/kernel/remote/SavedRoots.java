// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.tiered.Manifest;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The roots at the first claim of a start, as far as a sweep needs them. They are an object in the
 * store, with a line for each partition. The last part of its key is its checksum.
 *
 * @param roots by folder
 */
record SavedRoots(long epoch, Map<String, RemoteRoot> roots) {
    private static final int MAX_BYTES = 128 << 20;

    /** Saves the roots of a claim, and returns their key. */
    static String save(ObjectStore store, Claims.Claim claim) throws IOException {
        var text = new StringBuilder("roots 1\n");
        for (TopicEntry topic : claim.image().topics().values()) {
            topic.roots()
                    .forEach(
                            (partition, root) ->
                                    text.append(
                                            StoreKeys.ofPartition(topic.id(), partition)
                                                    + " "
                                                    + root.start()
                                                    + " "
                                                    + root.manifest().name()
                                                    + "\n"));
        }
        byte[] content = text.toString().getBytes(US_ASCII);
        String key = keyOf(claim.epoch(), content);
        store.put(key, ByteBuffer.wrap(content));
        return key;
    }

    private static String keyOf(long epoch, byte[] content) {
        var crc = new CRC32C();
        crc.update(content);
        return StoreKeys.ROOTS + epoch + "-" + HexFormat.of().toHexDigits(crc.getValue());
    }

    /** Returns null if the object is missing or damaged. */
    static @Nullable SavedRoots load(ObjectStore store, String key) throws IOException {
        byte[] content;
        try {
            content = store.read(key, 0, MAX_BYTES);
        } catch (NoSuchFileException _) {
            return null;
        }
        long epoch = StoreKeys.epoch(key);
        if (!key.equals(keyOf(epoch, content))) {
            return null;
        }
        Map<String, RemoteRoot> roots = new HashMap<>();
        for (String line : new String(content, US_ASCII).lines().skip(1).toList()) {
            String[] fields = line.split(" ", -1);
            var manifest = new Manifest(fields[2], 0, -1, 0, 0, 0);
            roots.put(
                    fields[0],
                    RemoteRoot.emptyAt(Long.parseLong(fields[1])).withManifest(manifest, 0));
        }
        return new SavedRoots(epoch, roots);
    }

    RemoteRoot root(String folder) {
        return roots.getOrDefault(folder, RemoteRoot.NONE);
    }
}
