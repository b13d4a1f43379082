// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.call;
import static io.mortise.connector.kafkaconnect.camel.Reflection.get;

import io.mortise.connector.kafkaconnect.task.Failures;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

    private final CompletableFuture<Exception> failure;
    private final RandomGenerator random;

    /** The original names of the files that an earlier run claimed. Null until they are listed. */
    private @Nullable Set<String> unfinished;

    FileClaims(CompletableFuture<Exception> failure, RandomGenerator random) {
        this.random = random;
        this.failure = failure;
    }

    /** The arguments are the operations, the endpoint and, except at start, exchange and file. */
    @Override
    public @Nullable Object invoke(String method, Object[] arguments) throws Exception {
        Object operations = arguments[0];
        switch (method) {
            case "prepareOnStartup" -> {} // precedes the connection
            case "begin" -> {
                return !failure.isDone()
                        && claim(operations, arguments[1], arguments[2], arguments[3]);
            }
            case "commit" -> delete(operations, arguments[2], arguments[3]);
            default -> call(operations, "releaseRetrievedFileResources", arguments[2]);
        }
        return null;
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
        String original = original(name);
        call(get(exchange, "getMessage"), "setHeader", NAME_HEADER, original);
        if (!original.equals(name)) {
            return true;
        }
        if (unfinished(operations, endpoint).contains(name)) {
            return false; // its predecessor must be stored first
        }
        String path = (String) get(file, "getAbsoluteFilePath");
        String claimed = path + SUFFIX + HexFormat.of().toHexDigits(random.nextLong());
        call(file, "setAbsoluteFilePath", claimed);
        return change(operations, "rename", path, claimed);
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
            Object folder = get(get(endpoint, "getConfiguration"), "getDirectory");
            for (Object entry : (Object[]) get(operations, "listFiles", folder)) {
                String name = (String) get(entry, isSftp(entry) ? "getFilename" : "getName");
                if (!original(name).equals(name)) {
                    found.add(original(name));
                }
            }
            unfinished = found;
        }
        return unfinished;
    }

    private void delete(Object operations, Object exchange, Object file) throws Exception {
        call(operations, "releaseRetrievedFileResources", exchange);
        if (change(operations, "delete", get(file, "getAbsoluteFilePath")) && unfinished != null) {
            unfinished.remove(original((String) get(file, "getFileNameOnly")));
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

    private static String original(String name) {
        Matcher claimed = CLAIMED.matcher(name);
        return claimed.matches() ? claimed.group(1) : name;
    }
}
