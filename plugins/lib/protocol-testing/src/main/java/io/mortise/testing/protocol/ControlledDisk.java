// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.ForwardingFileLayer;

import java.io.IOException;
import java.io.InterruptedIOException;

/** Holds or fails the calls that force a broker's log files to the disk. Thread-safe. */
final class ControlledDisk {
    enum Mode {
        WORKING,
        HOLDING,
        FAILING
    }

    private Mode mode = Mode.WORKING;
    private boolean intercepted;

    FileLayer around(FileLayer files) {
        return new ForwardingFileLayer(files) {
            @Override
            protected StorageFile around(StorageFile file) {
                return new ForwardingFileLayer.File(file) {
                    @Override
                    public void force() throws IOException {
                        beforeForce();
                        super.force();
                    }
                };
            }
        };
    }

    synchronized void set(Mode next) {
        mode = next;
        intercepted = false;
        notifyAll();
    }

    /** Returns true if a force was held or has failed since the mode was set. */
    synchronized boolean hasIntercepted() {
        return intercepted;
    }

    private synchronized void beforeForce() throws IOException {
        while (mode == Mode.HOLDING) {
            intercepted = true;
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("Interrupted while the test held the disk");
            }
        }
        if (mode == Mode.FAILING) {
            intercepted = true;
            throw new IOException("Input/output error, caused by the test");
        }
    }
}
