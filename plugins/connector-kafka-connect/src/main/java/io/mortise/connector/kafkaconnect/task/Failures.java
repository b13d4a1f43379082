// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;

/** What connectors throw, as the broker wants to hear it. */
final class Failures {

    private static final int MAX_CAUSES = 5;

    private Failures() {}

    /** Worth another try where the connector says so; else the whole story in one sentence. */
    static Exception told(Throwable thrown) {
        return switch (thrown) {
            case RefusedException refused -> refused;
            case RetriableException retriable -> retriable;
            case RejectedRecordException rejected -> rejected;
            case InterruptedException interrupted -> interrupted;
            case org.apache.kafka.common.errors.RetriableException retriable ->
                    new RetriableException(plain(retriable), retriable);
            case org.apache.kafka.connect.errors.RetriableException retriable ->
                    new RetriableException(plain(retriable), retriable);
            case Exception away when isAway(away) -> new RetriableException(plain(away), away);
            default -> new TaskFailedException(thrown);
        };
    }

    /**
     * Whether the other system was not there. Many connectors give up then, and in Kafka Connect
     * somebody has to restart them.
     */
    private static boolean isAway(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof HttpTimeoutException
                    || cause instanceof org.apache.kafka.common.errors.RetriableException
                    || cause instanceof EOFException
                    || cause instanceof SQLTransientException
                    || cause instanceof SQLRecoverableException
                    || MongoFailures.isPassing(cause)
                    || cause instanceof SQLException refused && isAway(refused.getSQLState())) {
                return true;
            }
        }
        return isPassing(thrown);
    }

    /**
     * Whether a converter or transform failed for a system that it asks, such as a schema registry,
     * and not for the record. An EOFException is a record that ends early here.
     */
    static boolean isPassing(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof SocketException
                    || cause instanceof SocketTimeoutException
                    || cause instanceof UnknownHostException
                    || cause instanceof org.apache.kafka.connect.errors.RetriableException) {
                return true;
            }
        }
        return false;
    }

    /** Class 08 of SQL's states is about connections; PostgreSQL's 57P is about its shutdown. */
    private static boolean isAway(@Nullable String sqlState) {
        return sqlState != null && (sqlState.startsWith("08") || sqlState.startsWith("57P"));
    }

    /** Messages of an exception and of its causes, each once. */
    static String plain(Throwable thrown) {
        List<String> said = new ArrayList<>();
        Throwable cause = thrown;
        while (cause != null && said.size() < MAX_CAUSES) {
            String message = cause.getMessage();
            String text =
                    cause instanceof Error
                            ? cause.toString()
                            : message == null || message.isBlank()
                                    ? cause.getClass().getSimpleName()
                                    : message.strip();
            if (said.stream().noneMatch(it -> it.contains(text))) {
                said.add(text);
            }
            cause = cause.getCause();
        }
        return String.join(": ", said);
    }

    /** The broker logs it without secrets, and shows its text as the task's error. */
    @SuppressWarnings("OverrideThrowableToString") // the status is to have no name of our class
    private static final class TaskFailedException extends Exception {
        private static final long serialVersionUID = 1L;

        TaskFailedException(Throwable cause) {
            super(plain(cause), cause);
        }

        @Override
        public String toString() {
            return String.valueOf(getMessage());
        }
    }
}
