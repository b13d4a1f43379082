// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.file.source.LineReader.InvalidFileException;
import io.mortise.connector.file.source.LineReader.InvalidLineException;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Reads the lines of all files that match the configured path, one file after another. */
public final class FileSourceTask implements SourceTask {
    private static final Logger LOG = LoggerFactory.getLogger(FileSourceTask.class);
    private static final int MAX_RECORDS = 2_000;
    private static final int MAX_BYTES = 4 << 20;
    private static final long LOOK_AGAIN_MILLIS = 100;
    private static final long STALL_MILLIS = 10_000;

    private final TaskContext context;
    private final WatchedFiles watched;
    private final Rotation rotation;
    private final boolean tolerant;

    /** Null if files are read as they grow. */
    private final @Nullable CompleteFiles complete;

    /** The files that the last poll has read to their end, and that must be moved. */
    private final Set<Path> finished = new TreeSet<>();

    /** True once the positions of the {@link #finished} files say that they may have been moved. */
    private boolean finishedAreMarked;

    /** The read position by file name. The file may have been renamed since. */
    private final Map<String, FilePosition> places = new HashMap<>();

    private final Map<Path, TailedFile> open = new HashMap<>();

    /** The names of the files that may have unread lines, because their end has not been seen. */
    private final Set<String> unfinished = new HashSet<>();

    private final List<InputGap> gaps = new ArrayList<>();

    /** The lines that the last poll skipped. */
    private final List<Skipped> skipped = new ArrayList<>();

    private long skippedBytes;

    /** The positions that no record has reported yet, by file name. */
    private final Map<String, SourcePosition> unreportedPositions = new HashMap<>();

    /** A failure to throw once the records that precede it have been returned. */
    private @Nullable RefusedException failure;

    /**
     * Creates a task.
     *
     * @param target the folder to which stored files are moved, or null if they stay
     */
    public FileSourceTask(TaskContext context, WatchedFiles watched, @Nullable Path target) {
        this.complete =
                context.settings().flag("complete")
                        ? new CompleteFiles(context, watched, target)
                        : null;
        this.context = context;
        this.watched = watched;
        this.rotation = new Rotation(watched, context.settings());
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
    }

    @Override
    public void start(Map<String, String> positions) throws RetriableException {
        try {
            for (Map.Entry<String, String> position : positions.entrySet()) {
                restore(position.getKey(), position.getValue());
            }
            watched.find().forEach(path -> unfinished.add(nameOf(path)));
        } catch (IOException e) {
            throw away(e);
        }
    }

    private void restore(String name, String offset) throws IOException {
        if (offset.startsWith(FilePosition.MOVING)) {
            FilePosition end = FilePosition.of(offset.substring(FilePosition.MOVING.length()));
            if (end.isEndOf(watched.path().resolveSibling(name))) {
                places.put(name, end);
            } else {
                forget(name);
            }
        } else if (!offset.equals(FilePosition.MOVED)) {
            places.put(name, FilePosition.of(offset));
        }
    }

    /** Deletes the position of a moved file, so that the next one of its name is read whole. */
    private void forget(String name) {
        places.remove(name);
        unreportedPositions.put(name, new SourcePosition(name, FilePosition.MOVED));
    }

    private RetriableException away(IOException e) {
        return new RetriableException("cannot read " + watched.path() + ": " + e, e);
    }

