// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.StorageRoutes;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Maps the log directories to paths and file layers on this machine. Thread-safe; may block. */
public final class LogDisks {
    private final DiskFileLayer data;
    private final List<Path> others;
    private final List<String> configured;
    private final BiFunction<Path, FileLayer, FileLayer> around;

    /**
     * Creates the mapping.
     *
     * @param others the absolute paths of {@code logs.directories}
     * @param configured the same paths as they are written in that setting
     * @param around wraps the file layer of each directory
     * @throws RefusedException if one directory is inside another
     */
    LogDisks(
            DiskFileLayer data,
            List<Path> others,
            List<String> configured,
            BiFunction<Path, FileLayer, FileLayer> around) {
        this.data = data;
        this.others = List.copyOf(others);
        this.configured = List.copyOf(configured);
        this.around = around;
        refuseNested(data.root(), others);
    }

    /**
     * Checks that the directories are disjoint, so that each can be on its own disk.
     *
     * @throws RefusedException if one directory is inside another
     */
    static void refuseNested(Path data, List<Path> others) {
        List<Path> seen = new ArrayList<>(List.of(data.toAbsolutePath().normalize()));
        for (Path other : others) {
            for (Path one : seen) {
                refuseOneInOther(other, one);
            }
            seen.add(other);
        }
    }

    private static void refuseOneInOther(Path other, Path one) {
        if (other.startsWith(one) || one.startsWith(other)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "logs.directories: "
                            + other
                            + " and "
                            + one
                            + " are the same or one is inside the other; put each on its own disk");
        }
    }

    /** Returns the data directory as a log directory. */
    LogDirectory primary() {
        return LogDirectory.primary(
                "data", data.root().toString(), around.apply(data.root(), data));
    }

    /** Returns the directories of {@code logs.directories}. */
    List<LogDirectory> others() {
        List<LogDirectory> all = new ArrayList<>();
        for (Path path : others) {
            LogDirectory.Source source =
                    create ->
                            around.apply(
                                    path,
                                    create
                                            ? new DiskFileLayer(path)
                                            : DiskFileLayer.existing(path));
            all.add(
                    LogDirectory.other(
                            all.size() + 1, path.toString(), configured.get(all.size()), source));
        }
        return all;
    }

    /** Returns the path of a directory. */
    Path root(LogDirectory directory) {
        return directory.isPrimary() ? data.root() : others.get(directory.number() - 1);
    }

    /** Reads the size of the file system of a directory. */
    public StorageRoutes.DiskUsage usage(LogDirectory directory) throws IOException {
        DiskFileLayer disk = layer(directory);
        return new StorageRoutes.DiskUsage(
                disk.totalBytes(), around(directory, disk).usableBytes());
    }

    /**
     * Returns an engine's folder in a log directory. Creates the folder if it is absent, but never
     * the log directory itself.
     */
    DiskFileLayer below(LogDirectory directory, String engine) throws IOException {
        return layer(directory).below(of(engine));
    }

    /** Returns the file layer of an existing directory. */
    DiskFileLayer layer(LogDirectory directory) throws IOException {
        return directory.isPrimary() ? data : DiskFileLayer.existing(root(directory));
    }

    /** Wraps a directory's file layer for use by the logs. */
    FileLayer around(LogDirectory directory, FileLayer files) {
        return around.apply(root(directory), files);
    }

    /** Returns the path of an engine's folder, relative to a log directory. */
    static String of(String engine) {
        return "logs/" + engine;
    }
}
