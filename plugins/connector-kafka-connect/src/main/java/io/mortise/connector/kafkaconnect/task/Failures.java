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

/** Translates the exceptions of hosted connectors into those that the broker handles. */
public final class Failures {

    private static final int MAX_CAUSES = 5;

    private Failures() {}

    /**
     * Returns the exception to report to the broker. It is retriable if the connector declares that
     * or the external system is unavailable. Any other failure of the connector is wrapped with the
     * messages of its causes.
     */
    static Exception translate(Throwable thrown) {
        return switch (thrown) {
            case RefusedException refused -> refused;
            case RetriableException retriable -> retriable;
            case RejectedRecordException rejected -> rejected;
            case InterruptedException interrupted -> interrupted;
            case org.apache.kafka.common.errors.RetriableException retriable ->
                    new RetriableException(describe(retriable), retriable);
            case org.apache.kafka.connect.errors.RetriableException retriable ->
                    new RetriableException(describe(retriable), retriable);
            case Exception away when isUnavailable(away) ->
                    new RetriableException(describe(away), away);
            default -> new TaskFailedException(thrown);
        };
    }

    /**
     * Returns true if the external system is unavailable. Many connectors fail in that case, and
     * Kafka Connect requires a manual restart.
     */
    private static boolean isUnavailable(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof HttpTimeoutException
                    || cause instanceof org.apache.kafka.common.errors.RetriableException
                    || cause instanceof EOFException
                    || cause instanceof SQLTransientException
                    || cause instanceof SQLRecoverableException
                    || MongoFailures.isPassing(cause)
                    || cause instanceof SQLException refused
                            && isUnavailable(refused.getSQLState())) {
                return true;
            }
        }
        return isTransient(thrown);
    }

    /**
     * Returns true if a converter or transform failed because of a service that it calls, such as a
     * schema registry, and not because of the record. An EOFException does not count, because here
     * it means a truncated record.
     */
    static boolean isTransient(Throwable thrown) {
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

    /** Returns true for SQLSTATE class 08 (connection errors) and PostgreSQL's 57P (shutdown). */
    private static boolean isUnavailable(@Nullable String sqlState) {
        return sqlState != null && (sqlState.startsWith("08") || sqlState.startsWith("57P"));
    }

    /** Joins the messages of an exception and its causes, without repetitions. */
    public static String describe(Throwable thrown) {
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

    /**
     * A fatal failure. The broker logs it without secrets, and shows its text as the task's error.
     */
    @SuppressWarnings("OverrideThrowableToString") // keeps the class name out of the status
    private static final class TaskFailedException extends Exception {
        private static final long serialVersionUID = 1L;

        TaskFailedException(Throwable cause) {
            super(describe(cause), cause);
        }

        @Override
        public String toString() {
            return String.valueOf(getMessage());
        }
    }
}
