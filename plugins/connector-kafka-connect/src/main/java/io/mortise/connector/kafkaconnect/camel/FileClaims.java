// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.call;
import static io.mortise.connector.kafkaconnect.camel.Reflection.get;

import static java.util.Objects.requireNonNull;

import io.mortise.connector.kafkaconnect.task.Failures;
import io.mortise.spi.connector.FileIntake;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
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
 * <p>A file is claimed, which means renamed to a unique name, before it is read. Deleting or moving
 * it therefore cannot hit a newer file of the original name. A claimed file stays in the folder, so
 * the next start finds it if the task stops before it has removed the file.
 *
 * <p>Neither protocol shows whether an upload has ended, and an upload continues into a renamed
 * file. A file is therefore taken only when it has not changed for a set time. If it changes while
 * it is being stored, it stays, and is stored again when it has settled. An upload may also resume
 * after that, so by default a stored file is not deleted, but moved and watched by {@link
 * MovedFiles}.
 */
final class FileClaims implements Reflection.Methods {
    /** The exchange property with the {@link Claim}. */
    static final String CLAIM = "mortise.claim";

    /** The name of the setting with which stored files are deleted instead of being moved. */
    static final String DELETE = "files.delete";

    /** The subfolder for stored files, unless {@link FileIntake#MOVE_TO} names a folder. */
    static final String DEFAULT_TARGET = ".done";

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

    /** The unique name of a claimed file, and its size when it was listed. */
    record Claim(String name, long bytes) {}

    private final FileIntake intake;
    private final FileRecords records;
    private final boolean splitsLines;

    private final MovedFiles moved;
    private final boolean deletes;

    /** The value of {@link FileIntake#MOVE_TO}, which is empty by default. */
    private final String moveTo;

    private final Clock clock;
    private final CompletableFuture<Exception> failure;
    private final RandomGenerator random;

    /** The names of the claimed files that are still there. Null until they are listed. */
    private @Nullable Set<String> unfinished;

    /** The consumer's connection to the server. Null until the consumer starts. */
    private @Nullable Object consumerOperations;

    private @Nullable Object consumerEndpoint;
    private long listedNanos;
    private long folderCheckedNanos;

