// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.source;

import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the file in which reading continues after a file was rotated, truncated or replaced. */
final class Rotation {

    private static final Pattern COUNTER = Pattern.compile("\\.(\\d{1,4})$");

    /** Oldest first. If the times are equal, a.log.2 precedes a.log.1. */
    private static final Comparator<Generation> ORDER =
            Comparator.comparingLong(Generation::modifiedMillis)
                    .thenComparingInt(it -> -it.counter())
                    .thenComparing(Generation::path);

    private final WatchedFiles watched;
    private final Settings settings;

    private record Generation(Path path, long modifiedMillis) {
        static Generation of(Path path) throws IOException {
            return new Generation(path, Files.getLastModifiedTime(path).toMillis());
        }

        int counter() {
            Matcher counter = COUNTER.matcher(path.toString());
            return counter.find() ? Integer.parseInt(counter.group(1)) : 0;
        }
    }

    Rotation(WatchedFiles watched, Settings settings) {
        this.watched = watched;
        this.settings = settings;
    }

    /**
     * Opens the file that continues a position of the path. Returns null if there is none.
     *
     * @param onLoss receives the start of the returned file if the position's content is gone
     */
    @Nullable TailedFile resume(
            Path path, @Nullable FilePosition place, Consumer<FilePosition> onLoss)
            throws IOException {
        if (place == null) {
            return open(path);
        }
        Path original = place.isAt(path) ? path : place.find(path.getParent());
        TailedFile file = original == null ? null : openAt(original, place);
        if (file != null) {
            return file;
        }
        List<Generation> rotated = generations(path, path);
        rotated.removeIf(it -> it.modifiedMillis() < place.modifiedMillis());
        List<Path> copies = new ArrayList<>(rotated.stream().map(Generation::path).toList());
        copies.addFirst(path);
        for (Path copy : copies) {
            file = openAt(copy, place);
            if (file != null) {
                return file;
            }
        }
        rotated.removeIf(it -> it.modifiedMillis() == place.modifiedMillis());
        file = open(rotated.isEmpty() ? path : rotated.getFirst().path());
        if (file != null) {
            onLoss.accept(file.place());
        }
        return file;
    }

    /**
     * Opens the file that succeeded a rotated file at the given path. Returns null if there is
     * none.
     */
    @Nullable TailedFile after(Path path, Path rotated) throws IOException {
        Generation finished = Generation.of(rotated);
        for (Generation each : generations(path, rotated)) {
            if (ORDER.compare(each, finished) > 0 && !each.path().equals(rotated)) {
                return open(each.path());
            }
        }
        return open(path);
    }

    /**
     * Lists the files named like a.log.1 or a.log-20260131, or like the example except for the
     * digits after the stem.
     */
    private List<Generation> generations(Path path, Path example) throws IOException {
        String name = path.getFileName().toString();
        String stem = name.replaceFirst("\\.[^.]*$", "");
        String known = example.getFileName().toString();
        String names = Pattern.quote(name) + "[._-]\\d[\\d._-]*";
        if (!known.equals(name) && known.startsWith(stem)) {
            names +=
                    "|"
                            + Pattern.quote(stem)
                            + Stream.of(known.substring(stem.length()).split("\\d+", -1))
                                    .map(Pattern::quote)
                                    .collect(Collectors.joining("\\d+"));
        }
        Pattern pattern = Pattern.compile(names);
        List<Generation> found = new ArrayList<>();
        try (var siblings = Files.newDirectoryStream(path.getParent())) {
            for (Path each : siblings) {
                if (pattern.matcher(each.getFileName().toString()).matches()
                        && Files.isRegularFile(each)
                        && !watched.matches(each)) {
                    found.add(Generation.of(each));
                }
            }
        }
        found.sort(ORDER);
        return found;
    }

    private @Nullable TailedFile open(Path path) throws IOException {
        return Files.isRegularFile(path) ? new TailedFile(path, settings) : null;
    }

    private @Nullable TailedFile openAt(Path path, FilePosition place) throws IOException {
        TailedFile file = open(path);
        if (file == null) {
            return null;
        }
        boolean resumed = false;
        try {
            resumed = file.resume(place);
            return resumed ? file : null;
        } finally {
            if (!resumed) {
                file.close();
            }
        }
    }
}
