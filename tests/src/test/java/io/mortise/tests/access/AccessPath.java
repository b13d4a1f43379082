// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

/** One user's way to read and write. The test calls each step on all paths before the next step. */
interface AccessPath {
    /** Subscribes before the marked messages are published. */
    default void subscribe() throws Exception {}

    /** Reads the marked messages, and leaves them in place for other users. */
    void read() throws Exception;

    /** Writes further marks. */
    void write() throws Exception;

    /** Closes the path's connections. */
    default void close() throws Exception {}
}
