// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.call;
import static io.mortise.connector.kafkaconnect.camel.Reflection.get;

import static java.util.Objects.requireNonNull;

import io.mortise.connector.kafkaconnect.task.Failures;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Camel's {@code GenericFileProcessStrategy} for the FTP and SFTP sources. Only the consumer's
 * thread calls it.
 *
 * <p>A file is claimed, which means renamed to a unique name, before it is read. Deleting it
 * therefore cannot hit a newer file of the original name. A claimed file stays in the folder, so
 * the next start finds it if the task stops before the deletion.
 *
 * <p>Neither protocol shows whether an upload has ended, and an upload continues into a renamed
 * file. A file is therefore taken only when it has not changed for a set time. If it changes while
 * it is being stored, it is not deleted, and is stored again when it has settled.
 */
final class FileClaims implements Reflection.Methods {
    static final String NAME_HEADER = "CamelFileName";

    private static final String SUFFIX = ".mortise-";
    private static final Pattern CLAIMED = Pattern.compile("(?s)(.+)\\" + SUFFIX + "[0-9a-f]{16}");

    /**
     * Camel takes a backslash for a separator, and JSch and some FTP servers expand wildcards.
     * U+FFFD replaces the bytes of a name that is not UTF-8.
     */
    private static final Pattern UNSAFE = Pattern.compile("[\\\\/*?\\x{FFFD}]");

    private static final long FOLDER_CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Ten times the files of one poll, so that only files that have disappeared are forgotten. */
    private static final int MAX_SIGHTINGS = 10_000;

    /** The size and modification time of a file, and when they were first listed. */
    private record Sighting(long bytes, long modifiedMillis, long sinceNanos) {}

    /** The files that wait to settle, by name, with the most recently listed one last. */
    private final SequencedMap<String, Sighting> sightings = new LinkedHashMap<>();

    private final long settleNanos;
    private final Clock clock;
    private final CompletableFuture<Exception> failure;
    private final RandomGenerator random;

    /** The original names of the files that an earlier run claimed. Null until they are listed. */
    private @Nullable Set<String> unfinished;

    /** The consumer's connection to the server. Null until the consumer starts. */
    private @Nullable Object consumerOperations;

    private long folderCheckedNanos;

    FileClaims(
            CompletableFuture<Exception> failure,
            RandomGenerator random,
            Clock clock,
            long settleNanos) {
        this.settleNanos = settleNanos;
        this.clock = clock;
        this.random = random;
        this.failure = failure;
    }

    /** The arguments are the operations, the endpoint and, except at start, exchange and file. */
    @Override
    public @Nullable Object invoke(String method, Object[] arguments) throws Exception {
        Object operations = arguments[0];
        switch (method) {
            case "prepareOnStartup" -> requireFolder(operations, arguments[1]);
            case "begin" -> {
                return !failure.isDone()
                        && claim(operations, arguments[1], arguments[2], arguments[3]);
            }
            case "commit" -> delete(operations, arguments[1], arguments[2], arguments[3]);
            default -> call(operations, "releaseRetrievedFileResources", arguments[2]);
        }
        return null;
    }

    /** Runs before the consumer connects. FTP would list a missing folder as an empty one. */
    private void requireFolder(Object operations, Object endpoint) throws Exception {
        consumerOperations = operations;
        call(operations, "connect", get(endpoint, "getConfiguration"), null);
        try {
            checkFolder(operations, endpoint);
        } finally {
            call(operations, "disconnect");
        }
    }

    /**
     * Returns Camel's {@code PollingConsumerPollStrategy}, which checks the folder again while the
     * polls find nothing.
     */
    Reflection.Methods pollStrategy() {
        return (method, arguments) -> {
            if (method.equals("commit") && (int) arguments[2] == 0 && isFolderCheckDue()) {
                checkFolder(requireNonNull(consumerOperations), arguments[1]);
            }
            return method.equals("begin"); // A failed poll is not repeated, but reported.
        };
    }

    private boolean isFolderCheckDue() {
        return !failure.isDone() && clock.nanoTime() - folderCheckedNanos >= FOLDER_CHECK_NANOS;
    }

    private void checkFolder(Object operations, Object endpoint) throws Exception {
        folderCheckedNanos = clock.nanoTime();
        try {
            Object home = get(operations, "getCurrentDirectory");
            call(operations, "changeCurrentDirectory", folder(endpoint));
            call(operations, "changeCurrentDirectory", home);
        } catch (RuntimeException missing) {
            failure.complete(
                    CamelRoute.retriable(
                            new IOException(
                                    "cannot open the folder "
                                            + folder(endpoint)
                                            + " ("
                                            + Failures.describe(missing)
                                            + "): create it, or correct directoryName")));
        }
    }

    private static Object folder(Object endpoint) throws Exception {
        return get(get(endpoint, "getConfiguration"), "getDirectory");
    }

