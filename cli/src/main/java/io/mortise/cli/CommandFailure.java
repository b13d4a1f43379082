// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import io.mortise.manifest.client.ApiException;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A command failure, with an exit code and a message that says what is wrong and what to do. */
final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final int status;

    private CommandFailure(int exitCode, String message) {
        this(exitCode, message, ApiException.NO_RESPONSE);
    }

    private CommandFailure(int exitCode, String message, int status) {
        super(message, null, false, false);
        this.exitCode = exitCode;
        this.status = status;
    }

    /** Creates a failure with exit code 1: the broker refused the request or is unreachable. */
    static CommandFailure refused(String message) {
        return new CommandFailure(1, message);
    }

    /** Like the other method, for a failed request. */
    static CommandFailure refused(ApiException failed) {
        return new CommandFailure(1, String.valueOf(failed.getMessage()), failed.status());
    }

    /** Creates a failure with exit code 2: the command's arguments or input are invalid. */
    static CommandFailure misused(String message) {
        return new CommandFailure(2, message);
    }

    /** Creates a failure for a user-specified file that cannot be read. */
    static CommandFailure unreadable(Path file, IOException failed) {
        return misused(
                switch (failed) {
                    case NoSuchFileException absent -> "there is no file " + file;
                    case AccessDeniedException denied -> "no permission to read " + file;
                    default -> "cannot read " + file + ": " + failed.getMessage();
                });
    }

    /** Returns the HTTP status of the refusal, or {@link ApiException#NO_RESPONSE}. */
    int status() {
        return status;
    }

    int exitCode() {
        return exitCode;
    }
}
