// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Stores numbered audit events as JSON lines, in files named after their first event id. The oldest
 * file is deleted when there are too many. The files are not read before the first use.
 * Thread-safe; blocks.
 */
public final class AuditFiles {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFiles.class);
    private static final String DIRECTORY = "audit";
    private static final int FILE_BYTES = 256 << 10;
    private static final int MAX_FILES = 256;

    /** The maximum number of files that one query reads. Its result says where to continue. */
    private static final int FILES_AT_ONCE = 8;

    private final FileLayer files;
    private final ObjectMapper json;
    private final int fileBytes;
    private final int mostFiles;
    private final TreeSet<Long> firstIds = new TreeSet<>();

    /**
     * The id of the last event; -1 until the files have been read, and again after a failed write.
     */
    private long lastId = -1;

    /** The size of the newest file in bytes. */
    private long size;

    /** True if the newest file ends with an incomplete line. */
    private boolean torn;

    /**
     * A page of events, newest first.
     *
     * @param older the id below which there may be more events, or null if there are none
     * @param newest the id up to which all events have been examined
     */
    public record Events(List<JsonNode> events, @Nullable Long older, long newest) {}

    /**
     * @param files the data directory
     */
    public AuditFiles(FileLayer files, ObjectMapper json) {
        this(files, json, FILE_BYTES, MAX_FILES);
    }

    AuditFiles(FileLayer files, ObjectMapper json, int fileBytes, int mostFiles) {
        this.files = files;
        this.json = json;
        this.fileBytes = fileBytes;
        this.mostFiles = mostFiles;
    }

    /** Assigns the event's {@code id}, appends it, and returns when it has been forced to disk. */
    synchronized void append(ObjectNode event) throws IOException {
        load();
        long id = lastId + 1;
        lastId = -1; // If the write fails, the file must be read again.
        if (firstIds.isEmpty() || (size >= fileBytes && id > firstIds.last())) {
            begin(id);
        }
        byte[] text = json.writeValueAsBytes(json.createObjectNode().put("id", id).setAll(event));
        ByteBuffer line = ByteBuffer.allocate(text.length + 2);
        if (torn) {
            line.put((byte) '\n');
        }
        line.put(text).put((byte) '\n').flip();
        try (StorageFile file = files.open(path(firstIds.last()), OpenMode.WRITE)) {
            file.write(line, size);
            file.force();
        }
        if (size == 0) {
            files.forceDirectory(DIRECTORY);
        }
        size += line.limit();
        torn = false;
        lastId = id;
    }

    /** Returns the newest matching events below an id. */
    public synchronized Events before(long id, int limit, Predicate<JsonNode> wanted)
            throws IOException {
        load();
        List<JsonNode> found = new ArrayList<>();
        int read = 0;
        long reached = id;
        for (long first : firstIds.headSet(id, false).descendingSet()) {
            if (read++ == FILES_AT_ONCE) {
                return new Events(found, reached, lastId);
            }
            for (JsonNode event : events(content(first)).reversed()) {
                if (id(event) < id && wanted.test(event)) {
                    if (found.size() == limit) {
                        return new Events(found, id(found.getLast()), lastId);
                    }
                    found.add(event);
                }
            }
            reached = first;
        }
        return new Events(found, null, lastId);
    }

    /** Returns the oldest matching events above an id. */
    public synchronized Events after(long id, int limit, Predicate<JsonNode> wanted)
            throws IOException {
        load();
        if (id >= lastId) {
            return new Events(List.of(), null, lastId);
        }
        List<JsonNode> found = new ArrayList<>();
        Long holder = firstIds.floor(id + 1);
        int read = 0;
        for (long first : firstIds.tailSet(holder == null ? 0 : holder)) {
            if (read++ == FILES_AT_ONCE) {
                return new Events(found.reversed(), null, first - 1);
            }
            for (JsonNode event : events(content(first))) {
                if (id(event) > id && wanted.test(event)) {
                    found.add(event);
                    if (found.size() == limit) {
                        return new Events(found.reversed(), null, id(event));
                    }
                }
            }
        }
        return new Events(found.reversed(), null, lastId);
    }

    private void load() throws IOException {
        if (lastId >= 0) {
            return;
        }
        firstIds.clear();
        for (String name : files.list(DIRECTORY)) {
            if (name.matches("[0-9]{16}\\.jsonl")) {
                firstIds.add(Long.parseLong(name.substring(0, name.indexOf('.'))));
            }
        }
        if (firstIds.isEmpty()) {
            lastId = 0;
            return;
        }
        files.forceDirectory(DIRECTORY); // A crash or failure may have prevented this.
        byte[] newest = content(firstIds.last());
        List<JsonNode> events = events(newest);
        size = newest.length;
        torn = size > 0 && newest[newest.length - 1] != '\n';
        lastId = events.isEmpty() ? firstIds.last() - 1 : id(events.getLast());
    }

    private void begin(long id) throws IOException {
        files.createDirectories(DIRECTORY);
        while (firstIds.size() >= mostFiles) {
            files.delete(path(firstIds.removeFirst()));
        }
        firstIds.add(id);
        size = 0;
        torn = false;
    }

    /** Returns the contents of a file, which are empty if an operator has removed it. */
    private byte[] content(long firstId) throws IOException {
        if (!files.exists(path(firstId))) {
            return new byte[0];
        }
        try (StorageFile file = files.open(path(firstId), OpenMode.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            return bytes.array();
        }
    }

    private List<JsonNode> events(byte[] content) {
        List<JsonNode> events = new ArrayList<>();
        int start = 0;
        for (int end = 0; end <= content.length; end++) {
            if (end == content.length || content[end] == '\n') {
                try {
                    JsonNode event = json.readTree(content, start, end - start);
                    if (event.has("id")) {
                        events.add(event);
                    }
                } catch (IOException damaged) {
                    LOG.debug("Skipping a damaged line of the audit log", damaged);
                }
                start = end + 1;
            }
        }
        return events;
    }

    private static long id(JsonNode event) {
        return event.path("id").asLong();
    }

    private static String path(long firstId) {
        return String.format(Locale.ROOT, "%s/%016d.jsonl", DIRECTORY, firstId);
    }
}