    private boolean claim(Object operations, Object endpoint, Object exchange, Object file)
            throws Exception {
        String name = (String) get(file, "getFileNameOnly");
        if (UNSAFE.matcher(name).find()) {
            return refuse(name, "has a name that contains \\ / * ? or is not UTF-8: rename it");
        }
        if (isLink(get(file, "getFile"))) {
            return refuse(
                    name, "is a symbolic link, which could lead out of the folder: remove it");
        }
        if ((long) get(file, "getFileLength") > KameletSource.MAX_VALUE_BYTES) {
            return refuse(name, "exceeds 16 MiB: remove it");
        }
        if (!hasSettled(name, file)) {
            return false;
        }
        String original = original(name);
        call(get(exchange, "getMessage"), "setHeader", NAME_HEADER, original);
        boolean isClaimed = !original.equals(name);
        if (!isClaimed && unfinished(operations, endpoint).contains(name)) {
            return false; // its predecessor must be stored first
        }
        sightings.remove(name);
        // The listing is as old as the time that the poll's earlier files have taken.
        if (!hasListedSize(operations, endpoint, file)) {
            return false;
        }
        if (isClaimed) {
            return true;
        }
        String path = (String) get(file, "getAbsoluteFilePath");
        String claimed = path + SUFFIX + HexFormat.of().toHexDigits(random.nextLong());
        call(file, "setAbsoluteFilePath", claimed);
        return change(operations, "rename", path, claimed);
    }

    /** Uses only the broker's clock, because the server's may differ from it. */
    private boolean hasSettled(String name, Object file) throws Exception {
        long bytes = (long) get(file, "getFileLength");
        long modifiedMillis = (long) get(file, "getLastModified");
        long now = clock.nanoTime();
        Sighting first = sightings.get(name);
        if (first == null || first.bytes != bytes || first.modifiedMillis != modifiedMillis) {
            first = new Sighting(bytes, modifiedMillis, now);
        }
        sightings.putLast(name, first);
        if (sightings.size() > MAX_SIGHTINGS) {
            sightings.pollFirstEntry();
        }
        return now - first.sinceNanos >= settleNanos;
    }

    /** Returns true if a file still exists with the size that the poll has listed. */
    private static boolean hasListedSize(Object operations, Object endpoint, Object file)
            throws Exception {
        String path = (String) get(file, "getAbsoluteFilePath");
        String name = path.substring(path.lastIndexOf('/') + 1);
        long bytes;
        try {
            bytes = size(operations, path, name);
        } catch (RuntimeException _) {
            bytes = -1;
        }
        if (bytes < 0) { // Some servers list only folders.
            bytes = size(operations, folder(endpoint), name);
        }
        return bytes == (long) get(file, "getFileLength");
    }

    /** Returns the size of a file in the listing of a path, or -1 if it is not there. */
    private static long size(Object operations, Object listed, String name) throws Exception {
        for (Object entry : (Object[]) get(operations, "listFiles", listed)) {
            if (name.equals(name(entry)) || listed.equals(name(entry))) {
                return (long) get(entry, isSftp(entry) ? "getFileLength" : "getSize");
            }
        }
        return -1;
    }

    private static String name(Object entry) throws Exception {
        return (String) get(entry, isSftp(entry) ? "getFilename" : "getName");
    }

    private static boolean isSftp(Object entry) {
        return entry.getClass().getSimpleName().startsWith("Sftp");
    }

    private static boolean isLink(Object entry) throws Exception {
        return isSftp(entry)
                ? (boolean) get(get(get(entry, "getRemoteFile"), "getAttrs"), "isLink")
                : (boolean) get(entry, "isSymbolicLink");
    }

    private Set<String> unfinished(Object operations, Object endpoint) throws Exception {
        if (unfinished == null) {
            Set<String> found = new HashSet<>();
            for (Object entry : (Object[]) get(operations, "listFiles", folder(endpoint))) {
                String name = name(entry);
                if (!original(name).equals(name)) {
                    found.add(original(name));
                }
            }
            unfinished = found;
        }
        return unfinished;
    }

    private void delete(Object operations, Object endpoint, Object exchange, Object file)
            throws Exception {
        call(operations, "releaseRetrievedFileResources", exchange);
        String original = original((String) get(file, "getFileNameOnly"));
        if (!hasListedSize(operations, endpoint, file)) {
            unfinished = null; // The claimed file may still exist, and then precedes a newer one.
        } else if (change(operations, "delete", get(file, "getAbsoluteFilePath"))
                && unfinished != null) {
            unfinished.remove(original);
        }
    }

    /** Renames or deletes a file. Returns false after it has reported a failure. */
    private boolean change(Object operations, String verb, Object... paths) throws Exception {
        RuntimeException cause = null;
        try {
            if ((boolean) get(operations, verb + "File", paths)) {
                return true;
            }
        } catch (RuntimeException failed) {
            cause = failed;
        }
        String problem =
                "cannot be "
                        + verb
                        + "d"
                        + (cause == null ? "" : " (" + Failures.describe(cause) + ")");
        // A server that still lists the file is reachable, so it has refused the change.
        if ((boolean) get(operations, "existsFile", paths[0])) {
            return refuse(paths[0], problem + ": check the login's permissions");
        }
        failure.complete(
                CamelRoute.retriable(new IOException("the file " + paths[0] + " " + problem)));
        return false;
    }

    private boolean refuse(Object file, String problem) {
        failure.complete(
                new IllegalStateException(
                        "the file " + file + " " + problem + " and restart the connector"));
        return false;
    }

    static String original(String name) {
        Matcher claimed = CLAIMED.matcher(name);
        return claimed.matches() ? claimed.group(1) : name;
    }
}
