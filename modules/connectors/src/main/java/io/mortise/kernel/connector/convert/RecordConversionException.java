// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

/**
 * Thrown if a format or transform cannot process a record. The message names the step and cause.
 */
public final class RecordConversionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Stage stage;

    /**
     * Wraps the failure of a stage.
     *
     * @param name the name of the setting that configures the stage
     */
    RecordConversionException(Stage stage, String name, RuntimeException cause) {
        super(name + ": " + words(cause), cause);
        this.stage = stage;
    }

    /** Returns the stage that failed. */
    public Stage stage() {
        return stage;
    }

    private static String words(RuntimeException cause) {
        String message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }
}
