// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.source;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.FileIntake;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Selects the files of a source with the setting {@code complete}, and moves the stored ones. */
final class CompleteFiles {
    private final FileIntake intake;
    private final RandomGenerator random;
    private final @Nullable Path target;

    /**
     * True if the pattern begins with a dot. Programs such as rsync write to hidden files first.
     */
    private final boolean takesHiddenFiles;

    /**
     * Creates the rules of one task.
     *
     * @param target the folder for stored files, or null if they stay
     */
    CompleteFiles(TaskContext context, WatchedFiles watched, @Nullable Path target) {
        this.takesHiddenFiles = isHidden(watched.path());
        // The number of files is limited by the listing, to which the intake is reduced each time.
        this.intake =
                new FileIntake(context.settings(), context.plugin().clock(), Integer.MAX_VALUE);
        this.random = context.plugin().random();
        this.target = target;
    }

    /** Returns the files of a whole listing that must not be read now. */
    Set<Path> withheld(List<Path> listing) throws IOException {
        Set<Path> withheld = new HashSet<>();
        Set<String> names = new HashSet<>();
        for (Path path : listing) {
            String name = path.getFileName().toString();
            names.add(name);
            if ((isHidden(path) && !takesHiddenFiles)
                    || !intake.selects(name)
                    || !hasSettled(path)) {
                withheld.add(path);
            }
        }
        intake.retain(names);
        return withheld;
    }

    private static boolean isHidden(Path path) {
        return String.valueOf(path.getFileName()).startsWith(".");
    }

    private boolean hasSettled(Path path) throws IOException {
        try {
            var file = Files.readAttributes(path, BasicFileAttributes.class);
            return intake.hasSettled(
                    path.getFileName().toString(), file.size(), file.lastModifiedTime().toMillis());
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    boolean movesFiles() {
        return target != null;
    }

    /** Moves a file to the target folder, where it replaces no other. */
    void move(Path path) throws IOException {
        if (target == null) {
            return;
        }
        if (Files.isSameFile(Files.createDirectories(target), path.getParent())) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    target + " is the folder that the source reads: correct " + FileIntake.MOVE_TO);
        }
        String name = path.getFileName().toString();
        try {
            Files.move(path, target.resolve(name));
        } catch (FileAlreadyExistsException _) {
            Files.move(path, target.resolve(FileIntake.alternativeName(name, random)));
        }
        intake.forget(name);
    }
}
