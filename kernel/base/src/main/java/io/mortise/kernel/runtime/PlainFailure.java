// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import java.io.IOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Converts file and socket exceptions into messages for operators. */
public final class PlainFailure {
    private PlainFailure() {}

    /** Returns a sentence that describes the failure and names the file, if there is one. */
    public static String text(Throwable failure) {
        String message = failure.getMessage();
        return switch (failure) {
            case NoSuchFileException e -> "there is no file " + e.getFile();
            case AccessDeniedException e ->
                    "no permission to use " + e.getFile() + " (the broker runs as " + user() + ")";
            case FileAlreadyExistsException e ->
                    e.getFile() + " already exists or is not a directory";
            case NotDirectoryException e -> e.getFile() + " is not a directory";
            case DirectoryNotEmptyException e -> e.getFile() + " is not empty";
            case FileSystemException e when e.getReason() != null ->
                    e.getFile() + ": " + e.getReason();
            case BindException e ->
                    "the address is in use or does not belong to this machine: " + message;
            case IOException e when e.getClass() == IOException.class && message != null -> message;
            default -> failure.toString();
        };
    }

    private static String user() {
        return System.getProperty("user.name", "another user");
    }
}
