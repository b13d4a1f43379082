// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.StorageContext;

import org.rocksdb.NativeLibraryLoader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/** Locates the database directory and loads RocksDB's native library. */
final class DatabaseFiles {
    private static final String DATABASE = "db";
    private static final String NATIVE = "native";
    private static final ReentrantLock LOADING = new ReentrantLock();
    private static boolean loaded;

    private final FileLayer files;
    private final Path directory;

    DatabaseFiles(StorageContext context) throws IOException {
        files = context.files();
        directory =
                context.directory()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "RocksDB writes its files directly and needs a real"
                                                        + " directory, but this file layer is"
                                                        + " simulated"));
    }

    /** Returns true if a database exists. */
    boolean present() throws IOException {
        return files.exists(DATABASE + "/CURRENT");
    }

    /** Returns the database's directory, creating it if necessary. */
    String database() throws IOException {
        files.createDirectories(DATABASE);
        return directory.resolve(DATABASE).toString();
    }

    long usableBytes() throws IOException {
        return files.usableBytes();
    }

    /**
     * Loads the native library once per class loader. The library is unpacked next to the database
     * and deleted as soon as it is mapped, so that a killed broker leaves no copy behind.
     */
    void loadLibrary() throws IOException {
        LOADING.lock();
        try {
            if (!loaded) {
                for (int slot = 0; !tryLoad(slot == 0 ? NATIVE : NATIVE + "-" + slot); slot++) {
                    System.gc(); // frees the slots of stopped class loaders for the next start
                }
                loaded = true;
            }
        } catch (RuntimeException | UnsatisfiedLinkError missing) {
            throw new IOException(
                    "RocksDB's native library cannot be loaded (the bundle supports Linux with"
                            + " glibc on x86_64 and aarch64): "
                            + missing.getMessage(),
                    missing);
        } finally {
            LOADING.unlock();
        }
    }

    /**
     * Loads the library from a folder. Returns false if an earlier start of the plugin has used
     * that path, because the JVM binds it to that start's class loader until the loader is
     * collected.
     */
    private boolean tryLoad(String folder) throws IOException {
        files.createDirectories(folder);
        clear(folder);
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.resolve(folder).toString());
            return true;
        } catch (UnsatisfiedLinkError e) {
            if (String.valueOf(e.getMessage()).contains("in another classloader")) {
                return false;
            }
            throw e;
        } finally {
            clear(folder);
        }
    }

    private void clear(String folder) throws IOException {
        for (String name : files.list(folder)) {
            files.delete(folder + "/" + name);
        }
    }
}
