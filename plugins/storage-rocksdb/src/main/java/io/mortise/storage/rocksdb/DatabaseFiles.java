// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.StorageContext;

import org.rocksdb.NativeLibraryLoader;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** The files in the engine's directory, including RocksDB's native library. */
final class DatabaseFiles {
    private static final String DATABASE = "db";
    private static final String NATIVE = "native";
    private static final String ACCEPT_LOSS = "accept-loss";
    private static final String DAMAGED = "damaged";
    private static final int COPY_BYTES = 1 << 20;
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

    /** Returns true if a database exists or has existed. */
    boolean present() throws IOException {
        return hasDatabase() || files.exists(ForceMark.FILE);
    }

    boolean hasDatabase() throws IOException {
        return files.exists(DATABASE + "/CURRENT");
    }

    ForceMark openMark() throws IOException {
        return new ForceMark(files);
    }

    /** Returns the file that an operator creates to have a damaged database opened. */
    Path acceptLossFile() {
        return directory.resolve(ACCEPT_LOSS);
    }

    boolean isLossAccepted() throws IOException {
        return files.exists(ACCEPT_LOSS);
    }

    /** Deletes the {@link #acceptLossFile}, so that it does not apply to later damage. */
    void clearLossAccepted() throws IOException {
        if (isLossAccepted()) {
            files.delete(ACCEPT_LOSS);
            files.forceDirectory("");
        }
    }

    /** Returns the names of the write-ahead log's files. */
    List<String> writeAheadLog() throws IOException {
        return files.list(DATABASE).stream().filter(name -> name.endsWith(".log")).toList();
    }

    /** Copies the write-ahead log, replacing an earlier copy, and returns the copy's folder. */
    Path copyWriteAheadLog() throws IOException {
        files.createDirectories(DAMAGED);
        clear(DAMAGED);
        ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
        for (String name : writeAheadLog()) {
            try (StorageFile from = files.open(DATABASE + "/" + name, FileLayer.OpenMode.READ);
                    StorageFile to =
                            files.open(DAMAGED + "/" + name, FileLayer.OpenMode.CREATE_NEW)) {
                for (long at = 0; from.read(buffer.clear(), at) > 0; at += buffer.limit()) {
                    to.write(buffer.flip(), at);
                }
                to.force();
            }
        }
        files.forceDirectory(DAMAGED);
        return directory.resolve(DAMAGED);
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
