// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@code FileLayer} for the files below one directory of the local file system. The directories
 * that it creates are closed to all users but their owner and group, whatever the umask is.
 */
public final class DiskFileLayer implements FileLayer {
    private static final Set<OpenOption> READ = Set.of(StandardOpenOption.READ);
    private static final Set<OpenOption> WRITE =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    private static final Set<OpenOption> CREATE_NEW =
            Set.of(
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE_NEW);
    private static final int MODE_WITHOUT_OTHERS = 07770;

    private final Path root;
    private final FileAttribute<?>[] attributes;
    private final DirectIo directIo;
    private final PluginResources owner;

    /** Creates a layer over {@code root}. The directory is created durably if it is missing. */
    public DiskFileLayer(Path root) throws IOException {
        this(root.toAbsolutePath().normalize(), new FileAttribute<?>[0]);
        createDurably(this.root);
    }

    private DiskFileLayer(Path root, FileAttribute<?>[] attributes) {
        this(root, attributes, PluginResources.NONE);
    }

    private DiskFileLayer(Path root, FileAttribute<?>[] attributes, PluginResources owner) {
        this.root = root;
        this.owner = owner;
        this.attributes = attributes;
        this.directIo = new DirectIo(root);
    }

    /**
     * Returns a layer that creates files readable only by their owner (mode 0600 from creation).
     *
     * @throws NotDirectoryException if {@code root} is not an existing directory
     */
    public static DiskFileLayer ownerOnly(Path root) throws IOException {
        Path directory = root.toAbsolutePath().normalize();
        if (!Files.isDirectory(directory)) {
            throw new NotDirectoryException(directory.toString());
        }
        return new DiskFileLayer(directory, SecretFile.attributes());
    }

    /**
     * Returns a layer over an existing directory.
     *
     * @throws IOException if {@code root} is not an existing directory
     */
    public static DiskFileLayer existing(Path root) throws IOException {
        Path directory = root.toAbsolutePath().normalize();
        if (!Files.isDirectory(directory)) {
            throw new IOException(directory + " does not exist or is not a directory");
        }
        return new DiskFileLayer(directory, new FileAttribute<?>[0]);
    }

    /** Returns true if there is a file, a directory or a link, even a broken one, at the path. */
    public static boolean isPresent(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** Creates a private directory among the system's temporary files. */
    public static Path createTemporaryDirectory(String prefix) throws IOException {
        return Files.createTempDirectory(prefix).toAbsolutePath();
    }

    /** Returns a layer over a subdirectory, which is created if it is missing. */
    public DiskFileLayer below(String directory) throws IOException {
        return new DiskFileLayer(resolve(directory));
    }

    /** Returns a layer over the same directory whose files and locks end with a plugin's run. */
    public DiskFileLayer ownedBy(PluginResources run) {
        return new DiskFileLayer(root, attributes, run);
    }

    /** The directory that all paths are relative to. */
    public Path root() {
        return root;
    }

    DirectIo directIo() {
        return directIo;
    }

    /**
     * Returns a folder or one of its direct subfolders if this process cannot write to it. Returns
     * null if it can, or if the folder does not exist.
     */
    public @Nullable Path findUnwritableFolder(String name) throws IOException {
        Path folder = root().resolve(name);
        if (!Files.exists(folder)) {
            return null;
        }
        if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
            return folder;
        }
        try (Stream<Path> children = Files.list(folder)) {
            return children.filter(it -> Files.isDirectory(it) && !Files.isWritable(it))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** Closes a directory to all users but its owner and group, if it exists. */
    public void closeToOthers(String directory) throws IOException {
        Path folder = resolve(directory);
        if (hasModes(folder) && Files.isDirectory(folder)) {
            // The POSIX view would drop the set-group-ID bit, on which shared volumes rely.
            int mode = (int) Files.getAttribute(folder, "unix:mode") & 07777;
            if ((mode & ~MODE_WITHOUT_OTHERS) != 0) {
                Files.setAttribute(folder, "unix:mode", mode & MODE_WITHOUT_OTHERS);
            }
        }
    }

    @Override
    public StorageFile open(String path, OpenMode mode) throws IOException {
        Set<OpenOption> options =
                switch (mode) {
                    case READ -> READ;
                    case WRITE -> WRITE;
                    case CREATE_NEW -> CREATE_NEW;
                };
        return new DiskFile(
                        path,
                        FileChannel.open(resolve(path), options, attributes),
                        this,
                        mode != OpenMode.READ)
                .closeWith(owner);
    }

    @Override
    public boolean exists(String path) {
        return Files.exists(resolve(path));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        try (Stream<Path> entries = Files.list(resolve(directory))) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException absent) {
            return List.of();
        }
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        createDurably(resolve(directory));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                resolve(from),
                resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String path) throws IOException {
        Files.deleteIfExists(resolve(path));
    }

    /** Deletes a file or a directory with its contents, if it exists. Follows no symbolic link. */
    public void deleteTree(String path) throws IOException {
        if (Files.isDirectory(resolve(path), LinkOption.NOFOLLOW_LINKS)) {
            for (String child : list(path)) {
                deleteTree(path + "/" + child);
            }
        }
        delete(path);
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        forceDirectory(resolve(directory));
    }

    /** Returns the total size of the file system. */
    public long totalBytes() throws IOException {
        return checked(root.toFile().getTotalSpace());
    }

    @Override
    public long usableBytes() throws IOException {
        return checked(root.toFile().getUsableSpace());
    }

    /**
     * Throws if a size of 0 is caused by an inaccessible root, since {@code File} returns 0 for any
     * failure. {@code FileStore} reports the cause, but needs the directory in the mount table,
     * which is not the case in a chroot.
     */
    private long checked(long bytes) throws IOException {
        if (bytes == 0) {
            root.getFileSystem().provider().checkAccess(root);
        }
        return bytes;
    }

    @Override
    @SuppressWarnings("resource") // the channel lives as long as the lock
    public Registration lock(String path) throws IOException {
        FileChannel channel = FileChannel.open(resolve(path), WRITE);
        FileLock lock = tryLock(channel);
        if (lock == null) {
            channel.close();
            throw new IOException(
                    "'" + resolve(path) + "' is locked: another process uses this directory");
        }
        return owner.own(() -> closeQuietly(channel));
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException heldByThisProcess) {
            return null;
        }
    }

    private static void closeQuietly(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException ignored) {
            // The lock is released with the descriptor, even if close fails.
        }
    }

    private static void createDurably(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.getParent();
        if (parent != null) {
            createDurably(parent);
        }
        if (hasModes(directory)) {
            Files.createDirectories(
                    directory,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwxrwx---")));
        } else {
            Files.createDirectories(directory);
        }
        if (parent != null) {
            forceDirectory(parent);
        }
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static void forceDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private Path resolve(String path) {
        if (path.isEmpty()) {
            return root;
        }
        for (String name : path.split("/", -1)) {
            if (name.isEmpty() || name.equals(".") || name.equals("..")) {
                throw new IllegalArgumentException(
                        "path '"
                                + path
                                + "' must consist of names separated by '/', none of them empty,"
                                + " '.' or '..'");
            }
        }
        return root.resolve(path);
    }
}
