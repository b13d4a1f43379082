// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.tck;

import io.mortise.spi.Durability;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

import java.util.Map;

/**
 * The compatibility kit for storage engines. Extend this class and supply the engine's provider:
 *
 * <pre>{@code
 * class MyEngineTest extends LogStorageTck {
 *     @Override
 *     protected StorageEngineProvider provider() {
 *         return new MyStorageProvider();
 *     }
 * }
 * }</pre>
 *
 * <p>Every durability level that the engine declares in {@link StorageEngine#durabilities} must
 * work. MEMORY data lasts as long as the engine, OS data survives a process kill, and DISK data
 * survives a power loss at any moment. The engine must reject levels that it does not declare, and
 * test groups that need such a level are skipped.
 *
 * <p>The files, the clock and the scheduler are simulated. All injected failures derive from seeds,
 * which a failing test reports. {@code -Dmortise.deep=true} tries many more seeds.
 */
@Tag("no-rerun")
public abstract class LogStorageTck {
    /** Returns the provider of the engine under test. */
    protected abstract StorageEngineProvider provider();

    /**
     * Returns the complete settings of the plugin. Choose limits that are small enough for a few
     * megabytes of data to reach them.
     */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /**
     * Returns true if the engine is built on a native library that writes files directly in {@link
     * io.mortise.spi.storage.StorageContext#directory}. The kit then uses real directories and
     * simulates only process kills. It skips the tests that need a simulated disk (power loss,
     * corruption and disk faults) and the class unloading test.
     */
    protected boolean keepsOwnFiles() {
        return false;
    }

    /**
     * Returns the maximum number of files that the engine keeps open for the given number of open
     * logs and their total number of extents.
     */
    protected int greatestOpenFiles(int logs, int extents) {
        return logs + 50;
    }

    /** Returns true if the engine can rebuild the given file from its other files. */
    protected boolean rebuilds(String path) {
        return false;
    }

    /**
     * Returns true if the engine detects corruption of the leader epoch, which the kernel writes
     * into a part of the batch that the batch's CRC does not cover.
     */
    protected boolean checksLeaderEpochs() {
        return true;
    }

    @Nested
    final class AtMemory extends PlainGroup {
        AtMemory() {
            super(LogStorageTck.this, Durability.MEMORY);
        }
    }

    @Nested
    final class AtOs extends PlainGroup {
        AtOs() {
            super(LogStorageTck.this, Durability.OS);
        }
    }

    @Nested
    final class AtDisk extends PlainGroup {
        AtDisk() {
            super(LogStorageTck.this, Durability.DISK);
        }
    }

    @Nested
    final class ReplaceAtMemory extends ReplaceGroup {
        ReplaceAtMemory() {
            super(LogStorageTck.this, Durability.MEMORY);
        }
    }

    @Nested
    final class ReplaceAtOs extends ReplaceGroup {
        ReplaceAtOs() {
            super(LogStorageTck.this, Durability.OS);
        }
    }

    @Nested
    final class ReplaceAtDisk extends ReplaceGroup {
        ReplaceAtDisk() {
            super(LogStorageTck.this, Durability.DISK);
        }
    }

    @Nested
    final class Promises extends PromiseGroup {
        Promises() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class Crashes extends CrashGroup {
        Crashes() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class TornTails extends TornTailGroup {
        TornTails() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class Damage extends DamageGroup {
        Damage() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class Disks extends DiskGroup {
        Disks() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class Concurrency extends ConcurrencyGroup {
        Concurrency() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class Resources extends ResourceGroup {
        Resources() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class Model extends ModelGroup {
        Model() {
            super(LogStorageTck.this);
        }
    }

    @Nested
    final class Unload extends UnloadGroup {
        Unload() {
            super(LogStorageTck.this);
        }
    }
}
