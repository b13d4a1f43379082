// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.hdfs;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.plugin.PluginContext;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.UserGroupInformation;
import org.jspecify.annotations.Nullable;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.PrivilegedExceptionAction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Stores each object as a file, which is written under another name, forced and renamed. */
final class HdfsStore implements ObjectStore {
    private static final String INCOMING = ".incoming/";
    private static final long ABANDONED_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Backups contain credentials. */
    private static final FsPermission OWNER_ONLY = new FsPermission("600");

    private interface FileVisitor {
        void visit(String key, FileStatus file) throws IOException;
    }

    private final Path root;
    private final Configuration hadoop;
    private final String user;
    private final PluginContext context;

    // Guarded by this.
    private @Nullable DistributedFileSystem client;
    private boolean closed;

    HdfsStore(Path root, Configuration hadoop, String user, PluginContext context) {
        this.root = root;
        this.hadoop = hadoop;
        this.user = user;
        this.context = context;
    }

    /**
     * Creates the client at its first use, because that fails while the name node's host is
     * unknown.
     */
    private synchronized DistributedFileSystem client() throws IOException {
        if (closed) {
            throw new IOException("the store is closed");
        }
        if (client == null) {
            PrivilegedExceptionAction<DistributedFileSystem> connect =
                    () -> {
                        var created = new DistributedFileSystem();
                        created.initialize(root.toUri(), hadoop);
                        return created;
                    };
            try {
                client = UserGroupInformation.createRemoteUser(user).doAs(connect);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while connecting to " + root, e);
            } catch (IllegalArgumentException e) {
                throw new IOException("cannot connect to " + root + ": " + e.getMessage(), e);
            }
        }
        return client;
    }

    private void requireRoot() throws IOException {
        if (!client().exists(root)) {
            throw new IOException("there is no directory " + root + "; create it");
        }
    }

    @Override
    public void put(String key, ByteBuffer content) throws IOException {
        requireRoot();
        var incoming = new Path(root, INCOMING + Long.toHexString(context.random().nextLong()));
        try {
            write(incoming, content);
            var target = new Path(root, key);
            client().mkdirs(target.getParent());
            client().rename(incoming, target, Options.Rename.OVERWRITE);
        } catch (IOException e) {
            discard(incoming, e);
            if (e instanceof RemoteException remote
                    && remote.getClassName().endsWith("MaxDirectoryItemsExceededException")) {
                throw new IOException(
                        "the folder of "
                                + key
                                + " is full; raise dfs.namenode.fs-limits.max-directory-items, or"
                                + " shorten the topic's retention",
                        e);
            }
            throw e;
        }
    }

    /** Retries would otherwise fill the file system. */
    private void discard(Path incoming, IOException failure) {
        try {
            client().delete(incoming, false);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private void write(Path incoming, ByteBuffer content) throws IOException {
        try (var file =
                client().createFile(incoming)
                        .permission(OWNER_ONLY)
                        .syncBlock()
                        .recursive()
                        .build()) {
            file.write(
                    content.array(),
                    content.arrayOffset() + content.position(),
                    content.remaining());
        }
    }

    @Override
    public byte[] read(String key, long position, int maxLength) throws IOException {
        try (var file = client().open(new Path(root, key))) {
            byte[] bytes = new byte[Math.clamp(file.available() - position, 0, maxLength)];
            file.readFully(position, bytes);
            return bytes;
        } catch (FileNotFoundException _) {
            requireRoot();
            throw new NoSuchFileException(key);
        }
    }

    @Override
    public void list(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        walk(prefix, (key, _) -> visitor.visit(key));
        walk(
                INCOMING,
                (_, file) -> {
                    if (context.clock().wallMillis() - file.getModificationTime()
                            > ABANDONED_MILLIS) {
                        client().delete(file.getPath(), false);
                    }
                });
    }

    private void walk(String prefix, FileVisitor visitor) throws IOException {
        RemoteIterator<FileStatus> children;
        try {
            children = client().listStatusIterator(new Path(root, prefix));
        } catch (FileNotFoundException _) {
            requireRoot();
            return;
        }
        while (children.hasNext()) {
            FileStatus child = children.next();
            String key = prefix + child.getPath().getName();
            if (child.isDirectory()) {
                walk(key + "/", visitor);
            } else {
                visitor.visit(key, child);
            }
        }
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        Set<Path> folders = new LinkedHashSet<>();
        for (String key : keys) {
            client().delete(new Path(root, key), false);
            folders.add(new Path(root, key).getParent());
        }
        for (Path folder : folders) {
            deleteIfEmpty(folder);
        }
        requireRoot();
    }

    private void deleteIfEmpty(Path folder) throws IOException {
        try {
            for (Path path = folder; path.depth() > root.depth(); path = path.getParent()) {
                client().delete(path, false);
            }
        } catch (PathIsNotEmptyDirectoryException _) {
            // It has other objects.
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (client != null) {
            client.close();
        }
    }
}
