// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.spi.storage.CorruptLogException;

import java.io.IOException;

/** A storage engine could not open a log. The cause names the engine's own files and ids. */
final class EngineOpenException extends IOException {
    private static final long serialVersionUID = 1L;

    EngineOpenException(String engine, IOException cause) {
        super(describe(engine, cause), cause);
    }

    private static String describe(String engine, IOException cause) {
        return cause instanceof CorruptLogException
                ? "its data is damaged. Restore it from a backup, or delete the topic; the broker's"
                        + " log names the file"
                : "storage engine "
                        + engine
                        + " failed. Check its disk; the broker's log has the cause";
    }
}
