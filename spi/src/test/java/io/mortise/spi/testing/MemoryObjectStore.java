// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing;

import io.mortise.spi.objects.ObjectStore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** An object store on the heap. Subclasses add faults. */
public class MemoryObjectStore implements ObjectStore {
    private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /** Returns the objects, which a test may change. */
    public final NavigableMap<String, byte[]> objects() {
        return objects;
    }

    @Override
    public void put(String key, ByteBuffer content) throws IOException {
        objects.put(key, TestBatches.bytes(content));
    }

    @Override
    public byte[] read(String key, long position, int maxLength) throws IOException {
        byte[] object = objects.get(key);
        if (object == null) {
            throw new NoSuchFileException(key);
        }
        return Arrays.copyOfRange(
                object,
                (int) Math.min(position, object.length),
                (int) Math.min(position + maxLength, object.length));
    }

    @Override
    public void list(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        for (String key : objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet()) {
            visitor.visit(key);
        }
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        keys.forEach(objects::remove);
    }

    @Override
    public void close() {}
}
