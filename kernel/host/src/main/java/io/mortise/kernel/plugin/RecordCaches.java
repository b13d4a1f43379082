// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.runtime.ObjectMethods;

/**
 * Evicts plugin classes from a JDK cache. The method handles in {@link ObjectMethods} softly cache
 * their adaptation to the last record type whose {@code equals}, {@code hashCode} or {@code
 * toString} was linked. That would keep a stopped plugin's classes until memory is short.
 */
final class RecordCaches {
    /** A record with its own small loader, as only types of unloadable loaders enter that cache. */
    private static final Class<?> FILLER = new FillerLoader().filler();

    private RecordCaches() {}

    /** Replaces the cached record type with the filler record. */
    static void forget() {
        try {
            MethodHandles.Lookup lookup =
                    MethodHandles.privateLookupIn(FILLER, MethodHandles.lookup());
            MethodHandle content = lookup.findGetter(FILLER, "content", FILLER);
            adapt(
                    lookup,
                    "equals",
                    MethodType.methodType(boolean.class, FILLER, Object.class),
                    content);
            adapt(lookup, "hashCode", MethodType.methodType(int.class, FILLER), content);
            adapt(lookup, "toString", MethodType.methodType(String.class, FILLER), content);
        } catch (Throwable bug) {
            throw new IllegalStateException(bug);
        }
    }

    private static void adapt(
            MethodHandles.Lookup lookup, String method, MethodType type, MethodHandle content)
            throws Throwable {
        ObjectMethods.bootstrap(lookup, method, type, FILLER, "content", content);
    }

    /** Defines a second copy of {@link FillerRecord}. */
    private static final class FillerLoader extends ClassLoader {
        FillerLoader() {
            super("filler", RecordCaches.class.getClassLoader());
        }

        Class<?> filler() {
            String name = FillerRecord.class.getName();
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new IllegalStateException(name + " is not on the class path");
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException unreadable) {
                throw new IllegalStateException(unreadable);
            }
        }
    }
}