    FileClaims(
            CompletableFuture<Exception> failure,
            PluginContext context,
            Settings settings,
            FileRecords records,
            MovedFiles moved) {
        this.clock = context.clock();
        this.random = context.random();
        this.intake = new FileIntake(settings, clock, MAX_SIGHTINGS);
        this.records = records;
        this.splitsLines = FileRecords.splitsLines(settings);
        this.moved = moved;
        this.deletes = settings.flag(DELETE);
        this.moveTo = settings.text(FileIntake.MOVE_TO);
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
            case "commit" -> {
                call(operations, "releaseRetrievedFileResources", arguments[2]);
                remove(operations, arguments[1], arguments[3]);
            }
            default -> call(operations, "releaseRetrievedFileResources", arguments[2]);
        }
        return null;
    }

    /**
     * Returns Camel's {@code GenericFileFilter}. The patterns do not apply to claimed files. Files
     * that wait for another are left out, because they could crowd that one out of a poll.
     */
    Reflection.Methods filter() {
        return (_, arguments) -> {
            String name = (String) get(arguments[0], "getFileNameOnly");
            return (!original(name).equals(name) || intake.selects(name))
                    && !mustWait(
                            name,
                            unfinished(
                                    requireNonNull(consumerOperations),
                                    requireNonNull(consumerEndpoint)));
        };
    }

    /** Runs before the consumer connects. FTP would list a missing folder as an empty one. */
    private void requireFolder(Object operations, Object endpoint) throws Exception {
        consumerOperations = operations;
        consumerEndpoint = endpoint;
        call(operations, "connect", get(endpoint, "getConfiguration"), null);
        try {
            checkFolder(operations, endpoint);
            if (!deletes && !failure.isDone()) {
                createTarget(operations, endpoint);
            }
        } finally {
            call(operations, "disconnect");
        }
    }

    private void createTarget(Object operations, Object endpoint) throws Exception {
        String target = target(endpoint);
        String problem;
        if (!createFolder(operations, target)) {
            problem = "cannot be created: create it, or name another one in ";
        } else if (resolve(operations, target).equals(resolve(operations, folder(endpoint)))) {
            problem = "is the folder that the source reads: correct ";
        } else {
            return;
        }
        failure.complete(
                new IllegalStateException(
                        "the folder " + target + " " + problem + FileIntake.MOVE_TO));
    }

    /** Returns true if the folder exists afterwards. */
    private static boolean createFolder(Object operations, String path) throws Exception {
        return (boolean) get(operations, "buildDirectory", path, path.startsWith("/"));
    }

    private String target(Object endpoint) throws Exception {
        String target = moveTo.isEmpty() ? DEFAULT_TARGET : moveTo;
        return target.startsWith("/") ? target : folder(endpoint) + "/" + target;
    }

    /** Returns the server's absolute name of a folder. Throws if that cannot be opened. */
    private static Object resolve(Object operations, Object folder) throws Exception {
        Object home = get(operations, "getCurrentDirectory");
        call(operations, "changeCurrentDirectory", folder);
        Object resolved = get(operations, "getCurrentDirectory");
        call(operations, "changeCurrentDirectory", home);
        return resolved;
    }

    /**
     * Returns Camel's {@code PollingConsumerPollStrategy}, which checks the moved files after each
     * poll, and the folder while the polls find nothing.
     */
    Reflection.Methods pollStrategy() {
        return (method, arguments) -> {
            if (method.equals("commit") && (int) arguments[2] == 0 && isFolderCheckDue()) {
                checkFolder(requireNonNull(consumerOperations), arguments[1]);
            }
            if (method.equals("commit") && !failure.isDone()) {
                moved.check(it -> movedSize(requireNonNull(consumerOperations), arguments[1], it));
            }
            return method.equals("begin"); // A failed poll is not repeated, but reported.
        };
    }

    /** Returns the size of a moved file, or -1 if it or its folder has been removed. */
    private static long movedSize(Object operations, Object endpoint, String path)
            throws Exception {
        try {
            return currentSize(operations, path.substring(0, path.lastIndexOf('/')), path);
        } catch (RuntimeException missingFolder) {
            call(operations, "listFiles", folder(endpoint)); // Throws if the cause is an outage.
            return -1;
        }
    }

    private boolean isFolderCheckDue() {
        return !failure.isDone() && clock.nanoTime() - folderCheckedNanos >= FOLDER_CHECK_NANOS;
    }

    private void checkFolder(Object operations, Object endpoint) throws Exception {
        folderCheckedNanos = clock.nanoTime();
        try {
            resolve(operations, folder(endpoint));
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
        long bytes = (long) get(file, "getFileLength");
        if (bytes > KameletSource.MAX_VALUE_BYTES && !splitsLines) {
            return refuse(name, "exceeds 16 MiB: set files.split to lines, or remove it");
        }
        if (!intake.hasSettled(name, bytes, (long) get(file, "getLastModified"))
                || mustWait(name, unfinished(operations, endpoint))) {
            return false;
        }
        intake.forget(name);
        // The listing is as old as the time that the poll's earlier files have taken.
        if (!hasListedSize(operations, endpoint, file)) {
            return false;
        }
        if (!original(name).equals(name)) {
            LinePosition stored = records.stored();
            if (stored != null
                    && stored.file().equals(name)
                    && stored.size() == bytes
                    && stored.isAtEnd()) {
                remove(operations, endpoint, file);
                return false;
            }
            call(exchange, "setProperty", CLAIM, new Claim(name, bytes));
            return true;
        }
        String path = (String) get(file, "getAbsoluteFilePath");
        String suffix = SUFFIX + HexFormat.of().toHexDigits(random.nextLong());
        call(file, "setAbsoluteFilePath", path + suffix);
        call(exchange, "setProperty", CLAIM, new Claim(name + suffix, bytes));
        return change(operations, "rename", path, path + suffix);
    }

    /**
     * Returns true if a claimed file must be finished first: the one that the stored position is
     * in, or an earlier one of the same name.
     */
    private boolean mustWait(String name, Set<String> claimed) {
        LinePosition stored = records.stored();
        if (stored != null && claimed.contains(stored.file())) {
            return !stored.file().equals(name);
        }
        return claimed.stream().anyMatch(it -> original(it).equals(name));
    }

    /** Returns true if a file still exists with the size that the poll has listed. */
    private static boolean hasListedSize(Object operations, Object endpoint, Object file)
            throws Exception {
        String path = (String) get(file, "getAbsoluteFilePath");
        return currentSize(operations, folder(endpoint), path) == (long) get(file, "getFileLength");
    }

    /** Returns the size of a file of a folder, or -1 if it does not exist. */
    private static long currentSize(Object operations, Object folder, String path)
            throws Exception {
        String name = path.substring(path.lastIndexOf('/') + 1);
        long bytes;
        try {
            bytes = size(operations, path, name);
        } catch (RuntimeException _) {
            bytes = -1;
        }
        if (bytes < 0) { // Some servers list only folders.
            bytes = size(operations, folder, name);
        }
        return bytes;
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
        // Somebody may remove a claimed file for which others wait.
        if (unfinished == null
                || (!unfinished.isEmpty()
                        && clock.nanoTime() - listedNanos >= FOLDER_CHECK_NANOS)) {
            listedNanos = clock.nanoTime();
            Set<String> found = new HashSet<>();
            for (Object entry : (Object[]) get(operations, "listFiles", folder(endpoint))) {
                String name = name(entry);
                if (!original(name).equals(name)) {
                    found.add(name);
                }
            }
            unfinished = found;
        }
        return unfinished;
    }

    /** Deletes or moves a file that is stored, unless it has changed meanwhile. */
    private void remove(Object operations, Object endpoint, Object file) throws Exception {
        if (!hasListedSize(operations, endpoint, file)) {
            unfinished = null; // The claimed file may still exist, and then precedes a newer one.
            return;
        }
        String path = (String) get(file, "getAbsoluteFilePath");
        String name = path.substring(path.lastIndexOf('/') + 1);
        boolean removed =
                deletes
                        ? change(operations, "delete", path)
                        : move(
                                operations,
                                target(endpoint),
                                path,
                                (long) get(file, "getFileLength"));
        if (removed && unfinished != null) {
            unfinished.remove(name);
        }
    }

    private boolean move(Object operations, String folder, String path, long bytes)
            throws Exception {
        var _ = createFolder(operations, folder); // An operator may have removed it to free space.
        String name = original(path.substring(path.lastIndexOf('/') + 1));
        // A rename would replace an existing file. Looking for one lists the whole folder, so the
        // default folder, which can grow without limit, always gets a unique name instead.
        if (moveTo.isEmpty() || (boolean) get(operations, "existsFile", folder + "/" + name)) {
            name = FileIntake.alternativeName(name, random);
        }
        if (!change(operations, "rename", path, folder + "/" + name)) {
            return false;
        }
        moved.add(folder + "/" + name, bytes);
        return true;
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
