// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.client;

import com.mongodb.MongoBulkWriteException;
import com.mongodb.MongoClientException;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoInternalException;
import com.mongodb.MongoInterruptedException;
import com.mongodb.MongoNodeIsRecoveringException;
import com.mongodb.MongoNotPrimaryException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoServerException;
import com.mongodb.MongoSocketException;
import com.mongodb.MongoTimeoutException;
import com.mongodb.bulk.BulkWriteError;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;

import org.bson.BsonMaximumSizeExceededException;

import java.util.Set;

/** Classifies and describes the exceptions of the MongoDB driver. */
public final class Failures {
    /** The error code for a duplicate value in a unique index. */
    private static final int DUPLICATE_KEY = 11000;

    private static final int DETAILS_SHOWN = 500;

    /**
     * The codes of transient errors, such as timeouts, elections, shutdowns, full disks and blocked
     * writes. See MongoDB's error_codes.yml.
     */
    private static final Set<Integer> PASSING =
            Set.of(
                    6, 7, 24, 43, 50, 64, 89, 91, 112, 133, 134, 189, 202, 225, 234, 237, 251, 262,
                    290, 371, 9001, 10107, 11600, 11602, 13435, 13436, 14031);

    /** The error codes for a change stream position that is not in the oplog. */
    private static final Set<Integer> FORGOTTEN = Set.of(136, 260, 286);

    private static final int CHANGE_STREAM_FATAL = 280;

    /** A transaction exceeds its size limit or the server's cache, or a command exceeds 16 MiB. */
    private static final Set<Integer> TOO_LARGE = Set.of(257, 388, 10334);

    /**
     * The named codes of write errors that a document causes, such as an invalid value, a path that
     * cannot be updated, a changed _id, a validator, and arrays that cannot be indexed together.
     */
    private static final Set<Integer> DOCUMENT =
            Set.of(2, 9, 14, 15, 22, 28, 40, 52, 53, 55, 56, 57, 61, 66, 121, 171, 241, 282);

    /** Higher codes name one assertion of the server, nearly always about a document. */
    private static final int LAST_NAMED_CODE = 10_000;

    /** The size of a capped collection's document cannot change, and a quota is exceeded. */
    private static final Set<Integer> COLLECTION = Set.of(10003, 12501);

    private Failures() {}

    /**
     * Returns true if a write failed because of its document. Otherwise the collection takes no
     * such writes at all, as a view does, and rejecting the record would skip all records.
     */
    public static boolean documentAtFault(BulkWriteError error) {
        int code = error.getCode();
        return code > LAST_NAMED_CODE ? !COLLECTION.contains(code) : DOCUMENT.contains(code);
    }

    /** Returns true if writing less at once may succeed. */
    public static boolean tooLarge(RuntimeException failure) {
        return switch (failure) {
            case MongoBulkWriteException bulk ->
                    bulk.getWriteErrors().stream().anyMatch(it -> TOO_LARGE.contains(it.getCode()));
            case MongoException other -> TOO_LARGE.contains(other.getCode());
            default -> failure instanceof BsonMaximumSizeExceededException;
        };
    }

    /** Returns true if a change stream cannot resume because its position is not in the oplog. */
    public static boolean isHistoryLost(MongoException failure) {
        return FORGOTTEN.contains(failure.getCode());
    }

    /** Returns true if a change stream does not contain the event after which it should resume. */
    public static boolean isResumeEventMissing(MongoException failure) {
        return failure.getCode() == CHANGE_STREAM_FATAL
                && text(failure).contains("resume token was not found");
    }

    /**
     * Translates a driver failure into the exception that the broker expects.
     *
     * @param what the start of the message, such as "cannot write"
     * @return the exception to throw if a retry may succeed
     * @throws RefusedException if the failure is not retriable
     */
    public static RetriableException translated(String what, MongoException failure) {
        String message = what + ": " + text(failure);
        if (retriable(failure)) {
            return new RetriableException(message, failure);
        }
        throw new RefusedException(Reason.INVALID_CONFIG, message);
    }

    static boolean retriable(MongoException failure) {
        if (failure instanceof MongoSecurityException) {
            return failure.getCause() instanceof MongoSocketException;
        }
        if (failure instanceof MongoBulkWriteException bulk && isTransient(bulk)) {
            return true;
        }
        return failure instanceof MongoSocketException
                || failure instanceof MongoInternalException // an unreadable response
                || failure instanceof MongoTimeoutException
                || failure instanceof MongoInterruptedException
                || failure instanceof MongoNotPrimaryException
                || failure instanceof MongoNodeIsRecoveringException
                || failure.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL)
                || failure.hasErrorLabel(MongoException.UNKNOWN_TRANSACTION_COMMIT_RESULT_LABEL)
                || failure.hasErrorLabel("RetryableWriteError")
                || failure instanceof MongoServerException && PASSING.contains(failure.getCode());
    }

    /** Returns true if a write failed because of a transient server condition, not a document. */
    public static boolean isTransient(MongoBulkWriteException failure) {
        return failure.getWriteErrors().stream().anyMatch(it -> PASSING.contains(it.getCode()));
    }

    public static boolean duplicate(MongoBulkWriteException failure) {
        return failure.getWriteErrors().stream().anyMatch(Failures::duplicate);
    }

    /** Returns true if a document with the same {@code _id} already exists. */
    public static boolean duplicate(BulkWriteError error) {
        return error.getCode() == DUPLICATE_KEY && error.getMessage().contains("index: _id_ ");
    }

    /** Describes why the server rejected a document, including any violated validator rules. */
    public static String text(BulkWriteError error) {
        String details = error.getDetails().isEmpty() ? "" : ": " + error.getDetails().toJson();
        return error.getMessage()
                + details.substring(0, Math.min(details.length(), DETAILS_SHOWN))
                + " (MongoDB's code "
                + error.getCode()
                + ")";
    }

    /** Returns the failure's message without the full server response and server address. */
    public static String text(MongoException failure) {
        if (failure instanceof MongoBulkWriteException bulk && !bulk.getWriteErrors().isEmpty()) {
            return text(bulk.getWriteErrors().getFirst());
        }
        if (failure instanceof MongoCommandException command) {
            return command.getErrorMessage() + " (MongoDB's code " + command.getErrorCode() + ")";
        }
        if (failure instanceof MongoSecurityException) {
            return "the server rejected the user name or password in connection.uri";
        }
        if (failure instanceof MongoTimeoutException) {
            return "no writable server is reachable: " + failure.getMessage();
        }
        if (failure instanceof MongoClientException || failure.getCause() == null) {
            return String.valueOf(failure.getMessage());
        }
        return failure.getMessage() + ": " + failure.getCause().getMessage();
    }
}