    @Override
    public List<SourceRecord> poll() throws RetriableException, InterruptedException {
        skipped.clear();
        skippedBytes = 0;
        try {
            if (complete != null && !finished.isEmpty()) {
                if (finishedAreMarked) {
                    moveFinished(complete);
                } else {
                    markFinished();
                }
                return List.of(); // The broker stores the changed positions before it polls again.
            }
            List<SourceRecord> records = read();
            if (records.isEmpty() && skipped.isEmpty() && finished.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS);
                records = read();
            }
            return records;
        } catch (IOException e) {
            throw away(e);
        }
    }

    /**
     * Marks the positions of files before they are moved. After a crash, an unmarked position of a
     * moved file would apply to the next file of its name, and skip the lines that both begin with.
     * The broker polls again only when it has committed the previous poll's records.
     */
    private void markFinished() throws IOException {
        for (Path path : List.copyOf(finished)) {
            TailedFile file = open.get(path);
            if (file != null && file.isAt(path) && file.isAtEnd()) {
                String name = nameOf(path);
                FilePosition end =
                        file.place().modifiedAt(Files.getLastModifiedTime(path).toMillis());
                unreportedPositions.put(
                        name, new SourcePosition(name, FilePosition.MOVING + end.offset()));
            } else {
                finished.remove(path);
            }
        }
        finishedAreMarked = !finished.isEmpty();
    }

    private void moveFinished(CompleteFiles files) throws IOException {
        int moved = 0;
        for (Path path : finished) {
            TailedFile file = open.get(path);
            if (file != null && file.isAt(path) && file.isAtEnd() && !file.isRewritten()) {
                try {
                    files.move(path);
                } catch (IOException | RefusedException e) {
                    if (moved > 0) {
                        break; // The next attempt fails, after the positions so far are stored.
                    }
                    throw e instanceof RefusedException refused
                            ? refused
                            : new RefusedException(
                                    Reason.INVALID_CONFIG,
                                    "cannot move "
                                            + path
                                            + " ("
                                            + e
                                            + "): check files.move.to and the broker's"
                                            + " permissions");
                }
                moved++;
                release(path, file);
                forget(nameOf(path));
            }
        }
        finished.clear();
        finishedAreMarked = false;
    }

    @Override
    public List<Skipped> skipped() {
        return List.copyOf(skipped);
    }

    @Override
    public List<InputGap> gaps() {
        List<InputGap> found = List.copyOf(gaps);
        gaps.clear();
        return found;
    }

    @Override
    public List<SourcePosition> positions() {
        List<SourcePosition> advanced =
                unreportedPositions.values().stream().filter(it -> !isMoved(it)).toList();
        unreportedPositions.values().removeIf(it -> !isMoved(it));
        return advanced;
    }

    @Override
    public List<String> removedPartitions() {
        List<String> names =
                unreportedPositions.values().stream()
                        .filter(FileSourceTask::isMoved)
                        .map(SourcePosition::partition)
                        .toList();
        names.forEach(unreportedPositions::remove);
        return names;
    }

    private static boolean isMoved(SourcePosition position) {
        return position.offset().equals(FilePosition.MOVED);
    }

    private List<SourceRecord> read() throws IOException {
        List<SourceRecord> records = new ArrayList<>();
        List<Path> listing = watched.find();
        var paths = new TreeSet<>(listing);
        paths.addAll(open.keySet()); // deleted files are read to their end
        if (complete != null) {
            paths.removeAll(complete.withheld(listing));
        }
        long bytes = 0;
        for (Path path : paths) {
            TailedFile file = open.get(path);
            if (file != null && file.isRewritten()) {
                release(path, file);
            }
            while (failure == null && records.size() < MAX_RECORDS && bytes < MAX_BYTES) {
                byte[] value;
                try {
                    value = next(path);
                } catch (InvalidFileException e) {
                    failure =
                            new RefusedException(
                                    Reason.INVALID_CONFIG, String.valueOf(e.getMessage()));
                    break;
                }
                if (value == null) {
                    break;
                }
                bytes += value.length;
                records.add(record(path, value));
            }
        }
        if (failure != null && records.isEmpty()) {
            throw failure;
        }
        return records;
    }

    /** Returns the next value of the file that has or had this path, or null if there is none. */
    private byte @Nullable [] next(Path path) throws IOException {
        while (skipped.size() < MAX_RECORDS && skippedBytes < MAX_BYTES) {
            TailedFile file = open.get(path);
            if (file == null) {
                FilePosition place = places.get(nameOf(path));
                file =
                        rotation.resume(
                                path,
                                place,
                                start -> onLoss(path, Objects.requireNonNull(place), start));
                follow(path, file);
                if (file == null) {
                    return null;
                }
            }
            try {
                byte[] value = file.next();
                if (value != null) {
                    unfinished.add(nameOf(path));
                    places.put(nameOf(path), file.place());
                    unreportedPositions.remove(nameOf(path));
                    return value;
                }
            } catch (InvalidLineException invalid) {
                if (!tolerant) {
                    String what =
                            "%s, before byte %d: %s"
                                    .formatted(path, file.place().bytes(), invalid.getMessage());
                    failure = new RefusedException(Reason.INVALID_REQUEST, what);
                    return null;
                }
                skip(path, file.place(), invalid);
                continue;
            }
            if (!file.isTruncated()) {
                unfinished.remove(nameOf(path));
            }
            if (file.isAt(path) && !file.isTruncated()) {
                warnIfStalled(path, file);
                if (complete != null && complete.movesFiles() && file.isAtEnd()) {
                    finished.add(path);
                }
                return null;
            }
            advance(path, file);
        }
        return null;
    }

    /** Handles content that is gone. That is a gap unless the task has read it to its end. */
    private void onLoss(Path path, FilePosition place, FilePosition start) {
        String name = nameOf(path);
        if (unfinished.contains(name)) {
            gaps.add(
                    new InputGap(
                            "%s has new content, and any lines after byte %d of its previous content are no longer available"
                                    .formatted(path, place.bytes()),
                            1,
                            "To read the new content, pause the connector, run \"mortise connector positions %s --set '%s=%s'\", and resume it"
                                    .formatted(context.connector(), name, start.offset())));
        } else {
            LOG.info("Connector {}: {} has new content", context.connector(), path);
        }
    }

    private void warnIfStalled(Path path, TailedFile file) throws IOException {
        if (!file.isRenamed()
                && file.isStalledSince(context.plugin().clock().wallMillis() - STALL_MILLIS)) {
            LOG.warn(
                    "Connector {}: {} is not read beyond byte {}, because a line break or a closing"
                            + " quote is missing. Set complete=true if the file will not grow",
                    context.connector(),
                    path,
                    file.place().bytes());
        }
    }

    private void skip(Path path, FilePosition place, InvalidLineException invalid) {
        String name = nameOf(path);
        places.put(name, place);
        unreportedPositions.put(name, new SourcePosition(name, place.offset()));
        byte[] line = invalid.line().getBytes(UTF_8);
        skippedBytes += line.length;
        skipped.add(new Skipped(record(path, line), false, String.valueOf(invalid.getMessage())));
    }

    /** Handles the end of a file that was renamed, replaced, deleted or truncated. */
    private void advance(Path path, TailedFile file) throws IOException {
        Path renamed = file.isTruncated() ? null : file.place().find(path.getParent());
        if (renamed != null && !file.isRenamed()) {
            file.markRenamed();
            return;
        }
        release(path, file);
        if (renamed != null) {
            follow(path, rotation.after(path, renamed));
        }
    }

    private void release(Path path, TailedFile file) throws IOException {
        file.close();
        open.remove(path);
    }

    /** Sets the file that is read for a path; null if there is none. */
    private void follow(Path path, @Nullable TailedFile file) throws IOException {
        if (file == null) {
            places.remove(nameOf(path));
        } else {
            open.put(path, file);
            FilePosition place = file.place();
            FilePosition previous = places.put(nameOf(path), place);
            if (previous != null && previous.bytes() > place.bytes()) {
                // After a restart, the position in a finished file that is gone would be a gap.
                unreportedPositions.put(
                        nameOf(path), new SourcePosition(nameOf(path), place.offset()));
            }
        }
    }

    private static String nameOf(Path path) {
        return path.getFileName().toString();
    }

    private SourceRecord record(Path path, byte[] value) {
        String name = nameOf(path);
        int dot = name.lastIndexOf('.');
        String plain = (dot > 0 ? name.substring(0, dot) : name).replaceAll("[^a-zA-Z0-9._-]", "_");
        FilePosition place = places.get(name);
        return new SourceRecord(
                context.settings().text("topic").replace("${file}", plain),
                -1,
                -1,
                null,
                value,
                List.of(),
                place == null ? null : new SourcePosition(name, place.offset()));
    }

    @Override
    public void stop() {
        for (TailedFile file : open.values()) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.debug("Connector {}: cannot close a file", context.connector(), e);
            }
        }
        open.clear();
        places.clear();
        unfinished.clear();
        finished.clear();
        finishedAreMarked = false;
        gaps.clear();
        unreportedPositions.clear();
        failure = null;
    }

    @Override
    public void close() {
        stop();
    }
}
