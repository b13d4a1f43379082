// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

/** The processing stage that rejected a record, named as in Kafka Connect's dead letters. */
public enum Stage {
    KEY_CONVERTER,
    VALUE_CONVERTER,
    TRANSFORMATION,
    /** The external system rejected the record. */
    TASK_PUT,
    /** The record could not be written to a topic. */
    KAFKA_PRODUCE
}
