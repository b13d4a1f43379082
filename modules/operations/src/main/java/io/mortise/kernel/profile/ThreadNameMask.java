// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.profile;

import static java.nio.charset.StandardCharsets.UTF_8;

import jdk.jfr.ValueDescriptor;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedThread;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Hides the addresses, URLs and paths that client libraries put into the names of their threads.
 * JFR cannot edit an event, so they are overwritten in the file, which keeps all offsets valid.
 */
final class ThreadNameMask {
    private static final Pattern ADDRESS = Pattern.compile("\\S*[.:/@\\\\]\\S*");

    /** A shorter name could also occur by chance in the binary data. */
    private static final int MIN_LENGTH = 6;

    private final Set<String> names = new HashSet<>();

    /** Collects the names of all threads that an event refers to. */
    void collect(RecordedEvent event) {
        for (ValueDescriptor field : event.getFields()) {
            if (event.getValue(field.getName()) instanceof RecordedThread thread) {
                add(thread.getJavaName());
                add(thread.getOSName());
            }
        }
    }

    private void add(@Nullable String name) {
        if (name != null && name.length() >= MIN_LENGTH) {
            names.add(name);
        }
    }

    /** Masks the longest names first, because one name may contain another. */
    void apply(byte[] file) {
        names.stream()
                .filter(ADDRESS.asPredicate())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .forEach(name -> mask(file, name));
    }

    private static void mask(byte[] file, String name) {
        byte[] plain = name.getBytes(UTF_8);
        byte[] masked =
                ADDRESS.matcher(name)
                        .replaceAll(it -> "*".repeat(it.group().getBytes(UTF_8).length))
                        .getBytes(UTF_8);
        for (int at = 0; at <= file.length - plain.length; at++) {
            if (file[at] == plain[0]
                    && Arrays.equals(file, at, at + plain.length, plain, 0, plain.length)) {
                System.arraycopy(masked, 0, file, at, masked.length);
            }
        }
    }
}
