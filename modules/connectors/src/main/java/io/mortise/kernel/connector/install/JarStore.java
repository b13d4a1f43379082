// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.runtime.DiskFileLayer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The installed jars of one node. Each is stored once, as {@code libraries/SHA256.jar}, and gets
 * that name only when it is complete, verified and durable. A plugin finds the jars of an entry
 * through the list {@code NAME.installed} in its own folder, which has the format of {@code
 * sha256sum} and is replaced atomically. Thread-safe; the methods block.
 */
final class JarStore {
    private static final Logger LOG = LoggerFactory.getLogger(JarStore.class);
    private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");
    private static final String DIRECTORY = "libraries";
    private static final String JAR = ".jar";
    private static final String PART = ".part";
    private static final String LIST = ".installed";

    private final DiskFileLayer data;
    private final AtomicLong parts = new AtomicLong();

    /** Opens the store and deletes the incomplete files of an earlier process. */
    JarStore(DiskFileLayer data) throws IOException {
        this.data = data;
        for (String name : names(DIRECTORY, PART)) {
            data.delete(DIRECTORY + "/" + name + PART);
        }
    }

    /** Returns the names of a folder's files with a suffix, without that suffix. */
    private List<String> names(String folder, String suffix) throws IOException {
        return data.list(folder).stream()
                .filter(it -> it.endsWith(suffix))
                .map(it -> it.substring(0, it.length() - suffix.length()))
                .toList();
    }

    private BundleFile file(String path) {
        return new BundleFile(data, data.root(), path);
    }

    private static String path(String sha256) {
        return DIRECTORY + "/" + sha256 + JAR;
    }

    /** Returns the SHA-256 under which each jar is stored. */
    List<String> jars() throws IOException {
        return names(DIRECTORY, JAR);
    }

    /** Returns a jar without verifying it, or null if it is absent. */
    @Nullable BundleFile find(String sha256) {
        return SHA_256.matcher(sha256).matches() && data.exists(path(sha256))
                ? file(path(sha256))
                : null;
    }

    /** Returns true if a jar is present and unchanged. Deletes it if it has been changed. */
    boolean verify(String sha256) throws IOException {
        BundleFile jar = find(sha256);
        try {
            if (jar == null || jar.hash().equals(BundleFile.HASH_PREFIX + sha256)) {
                return jar != null;
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            return false;
        }
        LOG.warn("Deleting {}, which has been modified since it was installed", jar.name());
        data.delete(jar.name());
        return false;
    }

    /** Stores a jar. Returns null and stores nothing if the bytes have another SHA-256. */
    @Nullable BundleFile add(String sha256, InputStream bytes) throws IOException {
        String part = writePart(bytes);
        try {
            if (!file(part).hash().equals(BundleFile.HASH_PREFIX + sha256)) {
                return null;
            }
            data.rename(part, path(sha256));
            data.forceDirectory(DIRECTORY);
            return file(path(sha256));
        } finally {
            data.delete(part);
        }
    }

    private String writePart(InputStream bytes) throws IOException {
        data.createDirectories(DIRECTORY);
        String part = DIRECTORY + "/" + parts.incrementAndGet() + PART;
        BundleFile.write(data, part, bytes);
        return part;
    }

    /** Writes the lists of an entry whose jars are all present. An equal list is left unchanged. */
    void writeLists(String name, Installation installation) throws IOException {
        for (String folder : installation.folders()) {
            String toRoot = "../".repeat(folder.split("/", -1).length);
            var text = new StringBuilder();
            installation.jars().forEach(it -> text.append(it + "  " + toRoot + path(it) + "\n"));
            byte[] bytes = text.toString().getBytes(UTF_8);
            String list = folder + "/" + name + LIST;
            if (!data.exists(list) || !Arrays.equals(file(list).bytes(), bytes)) {
                data.createDirectories(folder);
                replace(folder, name, bytes);
            }
        }
    }

    /** Writes beside the list, because a plugin's folder may be on another file system. */
    private void replace(String folder, String name, byte[] bytes) throws IOException {
        String part = folder + "/." + name + PART;
        data.delete(part);
        BundleFile.write(data, part, new ByteArrayInputStream(bytes));
        data.rename(part, folder + "/" + name + LIST);
        data.forceDirectory(folder);
    }

    /** Deletes the lists of entries that are not installed. */
    void retainLists(Map<String, Installation> installed) throws IOException {
        for (String folder : Catalog.FOLDERS.values()) {
            for (String name : names(folder, LIST)) {
                Installation installation = installed.get(name);
                if (installation == null || !installation.folders().contains(folder)) {
                    data.delete(folder + "/" + name + LIST);
                }
            }
        }
    }

    /** Deletes all jars but the given ones. */
    void retainJars(Set<String> used) throws IOException {
        for (String sha256 : jars()) {
            if (!used.contains(sha256)) {
                data.delete(path(sha256));
            }
        }
    }
}
