// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The segment files of Ratis' log, whose names have the index of their first entry. May block. */
final class Segments {
    private static final Pattern NAME =
            Pattern.compile("log_(?:inprogress_)?([0-9]+)(?:-([0-9]+))?");

    /** A segment, whose last index is -1 while it is open. */
    record Segment(String path, long firstIndex, long lastIndex) {}

    private final FileLayer files;
    private final String folder;

    Segments(FileLayer files, String folder) {
        this.files = files;
        this.folder = folder;
    }

    List<Segment> newestFirst() throws IOException {
        List<Segment> found = new ArrayList<>();
        for (String name : files.list(folder)) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches()) {
                long last = parts.group(2) == null ? -1 : Long.parseLong(parts.group(2));
                found.add(new Segment(folder + "/" + name, Long.parseLong(parts.group(1)), last));
            }
        }
        found.sort(Comparator.comparingLong(Segment::firstIndex).reversed());
        return found;
    }

    /** Returns the index of the first entry, or {@code fallback} if there is no segment. */
    long firstIndex(long fallback) throws IOException {
        List<Segment> all = newestFirst();
        return all.isEmpty() ? fallback : all.getLast().firstIndex();
    }

    /** Returns the path of the segment to which Ratis appends, or null if there is none. */
    @Nullable String openSegment() throws IOException {
        List<Segment> all = newestFirst();
        return all.isEmpty() || all.getFirst().lastIndex() >= 0 ? null : all.getFirst().path();
    }

    long sizeInBytes() throws IOException {
        long bytes = 0;
        for (Segment segment : newestFirst()) {
            bytes += size(segment);
        }
        return bytes;
    }

    private long size(Segment segment) throws IOException {
        try (StorageFile file = files.open(segment.path(), OpenMode.READ)) {
            return file.size();
        } catch (NoSuchFileException _) {
            return 0; // Ratis has renamed or purged it meanwhile.
        }
    }

    /** Returns the index of the oldest entry within the newest {@code maxBytes} of segments. */
    long firstIndexWithin(long maxBytes) throws IOException {
        long bytes = 0;
        long first = 0;
        for (Segment segment : newestFirst()) {
            bytes += size(segment);
            if (bytes > maxBytes) {
                return first;
            }
            first = segment.firstIndex();
        }
        return 0;
    }

    /** Deletes all segments, unless the log has an entry or begins after it. Ratis must not run. */
    void deleteUnlessContinuing(Position entry) throws IOException {

        List<Segment> all = newestFirst();
        Segment holder =
                all.stream()
                        .filter(it -> it.firstIndex() <= entry.index())
                        .findFirst()
                        .orElse(null);
        if (holder == null) {
            return;
        }
        if (SegmentInspection.entries(files, holder.path()).stream()
                .noneMatch(it -> it.getIndex() == entry.index() && it.getTerm() == entry.term())) {
            deleteAll();
        }
    }

    /** Deletes the newest segment first, so that a crash leaves the beginning of the log. */
    void deleteAll() throws IOException {
        delete(newestFirst());
    }

    /** Deletes segments durably, one after the other. */
    void delete(List<Segment> doomed) throws IOException {
        for (Segment segment : doomed) {
            files.delete(segment.path());
            files.forceDirectory(folder);
        }
    }

    void forceAll() throws IOException {
        for (Segment segment : newestFirst()) {
            try (StorageFile file = files.open(segment.path(), OpenMode.READ)) {
                file.force();
            } catch (NoSuchFileException _) {
                // Ratis has forced and renamed it, or has purged it.
            }
        }
    }
}
