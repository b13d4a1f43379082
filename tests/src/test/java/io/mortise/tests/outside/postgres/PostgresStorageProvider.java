// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside.postgres;

import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;

/**
 * Opens the engine {@code postgres}. Each directory has its own store in the database, whose id is
 * the only file that the engine keeps.
 */
public final class PostgresStorageProvider implements StorageEngineProvider {
    private static final String ID_FILE = "store-id";
    private static final int FORMAT = 1;
    private static final String SCHEMA =
            """
            SELECT pg_advisory_xact_lock(0);
            CREATE TABLE IF NOT EXISTS mortise_stores (id bigserial PRIMARY KEY,
                uuid uuid UNIQUE NOT NULL, format int NOT NULL);
            CREATE TABLE IF NOT EXISTS mortise_logs (id bigserial PRIMARY KEY, store bigint NOT NULL,
                tenant text NOT NULL, topic uuid NOT NULL, partition int NOT NULL,
                generation int NOT NULL, shard int NOT NULL, start_offset bigint NOT NULL,
                min_end_offset bigint NOT NULL, UNIQUE (store, tenant, topic, partition, generation));
            CREATE TABLE IF NOT EXISTS mortise_batches (
                log bigint REFERENCES mortise_logs ON DELETE CASCADE, base_offset bigint NOT NULL,
                end_offset bigint, extent bigint NOT NULL, max_timestamp bigint NOT NULL,
                crc bigint NOT NULL, bytes bytea NOT NULL, PRIMARY KEY (log, end_offset))
            """;

    private record Store(long id, int format) {}

    @Override
    public String name() {
        return "postgres";
    }

    @Override
    public StorageEngine open(StorageContext context) throws IOException {
        Path file =
                context.directory()
                        .orElseThrow(() -> new IOException("the engine needs a real directory"))
                        .resolve(ID_FILE);
        var database = new Database(context.config());
        try {
            database.commit(sql -> sql.execute(SCHEMA));
            if (!Files.exists(file)) {
                // The row comes first, so that a file without a row always means the wrong
                // database.
                UUID uuid = UUID.randomUUID();
                database.commit(
                        sql ->
                                sql.execute(
                                        "INSERT INTO mortise_stores (uuid, format) VALUES (?, ?)",
                                        uuid,
                                        FORMAT));
                writeDurably(file, uuid.toString());
            }
            long store = findStore(database, UUID.fromString(Files.readString(file).strip()));
            database.own(store);
            return new PostgresEngine(database, store, context.metrics());
        } catch (IOException | RuntimeException failed) {
            database.disconnect();
            throw failed;
        }
    }

    private static long findStore(Database database, UUID uuid) throws IOException {
        List<Store> found =
                database.commit(
                        sql ->
                                sql.query(
                                        row -> new Store(row.getLong(1), row.getInt(2)),
                                        "SELECT id, format FROM mortise_stores WHERE uuid = ?",
                                        uuid));
        if (found.isEmpty()) {
            throw new IOException(
                    "the database lacks the store "
                            + uuid
                            + " of this directory; check the setting url");
        } else if (found.getFirst().format() > FORMAT) {
            throw new IOException(
                    "the store %s has the format %d, but this version reads only %d"
                            .formatted(uuid, found.getFirst().format(), FORMAT));
        }
        return found.getFirst().id();
    }

    private static void writeDurably(Path file, String text) throws IOException {
        Path temporary = Files.writeString(file.resolveSibling(ID_FILE + ".tmp"), text);
        force(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        force(file.resolveSibling("."));
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
